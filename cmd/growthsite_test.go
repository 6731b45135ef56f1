package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
)

const (
	youngDays    = 40 // more than the month with which new code is compared
	oldDays      = 10 * youngDays
	eventsPerDay = 200
	lastEventID  = oldDays * eventsPerDay // on every site, so that their recent days are the same

	farApartOrder = "order-9999999" // has the first event and the last
	longLivedKey  = "order-8888888" // has one event in twenty
)

const agedConfig = `
zone = "{zone}"
[sources.outbox]
table = "outbox"
cursor = "id"
mapping = "mapping.toml"
[handlers.fees]
events = ["Paid"]
ordered = false
program = '''(.payload.cents * 5 / 100 | floor) as $fee
	| {state: {cents: $fee}, effects: [{kind: "notice", content: {$fee}}]}'''
state = { table = "fees", key = "id", key_prefix = "order-", version = "version", columns = { cents = "" } }
[effects.notice]
mode = "apply"
provider = "p"
[providers.p]
url = "{provider}/notify"
[[schedule]]
name = "nightly"
spec = "0 0 * * *"
task = "queue"
deadline = "25h"
days_ago = 2
[[schedule]]
name = "sweep"
spec = "0 0 * * *"
task = "sweep"
deadline = "25h"
`

const agedMapping = `
[columns]
posicao.order = "id"
id.from = "id"
tipo.from = "type"
pedido_id.from = "key"
payload.from = "payload"
ocorrido_em.from = "at"
`

// An ordinary order has two events, side by side.
const agedOutboxSQL = `
	create table outbox (id bigserial primary key, key text, type text, payload jsonb, at timestamptz);
	create table fees (id bigint primary key, cents bigint not null, version bigint not null);
	insert into outbox
	select n, case when n in ({first}, {last}) then '` + farApartOrder + `'
			when n % 20 = 10 then '` + longLivedKey + `' else 'order-' || (n + 1) / 2 end,
		'Paid', jsonb_build_object('cents', 1000 + n % 9973), {today} - ({last} - n + 0.5) / {daily} * interval '24h'
	from generate_series({first}, {last}) n;
	select setval('outbox_id_seq', {last});
	analyze outbox`

// agedConsumerSQL writes what a consumer, a reviewer and a daily deploy leave, except on the day before yesterday.
const agedConsumerSQL = `
	set local session_replication_role = replica;
	create temp table e on commit drop as
	select *, (payload->>'cents')::int * 5 / 100 as fee from evento_arquivado
	where ocorrido_em not between {today} - interval '48h' and {today} - interval '24h'
		or pedido_id = '` + longLivedKey + `' order by posicao;
	insert into fees select distinct on (1) substr(pedido_id, 7)::bigint, fee, versao from e order by 1, 3 desc;
	insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, resultado, criado_em,
		atualizado_em, primeira_tentativa_em, tentativa_em, ao_falhar, conteudo, conteudo_hash, desfecho)
	select id || ':notice', id, 'notice', 'concluido', case when ({last} - id::int) / {daily} % 10 = 1
			then 'fix-' || (ocorrido_em at time zone '{zone}')::date else 'ao-vivo' end,
		jsonb_build_object('receipt', id), ocorrido_em, ocorrido_em, ocorrido_em, ocorrido_em, 'manter',
		jsonb_build_object('fee', fee), sha256(format('{"fee":%s}', fee)::bytea),
		case when id::int % 100 = 7 then 'confirmado' else 'aplicado' end
	from e;
	insert into efeito_ocorrencia (chave, execucao_id, tipo, detalhe, criado_em)
	select id || ':notice', 'ao-vivo', 'falha-ambigua', 'sem-resposta', ocorrido_em from e where id::int % 20 = 7;
	do $$ declare x record; head bytea := ''; begin
		for x in select id || ':notice' as key, ocorrido_em as at from e where id::int % 100 = 7 order by 2 loop
			insert into efeito_revisao (chave, decisao, revisor, nota, estado_antes, motivo_antes, versao_vista,
				criado_em, hash_anterior, hash)
			values (x.key, 'confirmar', 'ana', 'seen', 'incerto', 'sem-resposta', x.at, x.at, head,
				efeito_revisao_hash(head, array[x.key, 'confirmar', 'ana', '', 'seen', 'false', 'incerto',
					'+sem-resposta', efeito_revisao_instante(x.at), efeito_revisao_instante(x.at)]))
			returning hash into head;
		end loop;
	end $$;
	insert into mudanca (manipulador, codigo, estado, desde, vista_em, ultima_em, substituida_em, concluida_em, posicao,
		janela_de, janela_ate, dias)
	select 'fees', md5(ago::text), 'igual', t, t, t + '24h', t + '24h', t, ({days} - ago) * {daily},
		t - interval '720h', t + '24h', 31
	from generate_series({days}, 1, -1) ago, lateral (select {today} - ago * interval '24h' as t) t;
	analyze`

// agedReplaysSQL copies the check and the slots to every earlier day, and the apply to every tenth. It leaves last
// night's slot to the next pass.
const agedReplaysSQL = `
	set local session_replication_role = replica;
	update reprocessamento set criado_em = janela_ate, planejado_em = janela_ate, iniciado_em = janela_ate,
		terminado_em = janela_ate, atualizado_em = janela_ate, relatado_em = janela_ate;
	update verificacao set julgada_em = dia + '24h', revista_em = dia + '24h';
	create temp table copies on commit drop as
	select r.id as model, back, ago * {daily} as events, janela_ate - back as at,
		split_part(r.id, '-', 1) || to_char((janela_de - back) at time zone '{zone}', '-YYYY-MM-DD') as id
	from generate_series({days} - 2, 1, -1) ago, lateral (select ago * interval '24h' as back) b, reprocessamento r
	where modo = 'simular' or ago % 10 = 0;
	insert into reprocessamento
	select x.* from copies c join reprocessamento r on r.id = model, jsonb_populate_record(r, jsonb_build_object(
		'id', c.id, 'janela_de', janela_de - back, 'janela_ate', at,
		'faixa', int8range(lower(faixa) - events, upper(faixa) - events), 'criado_em', at, 'planejado_em', at,
		'iniciado_em', at, 'terminado_em', at, 'atualizado_em', at, 'relatado_em', at)) x
	order by at;
	insert into reprocessamento_particao
	select x.* from copies join reprocessamento_particao p on execucao_id = model, jsonb_populate_record(p,
		jsonb_build_object('execucao_id', id, 'posicao_de', posicao_de - events, 'posicao_ate', posicao_ate - events,
			'ultima_posicao', ultima_posicao - events)) x
	order by at;
	insert into reprocessamento_parte
	select x.* from copies join reprocessamento_parte p on execucao_id = model,
		jsonb_populate_record(p, jsonb_build_object('execucao_id', id)) x
	order by at;
	insert into reprocessamento_checkpoint
	select id, ultima_posicao - events from copies join reprocessamento_checkpoint on execucao_id = model;
	insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao)
	select id, 'order-' || substr(pedido_id, 7)::int - events / 2, antes, depois, antes_versao, depois_versao
	from copies join reprocessamento_diff on execucao_id = model order by at, 1, 2;
	insert into reprocessamento_efeito (execucao_id, particao, tipo_efeito, destino, posicoes, conteudos)
	select id, particao, tipo_efeito, destino, array(select unnest(posicoes) - events), conteudos
	from copies join reprocessamento_efeito on execucao_id = model order by at;
	insert into verificacao
		(execucao_id, agenda, dia, estado, eventos, medida, achado, restante, julgada_em, revista_em, contada_em)
	select id, agenda, dia - back, estado, eventos, medida, achado, restante, at, at, contada_em
	from copies join verificacao on execucao_id = model order by at;
	insert into mudanca_dia
	select x.* from mudanca m join mudanca_dia d on d.fim <= m.substituida_em and d.fim > m.janela_de,
		jsonb_populate_record(d, jsonb_build_object('mudanca', m.numero)) x;
	insert into agenda_disparo
	select x.* from agenda_disparo a, generate_series({days} * 48, 1, -1) ago,
		lateral (select a.previsto_para - ago * interval '30 min' as at) t,
		jsonb_populate_record(a, jsonb_build_object('previsto_para', at, 'reivindicado_em', at, 'terminado_em', at)) x
	where a.tarefa = 'sweep' or ago % 48 = 0 order by at;
	delete from agenda_disparo where tarefa = 'nightly' and previsto_para = {today};
	update passada_agenda set desde = desde - {days} * interval '24h'`

// dayAtItsNoon returns the start of the day in a zone where it is about noon, so that no day ends during a test.
func dayAtItsNoon(t *testing.T) time.Time {
	t.Helper()
	now := time.Now().UTC()
	zone, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", now.Hour()-12))
	if err != nil {
		t.Fatal(err)
	}
	return time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, zone)
}

func dateBefore(today time.Time, days int) string {
	return today.AddDate(0, 0, -days).Format(time.DateOnly)
}

// newAgedSite returns a site that has worked for some days. The program pulls all events, and applies and checks the
// day before yesterday. To do that for each day would take minutes, so SQL copies the rows.
func newAgedSite(t *testing.T, url string, today time.Time, days int) *site {
	t.Helper()
	s := newSiteOn(t, url, ledger.Keep, "")
	fill := strings.NewReplacer(
		"{zone}", today.Location().String(), "{today}", "timestamptz '"+today.Format(time.RFC3339)+"'",
		"{days}", strconv.Itoa(days), "{daily}", strconv.Itoa(eventsPerDay), "{provider}", s.provider.URL,
		"{first}", strconv.Itoa(lastEventID-days*eventsPerDay+1), "{last}", strconv.Itoa(lastEventID),
	).Replace
	s.must(os.WriteFile(s.config, []byte(fill(agedConfig)), 0o600))
	s.must(os.WriteFile(filepath.Join(filepath.Dir(s.config), "mapping.toml"), []byte(agedMapping), 0o600))
	s.want(exitDone, "migrate")
	s.exec(`create schema counting; create extension pg_stat_statements schema counting`)
	s.exec(fill(agedOutboxSQL))
	s.want(exitDone, "source", "pull")
	s.exec(fill(agedConsumerSQL))
	s.want(exitDone, "replay", "queue", "--id", "fix",
		"--from", dateBefore(today, 2), "--to", dateBefore(today, 1), "--apply")
	s.want(exitDone, "replay", "run", "fix")
	s.want(exitDone, "run", "--once")
	s.exec(fill(agedReplaysSQL))
	s.exec(`vacuum analyze`)
	s.configure("days_ago = 2", "days_ago = 1")
	return s
}
