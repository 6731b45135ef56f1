package engine_test

import (
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestP8_TablesChange_DuringReplay: new columns go unnoticed, and a plan that became obsolete is refused before
// anything ran. No job fails, nothing becomes uncertain, and each effect takes one attempt.
func TestP8_TablesChange_DuringReplay(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Config.Concurrency = 2
	b.Engine.Chunk, b.Engine.Workers = 100, 2
	b.Archive(batchtest.UpTo(300)...)
	changes := map[int64]string{
		20:  `alter table efeito_aplicado add column nova int`,
		60:  `alter table efeito_aplicado alter column ao_falhar type varchar`,
		100: `alter table comissao add column nova int`,
		130: `alter table evento_arquivado add column nova int`,
		160: `alter table reprocessamento_particao add column nova int`,
		190: `alter table reprocessamento add column nova int`,
	}
	var requests, changed atomic.Int64
	b.Provider.OnRequest(func(string) {
		if sql, ok := changes[requests.Add(1)]; ok {
			b.Exec(sql)
			changed.Add(1)
		}
	})
	r := b.Replay(record.Apply, 300)
	b.WantState(r, record.Done)
	b.WantDelivered(1, batchtest.UpTo(300)...)
	if n := changed.Load(); n != int64(len(changes)) {
		t.Errorf("%d changes were made", n)
	}
	if failed := batchtest.Scan[string](b,
		`select coalesce(string_agg(errors::text, '; '), '') from river.river_job where errors is not null`); failed != "" {
		t.Errorf("jobs failed: %s", failed)
	}
	if n := batchtest.Scan[int64](b, `select count(*) from efeito_aplicado where estado <> 'concluido' or tentativas <> 1`); n != 0 {
		t.Error(n, "effects are not done at their first attempt")
	}
}

// TestP8_TablesChange_AtTheEnd: its end is reported, although the statements that read it must be planned again.
func TestP8_TablesChange_AtTheEnd(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(20)...)
	id := b.Queue(record.Apply, 20)
	changed := false
	r, err := b.Runner().Replay(t.Context(), id, func(p record.Progress) {
		if p.Replay.State == record.Done && !changed {
			changed = true
			b.Exec(`alter table reprocessamento alter column espera type varchar, alter column versao_codigo type varchar`)
		}
	})
	if err != nil || !changed {
		t.Fatal(changed, err)
	}
	b.WantState(r, record.Done)
}
