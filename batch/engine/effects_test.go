package engine_test

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP1_Replay_SendsOnlyMissing: a replay does not repeat the live consumer's effects.
func TestP1_Replay_SendsOnlyMissing(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(5)...)
	ctx := context.Background()
	for _, p := range batchtest.UpTo(3) {
		done, err := b.Books().Do(ctx, ledger.Effect{
			EventID: batchtest.EventID(p), Kind: batchtest.Notify,
			Execution: ledger.Live, Content: []byte(`{"x":1}`), Policy: b.Rules[batchtest.Notify].Policy,
		},
			func(context.Context, ledger.Attempt) (batchtest.RawMessage, error) { return nil, nil })
		if err != nil || done.Did != ledger.DidApply {
			t.Fatal(done, err)
		}
	}
	first := b.Replay(record.Apply, 5)
	b.WantState(first, record.Done)
	if e := first.Summary.Effects[batchtest.Notify]; e.Applied != 2 || e.Registered != 3 {
		t.Errorf("first pass: %+v, want 2 applied and 3 registered", e)
	}
	b.WantDelivered(0, 1, 2, 3)
	b.WantDelivered(1, 4, 5)
	second := b.Replay(record.Apply, 5)
	if e := second.Summary.Effects[batchtest.Notify]; e.Applied != 0 || e.Registered != 5 {
		t.Errorf("second pass: %+v, want 0 applied and 5 registered", e)
	}
	b.WantDelivered(1, 4, 5)
}

// TestP1_Suppressed_CountedNeverSent: also with gaps, and with an upper bound behind the last event.
func TestP1_Suppressed_CountedNeverSent(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	rule := b.Rules[batchtest.Notify]
	rule.Mode = record.ModeSuppress
	b.Rules[batchtest.Notify] = rule
	b.Archive(1, 2, 4, 7)
	for _, last := range []int64{7, 100} {
		r := b.Replay(record.Apply, last)
		if got := r.Summary.Effects[batchtest.Notify].Suppressed; got != 4 {
			t.Errorf("bound %d: %d suppressed, want 4", last, got)
		}
	}
	if n := b.Provider.Totals().Requests; n != 0 {
		t.Errorf("the provider got %d requests", n)
	}
}

// TestP1_NoAnswer_UncertainOnce: a provider that acts and never answers gets one request in five cycles, and a
// person gets one item.
func TestP1_NoAnswer_UncertainOnce(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenHang)
	for range 5 {
		b.WantState(b.Replay(record.Apply, 1), record.Partial)
		b.Sweep()
	}
	b.WantDelivered(1, 1)
	b.WantEffect(1, ledger.Uncertain)
	items, err := b.Books().Uncertain(context.Background(), ledger.UncertainQuery{})
	if err != nil || len(items) != 1 || items[0].Reason != "sem-resposta" {
		t.Fatalf("queue: %+v, %v", items, err)
	}
}

// TestP1_UnlistedStatus_NeverNotSent, while a listed one is tried again.
func TestP1_UnlistedStatus_NeverNotSent(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Config.NotSentStatuses = []int{503}
	b.Archive(1, 2)
	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenFail)
	b.Provider.Script(batchtest.Key(2), faultprovider.Unavailable)
	for range 5 {
		b.Replay(record.Apply, 2)
	}
	b.WantDelivered(1, 1, 2)
	b.WantEffect(1, ledger.Uncertain)
	b.WantEffect(2, ledger.Done)
}

// TestP1_Refusal_FinalAndVisible at once, and not retried.
func TestP1_Refusal_FinalAndVisible(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Config.RefusedStatuses = []int{422}
	b.Archive(1)
	b.Provider.Script(batchtest.Key(1), faultprovider.Refuse, faultprovider.Refuse)
	r := b.Replay(record.Apply, 1)
	b.WantState(r, record.Done)
	if e := r.Summary.Effects[batchtest.Notify]; e.Refused != 1 {
		t.Errorf("account: %+v", e)
	}
	b.Replay(record.Apply, 1)
	if n := b.Provider.Requests(batchtest.Key(1)); n != 1 {
		t.Errorf("%d requests, want 1", n)
	}
	if got := batchtest.Scan[string](b, `select desfecho from efeito_aplicado`); got != "recusado" {
		t.Errorf("desfecho %s", got)
	}
}

// TestP1_MissingReceipt_Uncertain: a 200 that does not prove anything proves nothing.
func TestP1_MissingReceipt_Uncertain(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Config.Receipt = "recibo"
	b.Archive(1)
	b.Provider.Script(batchtest.Key(1), faultprovider.Empty)
	b.Replay(record.Apply, 1)
	b.WantEffect(1, ledger.Uncertain)
}

// TestP2_LostAnswer_RetriedInWindow: a provider that deduplicates gets the key twice and acts once.
func TestP2_LostAnswer_RetriedInWindow(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{Dedup: true},
		ledger.Policy{OnFailure: ledger.Release, DedupWindow: time.Hour, CallTimeout: 5 * time.Second})
	b.Archive(1)
	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenDrop)
	b.WantState(b.Replay(record.Apply, 1), record.Done)
	b.WantDelivered(1, 1)
	if n := b.Provider.Requests(batchtest.Key(1)); n != 2 {
		t.Errorf("%d requests, want 2", n)
	}
	b.WantEffect(1, ledger.Done)
	if n := batchtest.Scan[int](b, `select tentativas from efeito_aplicado`); n != 2 {
		t.Errorf("%d attempts on record, want 2", n)
	}
}

// TestP2_CachedFailure_EndsInReview: bounded attempts, and never a new key.
func TestP2_CachedFailure_EndsInReview(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{Dedup: true, CacheErrors: true},
		ledger.Policy{
			OnFailure: ledger.Release, DedupWindow: time.Hour, CallTimeout: 5 * time.Second, MaxAttempts: 3,
		})
	b.Archive(1)
	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenFail)
	b.WantState(b.Replay(record.Apply, 1), record.Partial)
	b.WantEffect(1, ledger.Uncertain)
	if n := b.Provider.Requests(batchtest.Key(1)); n != 3 {
		t.Errorf("%d requests, want 3", n)
	}
	if keys := b.Provider.Keys(); len(keys) != 1 {
		t.Errorf("keys that the provider saw: %v", keys)
	}
}
