package tuitest

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/batch/query/explain"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

func (s *Store) Explain(ctx context.Context, order string) (explain.Order, error) {
	if event, _, ok := ledger.SplitKey(order); ok { // an order may be given by an effect
		order = s.text("P-" + strings.TrimPrefix(event, "ev-"))
	}
	if !strings.HasPrefix(order, "P-") {
		return explain.Order{}, message.Refuse(message.OrderUnknown(order), record.ErrNotFound)
	}
	events, err := s.OrderHistory(ctx, order)
	if err != nil {
		return explain.Order{}, err
	}
	then, before, after := s.started.Add(-2*time.Hour), int64(795), int64(7950)
	fix := explain.Run{
		ID: s.text("aplicar-2026-10-14-v1"), Handler: record.Original, Mode: record.Apply, State: record.Done, At: then,
		RequestedBy: s.text("carla"), ApprovedBy: s.text("davi"),
		Diff:  &record.DiffRow{OrderID: order, Before: &before, After: after, AfterVersion: num(2)},
		Shape: record.Shape{Measure: record.Measure{Column: "valor_centavos", Unit: "R$", Places: 2}},
	}
	o := explain.Order{
		ID: order,
		Why: []message.Message{
			message.StateStands(2, fix.ID, &then), message.NewerWaits(3, message.Message{}),
			message.WentOutLast("notificar-vendedor", 2, ledger.Live, then.Add(-20*time.Hour), true),
		},
		States: []explain.State{{Handler: record.Original, Table: "comissao", Version: 2, Values: json.RawMessage(`{"valor_centavos": 7950}`)}},
		Runs:   []explain.Run{fix},
	}
	for _, e := range events {
		o.Events = append(o.Events, explain.Event{Event: e})
	}
	o.Events[0].Outcomes = []explain.Outcome{{Run: fix.ID, Did: explain.Newer}}
	o.Events[1].Outcomes = []explain.Outcome{{Run: fix.ID, Did: explain.Stood}}
	o.Events[1].Effects = []explain.Effect{{
		Key: ledger.Key(events[1].ID, "notificar-vendedor"), EventID: events[1].ID, Kind: "notificar-vendedor", State: ledger.Done,
		Result: ledger.Confirmed, Execution: ledger.Live, At: then.Add(-20 * time.Hour),
		Content: json.RawMessage(s.text(`{"valorCentavos": 795}`)),
		Would:   &explain.Divergence{Run: fix.ID, Content: json.RawMessage(s.text(`{"valorCentavos": 7950}`))},
		Log:     []explain.Entry{{At: then, What: string(ledger.Confirm), By: s.text("davi"), Note: s.text("the seller has it")}},
	}}
	return o, nil
}

func (s *Store) Compare(ctx context.Context, a, b string, most int) (compare.Report, error) {
	if err := s.call(ctx); err != nil {
		return compare.Report{}, err
	}
	r := compare.Report{
		A:            compare.Run{ID: s.text(a), Mode: record.Simulate, State: record.Partial, Events: 12_031},
		B:            compare.Run{ID: s.text(b), Mode: record.Simulate, State: record.Done, Events: 12_031},
		Orders:       compare.Orders{Counts: compare.Counts{Same: 254, Other: 4556, OnlyB: 2}, SumA: new("9907374"), SumB: new("44602720")},
		Effects:      []compare.Effects{{Kind: "notificar-vendedor", A: record.EffectCounters{Applied: 145}, B: record.EffectCounters{Applied: 147}}},
		EffectCounts: compare.Counts{Same: 12, Other: 133, OnlyB: 2},
		EffectRows: []compare.Effect{
			{
				Key: s.text("ev-12:notificar-vendedor"), Order: s.text("P-12"), In: "both",
				A: json.RawMessage(s.text(`{"valorCentavos":795}`)), B: json.RawMessage(s.text(`{"valorCentavos":7950}`)),
			},
			{Key: s.text("ev-9:notificar-vendedor"), Order: s.text("P-9"), In: "b", B: json.RawMessage(s.text(`{"valorCentavos":310}`))},
		},
		Failures: compare.Counts{OnlyA: 2}, Shape: record.Shape{Measure: record.Measure{Column: "valor_centavos", Unit: "R$", Places: 2}},
		Failed: []compare.Failure{{Position: 9, EventID: s.text("ev-9"), Order: s.text("P-9"), A: message.NotJSON()}},
	}
	for i, d := range s.diff[:min(most, 3)] {
		r.Rows = append(r.Rows, compare.Row{Order: d.OrderID, A: d.Before, B: num(d.After + int64(i))})
	}
	return r, nil
}
