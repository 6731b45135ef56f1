package cmd

import (
	"context"
	"strings"
	"syscall"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// holding lists the tables that contain a text in any column.
func (s *site) holding(text string) (tables []string) {
	s.t.Helper()
	for _, table := range column(s.t, s.pool, `select format('%I.%I', nspname, relname) from pg_class c
		join pg_namespace n on n.oid = relnamespace where relkind = 'r' and nspname in (current_schema(), 'river')`) {
		if s.int(`select count(*) from `+table+` r where position($1 in r::text) > 0`, text) > 0 {
			tables = append(tables, table)
		}
	}
	return tables
}

// TestPurge: old data is removed from every table, no effect is repeated, and verification still succeeds.
func TestPurge(t *testing.T) {
	t.Parallel()
	const person = "Maria-das-Dores"
	s := newStorySite(t, ledger.Keep, "")
	s.archive(20)
	s.exec(`update evento_arquivado set payload = payload || jsonb_build_object('vendedor', $1::text),
		original = jsonb_build_object('de', $1::text)`, person)
	s.exec(`update evento_arquivado set payload = jsonb_build_object('valorCentavos', $1::text) where posicao = 20`,
		person)
	s.provider.Script(effectKey(3), faultprovider.ActThenDrop)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:20", "--apply")
	s.want(exitPartial, "replay", "run", "a")
	// What a provider may have been sent, and may have answered.
	s.exec(`update efeito_aplicado set conteudo = conteudo || jsonb_build_object('a', $1::text),
		resultado = jsonb_build_object('ola', $1::text)`, person)
	s.exec(`insert into efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta)
		select chave, 'a', 'falha-ambigua', $1, jsonb_build_object('ola', $1::text) from efeito_aplicado`, person)
	s.exec(`insert into reprocessamento_divergencia select 'a', chave, 'P-1', conteudo, conteudo from efeito_aplicado`)

	s.exec(`update reprocessamento_efeito set conteudos = array[$1]`, person)

	purge := []string{"purge", "--older-than", "180d", "--every-event"}
	if r := s.want(exitDone, append(purge, "--apply")...); !strings.Contains(r.out, "from 0 rows") {
		t.Errorf("what is young went:\n%s", r.out)
	}
	s.exec(`update evento_arquivado set ocorrido_em = ocorrido_em - interval '1 year'`)
	s.exec(`update efeito_aplicado set atualizado_em = atualizado_em - interval '1 year'`)
	s.exec(`update reprocessamento_falha set criado_em = criado_em - interval '1 year'`)
	s.exec(`update reprocessamento set terminado_em = terminado_em - interval '1 year'`)

	before := s.holding(person)
	r := s.want(exitDone, purge...)
	if after := s.holding(person); len(after) != len(before) || !strings.Contains(r.out, "nothing was removed") {
		t.Errorf("without --apply data went: %v, then %v\n%s", before, after, r.out)
	}
	s.want(exitDone, append(purge, "--apply")...)
	// The uncertain effect keeps its evidence for a decision.
	if n := s.int(`select count(*) from evento_arquivado where payload::text like '%' || $1 || '%'`, person); n != 1 {
		t.Errorf("%d events have their payload, want that of the uncertain effect", n)
	}
	s.want(exitDone, "review", "decide", effectKey(3), "confirm", "--note", "the seller has it", "--force")
	s.exec(`update efeito_aplicado set atualizado_em = atualizado_em - interval '1 year' where chave = $1`, effectKey(3))
	s.want(exitDone, append(purge, "--apply")...)
	if left := s.holding(person); len(left) > 0 {
		t.Errorf("personal data is left in %v", left)
	}
	if r := s.want(exitDone, append(purge, "--apply")...); !strings.Contains(r.out, "from 0 rows") {
		t.Errorf("a second purge finds more:\n%s", r.out)
	}
	if n := s.int(`select count(*) from efeito_revisao where decisao = 'expurgar'`); n != 2 {
		t.Errorf("%d purges are on record, want the 2 that removed something", n)
	}

	s.want(exitDone, "verify")
	s.want(exitDone, "replay", "queue", "--id", "b", "--positions", "1:20", "--apply")
	s.want(exitPartial, "replay", "run", "b")
	for i := 1; i < 20; i++ {
		if n := s.provider.Delivered(effectKey(i)); n != 1 {
			t.Errorf("%s was delivered %d times", effectKey(i), n)
		}
	}
	const saidPurged = `select count(*) from reprocessamento_falha where execucao_id = 'b' and motivo like '%purge%'`
	if n := s.int(saidPurged); n != 20 {
		t.Errorf("%d events are said to be purged, want 20", n)
	}
	s.want(exitDone, "verify")
	if r := s.want(exitDone, "review", "show", effectKey(1)); !strings.Contains(r.out, "removed by reprise purge") {
		t.Errorf("it does not say what became of the payload:\n%s", r.out)
	}
}

// TestPurge_KeepsWhatIsNeeded: a payload stays while an effect, a replay or a live consumer may need it.
func TestPurge_KeepsWhatIsNeeded(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(6)
	s.exec(`update evento_arquivado set ocorrido_em = '2020-01-01'`)
	s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, atualizado_em)
		select 'ev-' || n || ':' || tipo, 'ev-' || n, tipo, estado, 'a', '2020-01-01'
		from (values (1, 'x', 'concluido'), (2, 'x', 'concluido'), (2, 'y', 'incerto'), (3, 'x', 'concluido'),
			(3, 'y', 'reservado'), (5, 'x', 'concluido'), (6, 'x', 'concluido')) e(n, tipo, estado)`)
	s.exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo', 5)`)
	s.want(exitDone, "replay", "queue", "--id", "waits", "--positions", "5:5", "--apply")
	s.want(exitDone, "purge", "--older-than", "2021-01-01", "--apply")
	const gone = `select coalesce(sum(posicao), 0) from evento_arquivado where payload ? 'expurgado'`
	if n := s.int(gone); n != 1 {
		t.Errorf("the positions of purged events add up to %d, want that of the first alone", n)
	}
	s.want(exitDone, "replay", "cancel", "waits")
	s.want(exitDone, "purge", "--older-than", "2021-01-01", "--every-event", "--apply")
	if n := s.int(gone); n != 1+4+5 {
		t.Errorf("the positions of purged events add up to %d, want those of 1, 4 and 5", n)
	}
}

// TestPurge_Killed: a purge that was killed between two of its statements is finished by the next one, on partitioned
// tables as well.
func TestPurge_Killed(t *testing.T) {
	t.Parallel()
	const person, rows = "Maria-das-Dores", 4500 // three statements a table
	s := newSite(t, ledger.Keep, "")
	pgtest.Partition(t, s.pool)
	s.archive(rows)
	s.exec(`update evento_arquivado set ocorrido_em = '2020-01-01', payload = jsonb_build_object('vendedor', $1::text)`, person)
	s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, atualizado_em, conteudo)
		select id || ':x', id, 'x', 'concluido', 'a', '2020-01-01', payload from evento_arquivado`)
	ctx := context.Background()
	tx, err := s.pool.Begin(ctx)
	s.must(err)
	defer func() { _ = tx.Rollback(ctx) }()
	_, err = tx.Exec(ctx, `select from efeito_aplicado order by hashtext(chave) desc limit 1 for update`)
	s.must(err)
	p := s.background("purge", "--older-than", "2021-01-01", "--apply")
	s.waitUntil("the purge waits for the row", func() bool {
		return s.int(`select count(*) from pg_stat_activity
			where datname = current_database() and wait_event_type = 'Lock' and pid <> pg_backend_pid()`) > 0
	})
	p.signal(syscall.SIGKILL)
	<-p.ended
	// The server would finish the waiting statement without its client, and leave nothing to the next purge.
	s.exec(`select pg_terminate_backend(pid, 60000) from pg_stat_activity
		where datname = current_database() and wait_event_type = 'Lock'`)
	s.must(tx.Rollback(ctx))
	some := s.int(`select count(*) from efeito_aplicado where conteudo ? 'vendedor'`)
	if some == 0 || some == rows {
		t.Errorf("%d of %d contents are left: it was not killed in the middle", some, rows)
	}
	s.want(exitDone, "purge", "--older-than", "2021-01-01", "--apply")
	if left := s.holding(person); len(left) > 0 {
		t.Errorf("personal data is left in %v", left)
	}
	s.want(exitDone, "verify", "--chain")
}
