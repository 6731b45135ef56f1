package send

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/write"
)

// Settled is the result for the effects of a chunk, ready to be recorded with the checkpoint.
type Settled struct {
	// Events is how many events the checkpoint may pass, counted from the start of the chunk.
	Events int
	// Blocked says why the run cannot go on to further events. It is nil if nothing blocks the run. A run that was
	// merely stopped, or ran out of time, does not count as blocked.
	Blocked *Blocked
	// Moved says that effects were removed from the queue, or wait for another reason now.
	Moved bool
	// Cut says that the sender stopped waiting for a slow provider, so that effects for other providers are not
	// delayed.
	Cut bool

	chunk         []projection.Event
	tasks         []effectTask
	unretractable []sentEffect
	queueChanges  queueChanges
	isResumed     bool
}

// Record stores the waiting effects, the barred effects, and those that were sent with another value. Call it in the
// transaction that moves the run's checkpoint, and pass the id under which that checkpoint is stored.
func (s *Settled) Record(ctx context.Context, tx pgx.Tx, checkpoint string) error {
	if err := s.queueChanges.store(ctx, tx, checkpoint); err != nil {
		return err
	}
	if err := s.recordBarred(ctx, tx, checkpoint); err != nil {
		return err
	}
	return s.recordOtherValues(ctx, tx, checkpoint)
}

// recordBarred records a failure for each event that has a barred effect. If an event has several barred effects, the
// first one supplies the reason.
func (s *Settled) recordBarred(ctx context.Context, tx pgx.Tx, checkpoint string) error {
	var failed []projection.Event
	var positions []int64
	var heldKeys []*string
	for i := range s.tasks {
		task := &s.tasks[i]
		if task.outcome != outcomeBarred {
			continue
		}
		event := s.chunk[task.eventIndex]
		positions = append(positions, event.Position)
		heldKeys = append(heldKeys, nil)
		if task.barMessage().IsHeld() {
			heldKeys[len(heldKeys)-1] = new(task.effect.Key())
		}
		if isListed := len(failed) > 0 && failed[len(failed)-1].Position == event.Position; !isListed {
			event.Fate = projection.Poison
			event.Reason = task.barMessage()
			failed = append(failed, event)
		}
	}
	if err := write.RecordPoison(ctx, tx, checkpoint, failed); err != nil || len(failed) == 0 {
		return err
	}
	_, err := tx.Exec(ctx, noteHeldSQL, pgx.StrictNamedArgs{"run": checkpoint, "positions": positions, "keys": heldKeys})
	return err
}

// noteHeldSQL gives a failure the keys of its effects if they are all merely held. Whoever settles those ends it.
const noteHeldSQL = `
	update reprocessamento_falha failure set efeitos = held.keys
	from (select posicao, array_agg(key) as keys from unnest(@positions::bigint[], @keys::text[]) barred(posicao, key)
		group by posicao having count(key) = count(*)) held
	where failure.execucao_id = @run and failure.posicao = held.posicao and failure.posicao = any(@positions)`

// Counters returns what has to be added to the partition's counters. It omits the effects that were already suppressed
// or superseded when their events were first read. The caller counts those with [CountRuledOut].
func (s *Settled) Counters() record.Counters {
	counters := countEffects(s.tasks)
	if s.isResumed {
		// The orphans were counted when their events were first read.
		counters.Orphans = nil
	}
	counters.Add(s.queueChanges.counters)
	return counters
}

// Empty reports whether there is nothing to record.
func (s *Settled) Empty() bool {
	return len(s.queueChanges.removed)+len(s.queueChanges.written) == 0 &&
		!slices.ContainsFunc(s.tasks, func(task effectTask) bool { return task.outcome != outcomeWaiting })
}

func countEffects(tasks []effectTask) record.Counters {
	total := record.Counters{Effects: map[string]record.EffectCounters{}, Orphans: countOrphans(tasks)}
	for i := range tasks {
		task := &tasks[i]
		counters := total.Effects[task.effect.Kind]
		countOutcome(&counters, task.outcome)
		// A waiting effect is added to the detailed counters only later, when it leaves the queue.
		if task.outcome != outcomeWaiting {
			task.countDetails(&counters)
		}
		total.Effects[task.effect.Kind] = counters
	}
	return total
}

// countDetails adds the effect to the counters that give more detail than its outcome, such as whether it was too old,
// held, or sent with another value.
func (t *effectTask) countDetails(counters *record.EffectCounters) {
	isOriginal := t.correction == nil
	switch {
	case t.outcome == outcomeApplied:
		t.forecast.addTo(counters)
	case t.outcome == outcomeRefused && t.status.Execution != t.effect.Execution:
		counters.RefusedBefore++
	case t.outcome == outcomeRefused && t.status.Reason == string(message.TooOld):
		counters.TooOld++
	case t.outcome == outcomeRefused && t.status.Reason == string(message.Overtaken):
		counters.Overtaken++
	}
	switch {
	case isOriginal && t.wasSentWithOtherValue():
		counters.Differs++
	case isOriginal && t.mayBeSentWithOtherValue(), t.mayNeedAnotherCorrection():
		counters.Unsure++
	}
	switch {
	case t.outcome == outcomeBarred && t.barMessage().IsHeld():
		counters.Held++
	case t.isRepeat():
		counters.Repeats++
	case isOriginal && t.status.Unknown:
		counters.Unknown++
	}
}
