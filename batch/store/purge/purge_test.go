package purge_test

import (
	"maps"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/purge"
	"reprise.dev/reprise/schema/pgtest"
)

// addSent archives old events. Each has a mail, and a text that was sent a day later.
func addSent(b *batchtest.Bench, first, last int) {
	b.Exec(`with events as (
			insert into evento_arquivado select n, 'ev-' || n, 'paid', 'P-' || n, 1, '{"name": "x"}', '2020-01-01'
			from generate_series($1::int, $2::int) n returning *)
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, atualizado_em, conteudo)
		select id || ':' || kind, id, kind, 'concluido', 'a', ocorrido_em + days * interval '1 day', payload
		from events, (values ('mail', 0), ('text', 1)) kinds(kind, days)`, first, last)
}

// wantPurged requires that a purge counts and removes the same rows, and how many.
func wantPurged(b *batchtest.Bench, want purge.Rows, keep ...string) {
	b.T.Helper()
	p := purge.Purge{Before: time.Date(2021, 1, 1, 0, 0, 0, 0, time.UTC), Keep: keep}
	counted, err := p.Count(b.T.Context(), b.Pool, func(purge.Rows) {})
	if _, listsLedger := counted["efeito_aplicado"]; err != nil || !listsLedger {
		b.T.Fatalf("counted %v, %v; want a count for the ledger, even of 0", counted, err)
	}
	removed, err := p.Apply(b.T.Context(), b.Pool, counted, func(purge.Rows) {})
	for _, rows := range []purge.Rows{counted, removed} {
		maps.DeleteFunc(rows, func(_ string, n int64) bool { return n == 0 })
	}
	if err != nil || !maps.Equal(counted, want) || !maps.Equal(removed, want) {
		b.T.Fatalf("counted %v and removed %v, want %v; %v", counted, removed, want, err)
	}
}

// rowsRead counts live rows, because the dead ones that a purge leaves make a count of blocks depend on vacuum.
func rowsRead(b *batchtest.Bench, tables ...string) int64 {
	pgtest.FlushStatistics(b.T, b.Pool)
	return batchtest.Scan[int64](b, `select sum(seq_tup_read + idx_tup_fetch)::bigint
		from pg_stat_user_tables where relname = any($1::text[])`, tables)
}

func TestPurge_ReadsNothingTwice(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	addSent(b, 1, 2500)
	wantFewReads := func(keep ...string) {
		t.Helper()
		before := rowsRead(b, "efeito_aplicado", "evento_arquivado")
		wantPurged(b, purge.Rows{}, keep...)
		if n := rowsRead(b, "efeito_aplicado", "evento_arquivado") - before; n > 20 {
			t.Errorf("a purge with nothing to do reads %d rows", n)
		}
	}
	wantPurged(b, purge.Rows{"efeito_aplicado": 5000}, "paid")
	wantFewReads("paid")
	wantPurged(b, purge.Rows{"evento_arquivado": 2500}) // No handler folds them any more.
	wantFewReads()
}

func TestPurge_ComesBackForWhatIsLeft(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	addSent(b, 1, 4)
	b.Exec(`delete from evento_arquivado where posicao = 3; insert into reprocessamento_checkpoint values ('ao-vivo', 3)`)
	wantPurged(b, purge.Rows{"efeito_aplicado": 8, "evento_arquivado": 2})

	b.Exec(`update reprocessamento_checkpoint set ultima_posicao = 4`)
	wantPurged(b, purge.Rows{"evento_arquivado": 1})
	b.Exec(`insert into evento_arquivado values (3, 'ev-3', 'paid', 'P-3', 1, '{"name": "x"}', '2020-01-01')`)
	wantPurged(b, purge.Rows{"evento_arquivado": 1})
	b.Exec(`delete from evento_arquivado where posicao = 3; -- Both come back from a backup.
		insert into evento_arquivado values (3, 'ev-3', 'paid', 'P-3', 1, '{"name": "x"}', '2020-01-01');
		update evento_arquivado set payload = '{"name": "x"}' where posicao = 4`)
	wantPurged(b, purge.Rows{"evento_arquivado": 2})
	b.Exec(`update efeito_aplicado set resultado = '{"receipt": "x"}' where chave = 'ev-1:mail'`)
	wantPurged(b, purge.Rows{"efeito_aplicado": 1})
	b.Exec(`insert into efeito_ocorrencia (chave, execucao_id, tipo, detalhe) values ('ev-2:mail', 'a', 'falha-ambigua', 'x')`)
	wantPurged(b, purge.Rows{"efeito_ocorrencia": 1})
}

func erase(b *batchtest.Bench, key string) purge.Rows {
	b.T.Helper()
	erased, err := purge.Erasure{Keys: []string{key}}.Apply(b.T.Context(), b.Pool, nil)
	if err != nil {
		b.T.Fatal(err)
	}
	return erased.Rows
}

// TestErasure_FindsEveryEffect: also those of a part, of a kind that nothing configures, and with an unusual key.
func TestErasure_FindsEveryEffect(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	addSent(b, 1, 15000)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo)
		select key, 'ev-7', kind, 'concluido', 'a', '{}'
		from (values ('ev-7:mail~2', 'mail'), ('ev-7:retired', 'retired'), ('own key', 'text')) other(key, kind)`)
	// An erasure also reads the effects that are newer than the archive, and this archive is up to date.
	b.Exec(`insert into evento_arquivado values (15001, 'newest', 'paid', 'P-0', 1, '{}', now())`)
	b.Exec(`insert into efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
		select id || ':withdrawn', 'a', 'falha-ambigua', 'x' from evento_arquivado;
		insert into reprocessamento_diff select 'own applier', pedido_id, 1, 2 from evento_arquivado;
		analyze`)
	tables := []string{"efeito_aplicado", "efeito_ocorrencia", "reprocessamento_diff"}
	before := rowsRead(b, tables...)
	rows := erase(b, "P-7")
	if rows[tables[0]] != 5 || rows[tables[1]] != 1 || rows[tables[2]] != 1 {
		t.Errorf("erased %v, want 5 effects, an attempt and a row of a diff", rows)
	}
	if n := rowsRead(b, tables...) - before; n > 100 {
		t.Errorf("the erasure has read %d rows", n)
	}
}

func TestErasure_FindsEveryDiff(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]string{
		"of a replay":           `select`,
		"whose row was deleted": `delete from reprocessamento`,
		"that is being removed": `insert into reprocessamento_remocao select id from reprocessamento;
			delete from reprocessamento; delete from reprocessamento_checkpoint`,
		"whose events are gone": `delete from evento_arquivado where posicao = 1`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Archive(1)
			b.Replay(record.Simulate, 1)
			b.Event(2, "P-1", 2, `{}`)
			b.Exec(change)
			if rows := erase(b, "P-1"); rows["reprocessamento_diff"] != 1 {
				t.Errorf("erased %v, want one row of a diff", rows)
			}
		})
	}
}
