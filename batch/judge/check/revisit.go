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

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
)

const dueVerdictsSQL = `
	select verdict.execucao_id as id, not verdict.vigiada and verdict.adiante is null as is_put_off from (
		-- The column vigiada is true for a verdict that is pending or open, or has lag.
		select * from verificacao where vigiada
		union
		-- These checks found rows whose version matches no archived event, and are waiting for the missing events to be
		-- archived.
		select * from verificacao where adiante is not null and removida_em is null and estado <> 'substituida'
		union
		select * from verificacao verdict where ` + PutOffSQL + ` and revista_em < now() - interval '1 hour') verdict
	cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
	where simulation.terminado_em is not null and simulation.manipulador = any(@handlers)
		-- A check is judged again only after a pause. The pause grows with the number of events, because large checks
		-- take longer to compare. If the last comparison is dated in the future, the clock was wrong at that time, and
		-- the check is judged again without a pause.
		and (verdict.revista_em is null or clock_timestamp() not between verdict.revista_em
			and verdict.revista_em + @pause::interval + verdict.eventos / 10000 * interval '30 seconds')
	order by verdict.revista_em nulls first limit 50`

// Revisit judges the checks whose verdicts may still change: those that are pending or open, have lag, or have rows
// that are ahead of the archive. It skips those that were judged within the given pause. If judging one check fails, it
// still judges the others.
func Revisit(ctx context.Context, pool *pgxpool.Pool, reader *query.Reader, pause time.Duration) error {
	type dueVerdict struct {
		ID       string
		IsPutOff bool
	}
	due, err := db.Collect(ctx, roundtrip.Unprepared(pool), pgx.RowToStructByName[dueVerdict], dueVerdictsSQL,
		pgx.StrictNamedArgs{"handlers": slices.Collect(maps.Keys(reader.Handlers())), "pause": pause})
	if err != nil {
		return fmt.Errorf("open verdicts: %w", err)
	}
	for _, verdict := range due {
		judge := Judge
		if verdict.IsPutOff {
			judge = recountPutOff
		}
		err = errors.Join(err, db.InTx(ctx, pool, func(tx pgx.Tx) error { return judge(ctx, tx, reader, verdict.ID) }))
	}
	return err
}

// lockUnendedChecksSQL settles which of an apply and a check ends first. If both ended at once, neither would see the
// other, and the verdict would report what the apply has corrected.
const lockUnendedChecksSQL = `
	select from verificacao verdict
	where vigiada and exists (
		select from reprocessamento simulation, reprocessamento apply
		where simulation.id = verdict.execucao_id and simulation.terminado_em is null
			and apply.id = @apply and apply.manipulador = simulation.manipulador offset 0)
	order by numero desc for update`

const checksUnderApplySQL = `
	select simulation.id from reprocessamento apply
	cross join lateral (
		select numero, execucao_id, restante from verificacao where vigiada
		union
		-- Clean, repaired and acknowledged verdicts are judged again only if the apply was reverted, because only a
		-- revert can add faults to them.
		select numero, execucao_id, restante from verificacao
		where apply.revertido_em is not null and estado in ('reparada', 'em-ordem', 'reconhecida')
			and removida_em is null) verdict
	cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
	where apply.id = @apply and simulation.manipulador = apply.manipulador and simulation.terminado_em is not null
		-- The positions of the simulation and the apply overlap. An empty or failed simulation has no positions, so its
		-- check is always judged again.
		and (simulation.faixa && apply.faixa or coalesce(simulation.eventos, 0) = 0
			-- A check with wrong or missing rows is judged again even without an overlap, because the apply may have
			-- fixed such a row through a later event of the same key.
			or (verdict.restante->>'Wrong')::bigint + (verdict.restante->>'Absent')::bigint > 0)
	order by verdict.numero desc`

// AfterApply finds the checks that an apply or its revert may have affected, and judges them again.
func AfterApply(ctx context.Context, tx pgx.Tx, reader *query.Reader, apply string) error {
	if _, err := tx.Exec(ctx, lockUnendedChecksSQL, pgx.StrictNamedArgs{"apply": apply}); err != nil {
		return fmt.Errorf("checks beside %s: %w", apply, err)
	}
	affected, err := db.Collect(ctx, tx, pgx.RowTo[string], checksUnderApplySQL, pgx.StrictNamedArgs{"apply": apply})
	if err != nil {
		return fmt.Errorf("verdicts under %s: %w", apply, err)
	}
	for _, id := range affected {
		if err := Judge(ctx, tx, reader, id); err != nil {
			return err
		}
	}
	if err := recountUnderApply(ctx, tx, reader, apply); err != nil {
		return err
	}
	args := pgx.StrictNamedArgs{"apply": apply, "edited_code": string(message.RowEdited().Code())}
	if _, err := tx.Exec(ctx, recheckAfterEditSQL, args); err != nil {
		return fmt.Errorf("the verdict that %s was to repair: %w", apply, err)
	}
	args = pgx.StrictNamedArgs{"apply": apply, "blocked_code": string(message.WouldOvertake("", 0).Code())}
	if _, err := tx.Exec(ctx, recheckBlockingDaySQL, args); err != nil {
		return fmt.Errorf("the days that stand in the way of %s: %w", apply, err)
	}
	if _, err := tx.Exec(ctx, recheckAfterRevertSQL, pgx.StrictNamedArgs{"apply": apply}); err != nil {
		return fmt.Errorf("the verdicts that the revert of %s outdates: %w", apply, err)
	}
	return nil
}
