package deploy

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/check"
	"reprise.dev/reprise/batch/schedule"
)

const referredSQL = `
	update mudanca_dia set resultado = resultado || jsonb_build_object('Referred', $3::bigint)
	where mudanca = $1 and dia = $2`

// daysToRefer returns the ended days with more differences from before the deploy than were referred or acknowledged.
func (v codeVersion) daysToRefer() (days []storedDay) {
	gapsCount := v.mayHaveChangedPresence()
	for _, d := range v.comparedDays() {
		_, earlier := d.Result.divide(gapsCount)
		if earlier.Count() <= max(d.Result.Referred, d.Result.Waived) || d.To.After(v.Now) || v.checkDay == nil {
			continue
		}
		days = append(days, d)
	}
	return days
}

// referToChecks queues the check of each day on which the comparison met differences that the deploy did not cause, and
// that no finding has. They become that day's finding. It reports whether it has queued any.
func (v codeVersion) referToChecks(ctx context.Context, tx pgx.Tx) (queued bool, err error) {
	gapsCount := v.mayHaveChangedPresence()
	for _, d := range v.daysToRefer() {
		_, earlier := d.Result.divide(gapsCount)
		known, err := check.OfDay(ctx, tx, v.Change.Handler, v.schedules, d.From)
		if err != nil && !db.IsNoRows(err) {
			return false, err
		}
		// A day that was never checked may be history, for which nobody wants effects any more.
		wasChecked := err == nil
		hasWrongValues := earlier.Wrong+earlier.OtherValue+earlier.Unwanted > 0
		if (wasChecked || hasWrongValues) && !known.Accounts(earlier.Count()-d.Result.Waived) {
			if err := v.checkDay(ctx, tx, v.Change.Handler, schedule.DayOf(d.From, v.zone)); err != nil {
				return false, fmt.Errorf("check the day of an earlier fault: %w", err)
			}
			queued = true
		}
		if _, err := tx.Exec(ctx, referredSQL, v.Number, d.From, earlier.Count()); err != nil {
			return false, err
		}
	}
	return queued, nil
}
