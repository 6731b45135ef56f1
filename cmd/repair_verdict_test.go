package cmd

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// TestRepair_UnreadSource: rows behind an open transaction are not repaired yet, so the repair is not complete.
func TestRepair_UnreadSource(t *testing.T) {
	fullOnly(t, "waits for the source")
	t.Parallel()
	g := followGuide(t)
	const bill = `insert into bills (account, net, tax, total, created_at) values (40, 10, 1, 12, '2026-10-14T23:00Z')`
	application, err := g.pool.Acquire(t.Context())
	g.must(err)
	slow := application.Hijack()
	defer slow.Close(t.Context())
	_, err = slow.Exec(t.Context(), "begin; "+bill)
	g.must(err)
	g.exec(bill)
	g.prints("could not be read to its end, so events may be missing", exitPartial, g.send...)
	_, err = slow.Exec(t.Context(), "commit")
	g.must(err)
	g.prints("This plan replaces the one that was shown", exitPartial, g.send...)
	g.want(exitDone, g.send...)
	g.wantText(`select count(*)::text from reprise.efeito_aplicado where tipo_efeito = 'tax-refund'`, "52")
}

// TestRepair_BackdatedRow: a table without a serial column may get a row behind its cursor.
func TestRepair_BackdatedRow(t *testing.T) {
	t.Parallel()
	s := repairSite(t, `create table fees (id uuid primary key default gen_random_uuid(), at timestamptz not null, n int);
		insert into fees (at) values ('2026-10-14T12:00Z'), ('2026-10-20T12:00Z')`)
	s.want(exitDone, "init", "--repair")
	s.configure("where false", "where true", `"suppress"`, `"apply"`, "# [providers", "[providers", "# statement", "statement",
		"accounts set balance = balance - @amount where id = @account", "fees set n = coalesce(n, 0) + 1 where id = @id")
	s.repairs(exitDone, "", "--nothing-sent", "--yes")
	s.exec(`insert into fees (at) values ('2026-10-14T10:00Z')`)
	s.repairs(exitPartial, "new-plan", sends...)
	s.repairs(exitDone, "", sends...)
	s.wantText(`select string_agg(coalesce(n, 0)::text, ' ' order by at) from fees`, "1 1 0")
}

// TestRepair_Uncorrected: a repair that has booked other amounts than are wanted now is not complete.
func TestRepair_Uncorrected(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.repairs(exitDone, "", "--nothing-sent", "--yes")
	s.configure("b.total - b.net - b.tax", "b.net")
	s.repairs(exitPartial, "uncorrected", "--yes")
	s.configure("'cents', b.net", "'cents', b.total - b.net - b.tax", "where b.total", "where b.id > 2 and b.total")
	s.repairs(exitPartial, "uncorrected", "--yes")
	s.wantText(balancesSQL, rightBalances)
}

// TestRepair_DraftLeavesNoTrace: what a plan has recorded by a draft of the query or of the log's settings is amended.
func TestRepair_DraftLeavesNoTrace(t *testing.T) {
	t.Parallel()
	g := followGuide(t)
	const told = `, told = { text = "Body" }`
	g.configure(told, " ", "where b.total", "where b.id < 9 and b.total", "'to', a.phone", "'from', 'Shpo', 'to', a.phone")
	g.want(exitDone, g.plan...)
	g.configure("b.id < 9 and ", "", "Shpo", "Shop", `"SentDate" `, `"SentDate"`+told)
	g.repairs(exitUsage, "unseen-kind unseen-kind", "--yes")
	g.prints("8  of those get another content", exitDone, g.plan...)
	g.want(exitDone, g.send...)
	g.wantRepaired()
	g.configure("Shop", "Store")
	g.run(g.plan...)
	g.wantText(`select string_agg(distinct conteudo->>'from', ' ') from reprise.efeito_aplicado where tipo_efeito = 'sms'`,
		"Shop")
}

// TestRepair_SentZone: the zone of an export does not move the window.
func TestRepair_SentZone(t *testing.T) {
	t.Parallel()
	g := followGuide(t)
	export := g.plan[slices.Index(g.plan, "--sent")+1]
	lines, err := os.ReadFile(export)
	g.must(err)
	g.must(os.WriteFile(export, []byte(strings.ReplaceAll(string(lines), "Z,", ",")), 0o600))
	g.send = append(g.send, "--zone", "America/Sao_Paulo")
	g.prints("Name it with --sent-zone", exitPartial, g.send...)
	g.want(exitDone, append(g.send, "--sent-zone", "UTC")...)
	g.wantRepaired()
}

// TestRepair_InTheDatabasesZone: a query, a statement and a default see the day that the application sees.
func TestRepair_InTheDatabasesZone(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Append a compensating entry")
	if strings.Contains(s.url, "default_query_exec_mode") {
		t.Skip("a pooler keeps the zone of its first connection")
	}
	s.exec(`do $$ begin execute format('alter database %I set timezone = %L', current_database(), 'Pacific/Kiritimati'); end $$;
		alter table entries add column day date default '2026-10-14T12:00Z'::text::timestamptz::date`)
	s.configure("where b.total", "where e.time::date = '2026-10-15' and b.total")
	s.repairs(exitDone, "", "--nothing-sent", "--yes")
	s.wantText(`select string_agg(day::text, ' ') from entries`, "2026-10-15 2026-10-15 2026-10-15")
}

// TestRepair_TakesNothingBackUnseen: mended rows make a query that reads them want the reverse of its repair.
func TestRepair_TakesNothingBackUnseen(t *testing.T) {
	t.Parallel()
	for mend, shown := range map[string]string{
		`update bills set total = net + tax`:              `{"told":{"account":2,"cents":-200},"true":null}; it also takes`,
		`update bills set total = total - 1 where id = 2`: `{"told":{"account":2,"cents":-200},"true":{"account":2,"cents":-199}}`,
	} {
		s := billingSite(t, "Append a compensating entry")
		s.readsTheTable()
		s.repairs(exitDone, "", "--nothing-sent", "--yes")
		s.exec(mend)
		s.prints(shown, exitDone, repairArgs()...)
		s.prints("takes back what", exitDone, repairArgs()...)
		s.repairs(exitPartial, "reversal", "--yes", "--order", "2")
		s.repairs(exitPartial, "reversal", "--yes")
		stopped := s.repairs(exitPartial, "reversal", "--yes")
		s.wantText(`select sum(cents)::text from entries`, "-1200")
		s.want(exitDone, strings.Fields(stopped.Needs[0].Next)[1:]...)
		s.repairs(exitDone, "", "--yes")
		s.wantText(`select (sum(cents) + (select sum(total - net - tax) from bills))::text from entries`, "0")
	}
}

// TestRepair_TooOld: old effects go to a reviewer, and the repair sends those that are released.
func TestRepair_TooOld(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.configure(`mode = "apply"`, "mode = \"apply\"\nmax_age = \"1h\"")
	s.repairs(exitPartial, "refused", "--nothing-sent", "--yes")
	s.wantText(balancesSQL, wrongBalances)
	s.want(exitDone, "review", "resend", "--all", "--reason", "antigo", "--note", "still owed")
	s.repairs(exitDone, "", "--nothing-sent", "--yes")
	s.wantText(balancesSQL, rightBalances)
}

func TestRepair_CanarySaysWhy(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.exec(`create function audit() returns trigger language plpgsql as 'begin delete from absent; return new; end';
		create trigger audit before update on accounts for each row execute function audit()`)
	s.configure("[providers.accounts]", "[run]\ngive_up_after = \"1s\"\n[providers.accounts]\nbreaker_after = 1")
	s.prints(`has not succeeded: "not sent: relation \"absent\" does not exist"`, exitPartial,
		repairArgs("--nothing-sent", "--yes", "--canary", "1")...)
}

// TestRepair_EmptyPlanDoesNotServe: after a run that had nothing to do, --yes sees what has changed since.
func TestRepair_EmptyPlanDoesNotServe(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Append a compensating entry")
	s.readsTheTable()
	s.exec(`create table right_bill as select id, total from bills where id = 2; update bills set total = net + tax where id = 2`)
	for range 2 {
		s.repairs(exitDone, "", "--nothing-sent", "--yes")
	}
	s.exec(`update bills b set total = r.total from right_bill r where b.id = r.id`)
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitDone, "", "--yes")
	s.wantText(`select sum(cents)::text from entries`, "-1200")
}
