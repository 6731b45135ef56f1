package write

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/giveway"
	"reprise.dev/reprise/batch/internal/rows/teamrows"
	"reprise.dev/reprise/batch/internal/rows/throttle"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/failpoint"
)

// Turn is one go of a job at the shards of a replay.
type Turn struct {
	Generation, Pass, Writer int // of the job; generation 0: there is none, and the state of the replay is ignored

	Over func() bool // reports that the turn must end after the current batch
	// Tell receives the reason why the writes wait, and an empty one after each batch that got on.
	Tell func(why message.Message) error
}

// TurnEnd is the way in which a [Turn] ended.
type TurnEnd int

// The ends of a turn.
const (
	NoShardLeft TurnEnd = iota // all are written, or belong to other jobs
	TimeUp                     // there is more to write now
	Held                       // the rest waits for locks or replicas
)

// turn is a [Turn] in progress.
type turn struct {
	*Writer
	Turn
	target *Target
	sizer  *giveway.Sizer
	gaps   sourceGaps
	rows   teamrows.Rows
	tried  []int // shards in which only busy keys are left
	wrote  bool  // a batch has committed
	steps  bool  // the table has deletions, so no batch can be written at once

	simulation string // from which the apply was approved; or ""
}

// writers returns the beginning of the names of all valid jobs.
func (t *turn) writers() string { return fmt.Sprintf("%d/%d/", t.Generation, t.Pass) }
func (t *turn) writer() string  { return t.writers() + strconv.Itoa(t.Turn.Writer) }

// Ends of a turn that its inner loops pass up.
var (
	errTimeUp = errors.New("the turn is over")
	errHeld   = errors.New("replicas or locks hold the writes")
)

// WriteShards writes the states of an apply in short batches, or folds the keys of a simulation.
func (w *Writer) WriteShards(ctx context.Context, r *Target, job Turn) (TurnEnd, error) {
	t := &turn{Writer: w, Turn: job, target: r, sizer: w.sizerOf(r.Table), tried: []int{}}
	t.rows.Events = r.Events
	next := t.foldShard
	if r.Mode != replay.Simulate {
		var err error
		if t.gaps, err = readSourceGaps(ctx, w.pool, r.Execution); err == nil {
			err = w.pool.QueryRow(ctx, simulationSQL, r.Execution).Scan(&t.simulation)
		}
		if err != nil {
			return Held, fmt.Errorf("write the state of %s: %w", r.Execution, err)
		}
		next = t.writeShard
	}
	for !t.Over() {
		switch found, err := next(ctx); {
		case errors.Is(err, errTimeUp), errors.Is(err, errTaken):
			return TimeUp, nil
		case errors.Is(err, errHeld):
			return Held, nil
		case err != nil:
			return Held, fmt.Errorf("write the state of %s: %w", r.Execution, err)
		case !found && len(t.tried) > 0:
			return Held, t.tellBusy(ctx)
		case !found:
			return NoShardLeft, nil
		}
	}
	return TimeUp, nil
}

// WritePart writes states of an apply for about a second; found is false if no shard is left.
func (w *Writer) WritePart(ctx context.Context, r *Target, again bool) (found bool, err error) {
	deadline := time.Now().Add(time.Second)
	job := Turn{
		Over: func() bool { return time.Now().After(deadline) },
		Tell: func(message.Message) error { return nil },
	}
	if again {
		job.Pass = 2
	}
	end, err := w.WriteShards(ctx, r, job)
	if err == nil && end == Held {
		sleep.For(ctx, time.Until(deadline))
	}
	return end != NoShardLeft, err
}

// writeShard passes over the keys of one shard, and then tries those once more that were busy.
func (t *turn) writeShard(ctx context.Context) (found bool, err error) {
	s, err := t.takeShard(ctx)
	if db.IsNoRows(err) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	if _, err := t.awaitPermit(ctx); err != nil { // a shard that has to wait is not read every second
		return true, err
	}
	if s.keys, err = readResults(ctx, t.pool, t.target.Execution, s.Part); err != nil {
		return true, err
	}
	if len(s.keys) < s.Passed { // a cancellation has deleted the results
		return true, errTaken
	}
	if s.Part == lastPart || len(s.keys) == 0 {
		err = t.writeTogether(ctx, s)
	} else {
		err = t.writeKeys(ctx, s, s.keys[s.Passed:], false)
		if err == nil && len(s.Busy) > 0 {
			err = t.writeKeys(ctx, s, s.busyKeys(), true)
		}
	}
	switch {
	case err != nil:
	case s.done():
		failpoint.Hit(failpoint.AfterState)
	default:
		t.tried = append(t.tried, s.Part)
	}
	return true, err
}

// writeKeys offers some keys of a shard to the database, batch by batch. retried: they have been busy before.
func (t *turn) writeKeys(ctx context.Context, s *shard, keys []*keyResults, retried bool) error {
	for most := len(keys); len(keys) > 0; {
		permit, err := t.awaitPermit(ctx)
		if err != nil {
			return err
		}
		size := min(permit.Rows(t.sizer.Size()), len(keys), most)
		if retried {
			size = min(size, giveway.RetrySize(len(s.Busy)))
		}
		var written *batch
		taken, err := giveway.Try(size, func(n int, way giveway.Way) (err error) {
			written, err = t.writeBatch(ctx, s, batch{keys: keys[:n], way: way}, retried)
			return err
		})
		if err == nil {
			err = t.report(ctx, permit, written)
		}
		if err != nil {
			return err
		}
		// After a batch had to be halved, the lock is probably among the next few keys.
		keys, most = keys[taken:], 2*taken
	}
	return nil
}

// writeTogether writes a shard as one batch, or not at all: a key whose partner was left out would be refused.
func (t *turn) writeTogether(ctx context.Context, s *shard) error {
	permit, err := t.awaitPermit(ctx)
	if err != nil {
		return err
	}
	whole := batch{keys: s.keys, way: giveway.Claim, together: true}
	written, err := t.writeBatch(ctx, s, whole, false)
	if err == nil {
		return t.report(ctx, permit, written)
	}
	busy, err := busyKeysOf(err, keysOf(s.keys))
	if err != nil {
		return err
	}
	return cmp.Or(t.Tell(message.RowsBusy(t.target.Table.Name, busy)), errHeld)
}

// report tells the throttle and the job of a batch.
func (t *turn) report(ctx context.Context, permit throttle.Permit, b *batch) error {
	t.wrote = true
	if err := t.gate.Charge(ctx, permit, b.counts.written); err != nil {
		return err
	}
	if len(b.busy) > 0 && len(b.busy) == len(b.keys) {
		return t.tellBusy(ctx)
	}
	return t.Tell(message.Message{})
}

// pollThrottle is how soon a writer that waits for its rate notices a change of the throttle.
const pollThrottle = 250 * time.Millisecond

// awaitPermit waits for the rate. It ends the turn if the replicas hold the writes, which may take long.
func (t *turn) awaitPermit(ctx context.Context) (throttle.Permit, error) {
	// Reading a large shard may use up a short turn, which must still get on by one batch.
	for owesBatch := !t.wrote; owesBatch || !t.Over(); owesBatch = false {
		permit, err := t.gate.Ask(ctx, t.target.Execution)
		if err != nil || permit.Held.IsZero() {
			return permit, err
		}
		if err := t.Tell(permit.Held); err != nil {
			return permit, err
		}
		if permit.Wait == 0 {
			return permit, errHeld
		}
		sleep.For(ctx, min(permit.Wait, pollThrottle))
	}
	return throttle.Permit{}, errTimeUp
}

const busyKeysSQL = `
	select key from reprocessamento_parte, unnest(chaves_ocupadas) key
	where execucao_id = $1 and not concluida order by key`

// tellBusy names the busy keys of all shards, so that all jobs give the same reason.
func (t *turn) tellBusy(ctx context.Context) error {
	keys, err := db.Collect(ctx, t.pool, pgx.RowTo[string], busyKeysSQL, t.target.Execution)
	if err != nil || len(keys) == 0 {
		return err
	}
	return t.Tell(message.RowsBusy(t.target.Table.Name, keys))
}
