package status

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// This file says what has come of the newest slots, replays and nights.

func (r *reader) completeNewest(ctx context.Context) error {
	ids := make([]string, len(r.Newest))
	for i, ended := range r.Newest {
		ids[i] = ended.Name
	}
	list, err := query.ReadWithConclusions(ctx, r.from, ids)
	for _, one := range list {
		ended := &r.Newest[slices.Index(ids, one.ID)]
		ended.Conclusion = one.Conclusion()
		if !one.Abilities().StandsAlone {
			ended.Repair = one.Handler
		}
	}
	return err
}

// readFired reads the newest slot of each schedule that is no sweep.
func (r *reader) readFired(ctx context.Context, sweeps []string) error {
	type firedSlot struct {
		Outcome
		// CheckedDay is nil if the slot has queued no check.
		CheckedDay *time.Time
	}
	slots, err := db.Collect(ctx, r.from, pgx.RowToStructByName[firedSlot], latestSQL, r.Since, sweeps, r.At)
	if err != nil {
		return err
	}
	r.Fired = make([]Outcome, len(slots))
	for i, slot := range slots {
		r.Fired[i] = slot.Outcome
		if slot.CheckedDay == nil {
			continue
		}
		nights, err := query.ReadNights(ctx, r.from, *slot.CheckedDay, *slot.CheckedDay)
		if err != nil {
			return err
		}
		// Without a verdict, a state such as "running" or "failed" says more, unless it passes for one.
		seemsWell := record.State(slot.State) == record.Done
		for _, night := range nights {
			if night.Schedule == slot.Name && (night.Conclusion.Kind != record.ConclusionUnjudged || seemsWell) {
				r.Fired[i].Conclusion = night.Conclusion
			}
		}
	}
	return nil
}

func (r *reader) nights(ctx context.Context) (err error) {
	if r.nightsAsked > 0 {
		// A day begins up to a day before this hour, and one more allows for a change of the clocks.
		r.Nights, err = query.ReadNights(ctx, r.from, r.At.AddDate(0, 0, -r.nightsAsked-2), r.At)
	}
	return err
}
