package check

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/lag"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// A simulation leaves out each row with a newer version than its events. That is right only if a later event explains
// the version. The archive may get that event later than the consumer, so a verdict notes the versions that it saw.

// The arguments of these statements: the table, the condition that finds the row "c" of the key of "e", and its version.
const (
	// $1 to $6 as in [query.InScope]; $7: the simulation; $8: the types that the handler takes.
	noteAheadSQL = `
		update verificacao set adiante = (
			select jsonb_object_agg(pedido_id, versao) from (
				select e.pedido_id, c.%[3]s as versao
				from (
					select pedido_id, versao from evento_arquivado e
					where e.tipo = any($8::text[]) and` + query.InScope + `
						and not exists (
							select from reprocessamento_falha where execucao_id = $7 and posicao = e.posicao)
					offset 0) e,
					lateral (select * from %[1]s c where %[2]s offset 0) c
				where c.%[3]s > e.versao and not exists (
					select from evento_arquivado a where a.pedido_id = e.pedido_id and a.versao = c.%[3]s offset 0)
				limit 10000) ahead)
		where execucao_id = $7 and removida_em is null`

	// A row is explained once the archive has the version that was noted, or the one that the row has now.
	stillAheadSQL = `
		with v as (select * from verificacao where execucao_id = $1 and removida_em is null), ahead as (
			select e.pedido_id, e.versao::bigint,
				coalesce(clock_timestamp() - v.julgada_em, '0') < $2::interval and not exists (
					select from evento_arquivado a
					where a.pedido_id = e.pedido_id and a.versao > e.versao::bigint offset 0) as waits
			from v, jsonb_each_text(v.adiante) e(pedido_id, versao),
				lateral (select * from %[1]s c where %[2]s offset 0) c
			where not exists (select from evento_arquivado a
				where a.pedido_id = e.pedido_id and a.versao in (e.versao::bigint, c.%[3]s) offset 0)
		), noted as (
			update verificacao set adiante = (select jsonb_object_agg(pedido_id, versao) from ahead)
			where numero = (select numero from v) and adiante is not null)
		select count(*) filter (where not waits), count(*) filter (where waits) from ahead`
)

// unexplained counts the rows of a check's keys whose version no archived event has: those that are a finding, and
// those that are lag. was is its verdict so far.
func unexplained(ctx context.Context, tx pgx.Tx, r replay.Replay, types []string, t *state.Table, was replay.Verdict) (
	found, ahead int64, err error,
) {
	names := []any{t.Name, t.MatchEvent("c", "e.pedido_id"), t.Version}
	// If each event has its own row in the diff, none was left out.
	if first := was.JudgedAt.IsZero() || was.Left.Unfinished; first && r.Summary.Orders < r.Summary.Written {
		from, to := query.Bounds(r.Scope)
		_, err := tx.Exec(ctx, fmt.Sprintf(noteAheadSQL, names...),
			append(query.ScopeArgs(r.Scope, from, to), r.ID, types)...)
		if err != nil {
			return 0, 0, fmt.Errorf("rows ahead of the archive: %w", err)
		}
	}
	limit := cmp.Or(was.Tolerance.Lag, lag.DefaultOfArchive)
	if r.Summary.Orders == 0 { // no row at all was compared, so "clean" would say nothing
		limit = was.Tolerance.Lag
	}
	err = tx.QueryRow(ctx, fmt.Sprintf(stillAheadSQL, names...), r.ID, limit).Scan(&found, &ahead)
	return found, ahead, err
}
