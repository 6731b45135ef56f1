package engine

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/write"
)

// steps are what a run does with a chunk. They are chosen once, when it is loaded.
type steps struct {
	project []recorder // store the results of the first stage

	firstChunk int
	read       func(ctx context.Context, after, last int64, limit int) ([]projection.Event, int, bool, error)
	prepare    []preparer
	countState func(*replay.Counters, *projection.Event)
	record     []recorder
	resumed    []recorder // of effects that have waited
	ends       bool       // its partitions have a last position
}

type (
	// preparer runs before the effects of a chunk, and determines the state results that they depend on.
	preparer func(ctx context.Context, c claim, chunk []projection.Event) error
	// recorder runs in the transaction that moves the checkpoint.
	recorder func(ctx context.Context, tx pgx.Tx, w worked) error
)

// worked is a chunk whose results are known.
type worked struct {
	run     *run
	claim   claim // before the chunk
	chunk   []projection.Event
	settled *send.Settled
}

func (e *Engine) liveSteps(r *run) steps {
	s := steps{
		firstChunk: min(leastChunk, e.opts.Chunk), countState: countFollowed,
		record: []recorder{recordSkipped, recordPoison, recordEffects}, resumed: []recorder{recordEffects},
	}
	if replay.IsOrdered(r.Handler) {
		s.prepare = append(s.prepare, e.holdBehindHistory(r))
	}
	// Each event of a fold is in the state that was written, also one that is overtaken.
	if r.Table != nil && (r.Table.Folds() || r.Table.MarksDeletions()) {
		s.prepare = append(s.prepare, e.findOvertaken(r))
	}
	return s
}

func (e *Engine) replaySteps(r *run) steps {
	applies, folds := r.Mode == replay.Apply, r.Table != nil && r.Table.Folds()
	s := steps{
		project: []recorder{keepStates}, firstChunk: e.opts.Chunk, countState: countSimulated, ends: true,
		record: []recorder{recordPoison, recordEffects, keepEffects}, resumed: []recorder{recordEffects, keepEffects},
	}
	if applies {
		s.firstChunk, s.project, s.prepare = leastChunk, append(s.project, keepStateless), []preparer{e.attempt}
		s.countState = func(*replay.Counters, *projection.Event) {} // states count when they are written
	}
	if !applies || r.Table == nil { // else the first stage has done it
		s.record = append(s.record, keepStateless)
	}
	if !replay.Sends(r.Rules) { // no later stage handles effects
		s.project = append(s.project, keepRuledOut)
	}
	if folds {
		s.project = append(s.project, keepUnfoldable)
		s.read = func(ctx context.Context, after, last int64, limit int) ([]projection.Event, int, bool, error) {
			return e.writer.ReadFolded(ctx, &r.Target, after, last, limit)
		}
	} else {
		s.project = append(s.project, recordPoison)
		s.read = func(ctx context.Context, after, last int64, limit int) ([]projection.Event, int, bool, error) {
			return r.Events.ReadChunk(ctx, e.pool, r.Scope, after, last, limit)
		}
	}
	if applies || folds { // an earlier stage has handled the states
		s.prepare = append(s.prepare, func(ctx context.Context, _ claim, chunk []projection.Event) error {
			return write.SkipPoison(ctx, e.pool, r.Execution, chunk)
		})
	} else {
		s.record = append(s.record, keepStates)
	}
	s.prepare = append(s.prepare, e.findOvertaken(r))
	return s
}

func (e *Engine) findOvertaken(r *run) preparer {
	return func(ctx context.Context, _ claim, chunk []projection.Event) error {
		return e.writer.FindOvertaken(ctx, &r.Target, chunk)
	}
}

func record(ctx context.Context, tx pgx.Tx, recorders []recorder, w worked) error {
	for _, step := range recorders {
		if err := step(ctx, tx, w); err != nil {
			return err
		}
	}
	return nil
}

func keepStates(ctx context.Context, tx pgx.Tx, w worked) error {
	return write.Keep(ctx, tx, &w.run.Target, w.claim.partition, w.chunk)
}

func keepStateless(ctx context.Context, tx pgx.Tx, w worked) error {
	return write.KeepStateless(ctx, tx, w.claim.execution, w.claim.partition, w.chunk)
}

func keepUnfoldable(ctx context.Context, tx pgx.Tx, w worked) error {
	return write.KeepFolded(ctx, tx, w.claim.execution, write.Poisoned(w.chunk))
}

func recordPoison(ctx context.Context, tx pgx.Tx, w worked) error {
	return write.RecordPoison(ctx, tx, w.claim.execution, w.chunk)
}

func recordEffects(ctx context.Context, tx pgx.Tx, w worked) error {
	return w.settled.Record(ctx, tx, w.claim.execution)
}

func keepEffects(ctx context.Context, tx pgx.Tx, w worked) error {
	return w.settled.Keep(ctx, tx, &w.run.Run, w.claim.partition)
}

// keepRuledOut stores the effects of a chunk that the policy rules out. A partition that restarts deletes them first.
func keepRuledOut(ctx context.Context, tx pgx.Tx, w worked) error {
	if w.claim.Counters.Read == 0 {
		if _, err := tx.Exec(ctx, store.ForgetEffectsSQL, w.claim.execution, w.claim.partition); err != nil {
			return err
		}
	}
	return send.KeepRuledOut(ctx, tx, &w.run.Run, w.claim.partition, w.chunk)
}

func countSimulated(c *replay.Counters, p *projection.Event) {
	if p.Fate == projection.Unchanged {
		c.Unchanged++
	} else {
		c.Written++
	}
}

func countFollowed(c *replay.Counters, p *projection.Event) {
	if p.Fate == projection.Newer {
		c.Newer++
	} else {
		countSimulated(c, p)
	}
}
