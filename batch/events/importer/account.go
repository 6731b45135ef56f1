package importer

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/gapsearch"
)

const (
	patienceSQL = "set local statement_timeout = '10min'"

	// $3 limits the cost.
	ordersSQL    = ordersBegin + "evento_arquivado" + ordersEnd
	ordersDrySQL = ordersBegin + "importacao_arquivo" + ordersEnd // in a dry run: the real archive

	ordersBegin = `
		select count(*) as orders, coalesce(sum(eventos), 0)::bigint as held,
			coalesce(least(sum(ate::numeric - de + 1 - eventos), 9223372036854775807), 0)::bigint as version_gaps,
			count(*) filter (where de > 1 and not exists (select from `
	ordersEnd = ` a where a.pedido_id = p.pedido_id and a.versao < de)) as headless
		from (select pedido_id, count(*) as eventos, min(versao) as de, max(versao) as ate
			from (select pedido_id, versao from evento_arquivado where posicao between $1 and $2 limit $3) e
			group by pedido_id) p`

	recordSQL = `
		insert into importacao (arquivo, sha256, formato, operador, lidos, importados, repetidos, rejeitados, origem)
		values ($1, $2, $3, coalesce(nullif($4, ''), session_user), $5, $6, $7, $8, $9)`

	rowsBeforeSQL = `select greatest(reltuples, 0)::bigint from pg_class where oid = 'evento_arquivado'::regclass`
)

// A range with many more positions than were read is not examined: the cost would depend on the archive's size, not on
// the import's.
const (
	spanFactor = 4
	spanFree   = 1_000_000
)

// account counts the orders and the missing positions between the first and the last position of the import.
func account(ctx context.Context, pool db.Beginner, r *Report) error {
	if r.Imported+r.Repeated == 0 {
		return nil
	}
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, patienceSQL); err != nil {
			return err
		}
		most := spanFactor*r.Read + spanFree
		count := ordersSQL
		if r.DryRun {
			count = ordersDrySQL
		}
		found, err := db.One[struct{ Orders, Held, VersionGaps, Headless int64 }](ctx, tx, count, r.First, r.Last, most)
		if err != nil {
			return fmt.Errorf("count orders: %w", err)
		}
		if found.Held == most {
			r.Unexamined = fmt.Sprintf("the archive holds many more events between positions %d and %d than were read",
				r.First, r.Last)
			return nil
		}
		r.Orders, r.VersionGaps, r.Headless = found.Orders, found.VersionGaps, found.Headless
		if found.Held < r.Last-r.First+1 {
			r.FirstGaps, r.Gaps, err = gapsearch.MissingPositions(ctx, tx, r.First, r.Last, maxGaps)
		}
		return err
	})
}

// recordImport stores a file in table importacao; the format includes the rule for derived numbers.
func recordImport(ctx context.Context, pool *pgxpool.Pool, f *fileRun, rule string, o *Options) error {
	format := f.Format
	if rule != "" {
		format += " (" + rule + ")"
	}
	if f.legacy.Bare {
		format += bareKeys
	}
	format += o.selection()
	_, err := pool.Exec(ctx, recordSQL, strings.ToValidUTF8(f.Name, "\uFFFD"), f.SHA256, format, o.Operator,
		f.Read, f.Imported, f.Repeated, f.Rejected, o.Origin)
	if err != nil {
		return fmt.Errorf("record the import of %s: %w", f.Name, err)
	}
	return nil
}

const (
	analyzeFrom  = 10_000 // fewer rows need no new statistics
	analyzeShare = 10     // neither does less than a tenth of the table
)

// analyze updates the planner's statistics after a large import.
func analyze(ctx context.Context, pool *pgxpool.Pool, imported int64) error {
	if imported < analyzeFrom {
		return nil
	}
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		var before int64
		if err := tx.QueryRow(ctx, rowsBeforeSQL).Scan(&before); err != nil || imported < before/analyzeShare {
			return err
		}
		_, err := tx.Exec(ctx, patienceSQL+"; analyze evento_arquivado")
		return err
	})
}
