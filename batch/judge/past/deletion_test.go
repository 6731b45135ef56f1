package past_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

func TestDeletion_DetachedPartition(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	pgtest.Partition(t, b.Pool)
	b.Archive(1, 2, 1001, 1002)
	b.WantState(b.Replay(record.Apply, 1002), record.Done)
	b.Exec(`alter table evento_arquivado detach partition evento_arquivado_ate_1000`)
	found, err := past.FindDeletion(t.Context(), b.Pool, b.Store().Reader)
	if err != nil || found.Position == nil || *found.Position != 1 {
		t.Errorf("got %+v, %v, want position 1", found, err)
	}
}

func TestDeletion_SaysWhatARoleCannotCheck(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	narrow, _ := pgtest.As(t, b.Pool, `grant select on evento_arquivado to %s`)
	if found, err := past.FindDeletion(t.Context(), narrow, b.Store().Reader); err != nil || !found.Unchecked {
		t.Errorf("got %+v, %v, want it unchecked", found, err)
	}
}

// TestCost_Deletion: a whole archive is only probed.
func TestCost_Deletion(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`alter table evento_arquivado set (autovacuum_enabled = off);
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico)
		select n, n, 'pedido.pago', n, 1, '{}', now(), true from generate_series(1, 30000) n;
		insert into fonte (nome, lugar, importados) values ('shop', 'outbox', 30000);
		insert into fonte_trecho values ('shop', 1, 30000);
		analyze evento_arquivado`)
	blocks := pgtest.Blocks(t, b.Pool, "evento_arquivado", func() {
		found, err := past.FindDeletion(t.Context(), b.Pool, b.Store().Reader)
		if err != nil || found.Position != nil || found.AtLeast != 0 {
			t.Errorf("got %+v, %v, want nothing", found, err)
		}
	})
	if blocks > 100 {
		t.Errorf("read %d blocks of the archive, want at most 100", blocks)
	}
}
