package write

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/giveway"
	"reprise.dev/reprise/batch/internal/rows/stepwise"
	"reprise.dev/reprise/batch/internal/teamcode/teamsql"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/schema/failpoint"
)

// batch is some keys of a shard, which one transaction writes and counts.
type batch struct {
	keys     []*keyResults
	way      giveway.Way
	together bool // no key may be left out

	// states has the final state of each of the keys, whose fate the write sets. It is nil for a key that is left out,
	// whose fold has no state, or whose row the consumer has deleted.
	states  []*projection.Event
	events  []outcome // those in scope
	history stepwise.History
	guard   giveway.Guard

	busy    []string        // keys that are left out because of a lock
	leftOut map[string]bool // these, and the keys that are left to the last shard
	refused int             // keys
	locked  time.Time
	counts  counts
}

// outcome is an event that a batch has to count.
type outcome struct {
	key      int // its index in the batch
	position int64
	failed   bool // the fold could not process it
}

// counts has the events of a batch by what became of them. Some can be listed later, so their positions are kept.
type counts struct {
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
func (t *turn) writeBatch(ctx context.Context, s *shard, offered batch, retried bool) (*batch, error) {
	var b batch
	var next shard
	transaction := func(write func(context.Context, pgx.Tx, *shard, *batch) error) error {
		return giveway.InTx(ctx, t.pool, t.target.Table, offered.way, func(tx pgx.Tx, guard giveway.Guard) error {
			b = offered
			b.guard = guard
			if err := t.hold(ctx, tx, s); err != nil {
				return err
			}
			if err := db.DisableSeqScan(ctx, tx); err != nil {
				return err
			}
			if err := write(ctx, tx, s, &b); err != nil {
				return err
			}
			if err := t.failOutrun(ctx, tx, &b); err != nil {
				return err
			}
			if err := t.account(ctx, tx, &b); err != nil {
				return err
			}
			if next = s.after(&b, retried); next.done() {
				failpoint.Hit(failpoint.BeforeState)
			}
			return t.advance(ctx, tx, &next, b.counts)
		})
	}
	err := stepwise.ErrNeeded
	if !t.steps && !offered.together {
		err = transaction(t.writeAtOnce)
	}
	if needsSteps(err) {
		err = transaction(t.writeSteps)
	}
	if err != nil {
		return nil, err
	}
	failpoint.Hit(failpoint.AfterBatch)
	*s = next
	if !b.locked.IsZero() {
		t.sizer.Observe(len(b.keys)-len(b.busy), time.Since(b.locked))
	}
	return &b, nil
}

// needsSteps reports whether a write of all keys at once must be repeated stepwise.
func needsSteps(err error) bool { return errors.Is(err, stepwise.ErrNeeded) || stepwise.Refused(err) }

// prepare computes the final states of a batch. A fold calls the handler for that, so no row is locked yet.
func (t *turn) prepare(ctx context.Context, tx pgx.Tx, b *batch) error {
	b.states = make([]*projection.Event, len(b.keys))
	if !t.target.Table.Folds() {
		b.takeNewest()
	} else if err := t.foldBatch(ctx, tx, b); err != nil {
		return err
	}
	return t.leaveUnaccounted(ctx, tx, b)
}

// takeNewest makes the newest result of each key its final state.
func (b *batch) takeNewest() {
	newest := make([]projection.Event, len(b.keys))
	b.events = make([]outcome, 0, len(b.keys))
	for i, results := range b.keys {
		newest[i] = results.event(results.newest)
		b.states[i] = &newest[i]
		b.events = append(b.events, outcome{key: i, position: results.newest.position})
		for _, r := range results.older {
			b.events = append(b.events, outcome{key: i, position: r.position})
		}
	}
	b.history = func(keys map[string]bool, see func(projection.Event)) error {
		return historyOf(b.eventsOf(keys))(keys, see)
	}
}

// eventsOf returns the stored results of some of a batch's keys.
func (b *batch) eventsOf(keys map[string]bool) (events []projection.Event) {
	for _, results := range b.keys {
		if keys[results.key] {
			events = append(events, results.events()...)
		}
	}
	return events
}

// freeStates returns the final states of the keys that the guard does not leave out. From here on the transaction holds
// rows of the team.
func (b *batch) freeStates(table *state.Table) (free []*projection.Event, err error) {
	free = slices.DeleteFunc(slices.Clone(b.states), func(p *projection.Event) bool {
		return p == nil || p.Fate == projection.Poison
	})
	keys := make([]string, len(free))
	for i, p := range free {
		keys[i] = p.Order
	}
	b.locked = time.Now()
	if b.busy, err = b.guard(table, keys); err != nil {
		return nil, err
	}
	if b.together && len(b.busy) > 0 {
		return nil, busyError(b.busy)
	}
	b.leftOut = setOf(b.busy)
	return slices.DeleteFunc(free, func(p *projection.Event) bool { return b.leftOut[p.Order] }), nil
}

// writeAtOnce writes a batch with one statement.
func (t *turn) writeAtOnce(ctx context.Context, tx pgx.Tx, _ *shard, b *batch) error {
	table := t.target.Table
	if err := stepwise.Bypass(ctx, tx, table); err != nil {
		t.steps = errors.Is(err, stepwise.ErrNeeded)
		return err
	}
	if err := t.prepare(ctx, tx, b); err != nil {
		return err
	}
	states, err := b.freeStates(table)
	if err != nil || len(states) == 0 {
		return err
	}
	if slices.ContainsFunc(states, func(p *projection.Event) bool { return p.Delete }) {
		return stepwise.ErrNeeded
	}
	_, given := projection.Given(table, states)
	statement := state.WithoutWaiting(table.WriteSome)
	type written struct {
		state.Written
		CreatedAt []int64
	}
	did, err := db.One[written](ctx, teamsql.Writer(tx), statement, append(given, t.target.Execution, t.Pass > 1)...)
	if err != nil {
		return err
	}
	if !did.Sure {
		return stepwise.ErrNeeded
	}
	if err := t.doubtCreated(ctx, tx, states, did.CreatedAt); err != nil {
		return err
	}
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

// account counts the events of the keys that a batch has settled. Those that changed no state are kept, so that they
// can be listed, and those of refused keys are recorded as poison.
func (t *turn) account(ctx context.Context, tx pgx.Tx, b *batch) error {
	refused := map[int64]*projection.Event{}
	for _, e := range b.events {
		switch final := b.states[e.key]; {
		case b.leftOut[b.keys[e.key].key]:
		case e.failed:
			b.counts.failed++
		case final != nil && final.Fate == projection.Poison:
			refused[e.position] = final
		case final == nil || final.Position != e.position || final.Fate == projection.Newer:
			b.counts.newer = append(b.counts.newer, e.position)
		case final.Fate == projection.Written:
			b.counts.written++
		default:
			b.counts.unchanged = append(b.counts.unchanged, e.position)
		}
	}
	if err := t.recordRefused(ctx, tx, b, refused); err != nil {
		return err
	}
	if err := keepUnwritten(ctx, tx, t.target.Execution, replay.Newer, nil, b.counts.newer); err != nil {
		return err
	}
	return keepUnwritten(ctx, tx, t.target.Execution, replay.Unchanged, nil, b.counts.unchanged)
}
