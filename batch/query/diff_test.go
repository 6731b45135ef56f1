package query_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestDiff_NewNegativeAndHugeValues: an order without a value has none before, not 0; new orders and changes have
// separate, exact sums; and a simulation reports where the two arithmetics differ.
func TestDiff_NewNegativeAndHugeValues(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	for i, e := range []struct{ order, cents, percent string }{
		// new
		{"new", "10000", "5"},
		{"huge-1", "9200000000000000000", "100"},
		{"huge-2", "9200000000000000000", "100"},
		// changed
		{"back", "-10000", "5"},
		{"down", "-9200000000000000000", "100"},
		{"up", "9200000000000000000", "100"},
		{"up-2", "9200000000000000000", "100"},
		{"cent", "3000", "1.15"}, // as it was, in doubles
	} {
		b.Event(int64(i)+1, e.order, 1, fmt.Sprintf(`{"valorCentavos":%s,"percentual":%s}`, e.cents, e.percent))
	}
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values
		('back', 50, 1), ('down', 9200000000000000000, 1), ('up', 1, 1), ('up-2', 1, 1), ('cent', 34, 1)`)
	r := b.Replay(record.Simulate, 8)
	b.WantState(r, record.Done)
	if r.Summary.OtherMode != 1 {
		t.Errorf("%d events differ in exact arithmetic", r.Summary.OtherMode)
	}
	store, ctx := b.Store(), context.Background()
	totals, err := store.DiffTotals(ctx, r.ID)
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range totals.Histogram {
		if b.Least < b.From || b.Greatest < b.Least || b.Greatest >= b.To {
			t.Errorf("%+v", b)
		}
	}
	totals.Histogram = nil
	want := record.DiffTotals{
		Shape: record.Shape{Measure: record.Measure{Column: "valor_centavos", Unit: "R$", Places: 2}}, New: 3,
		Changed: 4, Same: 1, NewAfter: "18400000000000000500", ChangedBefore: "9200000000000000052",
		ChangedAfter: "9199999999999999500",
	}
	if diff := cmp.Diff(want, totals); diff != "" {
		t.Error(diff)
	}
	page, err := store.Diff(ctx, record.DiffQuery{Execution: r.ID, Sort: record.ByDelta})
	if err != nil {
		t.Fatal(err)
	}
	deltas := map[string]string{}
	for _, d := range page {
		deltas[d.OrderID] = d.Delta()
		if isNew := d.OrderID == "new" || d.OrderID == "huge-1" || d.OrderID == "huge-2"; isNew != (d.Before == nil) {
			t.Errorf("%s was %v before", d.OrderID, d.Before)
		}
	}
	if page[0].OrderID != "down" || deltas["down"] != "-18400000000000000000" || deltas["back"] != "-550" {
		t.Errorf("%v", deltas)
	}
}
