package ledger_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"time"

	"pgregory.net/rapid"

	"reprise.dev/reprise/ledger"
)

func (h *history) attempt(rt *rapid.T) {
	h.loseReply(rt)
	h.do(rt, h.draw(rt))
}

func (h *history) do(rt *rapid.T, e ledger.Effect) {
	before, provider, lose := h.read(rt), behaviour(rt), rapid.IntRange(0, 4).Draw(rt, "reply to the record lost") == 0
	_, err := h.l.Do(h.t.Context(), e, func(_ context.Context, a ledger.Attempt) (json.RawMessage, error) {
		h.taken(before)
		_, err := h.request(rt, provider, string(a.Content))
		h.replies.lose.Store(lose)
		return nil, err
	})
	h.replies.lose.Store(false)
	if err != nil {
		rt.Fatal(err)
	}
}

func (h *history) reserve(rt *rapid.T) {
	before, e := h.read(rt), h.draw(rt)
	h.loseReply(rt)
	r, status, err := h.l.Reserve(h.t.Context(), e)
	h.replies.lose.Store(false)
	if err != nil {
		rt.Fatal(err)
	}
	if lost := h.read(rt); status.Standing != ledger.Mine && lost.token != before.token && lost.token != "" {
		rt.Fatalf("P1: the reply was lost, and the reservation is nobody's: %+v", lost)
	}
	if status.Standing == ledger.Mine {
		h.taken(before)
		h.processes = append(h.processes, process{r: r, token: h.read(rt).token, answer: unsent})
	}
}

// taken: a reservation was taken over from a possible former owner.
func (h *history) taken(before row) {
	for _, p := range h.processes {
		if before.state == string(ledger.Reserved) && p.token == before.token && !p.old {
			h.broken = "P5: a young reservation was taken from its owner"
		}
	}
}

// next begins with another event, once all is settled for this one.
func (h *history) next(rt *rapid.T) {
	if !h.before.exists || h.before.state != string(ledger.Done) {
		rt.Skip("not done")
	}
	*h = history{
		t: h.t, l: h.l, replies: h.replies, pool: h.pool, onFailure: h.onFailure, windowed: h.windowed,
		id: rand.Text(),
	}
}

// pick draws a process that is fit for something, or ends the step.
func (h *history) pick(rt *rapid.T, fit func(process) bool) *process {
	var those []int
	for i, p := range h.processes {
		if fit(p) {
			those = append(those, i)
		}
	}
	if len(those) == 0 {
		rt.Skip("no such process")
	}
	return &h.processes[rapid.SampledFrom(those).Draw(rt, "process")]
}

func (h *history) call(rt *rapid.T) {
	p := h.pick(rt, func(p process) bool { return !p.called && !p.old && h.l.TimeLeft(p.r) > 0 })
	p.called = true
	p.answer, _ = h.request(rt, behaviour(rt), string(p.r.Content))
}

// record reports a known answer, also repeatedly or late.
func (h *history) record(rt *rapid.T) {
	p := h.pick(rt, func(process) bool { return true })
	before := h.read(rt)
	owner := before.token == p.token && before.state == string(ledger.Reserved)
	h.loseReply(rt)
	ctx := h.t.Context()
	var err error
	switch p.answer {
	case acted:
		err = h.l.Complete(ctx, p.r, nil)
	case refusedIt:
		err = h.l.Refuse(ctx, p.r, &ledger.RefusedError{Reason: "nao"})
	case ambiguous:
		_, _, err = h.l.Doubt(ctx, p.r, errTimeout)
	default:
		err = h.l.GiveBack(ctx, p.r, errNoRoute)
	}
	h.replies.lose.Store(false)
	if err != nil && (owner || !errors.Is(err, ledger.ErrLostOwnership)) {
		rt.Fatalf("record: %v", err)
	}
	if after := h.read(rt); !owner && after != before {
		rt.Fatalf("P5: a former owner changed %+v to %+v", before, after)
	} else if owner && after.state == before.state && after.token == before.token {
		rt.Fatalf("the owner changed nothing: %+v", after)
	}
	p.called = true
}

func (h *history) crash(rt *rapid.T) {
	p := h.pick(rt, func(process) bool { return true })
	*p = h.processes[len(h.processes)-1]
	h.processes = h.processes[:len(h.processes)-1]
}

func (h *history) sweep(rt *rapid.T) {
	e := h.draw(rt)
	h.settle(rt, e, func(e ledger.Effect) { h.do(rt, e) })
}

func (h *history) settle(rt *rapid.T, e ledger.Effect, retry func(ledger.Effect)) {
	before := h.read(rt)
	report, err := h.l.Sweep(h.t.Context(), ledger.SweepScope{
		Policies: policies(e.Policy), Keys: []string{h.key()}, Retry: func(r ledger.Retakable) error {
			if r.Content != nil {
				e.Content = r.Content
			}
			retry(e)
			return nil
		},
	})
	if err != nil {
		rt.Fatal(err)
	}
	if allowed := before.resend && before.token == ""; allowed && len(report.Uncertain) > 0 {
		rt.Fatal("P12: what a person allowed was undone")
	}
}

func (h *history) look(rt *rapid.T) {
	r := h.read(rt)
	if !r.exists {
		rt.Skip("no row")
	}
	h.seen = append(h.seen, r.version)
}

func (h *history) version(rt *rapid.T) time.Time {
	if now := h.read(rt); now.exists && rapid.Bool().Draw(rt, "as it is now") {
		return now.version
	}
	if len(h.seen) == 0 {
		rt.Skip("nothing was seen")
	}
	return rapid.SampledFrom(h.seen).Draw(rt, "seen")
}

func (h *history) lookUp(rt *rapid.T) {
	if h.onFailure != ledger.LookUp {
		rt.Skip("nobody to ask")
	}
	verdict := ledger.NotFound
	if h.acted != "" {
		verdict = ledger.Found
	}
	if rapid.Bool().Draw(rt, "outage") {
		verdict = ledger.Unreachable
	}
	if err := h.l.RecordLookUp(h.t.Context(), h.key(), h.version(rt),
		ledger.LookUpAnswer{Verdict: verdict}); err != nil {
		rt.Fatal(err)
	}
}

func (h *history) decide(rt *rapid.T) {
	before := h.read(rt)
	d := ledger.Decision{Key: h.key(), Note: "n", Seen: h.version(rt)}
	d.Verdict = rapid.SampledFrom([]ledger.Verdict{
		ledger.Confirm, ledger.Resend, ledger.Resend,
		ledger.Discard,
	}).Draw(rt, "verdict")
	made, err := h.l.Decide(h.t.Context(), d)
	if err != nil {
		if after := h.read(rt); after != before {
			rt.Fatalf("a refused decision changed %+v to %+v", before, after)
		}
		return
	}
	reopens := before.refused && d.Verdict == ledger.Resend
	givenBack := before.state == string(ledger.Reserved) && before.token == ""
	givesUp := d.Verdict == ledger.Discard && givenBack
	// A refused effect takes each verdict. A person confirms it after doing its work by hand.
	takesVerdict := before.state == string(ledger.Uncertain) || before.refused || givesUp
	if !d.Seen.Equal(before.version) || !takesVerdict {
		rt.Fatalf("P11: decided on another row than %+v", before)
	}
	for _, p := range h.processes {
		if !p.called && !p.old && p.token == before.token {
			rt.Fatal("P6: decided while a call could begin")
		}
	}
	if len(h.wire) > 0 {
		rt.Fatal("P6: decided while a call is alive")
	}
	if reopens { // it begins anew: a delivery that a person ruled out by mistake is not the ledger's
		h.before, h.left, h.acted, h.delivered, h.permitted = h.read(rt), false, "", 0, 0
	} else if d.Verdict == ledger.Resend {
		h.permitted++
	}
	h.decision, h.followed = made, false
}

func (h *history) undo(rt *rapid.T) {
	if h.decision.ID == 0 {
		rt.Skip("nothing was decided")
	}
	before := h.read(rt)
	if _, err := h.l.Undo(h.t.Context(), h.decision.ID, "n", ""); err != nil {
		if after := h.read(rt); after != before {
			rt.Fatalf("a refused undo changed %+v to %+v", before, after)
		}
		return
	}
	if h.followed {
		rt.Fatalf("P1: %+v is taken back after something was sent", h.decision)
	}
	if h.decision.Verdict == ledger.Resend && h.decision.Reason != string(ledger.Refused) {
		h.permitted--
	}
	h.before, h.decision = h.read(rt), ledger.DecisionRecord{}
}

// timePasses: the sweep age. No call is alive at its end, nor can one begin under an older reservation.
func (h *history) timePasses(rt *rapid.T) { h.age(rt, 6*time.Minute) }

// windowCloses: the provider's deduplication window ends.
func (h *history) windowCloses(rt *rapid.T) { h.age(rt, 2*historyWindow) }

func (h *history) age(rt *rapid.T, by time.Duration) {
	for len(h.wire) > 0 {
		h.arrive(rt)
	}
	for i := range h.processes {
		h.processes[i].old = true
	}
	for i := range h.seen {
		h.seen[i] = h.seen[i].Add(-by) // the same rows still
	}
	h.clock += by
	if _, err := h.pool.Exec(h.t.Context(), `
		update efeito_aplicado set criado_em = criado_em - $1::interval, atualizado_em = atualizado_em - $1::interval,
			tentativa_em = tentativa_em - $1::interval, reservada_ate = reservada_ate - $1::interval,
			deduplica_ate = deduplica_ate - $1::interval, quarentena_ate = quarentena_ate - $1::interval
		where chave = $2`, by, h.key()); err != nil {
		rt.Fatal(err)
	}
}
