package write

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema/failpoint"
)

// keyBatch is some keys of a shard, which one transaction writes and counts.
type keyBatch struct {
	keys []*keyResults
	way  giveway.Way
	// together says that no key may be left out.
	together bool
	// isStepwise says that the batch is written with several statements.
	isStepwise bool

	// states has the final state of each of the keys, whose fate the write sets. It is nil for a key that is left out,
	// whose fold has no state, or whose row the consumer has deleted.
	states []*projection.Event
	// events has the keys' events that are in scope.
	events  []countedEvent
	history StepHistory
	guard   giveway.Guard

	hasRepairFiles bool
	// repairSteps counts the transactions of repair files in the table, before the batch looks for their rows.
	repairSteps int64

	// busy has the keys that are left out because of a lock.
	busy []string
	// leftOut has the busy keys, and those that are left to the last shard.
	leftOut map[string]bool
	// refused counts the keys whose state the database has refused.
	refused int
	locked  time.Time
	counts  batchCounts
}

// countedEvent is an event that a batch has to count.
type countedEvent struct {
	// key is the index of the event's key in the batch.
	key      int
	position int64
	// failed says that the fold could not process the event.
	failed bool
}

// batchCounts has the events of a batch by what became of them. Some can be listed later, so their positions are kept.
type batchCounts struct {
	written, failed  int64
	unchanged, newer []int64
}

// busyError rolls back a write that cannot leave out these keys.
type busyError []string

func (e busyError) Error() string { return fmt.Sprintf("%d rows are locked", len(e)) }

// busyKeysOf returns the keys for which a write gave way, sorted, or else its error. If the database does not tell
// which of them met the lock, it returns all that were offered.
func busyKeysOf(err error, offered []string) ([]string, error) {
	var named busyError
	switch {
	case errors.As(err, &named):
		offered = named
	case !giveway.Met(err):
		return nil, err
	}
	return slices.Sorted(slices.Values(offered)), nil
}

// writeBatch writes a batch with one statement if it can, and otherwise stepwise. It moves the shard past the batch.
func (t *writerTurn) writeBatch(ctx context.Context, shard *heldShard, offered keyBatch, retried bool) (
	*keyBatch, error,
) {
	var batch keyBatch
	var next heldShard
	transaction := func(write func(context.Context, pgx.Tx, *heldShard, *keyBatch) error) error {
		return giveway.InTx(ctx, t.pool, t.target.Table, offered.way, func(tx pgx.Tx, guard giveway.Guard) (err error) {
			batch = offered
			batch.guard = guard
			batch.hasRepairFiles, err = t.holdShard(ctx, tx, shard)
			if err != nil {
				return err
			}
			if err := db.DisableSeqScan(ctx, tx); err != nil {
				return err
			}
			if err := write(ctx, tx, shard, &batch); err != nil {
				return err
			}
			if err := t.giveWayToRepair(ctx, tx, &batch); err != nil {
				return err
			}
			if err := t.failOutrun(ctx, tx, &batch); err != nil {
				return err
			}
			if err := t.countEvents(ctx, tx, &batch); err != nil {
				return err
			}
			next = shard.afterBatch(&batch, retried)
			if next.isDone() {
				failpoint.Hit(failpoint.BeforeState)
			}
			return t.advanceShard(ctx, tx, &next, batch.counts)
		})
	}
	err := errStepsNeeded
	if !t.needsSteps && !offered.together {
		err = transaction(t.writeAtOnce)
	}
	if needsSteps(err) {
		err = transaction(t.writeSteps)
	}
	if err != nil {
		return nil, err
	}
	failpoint.Hit(failpoint.AfterBatch)
	*shard = next
	if !batch.locked.IsZero() {
		t.sizer.Observe(len(batch.keys)-len(batch.busy), time.Since(batch.locked))
	}
	return &batch, nil
}

// needsSteps reports whether a write of all keys at once must be repeated stepwise.
func needsSteps(err error) bool { return errors.Is(err, errStepsNeeded) || Refused(err) }

// prepareStates computes the final states of a batch. A fold calls the handler for that, so no row is locked yet.
func (t *writerTurn) prepareStates(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	batch.states = make([]*projection.Event, len(batch.keys))
	if !t.target.Table.Folds() {
		batch.takeNewest()
	} else if err := t.foldBatch(ctx, tx, batch); err != nil {
		return err
	}
	for _, final := range batch.pendingStates() {
		// A check has found the row right. If it differs by now, its approver has not seen that.
		if t.checked.HasFoundRight(final.Order, final.Position) {
			final.Fate = projection.Unchanged
		}
	}
	t.leaveFoldsWithGaps(batch)
	steps := []func(context.Context, pgx.Tx, *keyBatch) error{t.leaveRepaired, t.leaveDoubtful, t.leaveUnaccounted}
	if batch.isStepwise {
		steps = slices.Insert(steps, 0, t.skipDeleted)
	}
	if batch.isStepwise || t.meetsNewerRows {
		steps = slices.Insert(steps, 0, t.raiseStates)
	}
	for _, step := range steps {
		if err := step(ctx, tx, batch); err != nil {
			return err
		}
	}
	return nil
}

// pendingStates returns the final states that are still to be written.
func (b *keyBatch) pendingStates() []*projection.Event {
	return slices.DeleteFunc(slices.Clone(b.states), func(final *projection.Event) bool {
		return final == nil || final.Fate == projection.Poison || final.Fate == projection.Unchanged
	})
}

// takeNewest makes the newest result of each key its final state.
func (b *keyBatch) takeNewest() {
	newest := make([]projection.Event, len(b.keys))
	b.events = make([]countedEvent, 0, len(b.keys))
	for i, results := range b.keys {
		newest[i] = results.toEvent(results.newest)
		b.states[i] = &newest[i]
		b.events = append(b.events, countedEvent{key: i, position: results.newest.position})
		for _, r := range results.older {
			b.events = append(b.events, countedEvent{key: i, position: r.position})
		}
	}
	b.history = func(keys map[string]bool, see func(projection.Event)) error {
		return historyOf(b.eventsOf(keys))(keys, see)
	}
}

// eventsOf returns the stored results of some of a batch's keys.
func (b *keyBatch) eventsOf(keys map[string]bool) (events []projection.Event) {
	for _, results := range b.keys {
		if keys[results.key] {
			events = append(events, results.allEvents()...)
		}
	}
	return events
}

// freeStates returns the final states of the keys that the guard does not leave out. From here on the transaction holds
// rows of the team.
func (b *keyBatch) freeStates(table *state.Table) (free []*projection.Event, err error) {
	free = b.pendingStates()
	keys := make([]string, len(free))
	for i, p := range free {
		keys[i] = p.Order
	}
	b.locked = time.Now()
	b.busy, err = b.guard(table, keys)
	if err != nil {
		return nil, err
	}
	if b.together && len(b.busy) > 0 {
		return nil, busyError(b.busy)
	}
	b.leftOut = setOf(b.busy)
	return slices.DeleteFunc(free, func(p *projection.Event) bool { return b.leftOut[p.Order] }), nil
}

// writeAtOnce writes a batch with one statement, which is the fast and usual way. It returns [stepwise.ErrNeeded]
// whenever it cannot be sure of the result, so that the transaction rolls back.
func (t *writerTurn) writeAtOnce(ctx context.Context, tx pgx.Tx, _ *heldShard, batch *keyBatch) error {
	table := t.target.Table
	if err := Bypass(ctx, tx, table); err != nil {
		t.needsSteps = errors.Is(err, errStepsNeeded)
		return err
	}
	if err := t.prepareStates(ctx, tx, batch); err != nil {
		return err
	}
	states, err := batch.freeStates(table)
	if err != nil || len(states) == 0 {
		return err
	}
	if slices.ContainsFunc(states, func(p *projection.Event) bool { return p.Delete }) {
		return errStepsNeeded
	}
	_, given := projection.Given(table, states)
	statement := state.WithoutWaiting(table.WriteSome)
	type writeResult struct {
		state.Written
		CreatedAt []int64
	}
	did, err := db.One[writeResult](ctx, teamsql.Writer(tx), statement,
		append(given, t.target.Execution, t.Pass > 1)...)
	if err != nil {
		return err
	}
	if !did.Sure {
		return errStepsNeeded
	}
	if err := t.doubtCreated(ctx, tx, states, did.CreatedAt); err != nil {
		return err
	}
	// The statement names the keys that it has written or found right. All others have a newer row.
	for _, p := range states {
		p.Fate = projection.Newer
	}
	for _, number := range did.WroteAt {
		states[number-1].Fate = projection.Written
	}
	for _, number := range did.SameAt {
		states[number-1].Fate = projection.Unchanged
	}
	return t.requireNoRaised(ctx, tx, states)
}

// countEvents counts the events of the keys that a batch has settled. Those that changed no state are kept, so that
// they can be listed, and those of refused keys are recorded as poison.
func (t *writerTurn) countEvents(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	refused := map[int64]*projection.Event{}
	for _, event := range batch.events {
		switch final := batch.states[event.key]; {
		case batch.leftOut[batch.keys[event.key].key]:
		case event.failed:
			batch.counts.failed++
		case final != nil && final.Fate == projection.Poison:
			refused[event.position] = final
		case final == nil || final.Position != event.position || final.Fate == projection.Newer:
			batch.counts.newer = append(batch.counts.newer, event.position)
		case final.Fate == projection.Written:
			batch.counts.written++
		default:
			batch.counts.unchanged = append(batch.counts.unchanged, event.position)
		}
	}
	if err := t.recordRefused(ctx, tx, batch, refused); err != nil {
		return err
	}
	if err := keepUnwritten(ctx, tx, t.target.Execution, record.Newer, nil, batch.counts.newer); err != nil {
		return err
	}
	return keepUnwritten(ctx, tx, t.target.Execution, record.Unchanged, nil, batch.counts.unchanged)
}
