package send

import (
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// taskPlan says when an effect may be sent relative to the other effects of its chunk. [planChunk] computes it anew
// each time.
type taskPlan struct {
	// rank is the task's index in the chunk's list, which is sorted by event. Calls with a lower rank start first, so
	// that the checkpoint can advance as they finish.
	rank int
	// node is nil if the task depends on no other task, and no other task depends on it.
	node *dependencyNode
	// blocker is nil if the task waits for no other effect.
	blocker *blockingEffect
	// turn is nil unless later rows of a repair file may wait for the task's row.
	turn *rowTurn
}

// blockingEffect is an earlier effect that keeps later ones from being sent.
type blockingEffect struct {
	position int64
	// effectKey is empty if only the blocking event is known, because no run has read it yet or it is a poison event.
	effectKey string
	// isStuck says that waiting for the blocker is pointless for now. It needs a person, or the run that should send it
	// has made no progress for a minute.
	isStuck bool
}

// keySequence has the events whose effects must leave by version, sorted by key and version.
type keySequence struct {
	// provider is the one whose effects keep this sequence. It is empty for an ordered handler, where all effects do.
	provider string
	events   []sequencedEvent
}

// delays reports whether the effects of later versions have to wait for a task.
func (s keySequence) delays(task *effectTask) bool {
	switch {
	case task.role == roleObserved:
		return false
	case s.provider == "":
		return !task.outcome.unblocksKey()
	}
	return task.rule.Provider == s.provider && !task.outcome.isConcluded() && !task.hasStuckBlocker()
}

// sequencedEvent is an event in a [keySequence].
type sequencedEvent struct {
	eventIndex   int
	isFirstOfKey bool
	// outsideBlocker is an unfinished effect that this event must wait for, or nil if none was found. The effect
	// belongs to an earlier version of the same key. This chunk does not send it: for example, it may be in another
	// partition.
	//
	// The search for a blocker goes back only to the key's previous event in the chunk, if there is one. For example,
	// if the chunk has versions 5 and 8, then versions 5 to 7 are searched for a blocker of version 8. Version 5 is
	// included because it may have effects that this chunk does not send, such as another run's correction.
	outsideBlocker *blockingEffect
}

// dependencyNode is a node in the graph that says which effects must be sent before which others. An event in a
// [keySequence] also gets a node whose task is nil. That node waits for all effects of the event and of the key's
// earlier versions, so the next version needs to depend on only one node.
type dependencyNode struct {
	task       *effectTask
	waitsFor   int
	dependents []*dependencyNode
}

func (n *dependencyNode) dependOn(earlier *dependencyNode) {
	n.waitsFor++
	earlier.dependents = append(earlier.dependents, n)
}

// markSent returns the tasks that have become ready because this node's effect was sent.
func (n *dependencyNode) markSent() []*effectTask {
	var ready []*effectTask
	for _, dependent := range n.dependents {
		dependent.waitsFor--
		if dependent.waitsFor > 0 {
			continue
		}
		if dependent.task != nil {
			ready = append(ready, dependent.task)
		} else {
			ready = append(ready, dependent.markSent()...)
		}
	}
	return ready
}

func (t *effectTask) ensureNode() *dependencyNode {
	if t.plan.node == nil {
		t.plan.node = &dependencyNode{task: t}
	}
	return t.plan.node
}

func (t *effectTask) hasStuckBlocker() bool { return t.plan.blocker != nil && t.plan.blocker.isStuck }

func (t *effectTask) isReady() bool {
	return t.outcome == outcomeUnsent && t.plan.blocker == nil && t.stage != stageProviderClosed
}

// blockerForFollowers chooses the blocker to record for an effect that waits for t. Normally that blocker is t. If t is
// blocked too, t's own blocker is used. For example, if C waits for B and B waits for A, both B and C record A, so they
// are resumed together.
//
// An effect may wait for several others, so the caller may already have chosen a blocker. The caller passes that
// blocker as foundSoFar, or nil if there is none. The new blocker replaces an earlier choice only if the new one is
// stuck and the earlier one is not.
func (t *effectTask) blockerForFollowers(event *projection.Event, foundSoFar *blockingEffect) *blockingEffect {
	own := t.plan.blocker
	if own == nil {
		own = &blockingEffect{position: event.Position, effectKey: t.effect.Key(), isStuck: t.outcome.isConcluded()}
	}
	if foundSoFar == nil || (own.isStuck && !foundSoFar.isStuck) {
		return own
	}
	return foundSoFar
}

// planChunk works out which tasks must wait for others, and returns the tasks that can be sent now. A waiting task gets
// a blocker and a node in the dependency graph. The graph makes the task ready once the earlier effects are sent.
// planChunk does no I/O.
func planChunk(rules map[string]record.Rule, chunk []projection.Event, tasks []effectTask,
	sequences []keySequence,
) []*effectTask {
	planChains(rules, chunk, tasks)
	for _, sequence := range sequences {
		planSequence(chunk, tasks, sequence)
	}
	return readyAmong(tasks)
}

func readyAmong(tasks []effectTask) (ready []*effectTask) {
	for i := range tasks {
		if tasks[i].isReady() {
			ready = append(ready, &tasks[i])
		}
	}
	return ready
}

// planSequence makes each task wait for the unfinished effects of its key's earlier versions.
func planSequence(chunk []projection.Event, tasks []effectTask, sequence keySequence) {
	var earlierVersions *dependencyNode
	var keyBlocker *blockingEffect
	for _, event := range sequence.events {
		if event.isFirstOfKey {
			keyBlocker = nil
		}
		if event.outsideBlocker != nil {
			nearest := *event.outsideBlocker
			if keyBlocker != nil && keyBlocker.isStuck {
				nearest.isStuck = true
			}
			keyBlocker = &nearest
			// This chunk does not send the blocker, so the key's remaining effects must keep waiting. An empty node
			// stands in for the blocker. The node is never marked as sent, so its dependents never become ready.
			earlierVersions = &dependencyNode{}
		}

		// Only earlier versions block an effect here, not other effects of its own event. keyBlocker is therefore
		// copied before the loop below updates it with this event's effects.
		eventBlocker := keyBlocker
		upToThisVersion := &dependencyNode{}
		if eventBlocker != nil {
			upToThisVersion.dependOn(earlierVersions)
		}
		eventTasks := tasksOfEvent(tasks, event.eventIndex)
		for i := range eventTasks {
			task := &eventTasks[i]
			if !sequence.delays(task) {
				continue
			}
			if eventBlocker != nil && task.outcome == outcomeUnsent {
				task.ensureNode().dependOn(earlierVersions)
				task.plan.blocker = eventBlocker
			}
			upToThisVersion.dependOn(task.ensureNode())
			keyBlocker = task.blockerForFollowers(&chunk[event.eventIndex], keyBlocker)
		}
		earlierVersions = upToThisVersion
	}
}
