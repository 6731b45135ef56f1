package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// orders is a team's handler: it writes a row for a paid order, and sends a message about it.
type orders struct{ table *replay.Table }

func (orders) Name() string               { return "pedidos" }
func (orders) Types() []string            { return []string{"pedido.pago"} }
func (orders) Kinds() []string            { return []string{batchtest.Notify} }
func (h orders) State() *replay.Table     { return h.table }
func (orders) Meaning() map[string]string { return nil }

func (orders) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) replay.Result {
		var p struct {
			Total json.Number
			Seen  bool
		}
		if err := json.Unmarshal(e.Payload, &p); err != nil {
			return replay.Result{Err: err}
		}
		r := replay.Result{Effects: []replay.Wanted{{
			Kind:    batchtest.Notify,
			Content: json.RawMessage(fmt.Sprintf(`{"total":%q}`, p.Total)),
		}}}
		if !p.Seen {
			r.State = map[string]any{"status": "pago", "valor": map[string]any{"total": p.Total}}
		}
		return r
	})
}

// withOrders is a bench whose only handler is a team's, with its own table or without any.
func withOrders(t *testing.T, stateful bool) *batchtest.Bench {
	b := batchtest.New(t)
	h := orders{}
	if stateful {
		b.Exec(`create table pedido (id text primary key, versao bigint not null, status text not null, total numeric(12,2))`)
		h.table = &replay.Table{
			Name: "pedido", Key: "id", Version: "versao", Measure: "total",
			Columns: []replay.Column{{Name: "status"}, {Name: "total", Source: "valor.total"}},
		}
	}
	b.Handlers = record.Handlers{h.Name(): h}
	return b
}

// TestAnyState: a team's own table works in simulation, approval, apply, verification and revert.
func TestAnyState(t *testing.T) {
	t.Parallel()
	b := withOrders(t, true)
	ctx := t.Context()
	b.Cover(batchtest.Notify)
	b.Exec(`insert into pedido values ('P-1', 1, 'aberto', 5), ('P-2', 9, 'enviado', 7), ('P-3', 1, 'pago', 30)`)
	for p, payload := range []string{
		`{"total":10.50}`, `{"total":20}`, `{"total":30}`, `{"total":"x"}`,
		`{"total":0.001}`, `{"total":60,"seen":true}`, `{"total":70}`,
	} {
		b.Event(int64(p)+1, fmt.Sprintf("P-%d", p+1), 1, payload)
	}
	const stored = `select string_agg(concat_ws(' ', id, versao, status, total), ', ' order by id) from pedido`
	before := batchtest.Scan[string](b, stored)

	sim := b.Replay(record.Simulate, 7)
	b.WantState(sim, record.Partial)
	if s := sim.Summary; s.Poison != 2 || s.Orders != 3 || s.Changed != 2 || s.Unchanged != 1 {
		t.Errorf("%+v", s)
	}
	failures, err := b.Store().Failures(ctx, sim.ID, nil, 10)
	if err != nil || len(failures) != 2 ||
		failures[1].Reason.String() != "valor.total = 0.001 has more decimal places than column total, "+
			"which is numeric(12,2): round it in the handler, or name the column in round = [...]" {
		t.Errorf("%v %+v", err, failures)
	}
	if got := diffOf(b, sim.ID); got != "P-1: status \"aberto\" → \"pago\", total 5.00 → 10.50; P-3: ; P-7: status  → \"pago\", total  → 70.00" {
		t.Error(got)
	}
	totals, err := b.Store().DiffTotals(ctx, sim.ID)
	if err != nil || totals.ChangedBefore != "500" || totals.ChangedAfter != "1050" || totals.NewAfter != "7000" ||
		totals.Changed != 1 || totals.New != 1 || totals.Same != 1 {
		t.Errorf("%v %+v", err, totals)
	}

	b.Exec(`update pedido set total = 31 where id = 'P-3'`)
	preview, err := b.Store().ApprovalPreview(ctx, sim.ID, "")
	if err != nil || len(preview.Drift) == 0 || !strings.Contains(preview.Drift[0].String(), "1") {
		t.Errorf("%v %v", err, preview.Drift)
	}
	b.Exec(`update pedido set total = 30 where id = 'P-3'`)
	apply := b.Replay(record.Apply, 7)
	b.WantState(apply, record.Partial)
	if s := apply.Summary; s.Poison != 2 || s.Written != 2 || s.Unchanged != 2 || s.Newer != 1 {
		t.Errorf("%+v", s)
	}
	after := "P-1 1 pago 10.50, P-2 9 enviado 7.00, P-3 1 pago 30.00, P-7 1 pago 70.00"
	if got := batchtest.Scan[string](b, stored); got != after {
		t.Errorf("got %s\nwant %s", got, after)
	}
	b.WantDelivered(1, 1, 2, 3, 6, 7)
	b.WantDelivered(0, 4, 5)

	verify := func(want int64) {
		t.Helper()
		report, err := b.Verify(b.Handlers["pedidos"], batchtest.Positions(1, 7))
		if err != nil || report.WrongN != want {
			t.Errorf("%v %d wrong, want %d: %+v", err, report.WrongN, want, report.Wrong)
		}
	}
	verify(0)
	b.Exec(`update pedido set status = 'perdido' where id = 'P-7'`)
	verify(1)
	if reverted, left, err := b.Store().Revert(ctx, apply.ID); err != nil || reverted != 1 || left != 1 {
		t.Errorf("reverted %d, left %d: %v", reverted, left, err)
	}
	b.Exec(`delete from pedido where id = 'P-7'`)
	if diff := cmp.Diff(before, batchtest.Scan[string](b, stored)); diff != "" {
		t.Error(diff)
	}
}

func diffOf(b *batchtest.Bench, id string) string {
	b.T.Helper()
	shape := record.Shape{Columns: []string{"status", "total"}}
	page, err := b.Store().Diff(b.T.Context(), record.DiffQuery{Execution: id})
	if err != nil {
		b.T.Fatal(err)
	}
	rows := make([]string, len(page))
	for i, r := range page {
		var changes []string
		for _, c := range r.Changes(shape) {
			changes = append(changes, c.Column+" "+c.Before+" → "+c.After)
		}
		rows[i] = r.OrderID + ": " + strings.Join(changes, ", ")
	}
	return strings.Join(rows, "; ")
}

// TestEffectsOnly: a handler without state sends the missing effects, also after interruptions, and has nothing to
// revert.
func TestEffectsOnly(t *testing.T) {
	t.Parallel()
	b := withOrders(t, false)
	for p := range int64(40) {
		b.Event(p+1, fmt.Sprintf("P-%d", p), 1, `{"total":1}`)
	}
	b.WantState(b.Replay(record.Simulate, 40), record.Done)
	b.WantState(b.Replay(record.Apply, 20), record.Done)
	id := b.Queue(record.Apply, 42)
	var late atomic.Bool
	b.Provider.OnRequest(func(string) {
		if !late.Swap(true) { // while the replay runs
			b.Event(41, "P-41", 1, `{"total":1}`)
		}
	})
	r := b.Run(id)
	b.WantState(r, record.Done)
	s := r.Summary
	if e := s.Effects[batchtest.Notify]; s.Read != 41 || s.Unchanged != 41 || e.Applied != 21 || e.Registered != 20 {
		t.Errorf("%+v", s)
	}
	b.WantDelivered(1, batchtest.UpTo(41)...)
	if _, _, err := b.Store().Revert(t.Context(), r.ID); !errors.Is(err, record.ErrState) ||
		!strings.Contains(err.Error(), "effects only") {
		t.Error(err)
	}
	report, err := b.Verify(b.Handlers["pedidos"], batchtest.Positions(1, 42))
	if err != nil || !report.OK() || report.Effects[batchtest.Notify].Done != 41 {
		t.Errorf("%v %+v", err, report)
	}
}

// TestCheckState_Effects: effects that would never be sent are refused at start.
func TestCheckState_Effects(t *testing.T) {
	t.Parallel()
	b := withOrders(t, false)
	if err := b.Store().CheckState(t.Context()); err != nil {
		t.Error(err)
	}
	rule := b.Rules[batchtest.Notify]
	rule.When = record.WhenWritten
	b.Rules[batchtest.Notify] = rule
	b.Handlers["outro"] = orders{}
	err := b.Store().CheckState(t.Context())
	for _, want := range []string{
		"handlers outro and pedidos may both want effect " + batchtest.Notify,
		"handler pedidos keeps none",
	} {
		if !errors.Is(err, record.ErrUsage) || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
