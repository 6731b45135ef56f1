package send

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// sentEffect is an effect that was sent for an event of the chunk, with the corrections that have followed it.
type sentEffect struct {
	record.Thread
	eventIndex int
	rule       record.Rule
	// rightContent is what the effect should have said. It is nil if the effect should not have been sent at all.
	rightContent   json.RawMessage
	nextCorrection record.Correction
}

// wantedCorrection describes a task that corrects or retracts a sent effect.
type wantedCorrection struct {
	record.Correction
	original *sentEffect
	// hasWrongKind says that an unfinished attempt in the ledger has lost its content in a restore, and is also of the
	// wrong kind. Either the attempt is a retraction and a correction is needed now, or the other way round. An attempt
	// that still has its content is repeated unchanged, so hasWrongKind stays false.
	hasWrongKind bool
}

// reasonRestored is the ledger's reason for an effect that a restore has put in doubt. Its row has no content.
const reasonRestored = "restaurado"

// isCorrectable reports whether the effect's kind has a correction or a retraction.
func (t *effectTask) isCorrectable() bool { return t.rule.Correction != "" || t.rule.Retraction != "" }

// isOutdatedCorrection reports whether the task is a correction with outdated content. Such a task only finishes an
// earlier attempt, so another correction has to follow.
func (t *effectTask) isOutdatedCorrection() bool { return t.correction != nil && t.correction.Behind }

// mayNeedAnotherCorrection reports whether the task is an uncertain correction that may have had a wrong content.
func (t *effectTask) mayNeedAnotherCorrection() bool {
	if t.correction == nil || t.outcome != outcomeUncertain {
		return false
	}
	contentIsLost := t.status.Reason == reasonRestored && t.correction.Truth != nil
	return t.correction.Behind || t.correction.hasWrongKind || contentIsLost
}

// collectCorrectable adds the effects that may need a correction to w.toCorrect. It skips effects that the ledger does
// not show as done, because the provider may never have received them.
func (w *chunkWork) collectCorrectable() {
	if len(w.Corrections) == 0 {
		return
	}
	for i := range w.tasks {
		task := &w.tasks[i]
		if task.correctionsChecked || task.status.Standing != ledger.AlreadyDone {
			continue
		}
		task.correctionsChecked = true

		// An effect that another run sent may be wrong even if its original content equals the handler's result. For
		// example, that run sent 10 and later corrected it to 12, and the handler now returns 10 again.
		mayBeWrong := task.status.Execution != w.Execution || task.status.Differs
		switch {
		case task.isOutdatedCorrection():
			w.toCorrect = append(w.toCorrect, *task.correction.original)
		case task.isCorrectable() && task.wasSent() && mayBeWrong:
			w.toCorrect = append(w.toCorrect, sentEffect{
				eventIndex: task.eventIndex, rule: *task.rule, rightContent: task.effect.Content,
				Thread: record.Thread{
					EventID: task.effect.EventID, Kind: task.effect.Kind, Part: task.effect.Part,
					First: task.status.Content, Right: !task.status.Differs,
				},
			})
		}
	}
}

// findCorrections returns a task for the next correction of each sent effect that needs one. The result includes
// corrections that another process has sent already, so that they are counted.
func (s *Sender) findCorrections(ctx context.Context, work *chunkWork) ([]effectTask, error) {
	if err := s.readEarlierCorrections(ctx, work.Run, work.toCorrect); err != nil {
		return nil, err
	}
	var tasks []effectTask
	for i := range work.toCorrect {
		sent := &work.toCorrect[i]
		next := sent.nextCorrection
		expectation := work.chunk[sent.eventIndex].Expectation(record.StoredKind(work.Rules, sent.Kind), sent.Part)

		// If a correction may already have reached the provider, this run must finish and report it, even if a person
		// has since accepted the uncorrected content.
		isUnderWay := next.Behind || sent.hasCorrectionInFlight() || sent.wasCorrectedBy(work.Execution)
		switch {
		case expectation.Stays && !isUnderWay:
			// A person has accepted the sent content, so this run sends no correction. If a correction is already
			// reserved, this run leaves it alone. That correction may belong to an apply with --rewrite-accepted, which
			// corrects even accepted content.
			sent.nextCorrection = record.Correction{Of: next.Of, Told: next.Told}
		case sent.rightContent == nil && sent.rule.Retraction == "":
			if next.Differs {
				work.unretractable = append(work.unretractable, *sent)
			}
		default:
			work.withdrawReplacedCorrections(sent)
			if next.Kind != "" {
				tasks = append(tasks, work.newCorrectionTask(sent, expectation))
			}
		}
	}
	return tasks, nil
}

// withdrawReplacedCorrections requests the withdrawal of an effect's unsent or refused corrections. It keeps only the
// correction that the effect needs now. If this run leaves that one out, a refusal stays too, because nothing else
// would show that the recipient has a wrong value.
func (w *chunkWork) withdrawReplacedCorrections(sent *sentEffect) {
	rule, _ := record.RuleOf(w.Rules, sent.nextCorrection.Kind)
	isLeftOut := sent.nextCorrection.Kind != "" && rule.Mode != record.ModeApply
	for _, entry := range sent.Later {
		isReplacedRefusal := entry.Result == ledger.Refused && !isLeftOut
		isUnsent := (entry.State == ledger.Reserved && !entry.MayHaveLeft) || isReplacedRefusal
		isNeeded := entry.Kind == sent.nextCorrection.Kind && entry.Part == sent.nextCorrection.Part
		if isUnsent && !isNeeded {
			w.withdrawals.request(entry.Key, message.WithdrawnUnwanted)
		}
	}
}

func (w *chunkWork) newCorrectionTask(sent *sentEffect, expectation projection.Expectation) effectTask {
	next := sent.nextCorrection
	rule, _ := record.RuleOf(w.Rules, next.Kind)
	isRetraction := slices.Contains(record.KindNames(w.Rules, sent.rule.Retraction), next.Kind)
	needsRetraction := sent.rightContent == nil
	task := effectTask{
		eventIndex: sent.eventIndex,
		rule:       &rule,
		effect: ledger.Effect{
			EventID: sent.EventID, Kind: next.Kind, Part: next.Part, Execution: w.Execution,
			Content: next.Content, Policy: rule.Policy,
		},
		correction: &wantedCorrection{
			Correction: next, original: sent, hasWrongKind: !next.Behind && isRetraction != needsRetraction,
		},
	}
	if next.Differs {
		w.dropIfRuledOut(&task)
		if expectation.Held && task.outcome == outcomeUnsent && !sent.hasCorrectionInFlight() {
			task.bar(message.NewError(message.CorrectionHeld()))
		}
	}

	// The correction may have been dropped, which means that it will not be sent. An earlier attempt may still have
	// left a row in the ledger. A reserved row is withdrawn. An uncertain row is noted in the task's status, so that
	// later effects of the order keep waiting.
	if task.isDropped() {
		key := task.effect.Key()
		if sent.hasCorrection(key, ledger.Reserved) {
			w.withdrawals.request(key, task.dropReason)
		}
		if sent.hasCorrection(key, ledger.Uncertain) {
			task.status.Standing = ledger.AlreadyUncertain
		}
	}
	return task
}

// dropExcludedCorrections drops the unsent corrections that are suppressed or superseded. It also drops those of the
// wrong kind. A retraction has the wrong kind if the original effect now needs a correction, and vice versa.
func (w *chunkWork) dropExcludedCorrections() {
	for i := range w.tasks {
		task := &w.tasks[i]
		if task.correction == nil || task.outcome != outcomeUnsent {
			continue
		}
		w.dropIfRuledOut(task)
		if task.correction.hasWrongKind {
			task.drop(outcomeSuppressed, message.WithdrawnUnwanted)
		}
	}
}

func (e *sentEffect) hasCorrection(key string, state ledger.State) bool {
	return slices.ContainsFunc(e.Later, func(entry ledger.Entry) bool {
		return entry.State == state && entry.Key == key
	})
}

func (e *sentEffect) hasRefusedCorrection(key string) bool {
	return slices.ContainsFunc(e.Later, func(entry ledger.Entry) bool {
		return entry.Result == ledger.Refused && entry.Key == key
	})
}

// hasCorrectionInFlight reports whether an unfinished correction may have reached the provider.
func (e *sentEffect) hasCorrectionInFlight() bool {
	return slices.ContainsFunc(e.Later, func(entry ledger.Entry) bool {
		return entry.State != ledger.Done && entry.MayHaveLeft
	})
}

func (e *sentEffect) wasCorrectedBy(execution string) bool {
	return slices.ContainsFunc(e.Later, func(entry ledger.Entry) bool {
		return entry.WasSent() && entry.Execution == execution
	})
}

// readEarlierCorrections reads the corrections that each effect has had so far, and derives the next one from them.
func (s *Sender) readEarlierCorrections(ctx context.Context, run *Run, effects []sentEffect) error {
	var asked entryQuery
	for _, sent := range effects {
		asked.add(sent.EventID, record.KindNames(run.Rules, sent.rule.Correction, sent.rule.Retraction)...)
	}
	entries, err := s.readEntries(ctx, asked)
	if err != nil {
		return fmt.Errorf("look for corrections: %w", err)
	}
	byOriginal := record.Threads(run.Corrections, entries)
	for i := range effects {
		sent := &effects[i]
		sent.Follow(run.Rules, byOriginal)
		sent.nextCorrection = sent.Next(sent.rule, sent.rightContent, run.Execution)
	}
	return s.readOriginalContents(ctx, run, effects)
}

// readOriginalContents loads the original content of effects that need a correction, because the correction may quote
// that content.
//
// The earlier read of the ledger omitted any content that equals the handler's result. This function reads the omitted
// contents. Then it derives the next correction of those effects again.
func (s *Sender) readOriginalContents(ctx context.Context, run *Run, effects []sentEffect) error {
	var asked entryQuery
	byKey := map[string]*sentEffect{}
	for i := range effects {
		if sent := &effects[i]; sent.Right && sent.nextCorrection.Kind != "" && sent.nextCorrection.Told == nil {
			asked.add(sent.EventID, sent.Kind)
			byKey[sent.Key()] = sent
		}
	}
	if asked.isEmpty() {
		return nil
	}
	entries, err := s.readEntries(ctx, asked)
	if err != nil {
		return fmt.Errorf("look for what corrections began with: %w", err)
	}
	for _, entry := range entries {
		if sent := byKey[entry.Key]; sent != nil {
			sent.First = entry.Content
			sent.nextCorrection = sent.Next(sent.rule, sent.rightContent, run.Execution)
		}
	}
	return nil
}

// compareWithLastSent updates the status of corrected effects. Whether such an effect counts as sent with another value
// depends on its last correction, and not on its first content.
func compareWithLastSent(tasks []effectTask, effects []sentEffect) {
	byOriginal := make(map[string]*record.Correction, len(effects))
	for i := range effects {
		next := &effects[i].nextCorrection
		byOriginal[next.Of] = next
	}
	for i := range tasks {
		task := &tasks[i]
		if task.correction != nil {
			continue
		}
		if next := byOriginal[task.effect.Key()]; next != nil {
			task.status.Differs = next.Differs
			task.status.Content = next.Told
		}
	}
}

// clearAcceptedDifferences clears status.Differs if a person has accepted what was sent. The effect is then not
// reported as sent with another value.
//
// This step is needed when the ledger has only a hash of the sent content. Normally the accepted content from the
// ledger replaces the handler's content, so no difference arises. A hash cannot replace the content, so the difference
// would remain.
func (w *chunkWork) clearAcceptedDifferences() {
	for i := range w.tasks {
		task := &w.tasks[i]
		if task.correction == nil && task.status.Differs && task.outcome.isConcluded() {
			kind := record.StoredKind(w.Rules, task.effect.Kind)
			task.status.Differs = !w.eventOf(task).Expectation(kind, task.effect.Part).Stays
		}
	}
}
