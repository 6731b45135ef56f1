package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

const copiedBillsConfig = `
[sources.bills]
table = "public.bills"
cursor = "id"
rows = { type = "bills", id = "id", time = "created_at" }
[handlers.h]
events = ["bills"]
query = '''select e.id as event_id, 'refund' as kind, jsonb_build_object('bill', b.id, 'cents', b.total - 1000) as content
	from reprise_events e, jsonb_populate_record(null::bills, e.payload) b where b.total > 1000'''
[effects.refund]
mode = "apply"
provider = "p"
`

// newCopied is a site whose bills were archived for an earlier incident. The first two of the day are overcharged.
func newCopied(t *testing.T) *site {
	t.Helper()
	t.Parallel()
	s := newStorySite(t, ledger.Keep, copiedBillsConfig)
	s.exec(`create table bills (id serial primary key, total int, memo text, created_at timestamptz);
		insert into bills (total, created_at) values (1080, '2026-10-14T08:00Z'), (1080, '2026-10-14T09:00Z'),
			(1000, '2026-10-14T10:00Z'), (1080, '2026-10-20T10:00Z')`)
	s.want(exitDone, "source", "pull")
	return s
}

func TestRepair_Copy_AdmitsItsAge(t *testing.T) {
	t.Parallel()
	for name, edited := range map[string]struct{ sql, need, key string }{
		"a second bug":     {`update bills set total = 1500 where id = 3`, "stale-rows", "bills-3:refund"},
		"a time that came": {`update bills set created_at = '2026-10-14T11:00Z' where id = 4`, "stale-rows", "bills-4:refund"},
		"another amount":   {`update bills set total = 1580 where id = 1`, "outdated-rows", "bills-1:refund"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newCopied(t)
			s.exec(edited.sql)
			if keys := s.repairs(exitPartial, edited.need, sends...).Needs[0].Keys; strings.Join(keys, " ") != edited.key {
				t.Errorf("named are %v", keys)
			}
			s.wantDeliveries(0)
		})
	}
}

func TestRepair_Copy_HarmlessChanges(t *testing.T) {
	s := newCopied(t)
	s.exec(`update bills set memo = 'called', total = 1000 where id = 1; delete from bills where id = 3;
		update bills set total = 1500 where id = 4`)
	s.prints("1 has changed and 1 was deleted", exitDone, repairArgs(sends...)...)
	s.wantDeliveries(2)
}

// TestRepair_Copy_ChangesAfterTheCanary: the apply does not go on with amounts that nobody has seen to be outdated.
func TestRepair_Copy_ChangesAfterTheCanary(t *testing.T) {
	s := newCopied(t)
	s.approveShown(exitPartial, "--limit-effects", "1")
	s.exec(`update bills set total = 1580 where id <= 2`)
	next := s.repairs(exitPartial, "outdated-rows", sends...).Needs[0].Next
	s.wantDeliveries(1)
	s.want(exitDone, strings.Fields(next)[1:]...)
	s.repairs(exitDone, "", sends...)
	s.wantDeliveries(2)
}

func TestRepair_Copy_ChangesAfterARefusal(t *testing.T) {
	s := newCopied(t)
	s.configure("[sources.bills]", "refused_statuses = [422]\n[sources.bills]")
	s.provider.Script("bills-1:refund", faultprovider.Refuse)
	s.repairs(exitPartial, "refused", sends...)
	s.exec(`update bills set total = 1580 where id = 1`)
	s.want(exitDone, "review", "resend", "--all", "--note", "the card is valid again")
	s.repairs(exitPartial, "outdated-rows", sends...)
	s.wantDeliveries(1)
}

func TestP1_Repair_RenamedSource(t *testing.T) {
	s := newCopied(t)
	s.repairs(exitDone, "", sends...)
	s.exec(`create view october as select * from bills`)
	s.configure("sources.bills", "sources.october", "public.bills", "public.october", `type = "bills"`, `type = "october"`,
		`["bills"]`, `["october"]`)
	for range 2 {
		s.repairs(exitPartial, "renamed-source", sends...)
	}
	s.wantDeliveries(2)
}

func TestP1_Repair_GroupedQuery(t *testing.T) {
	s := newCopied(t)
	s.configure("e.id as event_id", "min(e.id) as event_id", "'bill', b.id, 'cents', b.total - 1000", "'cents', sum(b.total - 1000)",
		"b.total > 1000", "b.total > 1000 having count(*) > 0")
	s.prints("sees those outside the scope too", exitDone, repairArgs(sends...)...)
	s.configure("min(e.id)", "replace(min(e.id), '-1', '-2')")
	s.repairs(exitPartial, "moved-effects", sends...)
	s.configure("replace(min(e.id), '-1', '-2')", "min(e.id)")
	s.purgeByAge()
	s.repairs(exitPartial, "purged-events", "--nothing-sent", "--yes", "--order", "bills-2")
	s.wantDeliveries(1)
}

func TestInitRepair_TestsTheTime(t *testing.T) {
	t.Parallel()
	for name, table := range map[string]struct{ times, remedy string }{
		"a default that jumps":     {`at, at + n % 8 * interval '9 hours'`, ""},
		"one time in all rows":     {`at, '2020-01-01T00:00:01.5Z'`, ""},
		"two that rise, far apart": {`at, at + interval '9 hours'`, "--column time=made"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := repairSite(t, `create table tickets (id serial primary key, made timestamptz, seen timestamptz default now());
				insert into tickets (made, seen) select `+table.times+` from generate_series(0, 71) n,
					lateral (select timestamptz '2026-10-13 00:10:00.123Z' + n * interval '1 hour' as at) made`)
			if table.remedy != "" {
				wantPhrases(t, s.want(exitUsage, "init", "--repair").errout, table.remedy)
			}
			said := s.want(exitDone, strings.Fields("init --repair "+table.remedy)...).errout
			if !strings.Contains(s.configText(), `time = "made"`) || said != "" {
				t.Errorf("%s\n%s", said, s.configText())
			}
		})
	}
}

// TestRepair_Copy_LacksARow: a bill was missing when the table was copied, and is back under its old id.
func TestRepair_Copy_LacksARow(t *testing.T) {
	s := newCopied(t)
	s.exec(`insert into bills values (0, 1080, 'restored', '2026-10-14T07:00Z'), (-1, 1000, 'right', '2026-10-14T07:00Z'),
		(-2, 1080, 'another day', '2026-10-13T07:00Z')`)
	named := s.repairs(exitPartial, "unarchived-rows", sends...).Needs[0]
	if keys := strings.Join(named.Keys, " "); keys != "bills-0" {
		t.Errorf("named are %s", keys)
	}
	s.wantDeliveries(0)
	s.want(exitDone, strings.Fields(named.Next)[1:]...)
	s.repairs(exitPartial, "new-plan", sends...)
	s.repairs(exitDone, "", sends...)
	s.wantDeliveries(3)
}

// TestP1_Repair_GroupedQuery_WithParts: the effect that has left has a part, and so has the one that would repeat it.
func TestP1_Repair_GroupedQuery_WithParts(t *testing.T) {
	s := newCopied(t)
	s.configure("e.id as event_id", "min(e.id) as event_id, 'card' as part", "'bill', b.id, 'cents', b.total - 1000",
		"'cents', sum(b.total - 1000)", "b.total > 1000", "b.total > 1000 having count(*) > 0")
	s.repairs(exitDone, "", sends...)
	s.configure("min(e.id)", "replace(min(e.id), '-1', '-2')")
	for range 2 {
		if keys := s.repairs(exitPartial, "moved-effects", sends...).Needs[0].Keys; keys[0] != "bills-2:refund~card" {
			t.Errorf("named are %v", keys)
		}
	}
	s.wantDeliveries(1)
}

// TestRepair_Copy_GroupedQuery: the edited row is not the one on which the effect of its group hangs.
func TestRepair_Copy_GroupedQuery(t *testing.T) {
	t.Parallel()
	for need, threshold := range map[string]string{"outdated-rows": "3000", "stale-rows": "3500"} {
		t.Run(need, func(t *testing.T) {
			s := newCopied(t)
			s.configure("e.id as event_id", "min(e.id) as event_id", "'bill', b.id, 'cents', b.total - 1000",
				"'cents', sum(b.total - 1000)", "b.total > 1000", "b.id <= 3 having sum(b.total) > "+threshold)
			s.exec(`update bills set total = 1500 where id = 3`)
			if keys := s.repairs(exitPartial, need, sends...).Needs[0].Keys; strings.Join(keys, " ") != "bills-1:refund" {
				t.Errorf("named are %v", keys)
			}
			s.wantDeliveries(0)
		})
	}
}

// TestP1_Repair_GroupedQuery_BesideADebt: the first row of a group drops out of a join, so the approved sum is owed,
// and the next plan hangs a part of it on the second row.
func TestP1_Repair_GroupedQuery_BesideADebt(t *testing.T) {
	t.Parallel()
	for _, decision := range []string{"resend", "discard", "none", "approve"} {
		t.Run(decision, func(t *testing.T) {
			s := newCopied(t)
			s.exec(`create table open_bills as select id from bills where id <= 2`)
			s.configure("e.id as event_id", "min(e.id) as event_id", "'bill', b.id, 'cents', b.total - 1000",
				"'cents', sum(b.total - 1000)", "b.total > 1000", "b.id in (table open_bills) having count(*) > 0",
				`provider = "p"
[providers.p]`, "provider = \"p\"\n[effects.undo]\nmode = \"apply\"\nprovider = \"p\"\n[providers.p]",
				"[effects.refund]", "[effects.refund]\nretraction = \"undo\"")
			s.want(exitDone, "replay", "approve", s.showPlan(), "--id", "fix")
			s.exec(`delete from open_bills where id = 1`)
			s.want(exitPartial, "replay", "run", "fix")
			s.repairs(exitPartial, "moved-effects", sends...)
			if decision == "none" {
				s.exec(`insert into open_bills values (1)`)
				s.repairs(exitPartial, "new-plan", sends...)
				s.repairs(exitDone, "", sends...)
				s.wantText(`select string_agg(chave || conteudo::text, ' ') from efeito_aplicado`, `bills-1:refund{"cents": 160}`)
				return
			}
			if decision == "approve" {
				plan := s.text(`select simulacao_id from reparo_plano order by mostrado_em desc limit 1`)
				s.prints("it may repeat effects", exitDone, "replay", "approve", plan, "--id", "part", "--accept", "stop")
				s.run("replay", "run", "part")
				s.prints("part may have sent the same", exitRefused, "review", "resend", "--owed", "--all", "--note", "owed")
				s.prints("A resend may pay twice", exitDone, "review", "resend", "bills-1:refund", "--dry-run")
				s.wantDeliveries(1)
				return
			}
			s.want(exitDone, "review", decision, "bills-1:refund", "--note", "checked")
			s.want(exitDone, "sweep")
			if decision == "resend" {
				s.repairs(exitPartial, "moved-effects", sends...)
			} else {
				s.repairs(exitDone, "", sends...)
			}
			s.wantDeliveries(1)
		})
	}
}
