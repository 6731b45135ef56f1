package write

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/doubtful"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// leaveDoubtful fails the keys of a batch whose rows would get other values from a history that is in doubt.
func (t *writerTurn) leaveDoubtful(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	if t.histories == nil {
		return nil
	}
	finals := map[string]*projection.Event{}
	for _, final := range batch.states {
		if final != nil && final.Fate != projection.Poison {
			finals[final.Order] = final
		}
	}
	doubts, err := t.histories.Examine(ctx, tx, slices.Collect(maps.Keys(finals)))
	if err != nil {
		return err
	}
	maps.DeleteFunc(finals, func(key string, _ *projection.Event) bool {
		doubt, isDoubted := doubts[key]
		return !isDoubted || (doubt.IsWeak && !t.isScheduled)
	})
	left, err := t.keysToLeave(ctx, tx, finals, doubts)
	for _, key := range left {
		finals[key].Fate = projection.Poison
		finals[key].Reason = doubts[key].Reason()
	}
	return err
}

// keysToLeave returns those of some doubted keys that have a row which differs. If no approval has left out the keys
// whose effects are in doubt, it returns those too.
func (t *writerTurn) keysToLeave(ctx context.Context, tx pgx.Tx, doubted map[string]*projection.Event,
	doubts map[string]doubtful.Doubt,
) (left []string, err error) {
	if len(doubted) == 0 {
		return nil, nil
	}
	keys, given := projection.GivenBy(t.target.Table, doubted)
	differing, err := db.Collect(ctx, tx, pgx.RowToStructByName[replay.DiffRow], t.target.Table.Wrong, given...)
	for _, row := range differing {
		if hasRow := row.BeforeVersion != nil; hasRow {
			left = append(left, row.OrderID)
		}
	}
	if isApproved := t.simulation != ""; err != nil || isApproved {
		return left, err
	}
	rows, err := db.Collect(ctx, tx, pgx.RowToStructByName[state.Stored], t.target.Table.States, keys)
	for _, row := range rows {
		if doubts[row.Key].CoversEffects() {
			left = append(left, row.Key)
		}
	}
	return left, err
}
