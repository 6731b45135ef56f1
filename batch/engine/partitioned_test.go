package engine_test

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// TestPartitionedTables: after archive and ledger are partitioned with their data, everything works as before: done
// effects are found, missing ones are sent once, abandoned ones are swept, and uncertain ones are reviewed and sent
// again.
func TestPartitionedTables(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
	ctx := context.Background()
	// Across the borders of the archive's partitions, which are at 1000 and 2000.
	before, after := []int64{1, 2, 998, 999, 1000}, []int64{1001, 1999, 2000, 2001, 5000}
	b.Archive(before...)
	b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 999)}))
	b.WantDelivered(1, 1, 2, 998, 999)

	pgtest.Partition(t, b.Pool)
	if n := batchtest.Scan[int](b, `select count(*) from pg_partition_tree('evento_arquivado') where isleaf`); n < 3 {
		t.Fatalf("the archive has %d partitions", n)
	}
	if n := batchtest.Scan[int](b, `select count(*) from pg_partition_tree('efeito_aplicado') where isleaf`); n < 4 {
		t.Fatalf("the ledger has %d partitions", n)
	}
	if _, err := schema.Migrate(ctx, b.Pool); err != nil {
		t.Fatal(err)
	}
	b.Archive(after...)
	b.Provider.Script(batchtest.Key(2001), faultprovider.ActThenDrop)
	r := b.Run(b.QueueWith(record.Request{Mode: record.Simulate, Scope: batchtest.Positions(1, 5000)}))
	if r.Summary == nil || r.Summary.Read != 10 || r.Summary.Effects[batchtest.Notify].Registered != 4 ||
		r.Summary.Effects[batchtest.Notify].Applied != 6 {
		t.Fatalf("simulation is %s: %+v", r.State, r.Summary)
	}
	r = b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 5000), Partitions: 3}))
	if e := r.Summary.Effects[batchtest.Notify]; r.Summary.Read != 10 || e.Registered != 4 || e.Applied != 5 ||
		e.Uncertain != 1 {
		t.Fatalf("apply is %s: %+v", r.State, r.Summary)
	}
	b.WantDelivered(1, append(before, after...)...)
	if n := batchtest.Scan[int](b, `select count(*) from comissao where valor_centavos = 500`); n != 10 {
		t.Errorf("%d orders have their commission", n)
	}

	// A process died while it sent one effect, and another is uncertain: one more goes to review, and a person has
	// the other sent again.
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, atualizado_em)
		values ('left:' || $1, 'left', $1, 'reservado', 'ao-vivo', 'manter', 'epoch')`, batchtest.Notify)
	if s := b.Sweep(); s.Uncertain[ledger.ReasonAbandoned] != 1 {
		t.Errorf("sweep: %+v", s)
	}
	books := b.Books()
	queue, err := books.Uncertain(ctx, ledger.UncertainQuery{Kind: batchtest.Notify})
	if err != nil || len(queue) != 2 || queue[0].Key != batchtest.Key(2001) {
		t.Fatalf("review queue: %+v, %v", queue, err)
	}
	_, err = b.Store().Decide(ctx, books,
		ledger.Decision{Key: batchtest.Key(2001), Verdict: ledger.Resend, Note: "n", Seen: queue[0].Version, Force: true})
	if err != nil {
		t.Fatal(err)
	}
	b.Sweep()
	b.WantEffect(2001, ledger.Done)
	b.WantDelivered(2, 2001)

	v, err := b.Verify(b.Handlers["comissao"], record.Scope{})
	if err != nil || !v.OK() || v.Events != 10 || v.Effects[batchtest.Notify].Done != 10 {
		t.Errorf("verify: %+v, %v", v, err)
	}
}
