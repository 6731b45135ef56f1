package store_test

import (
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/schema/pgtest"
)

// TestCost_EndsOfAScope: finding the first event of a scope does not read the events before it.
func TestCost_EndsOfAScope(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	end := time.Date(2026, 10, 14, 0, 0, 0, 0, time.UTC)
	b.Exec(`alter table evento_arquivado set (autovacuum_enabled = off)`)
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico)
		select n, 'ev-' || n, 'pedido.pago', 'P-' || n, 1, '{}',
			$1::timestamptz - (30001 - n) * interval '1 second', true
		from generate_series(1, 30000) n`, end)
	b.Exec(`analyze evento_arquivado`)
	b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(29_001, 30_000)})
	st := b.Store()
	const most = 60 // The scope fills about 15 blocks, and the archive 400.
	for name, find := range map[string]func(){
		"an apply that waits": func() {
			window := record.Scope{From: new(end.Add(-1000 * time.Second)), To: &end}
			if _, err := st.Holders(t.Context(), record.Replay{Handler: "comissao", Scope: window}); err != nil {
				t.Error(err)
			}
		},
		"a recovery": func() {
			loss := recovery.Recovery{Since: &end}
			if _, err := st.Recover(t.Context(), loss, nil); !errors.Is(err, record.ErrState) {
				t.Errorf("got %v, want a refusal because of the unfinished apply", err)
			}
		},
	} {
		if blocks := pgtest.Blocks(t, b.Pool, "evento_arquivado", find); blocks > most {
			t.Errorf("%s read %d blocks, want at most %d", name, blocks, most)
		}
	}
}
