package deploy

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/check"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/schedule"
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
