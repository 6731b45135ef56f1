package send

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// Queue is the set of a partition's waiting effects. They are stored in the database, so that the checkpoint can pass
// their events.
type Queue struct {
	Checkpoint string
	Partition  int
	// Counted are the partition's counters as they were last recorded.
	Counted *record.Counters
	// Turn limits how long [Sender.Resume] keeps starting requests before it returns, so that new events get their turn
	// too.
	Turn time.Duration
	// Unread reports whether the run has events to read beyond its current chunk.
	Unread func(context.Context) bool
	// Landed is called once all the provider calls that a chunk left running in the background have finished.
	Landed func()
	// Lap requests a single scan of the blocked effects, without pauses. The scan may take several calls of
	// [Sender.Resume], and [Queue.Lapped] reports when it is complete. Without Lap, the scan starts over when it
	// reaches the end. It also pauses after a page in which all effects are still blocked.
	Lap bool

	lapScans sync.Map
	// pageSize is the number of events that are resumed at a time.
	pageSize int
}

// waitingEffect is a row of a queue.
type waitingEffect struct {
	Position int64        `json:"posicao"`
	Key      string       `json:"chave"`
	Kind     string       `json:"tipo_efeito"`
	Reason   message.Word `json:"motivo"`
	// Retries counts how often the effect was resumed and had to wait again for the same reason.
	Retries         int    `json:"voltas"`
	BlockerPosition int64  `json:"atras_posicao"`
	BlockerKey      string `json:"atras_chave,omitempty"`
	// BlockingKinds are the kinds whose effects can block this one.
	BlockingKinds []string `json:"segue,omitempty"`
	PauseSeconds  float64  `json:"pausa,omitempty"`
	// Tenant is stored only as a digest, and is not read back.
	Tenant string `json:"inquilino,omitempty"`
	// tenantClosure says until when that tenant takes no call.
	tenantClosure *record.ClosedError
}

// waitReason returns the reason to store in the queue for an effect that is still unsent or pending at the end of its
// chunk.
func (t *effectTask) waitReason() message.Word {
	switch {
	case t.hasStuckBlocker():
		return message.AwaitsPerson
	case t.plan.blocker != nil:
		return message.AwaitsEarlier
	case t.tenantClosure != nil && (t.tenantClosure.Failing || time.Until(t.tenantClosure.Until) > longestTenantPause):
		return message.AwaitsTenant
	case t.outcome == outcomeUnsent:
		return message.AwaitsProvider
	case t.status.Reason == string(message.AwaitsData):
		return message.AwaitsData
	case t.status.Reason == ledger.ReasonNotSent:
		return message.AwaitsDelivery
	case t.status.Reason == ledger.ReasonBackoff || t.status.Standing == ledger.Absent:
		return message.AwaitsRetry
	}
	return message.AwaitsAnswer
}

// belongsInQueue reports whether an unsent or pending effect goes into the queue. If the effect is not queued, the
// checkpoint stops before its event, and the next chunk starts with that event.
func (w *chunkWork) belongsInQueue(task *effectTask, runGoesOn bool) bool {
	hasYieldedWhole := w.hasYielded() && !w.waitsForSlowTenants
	if w.isResumed() || hasYieldedWhole || task.plan.blocker != nil {
		return true
	}
	// An effect that failed just before its provider closed may have caused the closure. If the effect stayed out of
	// the queue, the next chunk would start with its event. The effect would then be tried first whenever the provider
	// reopens, and could close the provider again each time. It is therefore queued.
	wasTried := task.outcome == outcomePending && task.wasBegun()
	if wasTried && w.blocked != nil && w.blocked.Closed != nil {
		return true
	}
	onlyLackedTime := task.isReady()
	return runGoesOn && !onlyLackedTime
}

// moveToQueue returns new queue rows for the effects that have to wait. If the run has no queue, such an effect blocks
// the run instead.
//
// The function first removes the read-only tasks, such as prerequisites that another run sends, so that they do not
// appear in this run's counters.
func (w *chunkWork) moveToQueue() []waitingEffect {
	w.tasks = slices.DeleteFunc(w.tasks, func(task effectTask) bool { return task.role == roleObserved })
	runGoesOn := w.blocked == nil && !w.isStopped()
	allKinds := w.allKindNames()
	var waiting []waitingEffect
	for i := range w.tasks {
		task := &w.tasks[i]
		if task.outcome.isConcluded() || !w.belongsInQueue(task, runGoesOn) {
			continue
		}
		effect := waitingEffect{
			Position: w.eventOf(task).Position, Key: task.effect.Key(), Kind: task.effect.Kind,
			Reason: task.waitReason(), Tenant: task.tenant, tenantClosure: task.tenantClosure,
		}
		if cause := task.plan.blocker; cause != nil {
			effect.BlockerPosition = cause.position
			effect.BlockerKey = cause.effectKey
			effect.BlockingKinds = allKinds
			if cause.position == effect.Position {
				effect.BlockingKinds = kindsInChain(w.Rules, task.rule.After)
			}
		}
		if w.Queue == nil {
			w.blocked = cmp.Or(w.blocked, &Blocked{Why: effect.describeWait(1)})
			continue
		}
		task.outcome = outcomeWaiting
		waiting = append(waiting, effect)
	}
	return waiting
}

// retriesForData is the number of retries after which an effect stops waiting for a recipient's row or a receipt. That
// many retries take about an hour.
const retriesForData = 127

// waitForMissingData turns a barred effect of the live consumer into a waiting one if it lacks a recipient's row or a
// receipt. Such data may arrive shortly after the event. If the data is still missing after retriesForData retries, the
// effect stays barred, and a person can dismiss it.
func (w *chunkWork) waitForMissingData(task *effectTask) {
	if !w.Live || w.swept != nil || task.outcome != outcomeBarred || !task.barMessage().LacksData() {
		return
	}
	key := task.effect.Key()
	hasWaitedEnough := slices.ContainsFunc(w.waitedBefore(), func(effect waitingEffect) bool {
		return effect.Retries >= retriesForData && effect.Reason == message.AwaitsData && effect.Key == key
	})
	if !hasWaitedEnough {
		task.outcome = outcomePending
		task.status.Reason = string(message.AwaitsData)
	}
}
