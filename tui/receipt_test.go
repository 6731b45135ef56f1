package tui

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// refunding is a source whose effects have a context, and whose receipts have a use.
type refunding struct {
	*tuitest.Store
	receipt *string
}

func (refunding) NeedsReceipt(string) bool { return true }

func (s refunding) Decide(ctx context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	*s.receipt = d.Receipt
	return s.Store.Decide(ctx, d)
}

func (refunding) Thread(_ context.Context, key string) (query.Thread, error) {
	return query.Thread{
		Entries: []ledger.Entry{{Key: "first"}, {Key: key}},
		Exchanges: map[string]ledger.Exchange{
			"first": {Answer: []byte(`"ch_1"`)}, key: {Context: []byte(`{"recipient":"ana@example.com"}`)},
		},
	}, nil
}

func TestDecide_Receipt(t *testing.T) {
	var receipt string
	r := newRig(t, rigOptions{w: 200, h: 50, data: func(s *tuitest.Store) Data { return refunding{s, &receipt} }})
	r.open(screen.Review, "")
	r.advance(time.Second)
	r.sees("Sent with", "ana@example.com", `answer: "ch_1"`)
	r.press("c", `"provider log"`, "enter", `"{"`, "enter")
	r.sees("Write an id")
	r.press(`"}"`, "enter", "enter")
	if receipt != "{}" {
		t.Errorf("recorded %q", receipt)
	}
}

// answering is a source whose effects have a stored answer.
type answering struct{ *tuitest.Store }

func (answering) Effects(context.Context, query.Effects) ([]query.Effect, error) {
	content := []byte(`{"cents":500}`)
	return []query.Effect{
		{Key: "ev-1:charge", Order: "P-1", Content: content, Answer: []byte("{\"id\":\"ch_1\u202e\"}")},
		{Key: "ev-2:charge", Order: "P-2", Content: content},
		{Key: "ev-3:charge", Order: "P-3", Content: content, Answer: []byte("null")},
		{Key: "ev-4:charge", Content: content, Answer: []byte(`{"recibo_informado":"ch_4","revisor":"reviewer"}`)},
	}, nil
}

func TestEffects_Answer(t *testing.T) {
	const heading = "The provider's answer"
	r := newRig(t, rigOptions{w: 100, h: 30, data: func(s *tuitest.Store) Data { return answering{s} }})
	press := func(keys ...string) {
		r.press(keys...)
		r.advance(time.Second)
	}
	r.open(screen.Progress, "aplicar-2026-10-14-v1")
	r.advance(time.Second)
	press("e")
	r.sees("[refused]", "ev-1:charge")
	r.seesNot(heading) // the log has that of a refusal
	press("left", "left")
	t.Log("\n" + r.frame())
	r.sees("[applied]", heading, `ch_1\u202e`)
	for _, key := range []string{"ev-2:charge", "ev-3:charge", "ev-4:charge"} {
		press("down")
		r.sees(key)
		r.seesNot(heading, "ch_1")
	}
	r.sees("Receipt recorded by reviewer", "ch_4")
}
