package query

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

// timelineSQL counts what a simulation found by the time of its events: states with other values, effects that were
// sent otherwise, and effects that are missing. $2: the kinds that correct others; $3: the number of columns.
const timelineSQL = `
	with affected as materialized (
		select * from (
			select (select ocorrido_em from evento_arquivado
				where pedido_id = d.pedido_id and versao = d.depois_versao limit 1) as at
			from reprocessamento_diff d
			where execucao_id = $1 and (antes, antes_estado) is distinct from (depois, depois_estado)
			union all
			select (select ocorrido_em from evento_arquivado where id = substring(d.chave from '^(.*):') limit 1)
			from reprocessamento_divergencia d where execucao_id = $1
			union all
			select (select ocorrido_em from evento_arquivado where posicao = p limit 1)
			from reprocessamento_efeito e, unnest(e.posicoes) p
			where execucao_id = $1 and destino = 'applied' and tipo_efeito <> all($2::text[])
			offset 0) a
		where isfinite(at)
	), span as (
		select min(at) as first, max(at) as last,
			least((select janela_de from reprocessamento where id = $1), min(at)) as begins,
			greatest((select janela_ate from reprocessamento where id = $1), max(at)) as ends
		from affected)
	select least($3::int - 1, floor(
			extract(epoch from at - begins) * $3 / greatest(extract(epoch from ends - begins), 0.001)))::int as index,
		count(*) as n, first, last, begins, ends
	from affected, span group by 1, 3, 4, 5, 6`

const marksSQL = `
	select vista_em, coalesce(versao, '') from mudanca
	where manipulador = $1 and desde is not null and vista_em between $2 and $3
	order by numero limit 1000`

// Timeline returns the differences of an ended simulation over the time of their events. It is empty for other replays.
func (s *Reader) Timeline(ctx context.Context, r replay.Replay) (t change.Timeline, err error) {
	if r.Mode != replay.Simulate || r.Summary == nil {
		return t, nil
	}
	type column struct {
		Index                     int
		N                         int64
		First, Last, Begins, Ends time.Time
	}
	type mark struct {
		SeenAt        time.Time
		StatedVersion string
	}
	corrections := []string{}
	for kind := range replay.Corrections(r.Rules) {
		corrections = append(corrections, kind)
	}
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		columns, err := db.Collect(ctx, tx, pgx.RowToStructByName[column], timelineSQL, r.ID, corrections,
			change.Columns)
		if err != nil || len(columns) == 0 {
			return err
		}
		c := columns[0]
		t.From, t.To, t.First, t.Last = c.Begins, c.Ends, c.First, c.Last
		t.Counts = make([]int64, change.Columns)
		for _, c := range columns {
			t.Counts[c.Index] = c.N
		}
		marks, err := db.Collect(ctx, tx, pgx.RowToStructByPos[mark], marksSQL, r.Handler, t.From, t.To)
		for _, deploy := range marks {
			t.Mark(deploy.SeenAt, deploy.StatedVersion)
		}
		return err
	})
	if err != nil {
		return t, fmt.Errorf("times of the differences of %s: %w", r.ID, err)
	}
	return t, nil
}
