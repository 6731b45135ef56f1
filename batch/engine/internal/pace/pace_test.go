package pace_test

import (
	"errors"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/engine/internal/pace"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// TestRecord: a running replay gets a sample at once and then regularly; one that does not run gets none.
func TestRecord(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(20)...)
	id := b.Replay(record.Simulate, 20).ID
	record := func() int {
		t.Helper()
		due, err := pace.Due(t.Context(), b.Pool)
		if err := errors.Join(err, pace.Record(t.Context(), b.Pool, due)); err != nil {
			t.Fatal(err)
		}
		samples, err := query.Samples(t.Context(), b.Pool, id, 0)
		if err != nil {
			t.Fatal(err)
		}
		return len(samples)
	}
	if n := record(); n != 0 {
		t.Errorf("%d samples of a replay that is done", n)
	}
	b.Exec(`update reprocessamento set estado = 'executando', resumo = null`)
	if n, again := record(), record(); n != 1 || again != 1 {
		t.Errorf("%d samples, then %d", n, again)
	}
	b.Exec(`update reprocessamento set geracao = geracao + 1`)
	if n := record(); n != 2 {
		t.Errorf("%d samples after a new start", n)
	}
}
