package deploy

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/judge/internal/rotation"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record/change"
)

const markReferredSQL = `
	update mudanca_dia set resultado = resultado || jsonb_build_object('Referred', $3::bigint)
	where mudanca = $1 and dia = $2`

// daysToRefer returns the past days that may need a check, because they have differences that the deploy did not cause.
// It omits a day if [codeVersion.referToChecks] has already dealt with those differences, or if a person has
// acknowledged them.
func (v codeVersion) daysToRefer() (days []storedDay) {
	blamesMissing := v.mayHaveChangedPresence()
	for _, day := range v.comparedDays() {
		_, earlier := day.Result.splitByCause(blamesMissing)
		if earlier.Count() <= max(day.Result.Referred, day.Result.Waived) || day.To.After(v.Now) || v.checkDay == nil {
			continue
		}
		days = append(days, day)
	}
	return days
}

// referToChecks queues checks to report the differences that the deploy did not cause. Each affected day gets its own
// check. A day is skipped if its verdict already includes those differences. referToChecks reports whether it queued
// any check.
func (v codeVersion) referToChecks(ctx context.Context, tx pgx.Tx, reader *query.Reader) (queued bool, err error) {
	blamesMissing := v.mayHaveChangedPresence()
	for _, day := range v.daysToRefer() {
		_, earlier := day.Result.splitByCause(blamesMissing)
		needsCheck, err := v.dayNeedsCheck(ctx, tx, reader, day, earlier)
		if err != nil {
			return false, err
		}
		if needsCheck {
			if err := v.checkDay(ctx, tx, v.Change.Handler, schedule.DayOf(day.From, v.zone)); err != nil {
				return false, fmt.Errorf("check the day of an earlier fault: %w", err)
			}
			queued = true
		}
		if _, err := tx.Exec(ctx, markReferredSQL, v.Number, day.From, earlier.Count()); err != nil {
			return false, err
		}
	}
	return queued, nil
}

// dayNeedsCheck reports whether some of a day's earlier differences are neither in its waiver nor in its verdict.
func (v codeVersion) dayNeedsCheck(ctx context.Context, tx pgx.Tx, reader *query.Reader, day storedDay,
	earlier change.Tally,
) (bool, error) {
	if rows := day.Result.EarlierRows; int64(len(rows)) == earlier.Count() {
		isReported, err := rotation.HasReported(ctx, tx, reader, v.Change.Handler, v.schedules[0], rows)
		if err != nil || isReported {
			return false, err
		}
	}
	verdict, err := check.OfDay(ctx, tx, v.Change.Handler, v.schedules, day.From)
	if db.IsNoRows(err) {
		// A day that was never checked gets a check only if it has wrong values or unwanted effects. Missing results
		// are not enough, because the day's events may be imported history whose effects nobody wants.
		return earlier.Wrong+earlier.OtherValue+earlier.Unwanted > 0, nil
	}
	if err != nil {
		return false, err
	}
	faults := earlier.Count() - day.Result.Waived
	accounts, err := verdict.Accounts(ctx, tx, reader, faults, day.Result.OtherRows(day.Result.Causes))
	return !accounts, err
}

// revertedTimesSQL finds the rows that recent reverts have restored, and returns the times of their events. It takes
// only applies that may have repaired the finding of a version that is now replaced. The times are rounded down to a
// quarter of an hour, which lies within one day in every time zone.
const revertedTimesSQL = `
	select distinct date_bin('15 minutes', event.ocorrido_em, 'epoch')
	from reprocessamento apply
	cross join lateral (select * from reprocessamento_diff where execucao_id = apply.id offset 0) diff
	cross join lateral (
		select * from evento_arquivado where pedido_id = diff.pedido_id and versao = diff.depois_versao limit 1) event
	where apply.manipulador = @handler and apply.revertido_em > @since and apply.criado_em < @seen
		and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		and exists (
			select from mudanca repaired
			where repaired.manipulador = @handler and repaired.aberta_em < apply.revertido_em
				and repaired.substituida_em > apply.criado_em
				and event.ocorrido_em >= repaired.janela_de and event.ocorrido_em < repaired.janela_ate)`

// revertsSince returns the time up to which this version, or the one before it, has dealt with reverts.
func (v codeVersion) revertsSince() time.Time { return *cmp.Or(v.ConcludedAt, v.Since, &v.SeenAt) }

func (v codeVersion) wasRevertedSinceConclusion() bool {
	return v.happenedAfter(v.Reverted, v.revertsSince())
}

// checkRevertedDays queues checks for the faults that a revert has brought back, if the apply had repaired the finding
// of an earlier deploy. That finding cannot open again, and this deploy has not caused its faults. checkRevertedDays
// reports whether it queued any check.
func (v codeVersion) checkRevertedDays(ctx context.Context, tx pgx.Tx) (queued bool, err error) {
	if !v.wasRevertedSinceConclusion() || v.checkDay == nil {
		return false, nil
	}
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return false, err
	}
	times, err := db.Collect(ctx, tx, pgx.RowTo[time.Time], revertedTimesSQL,
		pgx.StrictNamedArgs{"handler": v.Change.Handler, "since": v.revertsSince(), "seen": v.SeenAt})
	if err != nil {
		return false, fmt.Errorf("days of reverted repairs: %w", err)
	}
	for _, occurred := range times {
		day := schedule.DayOf(occurred, v.zone)
		verdict, err := check.OfDay(ctx, tx, v.Change.Handler, v.schedules, day.Start())
		if err != nil && !db.IsNoRows(err) {
			return false, err
		}
		// Today gets its check from the schedule.
		if verdict.IsPending() || day.Add(1).Start().After(v.Now) {
			continue
		}
		if err := v.checkDay(ctx, tx, v.Change.Handler, day); err != nil {
			return false, fmt.Errorf("check the day of a reverted repair: %w", err)
		}
		queued = true
	}
	return queued, nil
}
