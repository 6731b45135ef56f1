package engine_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// A retry that is not due holds up no other effect, and the replay says what it waits for.
func TestP2_Backoff_ReplayWaits(t *testing.T) {
	t.Parallel()
	policy := ledger.Policy{OnFailure: ledger.Release, CallTimeout: 5 * time.Second}
	b := batchtest.NewWith(t, faultprovider.Options{Dedup: true}, policy)
	b.Engine.Slice = time.Minute
	b.Archive(1, 2)
	_, err := b.Books().Do(t.Context(), ledger.Effect{
		EventID: batchtest.EventID(1), Kind: batchtest.Notify, Execution: ledger.Live, Policy: policy,
		Content: json.RawMessage(`{"pedidoId":"P-1","valorCentavos":500}`),
	}, func(context.Context, ledger.Attempt) (json.RawMessage, error) {
		return nil, &ledger.AmbiguousError{Reason: "resposta-500", RetryAfter: 30 * time.Minute}
	})
	if err != nil {
		t.Fatal(err)
	}
	id := b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 2), Partitions: 1})
	runner, ended := b.Runner(), make(chan error, 1)
	go func() {
		_, err := runner.Replay(t.Context(), id, nil)
		ended <- err
	}()
	b.Until(`select r::text like '%waits for its next attempt%' from reprocessamento r`)
	b.WantDelivered(0, 1)
	b.WantDelivered(1, 2)
	b.Age()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	b.WantDelivered(1, 1, 2)
}
