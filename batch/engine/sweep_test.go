package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP3_AbandonedReservation_Settled, by policy; a kind that this host does not know is left alone.
func TestP3_AbandonedReservation_Settled(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		policy ledger.Policy
		end    ledger.State
		count  int
	}{
		{ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second}, ledger.Uncertain, 0},
		{
			ledger.Policy{OnFailure: ledger.Release, DedupWindow: 24 * time.Hour, CallTimeout: 5 * time.Second},
			ledger.Done,
			1,
		},
	} {
		t.Run(string(tc.policy.OnFailure), func(t *testing.T) {
			t.Parallel()
			b := batchtest.NewWith(t, faultprovider.Options{Dedup: true}, tc.policy)
			b.Archive(1)
			content := fmt.Sprintf(`{"pedidoId":"P-1","valorCentavos":%d}`, 500)
			abandon(t, b, ledger.Effect{
				EventID: batchtest.EventID(1), Kind: batchtest.Notify, Execution: ledger.Live, Content: []byte(content),
				Policy: tc.policy,
			})
			b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, criado_em, atualizado_em)
				values ('ev-1:outro', 'ev-1', 'outro', 'reservado', 'ao-vivo', now() - interval '1 day', now() - interval '1 day')`)
			b.Sweep()
			b.WantEffect(1, ledger.Reserved) // too young
			b.Age()
			report := b.Sweep()
			b.WantEffect(1, tc.end)
			b.WantDelivered(tc.count, 1)
			left := slices.IndexFunc(report.Left,
				func(a query.Abandoned) bool { return a.Kind == "outro" && a.Effects == 1 })
			if report.Unknown["outro"] != 1 || left < 0 || report.OldestSeconds < 24*60*60 {
				t.Errorf("report: %+v", report)
			}
		})
	}
}

// abandon leaves an effect reserved: its call does not return before the test ends.
func abandon(t *testing.T, b *batchtest.Bench, e ledger.Effect) {
	t.Helper()
	reserved, ended, done := make(chan struct{}), make(chan struct{}), make(chan struct{})
	books := b.Books()
	go func() {
		defer close(done)
		_, err := books.Do(context.Background(), e, func(context.Context, ledger.Attempt) (json.RawMessage, error) {
			close(reserved)
			<-ended
			return nil, errors.New("too late")
		})
		if !errors.Is(err, ledger.ErrLostOwnership) {
			t.Errorf("the late answer: %v", err)
		}
	}()
	t.Cleanup(func() { close(ended); <-done })
	<-reserved
}

// TestP6_Resend_OnceByRunner: the reviewer's process sends nothing.
func TestP6_Resend_OnceByRunner(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	b.Provider.Script(batchtest.Key(1), faultprovider.Drop)
	b.Replay(record.Apply, 1)
	b.WantEffect(1, ledger.Uncertain)
	ctx, store, books := context.Background(), b.Store(), b.Books()
	e, found, err := books.UncertainByKey(ctx, batchtest.Key(1))
	if err != nil || !found {
		t.Fatal(found, err)
	}
	d := ledger.Decision{Key: batchtest.Key(1), Verdict: ledger.Resend, Note: "seller says no", Seen: e.Version}
	if _, err := store.Decide(ctx, books, d); !errors.Is(err, ledger.ErrQuarantined) {
		t.Fatalf("decided inside the quarantine: %v", err)
	}
	d.Force = true
	if _, err := store.Decide(ctx, books, d); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Decide(ctx, books, d); err == nil {
		t.Error("decided twice")
	}
	if n := batchtest.Scan[int](b, `select count(*) from efeito_ocorrencia where chave = $1 and tipo = $2`,
		batchtest.Key(1), ledger.LogRefusedDecision); n != 2 {
		t.Errorf("%d refusals are on record, want 2", n)
	}
	b.WantDelivered(0, 1)
	report, err := b.Runner().Pass(ctx, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	b.WantDelivered(1, 1)
	b.WantEffect(1, ledger.Done)
	if _, err := b.Runner().Pass(ctx, nil, 0); err != nil {
		t.Fatal(report, err)
	}
	b.WantDelivered(1, 1)
}
