package check

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/roundtrip"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
)

// A comparison costs time for each event, so large checks wait longer: 30 seconds for each 10,000 events. A time in
// the future was written while the clock was ahead. $1: the handlers of this process; $2: the least pause.
const dueSQL = `
	select v.execucao_id from (
		select * from verificacao where vigiada
		union
		select * from verificacao where adiante is not null and removida_em is null and estado <> 'substituida') v
	cross join lateral (select * from reprocessamento where id = v.execucao_id limit 1) r
	where r.terminado_em is not null and r.manipulador = any($1)
		and (v.revista_em is null or clock_timestamp()
			not between v.revista_em and v.revista_em + $2::interval + v.eventos / 10000 * interval '30 seconds')
	order by v.revista_em nulls first limit 50`

// Revisit judges open and lagging checks again, unless that was done within pause. One failure does not stop the rest.
func Revisit(ctx context.Context, pool *pgxpool.Pool, reader *query.Reader, pause time.Duration) error {
	due, err := db.Collect(ctx, roundtrip.Unprepared(pool), pgx.RowTo[string], dueSQL,
		slices.Collect(maps.Keys(reader.Handlers())), pause)
	if err != nil {
		return fmt.Errorf("open verdicts: %w", err)
	}
	for _, id := range due {
		err = errors.Join(err, db.InTx(ctx, pool, func(tx pgx.Tx) error { return Judge(ctx, tx, reader, id) }))
	}
	return err
}

// An empty or failed simulation has no range. A row may also be mended by the apply of a later event of its key. Only a
// revert can undo a repair.
const touchedSQL = `
	select s.id from reprocessamento a
	cross join lateral (
		select numero, execucao_id, restante from verificacao where vigiada
		union
		select numero, execucao_id, restante from verificacao
		where a.revertido_em is not null and estado in ('reparada', 'em-ordem') and removida_em is null) v
	cross join lateral (select * from reprocessamento where id = v.execucao_id limit 1) s
	where a.id = $1 and s.manipulador = a.manipulador and s.terminado_em is not null
		and (s.faixa && a.faixa or coalesce(s.eventos, 0) = 0
			or (v.restante->>'Wrong')::bigint + (v.restante->>'Absent')::bigint > 0)
	order by v.numero desc`

// A check whose repair has met an edited row no longer shows the table as it is, and approving it again would not help.
// $1: the apply; $2: the code of that failure.
const overtakenByEditSQL = `
	update verificacao set refazer = true
	where execucao_id = (select simulacao_id from reprocessamento where id = $1) and removida_em is null
		and estado <> 'substituida'
		and exists (select from reprocessamento_falha where execucao_id = $1 and motivo_msg->>'codigo' = $2::text)`

// AfterApply judges the checks again whose events an apply has worked, or has reverted.
func AfterApply(ctx context.Context, tx pgx.Tx, reader *query.Reader, apply string) error {
	touched, err := db.Collect(ctx, tx, pgx.RowTo[string], touchedSQL, apply)
	if err != nil {
		return fmt.Errorf("verdicts under %s: %w", apply, err)
	}
	for _, id := range touched {
		if err := Judge(ctx, tx, reader, id); err != nil {
			return err
		}
	}
	if _, err := tx.Exec(ctx, overtakenByEditSQL, apply, string(message.RowEdited().Code())); err != nil {
		return fmt.Errorf("the verdict that %s was to repair: %w", apply, err)
	}
	return nil
}
