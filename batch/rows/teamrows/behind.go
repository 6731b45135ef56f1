package teamrows

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
)

// Lag excuses a row for the events that wait for the consumer, and for nothing else. So a lagging row is compared at
// its due version. That is its own version, or that of the newest event which it lacks without an excuse.
//
// For example, a key has three events. The consumer has processed the first, has skipped the second, and has yet to
// reach the third. The row has version 1, and is compared with the state of version 2.

// foldedAtOnce is the number of events that are in memory while keys are folded.
const foldedAtOnce = 4096

// NoVersion stands for the version of a missing row. It is below that of every event.
const NoVersion = math.MinInt64 + 1

// LaggingRow is a row that is missing or older than an event which waits for the consumer.
type LaggingRow struct {
	Key string
	// Stored is the version of the row, and Waiting is that of the event. If the two are equal, no event waits, and the
	// row is compared at its own version.
	Stored, Waiting int64
}

// WrongRow is a row that differs from the expected state of its due version.
type WrongRow struct {
	record.DiffRow
	// Event has that version.
	Event *projection.Event
}

// WrongAtDueVersion compares lagging rows, and returns the wrong and the missing ones. A fold's row has all earlier
// events in it, so it is compared whatever the scope. Any other row is compared with an event in scope.
func (r *Rows) WrongAtDueVersion(ctx context.Context, q db.Querier, scope record.Scope, excuse lag.Excuse,
	lagging []LaggingRow,
) (wrong []WrongRow, err error) {
	if len(lagging) == 0 {
		return nil, nil
	}
	expected, err := r.dueStates(ctx, q, scope, excuse, lagging)
	if err != nil {
		return nil, fmt.Errorf("states of rows that lag: %w", err)
	}
	// A row of version 0 is from before its consumer wrote versions, so nothing says which events it holds.
	maps.DeleteFunc(expected, func(_ string, state *projection.Event) bool { return state.Version == 0 })
	wrong, err = r.WrongAt(ctx, q, expected)
	if err != nil || len(wrong) == 0 {
		return nil, err
	}
	// Beside a consumer that writes no versions, a row may rightly hold later events than its version says.
	writesVersions, err := r.HasConsumer(ctx, q)
	return slices.DeleteFunc(wrong, func(row WrongRow) bool { return !writesVersions && row.BeforeVersion != nil }), err
}

// WrongAt returns the rows that differ from the states of their due versions.
func (r *Rows) WrongAt(ctx context.Context, q db.Querier, due map[string]*projection.Event,
) (wrong []WrongRow, err error) {
	differing, err := r.Differing(ctx, q, due)
	if err != nil || len(differing) == 0 {
		return nil, err
	}
	deleted, err := r.deletedAfterDueVersion(ctx, q, differing)
	for _, row := range differing {
		row.AfterVersion = due[row.OrderID].VersionFor(row.BeforeVersion)
		if !deleted[row.OrderID] {
			wrong = append(wrong, WrongRow{row, due[row.OrderID]})
		}
	}
	return wrong, err
}

// Differing returns the rows that a write of some states would change or create, sorted by key.
func (r *Rows) Differing(ctx context.Context, q db.Querier, states map[string]*projection.Event,
) ([]record.DiffRow, error) {
	if len(states) == 0 {
		return nil, nil
	}
	_, given := projection.GivenBy(r.Events.Table, states)
	return db.Collect(ctx, q, pgx.RowToStructByName[record.DiffRow], r.Events.Table.Wrong+" order by order_id", given...)
}

// dueVersionsSQL returns the due version of each row. No consumer is expected to process an event that was imported as
// history, so such an event does not raise that version.
const dueVersionsSQL = `
	select lagging.key, coalesce((
		select versao from evento_arquivado
		where pedido_id = lagging.key and versao > lagging.stored and versao < lagging.waiting
			and tipo = any(@types::text[]) and historico is not true and not (` + lag.CoversSQL + `)
		order by versao desc limit 1), lagging.stored)
	from unnest(@keys::text[], @stored::bigint[], @waiting::bigint[]) lagging(key, stored, waiting)`

// dueVersions leaves out a missing row whose events all wait.
func (r *Rows) dueVersions(ctx context.Context, q db.Querier, excuse lag.Excuse, lagging []LaggingRow,
) (map[string]int64, error) {
	var keys []string
	var stored, waiting []int64
	for _, row := range lagging {
		keys = append(keys, row.Key)
		stored = append(stored, row.Stored)
		waiting = append(waiting, row.Waiting)
	}
	args := pgx.StrictNamedArgs{"keys": keys, "stored": stored, "waiting": waiting, "types": r.Events.Types}
	maps.Copy(args, excuse.Args())
	due, err := db.Pairs[string, int64](ctx, q, dueVersionsSQL, args)
	maps.DeleteFunc(due, func(_ string, version int64) bool { return version == NoVersion })
	return due, err
}

// dueStates returns the expected results of rows at their due versions, as far as those results are known.
func (r *Rows) dueStates(ctx context.Context, q db.Querier, scope record.Scope, excuse lag.Excuse, lagging []LaggingRow,
) (map[string]*projection.Event, error) {
	due, err := r.dueVersions(ctx, q, excuse, lagging)
	if err != nil {
		return nil, err
	}
	if r.Events.Table.Folds() {
		return r.newFolder().StatesAt(ctx, q, due)
	}
	// The event of the due version may set no state. An earlier one decides then.
	spans := map[string]versionSpan{}
	for key, version := range due {
		spans[key] = versionSpan{above: math.MinInt64, below: version + 1}
	}
	states, err := r.findNewest(ctx, q, record.Scope{}, spans, (*projection.Event).Decides)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(states, func(_ string, event *projection.Event) bool {
		return !event.Leads() || !scopesql.Has(scope, event.Position, event.At, event.Type)
	})
	var passed []*projection.Event
	for _, row := range lagging {
		if state := states[row.Key]; state != nil && state.Version < row.Stored {
			passed = append(passed, state)
		}
	}
	raised, err := r.WrongRaised(ctx, q, passed)
	for _, row := range raised {
		states[row.OrderID] = row.State
	}
	return states, err
}

// deletedAfterDueVersion returns the keys of the missing rows that a later event deletes. A consumer may be ahead of
// its checkpoint, or keep none, so it may have processed that event already.
func (r *Rows) deletedAfterDueVersion(ctx context.Context, q db.Querier, differing []record.DiffRow,
) (map[string]bool, error) {
	missing := map[string]int64{}
	for _, row := range differing {
		if row.BeforeVersion == nil {
			missing[row.OrderID] = *row.AfterVersion
		}
	}
	if !r.Events.Table.Folds() || len(missing) == 0 {
		return r.Deleted(ctx, q, missing)
	}
	threads := projection.NewThreads(slices.Sorted(maps.Keys(missing)))
	deleted := map[string]bool{}
	err := r.newFolder().Retrace(func(state projection.Event) {
		if state.Delete && state.Version > missing[state.Order] {
			deleted[state.Order] = true
		}
	}).Fold(ctx, q, threads)
	return deleted, err
}

func (r *Rows) newFolder() *projection.Folder {
	return r.Events.NewFolder(record.Scope{}, foldedAtOnce, nil)
}
