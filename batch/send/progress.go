package send

import (
	"maps"
	"sync"

	"reprise.dev/reprise/batch/record"
)

// chunkProgress counts the finished effects of the current chunk for progress displays. The stored counters change only
// when the checkpoint moves, which can take long with a slow provider.
type chunkProgress struct {
	mu     sync.Mutex
	byKind map[string]record.EffectCounters
	// openByEvent[i] counts the unfinished effects of the chunk's event i. The list ends at the last event that has
	// effects.
	openByEvent []int32
	// finishedEvents is the number of events before the first one with an unfinished effect.
	finishedEvents int
	hasChanged     bool
}

// reset restarts the counts for the given tasks. Some effects need no call, for example because they were sent before.
// These count as finished from the start.
func (p *chunkProgress) reset(tasks []effectTask) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.byKind = map[string]record.EffectCounters{}
	p.openByEvent = nil
	p.finishedEvents = 0
	if len(tasks) > 0 {
		p.openByEvent = make([]int32, tasks[len(tasks)-1].eventIndex+1)
	}
	for i := range tasks {
		p.openByEvent[tasks[i].eventIndex]++
	}
	for i := range tasks {
		if tasks[i].outcome.isConcluded() {
			p.countConcluded(&tasks[i])
		}
	}
}

func (p *chunkProgress) countCall(task *effectTask) {
	if !task.outcome.isConcluded() {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.countConcluded(task)
}

func (p *chunkProgress) countConcluded(task *effectTask) {
	if task.role == roleOwned {
		counters := p.byKind[task.effect.Kind]
		countOutcome(&counters, task.outcome)
		p.byKind[task.effect.Kind] = counters
	}
	p.openByEvent[task.eventIndex]--
	for p.finishedEvents < len(p.openByEvent) && p.openByEvent[p.finishedEvents] == 0 {
		p.finishedEvents++
	}
	p.hasChanged = true
}

// InHand returns the counters of the current chunk by kind, and the number of its events that the checkpoint could pass
// now. The counters are nil if nothing has changed since the last call.
func (r *Run) InHand() (kinds map[string]record.EffectCounters, settled int64) {
	progress := &r.progress
	progress.mu.Lock()
	defer progress.mu.Unlock()
	if !progress.hasChanged {
		return nil, 0
	}
	progress.hasChanged = false
	return maps.Clone(progress.byKind), int64(progress.finishedEvents)
}
