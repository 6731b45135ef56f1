package query_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
)

// TestFailures_EveryLiveConsumer: each handler has its own live consumer; the failed events of all of them are listed,
// counted, and need a person.
func TestFailures_EveryLiveConsumer(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	for _, handler := range []string{record.Original, "mails", "stock"} {
		b.Exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ($1, 9)`,
			record.LiveCheckpoint(handler))
		b.Exec(`insert into reprocessamento_falha select $1, i, 'ev-' || i, 'P-' || i, 'x' from generate_series(1, 3) i`,
			record.LiveCheckpoint(handler))
	}
	b.Exec(`insert into reprocessamento_falha values ('fix-1', 1, 'ev-1', 'P-1', 'x')`)
	st, ctx := b.Store(), t.Context()
	newest, err := st.LiveFailures(ctx, 4)
	if err != nil || len(newest) != 4 || newest[2].Position != 3 || newest[3].Position != 2 {
		t.Errorf("the newest are %+v, %v", newest, err)
	}
	seen := map[string]int{}
	for after := (*record.Failure)(nil); ; { // three handlers failed over each event
		page, err := st.Failures(ctx, ledger.Live, after, 2)
		if err != nil {
			t.Fatal(err)
		}
		if len(page) == 0 {
			break
		}
		for _, f := range page {
			seen[f.Execution]++
		}
		after = &page[len(page)-1]
	}
	if len(seen) != 3 || seen[ledger.Live] != 3 || seen["ao-vivo/mails"] != 3 || seen["ao-vivo/stock"] != 3 {
		t.Errorf("pages hold %v", seen)
	}
	for id, want := range map[string]int64{ledger.Live: 9, "fix-1": 1, "none": 0} {
		if n, err := st.FailureCount(ctx, id); err != nil || n.Rows != want {
			t.Errorf("%s has %+v failures, %v, want %d", id, n, err, want)
		}
	}
	s, err := status.Read(ctx, b.Pool, status.Query{})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range s.Needs {
		if f.Kind == status.LivePoison && f.Count == 9 {
			return
		}
	}
	t.Errorf("nobody is told: %+v", s.Needs)
}
