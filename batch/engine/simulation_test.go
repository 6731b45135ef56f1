package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP9_Simulation_WritesOwnTablesOnly: a simulation calls no provider, and its results are the same bytes for any
// number of workers.
func TestP9_Simulation_WritesOwnTablesOnly(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	for i := range int64(300) {
		b.Event(i+1, fmt.Sprintf("P-%d", i%70), i/70+1, fmt.Sprintf(`{"valorCentavos":%d,"percentual":5}`, 1000+i))
	}
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) select 'P-' || g, 7, 1 from generate_series(0, 30) g`)
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('P-40', 9, 99)`)
	before := batchtest.Scan[string](b, `select md5(coalesce(string_agg(c::text, '|' order by pedido_id), '')) from comissao c`)
	var outputs []string
	for _, workers := range []int{1, 2, 4, 8} {
		b.Engine.Workers = workers
		r := b.Run(b.QueueWith(record.Request{
			Mode: record.Simulate, Scope: batchtest.Positions(1, 300),
			Partitions: workers * 2,
		}))
		b.WantState(r, record.Done)
		var out strings.Builder
		if err := b.Store().ExportDiff(context.Background(), record.DiffQuery{Execution: r.ID}, "json", &out); err != nil {
			t.Fatal(err)
		}
		r.Summary.Elapsed = 0
		outputs = append(outputs, fmt.Sprintf("%s %+v", out.String(), *r.Summary))
	}
	for i := range outputs {
		if outputs[i] != outputs[0] {
			t.Errorf("workers change the simulation:\n%s", cmp.Diff(outputs[0], outputs[i]))
		}
	}
	if strings.Contains(outputs[0], `"P-40"`) {
		t.Error("an order whose state is newer is in the diff")
	}
	if after := batchtest.Scan[string](b,
		`select md5(coalesce(string_agg(c::text, '|' order by pedido_id), '')) from comissao c`); after != before {
		t.Error("the simulation changed comissao")
	}
	if n := batchtest.Scan[int64](b, `select count(*) from efeito_aplicado`) +
		batchtest.Scan[int64](b, `select count(*) from reprocessamento_projetado`); n != 0 {
		t.Errorf("the simulation left %d rows", n)
	}
	if n := b.Provider.Totals().Requests; n != 0 {
		t.Errorf("the simulation made %d requests", n)
	}
}

// TestApprove_AppliesTheSimulation's scope and policy, says what drifted, and revert undoes the state.
func TestApprove_AppliesTheSimulation(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Cover(batchtest.Notify)
	b.Archive(batchtest.UpTo(20)...)
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) select 'P-' || g, 50, 1 from generate_series(1, 10) g`)
	ctx, store := context.Background(), b.Store()
	sim := b.Replay(record.Simulate, 20)
	if sim.Summary.Changed != 20 || sim.Summary.Orders != 20 || sim.Summary.Effects[batchtest.Notify].Applied != 20 {
		t.Fatalf("%+v", sim.Summary)
	}
	b.Exec(`update comissao set valor_centavos = 51 where pedido_id = 'P-1'`)
	p, err := store.ApprovalPreview(ctx, sim.ID, "")
	if err != nil || !cmp.Equal(p.Drift, []message.Message{message.StateMoved(1)}) {
		t.Fatalf("drift %v, %v", p.Drift, err)
	}
	if want := "aplicar-" + strings.TrimPrefix(sim.ID, "simular-"); p.NewID != want {
		t.Errorf("the apply would be called %s, not %s", p.NewID, want)
	}
	b.Exec(`update comissao set valor_centavos = 50 where pedido_id = 'P-1'`) // The apply would leave an edited row.
	r, err := batchtest.Approve(ctx, store, sim.ID, "fix")
	if err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Run(r.ID), record.Done)
	if n := batchtest.Scan[int64](b, `select count(*) from comissao where valor_centavos = 500`); n != 20 {
		t.Errorf("%d orders corrected", n)
	}
	if p, err = store.ApprovalPreview(ctx, sim.ID, ""); err != nil ||
		!slices.ContainsFunc(p.Drift, message.ApprovedAs("fix", "concluido").Equal) {
		t.Errorf("approved before: drift %v, %v", p.Drift, err)
	}
	b.Exec(`update comissao set valor_centavos = 777, versao_evento = 2 where pedido_id = 'P-2'`)
	reverted, left, err := store.Revert(ctx, "fix")
	if err != nil || reverted != 19 || left != 1 {
		t.Errorf("reverted %d, left %d, %v", reverted, left, err)
	}
	got := batchtest.Scan[string](b, `select string_agg(pedido_id || '=' || valor_centavos, ' ' order by pedido_id) from comissao where pedido_id in ('P-1', 'P-2', 'P-3', 'P-11')`)
	if got != "P-1=50 P-2=777 P-3=50" {
		t.Errorf("state after revert: %s", got)
	}
	r, err = store.Replay(ctx, "fix")
	by := batchtest.Scan[string](b, `select revisor from efeito_revisao where chave = 'fix' and decisao = 'reverter' and nota = '19'`)
	if err != nil || r.Reverted != 19 || r.RevertedAt == nil || r.RevertedBy != by || by == "" {
		t.Errorf("on record: %+v, %v", r, err)
	}
}

// TestFourEyes: the requester of a simulation cannot approve it.
func TestFourEyes(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.FourEyes = true
	b.Archive(1)
	sim := b.Replay(record.Simulate, 1)
	if _, err := batchtest.Approve(context.Background(), b.Store(), sim.ID, ""); !errors.Is(err, record.ErrNotAllowed) {
		t.Errorf("the requester approved: %v", err)
	}
}

// TestToldOtherwise: effects that were sent with another content are listed, and not sent again.
func TestToldOtherwise(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2)
	_, err := b.Books().Do(context.Background(),
		ledger.Effect{
			EventID: batchtest.EventID(1), Kind: batchtest.Notify, Execution: ledger.Live,
			Content: []byte(`{"pedidoId":"P-1","valorCentavos":50}`), Policy: b.Rules[batchtest.Notify].Policy,
		},
		func(context.Context, ledger.Attempt) (batchtest.RawMessage, error) { return nil, nil })
	if err != nil {
		t.Fatal(err)
	}
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		r := b.Replay(mode, 2)
		if e := r.Summary.Effects[batchtest.Notify]; e.Differs != 1 || e.Registered != 1 || e.Applied != 1 {
			t.Errorf("%s: %+v", mode, e)
		}
		list, err := b.Store().Divergences(context.Background(), r.ID, "", 10)
		if err != nil || len(list) != 1 || !strings.Contains(list[0].Sent, "50") ||
			!strings.Contains(list[0].WouldSend, "500") {
			t.Errorf("%s: %+v, %v", mode, list, err)
		}
		if totals, err := b.Store().DiffTotals(context.Background(), r.ID); err != nil || totals.Told != 1 {
			t.Errorf("%s: %+v, %v", mode, totals, err)
		}
	}
	b.WantDelivered(0, 1)
}
