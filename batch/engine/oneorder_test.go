package engine_test

import (
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/schema/pgtest"
)

// orderAtBothEnds has a first and a last event of the order "long". Position 5 and the fifth before the last are gaps.
func orderAtBothEnds(t *testing.T, last int64) *batchtest.Bench {
	t.Helper()
	b := batchtest.New(t)
	b.Exec(`alter table evento_arquivado set (autovacuum_enabled = off)`)
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico)
		select n, 'ev-' || n, 'pedido.pago', case when n in (1, $1::bigint) then 'long' else 'P-' || n end, n,
			'{"valorCentavos":10000,"percentual":5}', '2026-10-14'::timestamptz + n * interval '1 second', true
		from generate_series(1, $1::bigint) n where n not in (5, $1 - 5)`, last)
	b.Exec(`analyze evento_arquivado`)
	return b
}

// TestCost_OneOrder: a replay of an order and its proof read no more in a longer archive, and say what they left out.
func TestCost_OneOrder(t *testing.T) {
	t.Parallel()
	young := map[string]int64{}
	for _, last := range []int64{12_000, 60_000} {
		b := orderAtBothEnds(t, last)
		gap := record.Gap{First: last - 5, Last: last - 5}
		for name, scope := range map[string]record.Scope{"alone": {}, "wide": batchtest.Positions(1, 99_999_999)} {
			scope.Orders = []string{"long"}
			blocks := pgtest.Blocks(t, b.Pool, "evento_arquivado", func() {
				r := b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: scope}))
				b.WantState(r, record.Done)
				s := r.Summary
				if s.Read != 2 || !slices.Contains(s.Gaps, gap) || s.GapsFrom == nil || *s.GapsFrom != last-10_000 {
					t.Errorf("%s: got %+v, want 2 events, and gap %v in a search from %d", name, s, gap, last-10_000)
				}
				proof, err := b.Verify(b.Handlers["comissao"], scope)
				if err != nil || !proof.OK() || proof.GapCount != 1 || proof.GapsFrom == nil {
					t.Errorf("%s: got the proof %+v, %v, want one gap in a bounded search", name, proof, err)
				}
			})
			t.Logf("%s, %d events: %d blocks", name, last, blocks)
			if young[name] == 0 {
				young[name] = blocks
			} else if blocks > young[name]*3/2 {
				t.Errorf("%s: read %d blocks, and %d in a fifth of the archive", name, blocks, young[name])
			}
		}
		b.WantDelivered(1, 1, last)
		b.WantDelivered(0, 2)
	}
}

func TestP8_OneOrder_ListsAllGapsOfAShortRange(t *testing.T) {
	t.Parallel()
	b := orderAtBothEnds(t, 100)
	r := b.Run(b.QueueWith(record.Request{Mode: record.Simulate, Scope: record.Scope{Orders: []string{"long"}}}))
	if r.Summary.GapCount != 2 || r.Summary.GapsFrom != nil {
		t.Errorf("got %+v, want 2 gaps in a whole search", r.Summary)
	}
}

func TestP8_OneOrder_WaitsForAnOldGap(t *testing.T) {
	t.Parallel()
	b := orderAtBothEnds(t, 10_100)
	b.Archive(10_095)
	b.Engine.GapWait = time.Millisecond
	tx, err := b.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }()
	_, err = tx.Exec(t.Context(),
		`insert into evento_arquivado values (5, 'ev-5', 'pedido.pago', 'long', 5, '{}', now())`)
	if err != nil {
		t.Fatal(err)
	}
	r := b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: record.Scope{Orders: []string{"long"}}}))
	b.WantState(r, record.Partial)
	if got, want := r.Summary.Missing[0].String(), message.OpenGap(1, time.Millisecond).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestP1_OneOrder_Recover: an open apply of an order puts only that order's effects in doubt.
func TestP1_OneOrder_Recover(t *testing.T) {
	s := newShop(t, false)
	s.add("A1 pay", "B1 pay", "A2 pay")
	s.Exec(`insert into reprocessamento_checkpoint values ('ao-vivo', 3)`)
	s.QueueWith(record.Request{Mode: record.Apply, Scope: record.Scope{Orders: []string{"A"}}})
	s.wantInDoubt(recovery.Recovery{Backup: new(s.restore())}, "A1:pay A2:pay")
}
