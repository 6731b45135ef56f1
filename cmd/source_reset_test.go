package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// mistaken has pulled and checked an outbox with the customer as the key, between events of somebody else.
func mistaken(t *testing.T) *site {
	s := initSite(t, pgtest.NewURL(t))
	s.exec(twoKeysSQL + `; update outbox set created_at = ` + checkedNoonSQL)
	s.want(exitDone, "init", "--column", "key=customer_id", "--column", "time=created_at")
	const other = `select evento_arquivado_acrescenta($1, 'Other', $1, '{}', p_historico => true)`
	s.exec(other, "before")
	s.want(exitDone, "run", "--once")
	s.exec(other, "between")
	s.exec(`insert into outbox (order_id, customer_id, event_type, payload, created_at) values ('O1', 'C1', 'Sent', '{}', now())`)
	s.want(exitDone, "source", "pull")
	return s
}

func TestSourceReset(t *testing.T) {
	t.Parallel()
	s := mistaken(t)
	path := filepath.Join(filepath.Dir(s.config), "outbox.mapping.toml")
	mapping, err := os.ReadFile(path)
	s.must(err)
	s.must(os.WriteFile(path, []byte(strings.Replace(string(mapping), "customer_id", "order_id", 1)), 0o600))
	wantPhrases(t, s.run("source", "pull").errout, "source reset")

	wantPhrases(t, s.want(exitDone, "source", "reset", "outbox", "--note", "wrong key").out, "removed: 13", "schedule run nightly")
	if left := s.text(`select concat_ws(' ', (select string_agg(id, ',' order by id) from evento_arquivado),
		(select count(*) from reprocessamento), (select count(*) from verificacao), (select decisao from fonte_decisao))`,
	); left != "before,between 0 0 reiniciar" {
		t.Errorf("left: %s", left)
	}
	s.want(exitDone, "source", "pull")
	// The day is named, because between midnight and the schedule's hour "yesterday" is a later one.
	s.want(exitDone, "schedule", "run", "nightly", "--day", s.text(`select min(created_at)::date::text from outbox`))
	s.want(exitDone, "run", "--once")
	if n := s.int(`select count(*) from evento_arquivado where pedido_id like 'O_'`); n != 13 ||
		s.text(`select string_agg(estado || eventos, ',') from verificacao`) != "em-ordem12" {
		t.Errorf("%d events, and the verdicts %s", n, s.run("schedule", "checks").out)
	}
}

// TestSourceReset_KeepsEarlierDigests: the code from before a reset still backs a fix after it.
func TestSourceReset_KeepsEarlierDigests(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(`(.payload.cents / 100) as $fee | "your fee" as $text` + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--member", "text", "--member", toldText, "--note", "reworded")

	const source = "[sources.stray]\ntable = 'outbox'\ncursor = 'posicao'\n[[schedule]]"
	m.exec(`create table outbox as
		select 3::bigint as posicao, 'stray' as id, tipo, 'stranger' as pedido_id, versao, payload,
			ocorrido_em - interval '99 days' as ocorrido_em
		from evento_arquivado where posicao = 1;
		alter table outbox add primary key (posicao)`)
	m.configure("[[schedule]]", source)
	m.want(exitDone, "source", "pull")
	m.want(exitDone, "source", "reset", "stray", "--note", "the wrong table")
	m.configure(source, "[[schedule]]")
	m.pass(status.Change)

	m.deploy(feeText + feeResult)
	m.pass()
}

func TestSourceReset_Refused(t *testing.T) {
	t.Parallel()
	s := mistaken(t)
	for _, c := range []struct{ do, undo, said string }{
		{
			`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
				values ('3:mail', '3', 'mail', 'reservado', 'ao-vivo')`, `delete from efeito_aplicado`, "has effect 3:mail",
		},
		{
			`insert into efeito_ocorrencia (chave, execucao_id, tipo) values ('3:mail', 'ao-vivo', 'retirada')`,
			`delete from efeito_ocorrencia`, "has effect 3:mail",
		},
		{
			`insert into reprocessamento_checkpoint values ('theirs', 5)`,
			`delete from reprocessamento_checkpoint where execucao_id = 'theirs'`, "consumer theirs",
		},
		{
			`update evento_arquivado set payload = expurgo_marca() where id = '2'`,
			`update evento_arquivado set payload = '{}' where id = '2'`, "event 2 was purged",
		},
		{
			`update reprocessamento set estado = 'pausado', terminado_em = null`,
			`update reprocessamento set estado = 'concluido', terminado_em = now()`, "has not ended",
		},
		{
			`update reprocessamento set modo = 'aplicar', estado = 'enfileirado', faixa = null, terminado_em = null`,
			`update reprocessamento set modo = 'simular', estado = 'concluido', terminado_em = now()`, "has not begun",
		},
		{`update mudanca set aceito_ate = 3`, `update mudanca set aceito_ate = null`, "was accepted"},
		{
			`insert into efeito_duvida (desde, ate, tipos, efeitos, posicoes) values (now(), now(), '{}', '{}', '{[3,4)}')`,
			`delete from efeito_duvida`, "in doubt",
		},
		{`update fonte set dono = 'elsewhere', ocupada_ate = now() + '1 min'`, `update fonte set dono = null`, "is pulling it"},
		{`update fonte set importados = 14`, `update fonte set importados = 13`, "an earlier release"},
		{`delete from outbox where id = 1`, `select`, "only 12 messages left"},
	} {
		const unguarded = `set local session_replication_role = replica;`
		s.exec(unguarded + c.do)
		wantPhrases(t, s.want(exitRefused, "source", "reset", "outbox", "--note", "n").errout, c.said)
		s.exec(unguarded + c.undo)
	}
	if n := s.int(`select count(*) from evento_arquivado`); n != 15 {
		t.Fatalf("%d events are left", n)
	}

	// What an earlier release pulled is known if it is all that the archive has.
	s.exec(`delete from fonte_trecho; delete from evento_arquivado where tipo = 'Other'`)
	wantPhrases(t, s.want(exitDone, "source", "reset", "outbox", "--note", "n", "--force").out, "removed: 13")
}
