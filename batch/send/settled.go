package send

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// Settled is the result for the effects of a chunk.
type Settled struct {
	Events  int      // number of events that the checkpoint may pass, from the first on
	Blocked *Blocked // why the next event waits; nil: the time is over
	Moved   bool     // effects have left the queue, or wait for something else now
	Cut     bool     // a slow provider had to make way for other work

	chunk   []projection.Event
	tasks   []task // of those events
	strays  []sentEffect
	queued  changes
	resumed bool
}

// Record lists the effects that wait, those that cannot be sent and those that were sent with another value, under the
// id of a checkpoint. Call it in the transaction that moves the checkpoint.
func (s *Settled) Record(ctx context.Context, tx pgx.Tx, checkpoint string) error {
	if err := s.queued.record(ctx, tx, checkpoint); err != nil {
		return err
	}
	if err := recordBarred(ctx, tx, checkpoint, s.chunk, s.tasks); err != nil {
		return err
	}
	return recordDivergence(ctx, tx, checkpoint, s.chunk, s.tasks, s.strays)
}

// Counters returns the change of the counters, without the effects that the policy rules out.
func (s *Settled) Counters() replay.Counters {
	c := countEffects(s.tasks)
	if s.resumed {
		c.Orphans = nil // counted with their events
	}
	c.Add(s.queued.counters)
	return c
}

// Empty reports whether there is nothing to record.
func (s *Settled) Empty() bool {
	return len(s.queued.gone)+len(s.queued.put) == 0 &&
		!slices.ContainsFunc(s.tasks, func(t task) bool { return t.outcome != waiting })
}

// countEffects counts the outcomes, without the effects that the policy rules out.
func countEffects(tasks []task) replay.Counters {
	c := replay.Counters{Effects: map[string]replay.EffectCounters{}, Orphans: countOrphans(tasks)}
	for i := range tasks {
		kind := c.Effects[tasks[i].effect.Kind]
		countOutcome(&kind, tasks[i].outcome)
		if tasks[i].outcome == waiting { // the rest is counted when it leaves the queue
			c.Effects[tasks[i].effect.Kind] = kind
			continue
		}
		tasks[i].countOrder(&kind)
		if t := &tasks[i]; t.outcome == refused && t.status.Execution != t.effect.Execution {
			kind.RefusedBefore++
		} else if t.outcome == refused && t.status.Reason == string(message.TooOld) {
			kind.TooOld++
		}
		if t := &tasks[i]; t.corrects == nil && t.mismatched() {
			kind.Differs++
		} else if t.corrects == nil && t.maybeMismatched() || t.mayNeedAnother() {
			kind.Unsure++
		}
		if t := &tasks[i]; t.outcome == barred && t.barredBecause().IsHeld() {
			kind.Held++
		} else if t.isRepeat() {
			kind.Repeats++
		} else if t.status.Unknown && t.corrects == nil {
			kind.Unknown++
		}
		c.Effects[tasks[i].effect.Kind] = kind
	}
	return c
}

// settledPrefix cuts the chunk before the first event with an unsettled effect.
func settledPrefix(chunk []projection.Event, tasks []task) (int, []task) {
	for i := range tasks {
		if !tasks[i].outcome.settled() {
			cut := tasks[i].event
			for i > 0 && tasks[i-1].event == cut {
				i--
			}
			return cut, tasks[:i]
		}
	}
	return len(chunk), tasks
}
