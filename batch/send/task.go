package send

import (
	"cmp"
	"encoding/json"
	"slices"
	"sort"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// effectStage says which of the steps before a call an effect has passed. The sender goes through a chunk again after
// each round of calls, and uses the stage to skip the steps that are already done.
type effectStage byte

const (
	// stageWanted means that the ledger has not been read for the effect.
	stageWanted effectStage = iota
	// stageRead means that the ledger has been asked about the effect.
	stageRead
	// stageAdmitted means that two checks are done or not needed. The first is whether the effect is approved. The
	// second is whether the ledger already has the same effect as an orphan, under a different key.
	stageAdmitted
	// stagePlanned means that the sender has determined which other effects must be sent before this one. When the
	// effect's turn comes, an [effectCall] sends it.
	stagePlanned
	// stageProviderClosed means that the effect's turn came, but its provider was closed or its kind was stopped. The
	// effect is not tried again during the work on this chunk.
	stageProviderClosed
)

// taskRole says whether the sender is responsible for an effect of the current chunk, or only reads its status.
type taskRole byte

const (
	// roleOwned marks an effect that the current chunk sends and counts.
	roleOwned taskRole = iota
	// roleObserved marks an effect that the current chunk does not send. The effect's status is still read, because the
	// chunk may send a follower or a correction of this effect.
	roleObserved
)

// effectTask is one effect on its way from the handler to a provider. Its fields are grouped by the stage that fills
// them.
type effectTask struct {
	stage   effectStage
	role    taskRole
	outcome effectOutcome

	// These fields describe the wanted effect.
	eventIndex int
	effect     ledger.Effect
	rule       *record.Rule
	correction *wantedCorrection // The correction is nil for an effect that the handler returned.
	// tenant is empty if the effect has none. tenantClosure is set once that tenant has taken no call for it.
	tenant        string
	tenantClosure *record.ClosedError
	// recipient is today's row of the recipient, with the credentials that the effect's context has only as digests.
	recipient json.RawMessage

	// These fields hold what was read from the ledger.
	status  ledger.Status
	orphans *eventOrphans // The orphans are nil if the effect's event has none.
	// resend is set if a reviewer has released the effect for a resend, but the handler now returns different content.
	resend *reviewerResend
	// isOutdatedInSweep says the same of a resend that a sweep has given the content from the ledger.
	isOutdatedInSweep  bool
	correctionsChecked bool

	// These fields say which other effects this one waits for, and which warnings a simulation shows about the sequence
	// of sending.
	plan     taskPlan
	forecast sequenceForecast

	// These fields say why the effect is not sent. A barred effect is wanted but cannot be sent. A dropped effect must
	// not be sent, for example because it is superseded.
	barError               error
	dropReason             message.Word
	discardedPrerequisites []string
}

func (t *effectTask) advanceTo(stage effectStage) { t.stage = max(t.stage, stage) }

// bar ends a task whose effect is wanted but cannot be sent. The effect is listed among the failures with the reason.
func (t *effectTask) bar(reason error) {
	t.outcome = outcomeBarred
	t.barError = reason
}

func (t *effectTask) barMessage() message.Message {
	reason := message.Of(t.barError)
	if reason.OfEffect() {
		return reason
	}
	return message.EffectRefused(t.effect.Kind, reason)
}

// drop marks an effect that must not be sent. If the effect has already been reserved or has waited in the queue,
// [Sender.withdrawDropped] later withdraws it.
func (t *effectTask) drop(outcome effectOutcome, reason message.Word) {
	t.outcome = outcome
	t.dropReason = reason
}

func (t *effectTask) isDropped() bool { return t.dropReason != "" }

// setStatus stores what the ledger says about the effect, and derives the outcome from it. An effect that this same
// replay sent before an interruption counts as applied, so a resumed replay reports the same numbers.
func (t *effectTask) setStatus(status ledger.Status) {
	t.status = status
	switch status.Standing {
	case ledger.AlreadyDone:
		switch {
		case status.Result == ledger.Refused:
			t.outcome = outcomeRefused
		case status.Execution != t.effect.Execution || status.Result == ledger.Discarded:
			t.outcome = outcomeSettledBefore
		default:
			t.outcome = outcomeApplied
		}
	case ledger.AlreadyUncertain:
		t.outcome = outcomeUncertain
	case ledger.InFlight, ledger.NeedsReview:
		t.outcome = outcomePending
	default:
		t.outcome = outcomeUnsent
	}
}

// wasBegun reports whether any run has reserved the effect in the ledger.
func (t *effectTask) wasBegun() bool { return t.status.Execution != "" }

func (t *effectTask) wasSent() bool {
	return t.status.Result == ledger.Applied || t.status.Result == ledger.Confirmed
}

func (t *effectTask) wasSentWithOtherValue() bool {
	return t.status.Differs && t.status.Standing == ledger.AlreadyDone
}

func (t *effectTask) mayBeSentWithOtherValue() bool {
	return t.status.Differs && t.status.Standing != ledger.AlreadyDone
}

// requestEffect returns the effect as its provider gets it. The request of a correction also says what was sent before.
func (t *effectTask) requestEffect() ledger.Effect {
	effect := t.effect
	if t.recipient != nil {
		effect.Context, _ = recipient.Reveal(effect.Key(), effect.Context, t.recipient)
	}
	if t.correction != nil {
		effect.Content = t.correction.Body()
	}
	return effect
}

// mergeTasks adds tasks to a list, and keeps the list sorted by event.
func mergeTasks(tasks, added []effectTask) []effectTask {
	if len(added) > 0 {
		tasks = append(tasks, added...)
		slices.SortStableFunc(tasks, func(a, b effectTask) int { return cmp.Compare(a.eventIndex, b.eventIndex) })
	}
	return tasks
}

// tasksOfEvent returns the part of a sorted list that belongs to one event of the chunk.
func tasksOfEvent(tasks []effectTask, eventIndex int) []effectTask {
	firstOf := func(eventIndex int) int {
		return sort.Search(len(tasks), func(i int) bool { return tasks[i].eventIndex >= eventIndex })
	}
	return tasks[firstOf(eventIndex):firstOf(eventIndex+1)]
}
