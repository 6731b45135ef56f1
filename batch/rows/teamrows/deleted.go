package teamrows

import (
	"context"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// Deleted returns the keys whose rows are missing because of a later event that deletes them. A team's consumer leaves
// no tombstone, so a replay of the earlier events would bring such a row back for good. missing has keys without a row,
// each with the version that it would get.
//
// A fold takes the later events anyway.
func (r *Rows) Deleted(ctx context.Context, q db.Querier, missing map[string]int64) (map[string]bool, error) {
	if r.Events.Table.Folds() {
		return nil, nil
	}
	// Any deletion counts, because the consumer may have yet to reach events that create the row again.
	deletes := func(e *projection.Event) bool { return e.Leads() && e.Delete }
	deletions, err := r.findNewest(ctx, q, record.Scope{}, spansAfter(missing), deletes)
	deleted := map[string]bool{}
	for key := range deletions {
		deleted[key] = true
	}
	return deleted, err
}

// Versions returns the versions of some keys' rows. A row that a later event has deleted counts as newer than any
// event, although a team's consumer leaves no tombstone. newest has the version of each key's newest event in question.
func (r *Rows) Versions(ctx context.Context, q db.Querier, newest map[string]int64) (map[string]int64, error) {
	if len(newest) == 0 {
		return map[string]int64{}, nil
	}
	versions, err := db.Pairs[string, int64](ctx, q, r.Events.Table.Versions, slices.Collect(maps.Keys(newest)))
	if err != nil {
		return nil, err
	}
	return versions, r.AddDeleted(ctx, q, newest, versions)
}

// AddDeleted completes the stored versions of some keys as [Rows.Versions] does.
func (r *Rows) AddDeleted(ctx context.Context, q db.Querier, newest, versions map[string]int64) error {
	missing := maps.Clone(newest)
	maps.DeleteFunc(missing, func(key string, _ int64) bool {
		_, hasRow := versions[key]
		return hasRow
	})
	deleted, err := r.Deleted(ctx, q, missing)
	for key := range deleted {
		versions[key] = newest[key] + 1
	}
	return err
}
