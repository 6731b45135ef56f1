package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/schema/pgtest"
)

// pastRepair is a format for the number of rows, a mark of their addresses, and the provider. Each row has a tenant.
const pastRepair = `
rows = "select '%[2]s' || n as id, n %% 7 as shop, '%[2]s' || n || '@example.com' as email from generate_series(1, %[1]d) n"
[[step]]
name = "mail"
tenant = "shop"
url = "%[3]s/notify"
[[step]]
name = "note"
statement = "insert into notes values (@email)"`

const foldConfig = `
[handlers.balance]
events = ["Moved"]
program = '{state: {cents: ((.state.cents // 0) + .payload.cents)}}'
state = { table = "balances", key = "id", version = "version", columns = { cents = "" }, fold = true }
[[schedule]]`

// addRepairsAndFold gives a site a large repair and a fold, each in proportion to its history.
func addRepairsAndFold(s *site) {
	s.must(pgtest.Unguarded(s.t.Context(), s.pool, `delete from efeito_duvida`)) // The restore is long past.
	rows := s.int(`select count(*) / 40 from outbox`)
	s.exec(`create table notes (email text);
		create table balances (id text primary key, cents bigint not null, version bigint not null)`)
	s.exec(`insert into outbox (key, type, payload, at)
		select 'account-' || (n - 1) / 4, 'Moved', '{"cents": 5}', now() - n * interval '4 hours'
		from generate_series($1::int, 1, -1) n`, rows)
	s.configure("[[schedule]]\nname = \"nightly\"", foldConfig+"\nname = \"nightly\"\nhandler = \"fees\"",
		"provider = \"p\"", "provider = \"p\"\ntenant = \"fee\"")
	s.want(exitDone, "source", "pull")
	s.want(exitDone, strings.Fields(writeRepair(s, "large", rows)+" --yes")...)
	s.exec(`vacuum analyze`)
}

// writeRepair returns the command that plans the file.
func writeRepair(s *site, name string, rows int) string {
	path := filepath.Join(filepath.Dir(s.config), name+".toml")
	s.must(os.WriteFile(path, fmt.Appendf(nil, pastRepair, rows, name, s.provider.URL), 0o600))
	return "repair " + path + " --nothing-sent --accept doubt:forgotten-run " + strings.Join(besideTheCheck, " ")
}

// commandsAfterRepairs follow the everyday ones on a site that has had repairs, a fold and tenants.
func commandsAfterRepairs(today time.Time) []everydayCommand {
	day := dateBefore(today, 5)
	small := func(flags string) func(*site) string {
		return func(s *site) string { return writeRepair(s, "small", 20) + flags }
	}
	lose := func(s *site) {
		s.must(pgtest.Unguarded(s.t.Context(), s.pool, fmt.Sprintf(`delete from efeito_aplicado where chave in (
			select id || ':notice' from evento_arquivado
			where pedido_id <> '%s' and (ocorrido_em at time zone '%s')::date = '%s')`, longLivedKey, today.Location(), day)))
		s.want(exitDone, "schedule", "run", "nightly", "--day", day)
	}
	ofEvents := "repair --handler fees --from " + day + " --to " + dateBefore(today, 4)
	return []everydayCommand{
		{name: "plan of a small repair", prepare: addRepairsAndFold, lineOf: small(""), polls: true},
		{name: "run of a small repair", lineOf: small(" --yes"), says: "complete", polls: true},
		{name: "proof of a small repair", lineOf: small(""), says: "complete"},
		{name: "apply with tenants", line: "replay run tenants", polls: true, prepare: func(s *site) {
			queueFiveEvents(s, "tenants", "--handler", "fees")
		}},
		{name: "apply of a fold", line: "replay run fold", says: "done", polls: true, prepare: func(s *site) {
			s.want(exitDone, strings.Fields("replay queue --id fold --apply --handler balance --order account-1 --from "+
				dateBefore(today, 3)+" --to "+dateBefore(today, -1))...)
		}},
		{name: "check of lost notices", line: "run --once", exit: exitPartial, polls: true, prepare: lose},
		{name: "idle pass with open nights", line: "run --once", exit: exitPartial, says: "missing"},
		{name: "status with open nights", line: "status", exit: exitPartial, says: "missing"},
		{name: "plan of a day", line: ofEvents, says: "notice", polls: true},
		{name: "the same plan with --yes", line: ofEvents + " --yes --canary 0", exit: exitPartial, polls: true},
	}
}

// forgetStatisticsSQL leaves the tables as a restore from a dump does.
const forgetStatisticsSQL = `
	with own as (select oid from pg_class where relnamespace::regnamespace::text in ('public', 'river')),
		columns as (delete from pg_statistic where starelid in (table own))
	update pg_class set reltuples = -1, relpages = 0, relallvisible = 0 where oid in (table own)`

// TestCost_ReservationAfterARepair: the ledger's gate reads as little beside a thousand requests of a repair as beside
// a few, whatever the statistics say.
func TestCost_ReservationAfterARepair(t *testing.T) {
	m := newTeamWithLostMails(t)
	m.check(2)
	m.want(exitPartial, "run", "--once")
	m.exec(`insert into reparo_valor select 'elsewhere', n, now(), 'other/' || n from generate_series(1, 5000) n`)
	for order, statistics := range []string{`select`, `analyze`, forgetStatisticsSQL} {
		m.exec(statistics)
		blocks := pgtest.Blocks(t, m.pool, "reparo_valor", func() {
			m.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
				values ($1 || ':notificar-vendedor', $1, 'notificar-vendedor', 'reservado', 'ao-vivo')`,
				fmt.Sprint("ev-", order+2))
		})
		if blocks < 1 || blocks > 10 {
			t.Errorf("after %q a reservation reads %d blocks of the repair's addresses", statistics, blocks)
		}
	}
}

// TestCost_OpenNightIsSearchedAfterNews: a pass compares the missing effects with the requests of repairs only if one
// has done something since the last pass.
func TestCost_OpenNightIsSearchedAfterNews(t *testing.T) {
	m := newTeamWithLostMails(t)
	m.check(2)
	m.want(exitPartial, "run", "--once")
	m.sendLostMails()
	const forestalledSQL = `select coalesce(restante -> 'Forestalled' ->> 'Count', '0') from verificacao where estado = 'aberta'`
	passAfter := func(sql, want string) {
		t.Helper()
		m.must(pgtest.Unguarded(t.Context(), m.pool, sql))
		m.want(exitPartial, "run", "--once")
		m.wantText(forestalledSQL, want)
	}
	passAfter(`select`, "2")
	// A search would now find nothing, so the count shows whether there was one.
	const minutesLater = `delete from reparo_valor;
		update efeito_revisao set criado_em = criado_em - interval '10 minutes';
		update reprocessamento set terminado_em = terminado_em - interval '10 minutes' where manipulador = 'lost'`
	if m.int(`select count(*) from verificacao where revista_em::date = (now() + interval '5 minutes')::date`) > 0 {
		passAfter(minutesLater, "2")
	}
	passAfter(minutesLater+`; update verificacao set revista_em = revista_em - interval '1 day'`, "0")
}
