package engine

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/trace"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/schema/failpoint"
)

// run is a slice's view of its replay.
type run struct {
	send.Run
	steps
	waiting bool // a reason for waiting is stored
	traced  trace.Replay

	generation int
	readTo     int64 // the last position of its chunk
}

// SliceEnd is the way in which a slice ended.
type SliceEnd int

const (
	sliceDone    SliceEnd = iota // the partition is done
	SliceYield                   // more to do now
	SliceWait                    // more to do later
	sliceStopped                 // the job is void
)

// loadRun loads the replay of a job. It returns a nil run if the job's generation is outdated. Call forget to stop
// watching for a cancellation.
func (e *Engine) loadRun(ctx context.Context, execution string, generation int) (r *run, forget func(), err error) {
	rep, err := e.store.Replay(ctx, execution)
	if err != nil || rep.Generation != generation || rep.State != replay.Running {
		return nil, nil, err
	}
	if rep.Mode == replay.Apply {
		if may, err := e.store.MaySend(ctx, execution); err != nil {
			return nil, nil, err
		} else if !may {
			e.log.Error("the apply is not approved by a second person: paused", "replay", execution)
			_, err := e.store.Pause(ctx, execution)
			return nil, nil, err
		}
	}
	if r, err = e.runOf(ctx, rep); err != nil {
		return nil, nil, err
	}
	r.Stopped, forget = e.watch.follow(execution, generation)
	return r, forget, nil
}

const isCheckSQL = `select` + query.IsCheck + ` from reprocessamento r where id = $1`

func (e *Engine) runOf(ctx context.Context, rep replay.Replay) (*run, error) {
	handler, err := e.handlerOf(rep)
	if err != nil {
		return nil, err
	}
	table, err := e.store.Table(ctx, handler)
	if err != nil {
		return nil, err
	}
	kept, err := accepted.OfReplay(ctx, e.pool, rep.ID)
	if err != nil {
		return nil, err
	}
	traced := trace.Replay{ID: rep.ID, Created: rep.CreatedAt}
	r := &run{waiting: !rep.Waiting.IsZero(), traced: traced, generation: rep.Generation, Run: send.Run{
		Target: write.Target{
			Execution: rep.ID, Mode: rep.Mode, Scope: rep.Scope, Handler: handler, Table: table,
			Events: projection.NewReader(handler, table), Rules: rep.Rules,
		},
		Corrections: replay.Corrections(rep.Rules), Limits: rep.Limits, Deadline: time.Now().Add(e.opts.Slice),
		Stopped: new(atomic.Bool), Stopping: e.stopping, Simulation: rep.Simulation, CreatedAt: rep.CreatedAt,
	}}
	r.Events.Accepted, r.Events.LeftOut = kept, map[string]bool{}
	for _, key := range rep.LeftOut {
		r.Events.LeftOut[key] = true
	}
	r.steps = e.replaySteps(r)
	if rep.Mode == replay.Simulate {
		err = e.pool.QueryRow(ctx, isCheckSQL, rep.ID).Scan(&r.Checks)
	}
	return r, err
}

// Slice works one partition of a replay for some seconds.
func (e *Engine) Slice(ctx context.Context, a store.SliceArgs) (SliceEnd, error) {
	run, forget, err := e.loadRun(ctx, a.Execution, a.Generation)
	if err != nil || run == nil {
		return sliceStopped, err
	}
	defer forget()
	run.Holder = holderOf(a)
	if a.Stage == replay.Projecting || run.Mode == replay.Simulate {
		if run.Borders, err = write.ReadBorders(ctx, e.pool, run.Execution); err != nil {
			return SliceWait, err
		}
	}
	c, ok, err := e.claimPartition(ctx, a)
	if err != nil || !ok {
		return SliceWait, err
	}
	work := e.workPartition
	if a.Stage == replay.Projecting {
		work = e.projectPartition
	}
	before := c.Counters.Read
	traced, span := trace.Start(run.traced.Within(ctx), "slice", "replay", a.Execution, "partition",
		strconv.Itoa(a.Partition), "stage", string(a.Stage))
	end, err := work(traced, run, &c)
	span.End(failing(err))
	if end != sliceDone {
		e.release(ctx, c)
	}
	if c.Counters.Read != before || run.Mode == replay.Apply {
		e.refreshSummary(ctx, run.Execution)
	}
	if errors.Is(err, replay.ErrFenced) {
		e.log.Warn("another slice took the partition over", "replay", a.Execution, "partition", a.Partition)
		return SliceWait, nil
	}
	if errors.Is(err, state.ErrAltered) {
		return SliceYield, nil // the next slice reads the table again
	}
	if err != nil {
		return SliceWait, fmt.Errorf("partition %d of %s: %w", a.Partition, a.Execution, err)
	}
	return end, nil
}

// leastChunk is the minimum size of a chunk: enough for every place at a provider, and cheap to discard if the slice
// ends early.
const leastChunk = 256

// workPartition takes turns between the effects that wait and the next chunk, until it has read all.
func (e *Engine) workPartition(ctx context.Context, r *run, c *claim) (SliceEnd, error) {
	e.openQueue(ctx, r, c, unreadPartitionSQL)
	r.Deadline = time.Now().Add(e.opts.Slice)
	limit, unread := r.firstChunk, c.Position < c.Last
	for first := true; c.Position < c.Last; first = false {
		before := c.Counters
		resumed, err := e.resume(ctx, r, c)
		if err != nil || resumed.Blocked != nil {
			return e.interrupt(ctx, r, resumed.Blocked, err)
		}
		if r.Halted() {
			return SliceYield, nil
		}
		began := time.Now()
		chunk, bytes, more, err := r.read(ctx, c.Position, c.Last, limit)
		if err != nil {
			return SliceWait, err
		}
		if first { // a slow read must not prevent progress
			r.Deadline = r.Deadline.Add(time.Since(began))
		}
		block, err := e.workChunk(ctx, r, c, chunk, !more)
		if err != nil || block != nil {
			return e.interrupt(ctx, r, block, err)
		}
		if err := e.gotOn(ctx, r, before, c.Counters); err != nil {
			return SliceWait, err
		}
		limit = e.nextChunk(len(chunk), bytes, time.Since(began))
	}
	if unread && c.Counters.Waiting == 0 {
		return sliceDone, nil
	}
	return e.drain(ctx, r, c, unread)
}

// gotOn clears the reason for waiting.
func (e *Engine) gotOn(ctx context.Context, r *run, before, now replay.Counters) error {
	if now.AllEffects().Applied > before.AllEffects().Applied {
		e.watch.healthy(r.Execution)
	}
	if !r.waiting {
		return nil
	}
	r.waiting = false
	return e.store.WaitFor(ctx, r.Execution, message.Message{})
}

// nextChunk chooses the next chunk's size from the last one's n events and duration: about a second of work, within
// limits.
func (e *Engine) nextChunk(n, bytes int, took time.Duration) int {
	limit := n
	switch {
	case took < 500*time.Millisecond:
		// A fixed factor would overshoot after a chunk that was only just too short, and fill the memory with effects.
		limit *= int(min(32, 1500*time.Millisecond/max(took, time.Millisecond)))
	case took > 2*time.Second:
		limit /= 2
	}
	limit = max(limit, leastChunk)
	if n > 0 && bytes > 0 {
		limit = min(limit, projection.ChunkBytes/(bytes/n+1))
	}
	return min(max(limit, 1), e.opts.Chunk)
}

// workChunk settles the chunk's states, then its effects, and then moves the checkpoint over the settled events. final:
// no event follows the chunk.
func (e *Engine) workChunk(ctx context.Context, r *run, c *claim, chunk []projection.Event,
	final bool,
) (*send.Blocked, error) {
	for _, prepare := range r.prepare {
		if err := prepare(ctx, *c, chunk); err != nil {
			return nil, err
		}
	}
	if r.readTo = c.Last; !final {
		r.readTo = chunk[len(chunk)-1].Position
	}
	stop := e.publishProgress(ctx, r, *c)
	settled, err := e.sender.Settle(ctx, &r.Run, chunk)
	stop()
	if err != nil {
		// The ledger has everything that was settled before the error; the checkpoint stays behind it.
		return nil, err
	}
	final = final && settled.Events == len(chunk)
	chunk = chunk[:settled.Events]
	next := *c
	next.Counters = c.Counters.Plus(countEvents(r, chunk).Plus(settled.Counters()))
	switch {
	case final:
		next.Position = c.Last
	case len(chunk) > 0:
		next.Position = max(c.Position, chunk[len(chunk)-1].Position) // late events lie behind a live checkpoint
	default:
		return settled.Blocked, nil
	}
	done := final && r.ends && next.Counters.Waiting == 0
	// Save the checkpoint even if the slice is being stopped.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.grace)
	defer cancel()
	err = db.InTx(ctx, e.pool, func(tx pgx.Tx) error {
		if err := record(ctx, tx, r.record, worked{r, *c, chunk, &settled}); err != nil {
			return err
		}
		if err := e.advance(ctx, tx, next, checkpointSQL, store.OpenWorkSQL, done); err != nil {
			return err
		}
		return store.MoveCheckpoint(ctx, tx, next.execution)
	})
	if err != nil {
		return nil, err
	}
	failpoint.Hit(failpoint.AfterCheckpoint)
	*c = next
	return settled.Blocked, nil
}

// countEvents counts the chunk's events, and the effects that the policy rules out. The state results of an apply are
// counted when they are written.
func countEvents(r *run, chunk []projection.Event) replay.Counters {
	c := replay.Counters{Effects: send.CountRuledOut(r.Rules, chunk)}
	for i := range chunk {
		c.Read++
		switch p := &chunk[i]; {
		case p.Fate == projection.Passed:
			c.Passed++
		case p.Fate == projection.Poison:
			c.Poison++
		case p.Fate == projection.Stateless:
			c.Unchanged++
		default:
			r.countState(&c, p)
		}
		if chunk[i].Differs {
			c.OtherMode++
		}
	}
	return c
}

// interrupt ends a slice that failed, makes a blocked one wait with a stored reason, or ends the replay.
func (e *Engine) interrupt(ctx context.Context, r *run, b *send.Blocked, err error) (SliceEnd, error) {
	if err != nil || b.Follows && r.waiting {
		return SliceWait, err
	}
	if b.Follows {
		return SliceWait, e.store.WaitFor(ctx, r.Execution, b.Why)
	}
	if b.Limited {
		return sliceStopped, e.stopRun(ctx, r, b.Why)
	}
	if b.Closed != nil && b.Closed.Failing && e.watch.failingFor(r.Execution) > e.opts.GiveUpAfter {
		return sliceStopped, e.stopRun(ctx, r, b.Why)
	}
	if b.Closed == nil || !b.Closed.Failing {
		e.watch.healthy(r.Execution)
	}
	if b.Closed != nil && !b.Closed.Failing {
		e.watch.closedUntil(r.Execution, b.Closed.Until)
	}
	if err := e.store.WaitFor(ctx, r.Execution, b.Why); err != nil {
		return SliceWait, err
	}
	return SliceWait, nil
}
