package seed

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// Overrecorded is a file of which an earlier seed has taken more lines as sent than the present flags do. What is
// recorded as sent stays so, and no replay sends it.
type Overrecorded struct {
	File   string `json:"file"`
	Record int64  `json:"record"` // of the earlier seed
	Lines  int64  `json:"lines"`  // that it took beyond the present ones
}

// overrecordedSQL takes the names, digests and accepted lines of some files, and the kinds that they are about. One
// file may serve several kinds, each with other lines, so the earlier seed must have recorded one of these.
const overrecordedSQL = `
	with seeds as materialized (
		-- Another client may describe its sources in words.
		select id, motivo_antes::jsonb as sources from efeito_revisao
		where decisao = 'semear' and starts_with(motivo_antes, '{"arquivos":[')),
	larger as materialized (
		select now.name as file, seeds.id as record, (earlier->>'linhas')::bigint - now.lines as lines
		from unnest($1::text[], $2::text[], $3::bigint[]) now(name, digest, lines), seeds,
			jsonb_path_query(seeds.sources, '$.arquivos[*]') earlier
		where earlier->>'sha256' = now.digest and (earlier->>'linhas')::bigint > now.lines)
	select distinct on (file) * from larger
	where exists (
		select from efeito_aplicado
		where execucao_id = 'semeadura/' || record and (tipo_efeito = any($4::text[]) or cardinality($4::text[]) = 0)
		offset 0)
	order by file, record`

// findOverrecorded tells a person who now names lines as not sent that it is too late for them. It is not
// for the failed lines of each file, which put their effects before a reviewer.
func (o *Options) findOverrecorded(ctx context.Context, q db.Querier, report *Report, failed []int64) (err error) {
	if len(o.Meanings.NotSent) == 0 {
		return nil
	}
	var names, digests []string
	var lines []int64
	for i, f := range report.Files {
		names, digests, lines = append(names, f.Name), append(digests, f.SHA256), append(lines, f.Lines+failed[i])
	}
	report.Overrecorded, err = db.Collect(ctx, q, pgx.RowToStructByName[Overrecorded], overrecordedSQL, names, digests,
		lines, append([]string{}, report.Kinds...))
	if err != nil {
		return fmt.Errorf("earlier seeds of these files: %w", err)
	}
	return nil
}
