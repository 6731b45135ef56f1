package send

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// The setting "after" links the effects of one event into a chain. If kind B is set to come after kind A, then A's
// effect is the prerequisite and B's effect is the follower. The follower is sent only after the prerequisite has been
// sent.

// planChains discards the previous plan, and makes each follower wait for its prerequisites.
func planChains(rules map[string]record.Rule, chunk []projection.Event, tasks []effectTask) {
	for i := range tasks {
		tasks[i].plan = taskPlan{rank: i}
	}
	for i := range tasks {
		if task := &tasks[i]; task.rule.After != "" {
			planFollower(rules, &chunk[task.eventIndex], tasksOfEvent(tasks, task.eventIndex), task)
		}
	}
}

// planFollower makes a task wait for its prerequisites among the other tasks of its event. If a prerequisite was
// discarded or superseded, the task is dropped. If nobody will send a prerequisite, the task is barred.
func planFollower(rules map[string]record.Rule, event *projection.Event, siblings []effectTask, task *effectTask) {
	isPlanned := task.plan.node != nil
	if task.rule.After == "" || task.outcome != outcomeUnsent || isPlanned {
		return
	}
	node := task.ensureNode()
	prerequisites := prerequisitesOf(rules, siblings, task)
	lacksPrerequisite := len(prerequisites) == 0
	if rule := rules[task.rule.After]; lacksPrerequisite && outcomeByRule(&rule, event) == outcomeSuperseded {
		task.drop(outcomeSuperseded, message.WithdrawnSuperseded)
	}
	for _, prerequisite := range prerequisites {
		planFollower(rules, event, siblings, prerequisite)
		switch {
		case prerequisite.wasSent():
			continue
		case prerequisite.status.Result == ledger.Discarded:
			task.drop(outcomeSuppressed, message.WithdrawnFollower)
			task.discardedPrerequisites = append(task.discardedPrerequisites, prerequisite.effect.Key())
		case prerequisite.dropReason == message.WithdrawnFollower:
			task.drop(outcomeSuppressed, message.WithdrawnFollower)
		case prerequisite.outcome == outcomeBarred, prerequisite.outcome == outcomeSuppressed,
			prerequisite.hasNoSender():
			lacksPrerequisite = true
		case prerequisite.outcome == outcomeSuperseded:
			task.drop(outcomeSuperseded, message.WithdrawnSuperseded)
		default:
			node.dependOn(prerequisite.ensureNode())
			task.plan.blocker = prerequisite.blockerForFollowers(event, task.plan.blocker)
		}
	}
	if lacksPrerequisite && task.outcome == outcomeUnsent {
		task.bar(message.NewError(message.NoPrerequisite(task.effect.Key(), task.rule.After)))
	}
	if task.outcome != outcomeUnsent {
		// This follower was dropped or barred, so it must not be sent. The extra increment keeps waitsFor above zero
		// even after all its remaining prerequisites are sent, so it never becomes ready.
		task.plan.blocker = nil
		node.waitsFor++
	}
}

// hasNoSender reports whether an effect is wanted although no run is going to send it. That happens when a deploy adds
// an effect to an event that was processed before.
func (t *effectTask) hasNoSender() bool {
	return t.role == roleObserved && t.outcome == outcomeElsewhere && !t.wasBegun()
}

// prerequisitesOf returns the effects that must be sent before a follower. Normally these are all of the event's
// effects of the prerequisite kind. If one of them has the same part as the follower, such as the same recipient, only
// that one is returned.
func prerequisitesOf(rules map[string]record.Rule, siblings []effectTask, follower *effectTask) []*effectTask {
	if follower.rule.IsStep {
		return earlierSteps(rules, siblings, follower)
	}
	var ofKind []*effectTask
	for i := range siblings {
		sibling := &siblings[i]
		if record.StoredKind(rules, sibling.effect.Kind) != follower.rule.After {
			continue
		}
		if sibling.effect.Part == follower.effect.Part {
			return []*effectTask{sibling}
		}
		ofKind = append(ofKind, sibling)
	}
	return ofKind
}

// addPrerequisites adds a read-only task for each prerequisite that this run does not send itself, so that the follower
// knows whether it may be sent. For example, a replay that suppresses transfers may still send the mail for a transfer
// that the ledger has as sent.
func (s *Sender) addPrerequisites(ctx context.Context, work *chunkWork) error {
	var asked entryQuery
	isAsked := map[string]bool{}
	indexByID := map[string]int{}
	for i := range work.tasks {
		task := &work.tasks[i]
		if task.rule.After == "" ||
			len(prerequisitesOf(work.Rules, tasksOfEvent(work.tasks, task.eventIndex), task)) > 0 {
			continue
		}
		eventID := task.effect.EventID
		for _, kind := range record.KindNames(work.Rules, task.rule.After) {
			if key := ledger.Key(eventID, kind); !isAsked[key] {
				asked.add(eventID, kind)
				isAsked[key] = true
				indexByID[eventID] = task.eventIndex
			}
		}
	}
	if asked.isEmpty() {
		return nil
	}
	entries, err := s.readEntries(ctx, asked)
	if err != nil {
		return fmt.Errorf("effects that others come after: %w", err)
	}

	var added []effectTask
	isInLedger := map[string]bool{}
	for _, entry := range entries {
		// This prerequisite was refused and later withdrawn. No reviewer will resend it, so its follower must not wait
		// for it.
		if entry.Result == ledger.Refused && entry.Reason == string(message.Withdrawn) {
			continue
		}
		isInLedger[work.originalKey(entry.Key)] = true
		effect := ledger.Effect{EventID: entry.EventID, Kind: entry.Kind, Part: entry.Part}
		task := newObservedTask(indexByID[entry.EventID], effect, outcomeElsewhere)
		task.status = ledger.Status{Standing: ledger.InFlight, Execution: entry.Execution}
		if entry.State == ledger.Done {
			task.setStatus(ledger.Status{Standing: ledger.AlreadyDone, Result: entry.Result})
		}
		added = append(added, task)
	}
	for eventID, eventIndex := range indexByID {
		event := &work.chunk[eventIndex]
		for _, wanted := range event.Effects {
			effect := ledger.Effect{EventID: eventID, Kind: wanted.Kind, Part: wanted.Part}
			rule := work.Rules[wanted.Kind]
			outcome := outcomeByRule(&rule, event)
			isPrerequisite := isAsked[ledger.Key(eventID, wanted.Kind)]
			if outcome != outcomeUnsent && isPrerequisite && !isInLedger[work.originalKey(effect.Key())] {
				added = append(added, newObservedTask(eventIndex, effect, outcome))
			}
		}
	}
	work.tasks = mergeTasks(work.tasks, added)
	return nil
}

func newObservedTask(eventIndex int, effect ledger.Effect, outcome effectOutcome) effectTask {
	return effectTask{
		role: roleObserved, eventIndex: eventIndex, effect: effect, rule: &record.Rule{}, outcome: outcome,
	}
}

// kindsInChain returns the given kind and all kinds before it in its chain. The result includes the former names of
// these kinds.
func kindsInChain(rules map[string]record.Rule, kind string) []string {
	var names []string
	for kind != "" && !slices.Contains(names, kind) {
		names = append(names, record.KindNames(rules, kind)...)
		kind = rules[kind].After
	}
	return names
}
