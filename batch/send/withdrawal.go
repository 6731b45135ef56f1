package send

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// withdrawalReasons says why effects must no longer be sent. It maps each effect's key to the reason.
type withdrawalReasons map[string]message.Word

// withdrawalLog tracks which effects of a chunk have yet to be withdrawn, and which have been withdrawn.
type withdrawalLog struct {
	requested withdrawalReasons
	made      withdrawalReasons
	// stateAfter maps each withdrawn effect's key to its state in the ledger. The state is "" if the effect no longer
	// has a ledger row.
	stateAfter map[string]ledger.State
}

// request adds an effect to those that have to be withdrawn, unless the log shows it as already withdrawn.
func (l *withdrawalLog) request(key string, reason message.Word) {
	if l.requested == nil {
		l.requested = withdrawalReasons{}
		l.made = withdrawalReasons{}
		l.stateAfter = map[string]ledger.State{}
	}
	if l.made[key] == "" {
		l.requested[key] = reason
	}
}

const withdrawSQL = `select efeito_retira($1, $2, $3), efeito_seguido($1, $4)`

// withdrawEffects withdraws effects in the database. It returns the ledger rows that remain for those effects.
//
// A follower may be withdrawn because a reviewer discarded its prerequisite. The reviewer's decision must then be
// final, so the database marks each effect in discardedPrerequisites to prevent an undo.
func (s *Sender) withdrawEffects(ctx context.Context, execution string, effects withdrawalReasons,
	discardedPrerequisites []string,
) (map[string]ledger.Entry, error) {
	if len(effects) == 0 {
		return nil, nil
	}
	var keys, reasons []string
	var asked entryQuery
	for key, reason := range effects {
		eventID, kind, _ := ledger.SplitKey(key)
		keys = append(keys, key)
		reasons = append(reasons, string(reason))
		asked.add(eventID, kind)
	}
	failpoint.Hit(failpoint.BeforeWithdrawal)
	if _, err := s.Pool.Exec(ctx, withdrawSQL, execution, keys, reasons, discardedPrerequisites); err != nil {
		return nil, fmt.Errorf("withdraw %d effects: %w", len(keys), err)
	}
	failpoint.Hit(failpoint.AfterWithdrawal)
	entries, err := s.readEntries(ctx, asked)
	remaining := make(map[string]ledger.Entry, len(entries))
	for _, entry := range entries {
		remaining[entry.Key] = entry
	}
	return remaining, err
}

// requestWithdrawals selects the effects to withdraw. An effect that must not be sent normally needs a withdrawal only
// if it was reserved or queued. The follower of a discarded prerequisite always needs one. Otherwise a later check
// would report the follower as missing.
func (w *chunkWork) requestWithdrawals() (discardedPrerequisites []string) {
	hasWaited := make(map[string]bool, len(w.waitedBefore()))
	for _, effect := range w.waitedBefore() {
		hasWaited[effect.Key] = true
	}
	for i := range w.tasks {
		task := &w.tasks[i]
		if !task.isDropped() && len(hasWaited) == 0 {
			continue
		}
		key := task.effect.Key()
		needsRecord := hasWaited[key] || task.wasBegun() || task.dropReason == message.WithdrawnFollower
		if task.isDropped() && needsRecord && task.role == roleOwned {
			w.withdrawals.request(key, task.dropReason)
			discardedPrerequisites = append(discardedPrerequisites, task.discardedPrerequisites...)
		}
		delete(hasWaited, key)
	}
	// The keys that remain in hasWaited matched no task above. They belong to waiting corrections that are not needed
	// any more.
	for key := range hasWaited {
		w.withdrawals.request(key, message.WithdrawnUnwanted)
	}
	return discardedPrerequisites
}

// vanishedEffects returns the effects that are about to be withdrawn, and that no rule or person has given up. If the
// code has changed since the apply was approved, a person has resent them under code that does not want them.
func (w *chunkWork) vanishedEffects() (vanished []debt.Effect) {
	if w.Simulation == "" || w.wasRedeployed {
		return nil
	}
	for key, reason := range w.withdrawals.requested {
		eventID, kind, _ := ledger.SplitKey(key)
		eventIndex := indexOfEvent(w.chunk, eventID)
		// A repair's plan may have emptied a row that is gone. The end of the apply judges whether it was owed more.
		if eventIndex < 0 || (w.Rules[kind].IsStep && len(w.chunk[eventIndex].Effects) == 0) {
			continue
		}
		wasSent := func(sibling effectTask) bool {
			return sibling.effect.Kind == w.Rules[kind].After && sibling.wasSent()
		}
		isCutChain := reason == message.WithdrawnSuperseded && !debt.MayBeSuperseded(w.Rules, kind) &&
			slices.ContainsFunc(tasksOfEvent(w.tasks, eventIndex), wasSent)
		if reason == message.WithdrawnUnwanted || isCutChain {
			vanished = append(vanished, debt.Effect{
				Key: key, Position: w.chunk[eventIndex].Position, Kind: kind, Part: ledger.PartOf(key),
			})
		}
	}
	return vanished
}

// withdrawDropped withdraws the chunk's effects that must not be sent. It returns true if one of them turns out to be
// uncertain or in flight, and so is still a blocker for the later effects of its order.
func (s *Sender) withdrawDropped(ctx context.Context, work *chunkWork) (stillBlocks bool, err error) {
	lacksConfiguration := work.swept != nil && work.swept.lacksConfiguration
	if work.Mode != record.Apply || lacksConfiguration {
		return false, nil
	}
	discardedPrerequisites := work.requestWithdrawals()
	withdrawals := &work.withdrawals
	if err := debt.Withdrawing(ctx, s.Pool, work.Execution, work.Simulation, work.vanishedEffects()); err != nil {
		return false, err
	}
	remaining, err := s.withdrawEffects(ctx, work.Execution, withdrawals.requested, discardedPrerequisites)
	if err != nil || len(withdrawals.requested) == 0 {
		return false, err
	}
	for i := range work.tasks {
		task := &work.tasks[i]
		key := task.effect.Key()
		if withdrawals.requested[key] == "" || !task.outcome.unblocksKey() {
			continue
		}
		switch remaining[key].State {
		case ledger.Uncertain:
			task.outcome = outcomeUncertain
			stillBlocks = true
		case ledger.Reserved:
			task.outcome = outcomePending
			task.advanceTo(stageRead)
			stillBlocks = true
		}
	}
	for key, reason := range withdrawals.requested {
		withdrawals.made[key] = reason
		withdrawals.stateAfter[key] = remaining[key].State
	}
	clear(withdrawals.requested)
	return stillBlocks, nil
}

const reopenRefusalsSQL = `
	update efeito_aplicado set motivo = null where chave = any($1::text[]) and desfecho = 'recusado'`

// reopenWithdrawnRefusals finds the effects that were refused, then withdrawn, and are now wanted again. It undoes
// their withdrawal, so that a reviewer sees them again.
func (s *Sender) reopenWithdrawnRefusals(ctx context.Context, work *chunkWork) error {
	var keys []string
	for i := range work.tasks {
		if task := &work.tasks[i]; task.outcome == outcomeRefused && task.status.Reason == string(message.Withdrawn) {
			task.status.Reason = ""
			keys = append(keys, task.effect.Key())
		}
	}
	if len(keys) == 0 {
		return nil
	}
	slices.Sort(keys)
	if _, err := s.Pool.Exec(ctx, reopenRefusalsSQL, keys); err != nil {
		return fmt.Errorf("refused effects that are wanted again: %w", err)
	}
	return nil
}
