package send

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// withdrawals are the keys of effects that must not leave any more, with the reasons.
type withdrawals map[string]message.Word

const (
	withdrawSQL = `select efeito_retira($1, $2, $3), efeito_seguido($1, $4)`
	// A withdrawn refusal needs a person again once its effect is wanted again.
	owedAgainSQL = `update efeito_aplicado set motivo = null where chave = any($1::text[]) and desfecho = 'recusado'`
)

// withdraw has the database withdraw effects, and returns the rows that are left of them. discarded are the effects
// that some of them come after.
func (s *Sender) withdraw(ctx context.Context, execution string, gone withdrawals, discarded []string) (
	map[string]ledger.Entry, error,
) {
	if len(gone) == 0 {
		return nil, nil
	}
	var keys, reasons, events, kinds []string
	for key, why := range gone {
		event, kind, _ := ledger.SplitKey(key)
		keys, reasons = append(keys, key), append(reasons, string(why))
		events, kinds = append(events, event), append(kinds, kind)
	}
	if _, err := s.Pool.Exec(ctx, withdrawSQL, execution, keys, reasons, discarded); err != nil {
		return nil, fmt.Errorf("withdraw %d effects: %w", len(keys), err)
	}
	failpoint.Hit(failpoint.AfterWithdrawal)
	entries, err := s.Ledger.Entries(ctx, events, kinds)
	rows := make(map[string]ledger.Entry, len(entries))
	for _, e := range entries {
		rows[e.Key] = e
	}
	return rows, err
}

// drop ends a task that must not leave.
func (t *task) drop(o outcome, why message.Word) { t.outcome, t.dropped = o, why }

// applyRule drops a task that the rule of its own kind rules out.
func (w *work) applyRule(t *task) {
	switch o := ruledOut(t.rule, &w.chunk[t.event]); o {
	case suppressed:
		t.drop(o, message.WithdrawnSuppressed)
	case superseded:
		t.drop(o, message.WithdrawnSuperseded)
	}
}

// giveUp notes an effect for the next withdrawal, once.
func (w *work) giveUp(key string, why message.Word) {
	if w.gone == nil {
		w.gone, w.withdrawn, w.remains = withdrawals{}, withdrawals{}, map[string]ledger.State{}
	}
	if w.withdrawn[key] == "" {
		w.gone[key] = why
	}
}

// findDropped notes the effects that had begun or waited and must not leave any more. Followers of a discard are noted
// in any case: the record keeps the discard from being taken back, and tells a check that they are not missing.
func (w *work) findDropped() (discarded []string) {
	waited := make(map[string]bool, len(w.before))
	for _, x := range w.before {
		waited[x.Key] = true
	}
	for i := range w.tasks {
		t := &w.tasks[i]
		if t.dropped == "" && len(waited) == 0 {
			continue
		}
		key := t.effect.Key()
		begun := waited[key] || t.status.Execution != "" || t.dropped == message.WithdrawnFollower
		if t.dropped != "" && begun && !t.passive {
			w.giveUp(key, t.dropped)
			discarded = append(discarded, t.discarded...)
		}
		delete(waited, key)
	}
	for key := range waited { // corrections that are not needed any more
		w.giveUp(key, message.WithdrawnUnwanted)
	}
	return discarded
}

// withdrawDropped withdraws what the work has dropped, and reports whether one of its tasks is still open then: it may
// have left, or is in flight. Such a task goes on holding its key.
func (s *Sender) withdrawDropped(ctx context.Context, w *work) (open bool, err error) {
	if w.Mode != replay.Apply || w.guest {
		return false, nil
	}
	discarded := w.findDropped()
	rows, err := s.withdraw(ctx, w.Execution, w.gone, discarded)
	if err != nil || len(w.gone) == 0 {
		return false, err
	}
	for i := range w.tasks {
		t := &w.tasks[i]
		if key := t.effect.Key(); w.gone[key] != "" && t.outcome.clears() {
			switch rows[key].State {
			case ledger.Uncertain:
				t.outcome, open = uncertain, true
			case ledger.Reserved:
				t.outcome, t.looked, open = pending, true, true
			}
		}
	}
	for key, why := range w.gone {
		w.withdrawn[key], w.remains[key] = why, rows[key].State
	}
	clear(w.gone)
	return open, nil
}

// oweAgain takes back the withdrawal of refused effects that are wanted after all.
func (s *Sender) oweAgain(ctx context.Context, w *work) error {
	var keys []string
	for i := range w.tasks {
		if t := &w.tasks[i]; t.outcome == refused && t.status.Reason == string(message.Withdrawn) {
			t.status.Reason, keys = "", append(keys, t.effect.Key())
		}
	}
	if len(keys) == 0 {
		return nil
	}
	slices.Sort(keys)
	if _, err := s.Pool.Exec(ctx, owedAgainSQL, keys); err != nil {
		return fmt.Errorf("refused effects that are wanted again: %w", err)
	}
	return nil
}
