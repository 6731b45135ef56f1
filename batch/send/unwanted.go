package send

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/ledger"
)

// retractableKinds returns the kinds to search when the run looks for unwanted effects in the ledger. An effect is
// unwanted if the handler no longer returns it. An ordinary replay can only retract such effects, so it searches just
// the kinds that have a retraction. A check reports every unwanted effect, so it searches all kinds that its handler
// sends.
func (s *Sender) retractableKinds(run *Run) []string {
	if len(run.Corrections) == 0 && !run.Checks {
		return nil
	}
	var names []string
	for _, kind := range kinds.Owned(run.Handler, s.Handlers, run.Rules) {
		if rule := run.Rules[kind]; rule.Mode == record.ModeApply && (rule.Retraction != "" || run.Checks) {
			names = append(names, record.KindNames(run.Rules, kind)...)
		}
	}
	return names
}

// hasResult reports whether the handler has computed the event in this chunk.
func hasResult(event *projection.Event) bool {
	return event.Fate != projection.Passed && event.Fate != projection.Poison
}

// findUnwanted finds the effects in the ledger that the handler no longer returns for their events. It returns two
// lists. The effects in the first were certainly sent, so they can be retracted. The effects in the second may or may
// not have been sent, and are returned so that the run can report them.
func (s *Sender) findUnwanted(ctx context.Context, run *Run, chunk []projection.Event) (
	sent []sentEffect, maybeSent []effectTask, err error,
) {
	searchedKinds := s.retractableKinds(run)
	if len(searchedKinds) == 0 {
		return nil, nil, nil
	}
	var asked entryQuery
	indexByID := map[string]int{}
	isExplained := map[string]bool{}
	for i := range chunk {
		event := &chunk[i]
		if !hasResult(event) || event.RowMarked {
			continue
		}
		indexByID[event.ID] = i
		asked.add(event.ID, searchedKinds...)
		for _, wanted := range event.Effects {
			isExplained[ledger.PartKey(event.ID, record.StoredKind(run.Rules, wanted.Kind), wanted.Part)] = true
		}
	}
	entries, err := s.readEntries(ctx, asked)
	if err != nil {
		return nil, nil, fmt.Errorf("look for effects to retract: %w", err)
	}
	for _, entry := range entries {
		key := ledger.PartKey(entry.EventID, record.StoredKind(run.Rules, entry.Kind), entry.Part)
		rule := run.Rules[entry.Kind]
		if isExplained[key] || (rule.Retraction == "" && !kinds.WasWanted(entry)) {
			continue
		}
		eventIndex := indexByID[entry.EventID]
		switch {
		case entry.WasSent():
			// If a kind was renamed, the ledger may have the same effect under several names. Marking the key makes
			// sure that the effect gets only one retraction.
			isExplained[key] = true
			sent = append(sent, sentEffect{eventIndex: eventIndex, rule: rule, Thread: record.Thread{
				EventID: entry.EventID, Kind: entry.Kind, Part: entry.Part, First: entry.Content,
			}})
		case entry.State == ledger.Uncertain, entry.State == ledger.Reserved && entry.MayHaveLeft:
			maybeSent = append(maybeSent, newMaybeSentTask(run, eventIndex, rule, entry))
		}
	}
	// A live consumer begins no retraction, and its role cannot read the decisions.
	if !run.Live {
		sent, err = s.withoutSettledDebts(ctx, sent)
	}
	return sent, maybeSent, err
}

func (s *Sender) withoutSettledDebts(ctx context.Context, sent []sentEffect) ([]sentEffect, error) {
	keys := make([]string, len(sent))
	for i := range sent {
		keys[i] = sent[i].Key()
	}
	isSettled, err := debt.SettledByHand(ctx, s.Pool, keys)
	return slices.DeleteFunc(sent, func(effect sentEffect) bool { return isSettled[effect.Key()] }), err
}

// newMaybeSentTask returns the task for an unwanted effect that may have been sent. The ledger shows such an effect as
// uncertain or reserved. If the effect is reserved, the task is marked as dropped, so that nobody retries the call.
func newMaybeSentTask(run *Run, eventIndex int, rule record.Rule, entry ledger.Entry) effectTask {
	task := effectTask{
		eventIndex: eventIndex, rule: &rule, outcome: outcomeUncertain,
		effect: ledger.Effect{EventID: entry.EventID, Kind: entry.Kind, Part: entry.Part, Execution: run.Execution},
		status: ledger.Status{Standing: ledger.AlreadyUncertain, Differs: true, Content: entry.Content},
	}
	if entry.State == ledger.Reserved {
		task.drop(outcomeElsewhere, message.WithdrawnUnwanted)
		task.status.Standing = ledger.InFlight
		task.status.Execution = entry.Execution
	}
	return task
}
