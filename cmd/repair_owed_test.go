package cmd

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

const refundsSQL = `
	create table accounts as select 'K' || n as id, 1080 as balance, false as frozen from generate_series(1, 6) n;
	create table taxes as select id, 80 as cents from accounts;
	create table all_taxes as table taxes;
	insert into evento_arquivado select n, 'e' || n, 't', 'K' || n, 1, '{}', '2026-10-14T12:00Z' from generate_series(1, 6) n`

const refundsConfig = `
[handlers.h]
events = ["t"]
query = '''select e.id as event_id, kind, jsonb_build_object('account', e.key, 'cents', t.cents) as content
	from reprise_events e join taxes t on t.id = e.key, unnest(array['refund']) kind'''
[effects.refund]
mode = "apply"
provider = "books"
[providers.books]
statement = "update accounts set balance = balance - @cents where id = @account and not frozen"
[effects.sms]
mode = "apply"
provider = "p"
after = "refund"
`

// newRefunding is a site that owes six accounts a refund, whose amounts its query takes from a joined table.
func newRefunding(t *testing.T) *site {
	t.Helper()
	t.Parallel()
	s := newStorySite(t, ledger.Keep, refundsConfig)
	s.exec(refundsSQL)
	return s
}

// sends is the arguments of a repair that does all that it may.
var sends = []string{"--nothing-sent", "--yes"}

func (s *site) wantBalances(want string) {
	s.t.Helper()
	s.wantText(`select string_agg(balance::text, ' ' order by id) from accounts`, want)
}

func (s *site) wantOwed(want string) {
	s.t.Helper()
	var owed []string
	for _, e := range decode[[]query.Effect](s.t, s.want(exitDone, "effects", "--outcome", "owed", "--json").out) {
		owed = append(owed, e.Key+"="+string(e.Reason))
	}
	if got := strings.Join(owed, " "); got != want {
		s.t.Errorf("owed: %q, want %q", got, want)
	}
}

// needsOfKind returns what the status says under one kind of finding.
func (s *site) needsOfKind(kind status.Kind) (said string) {
	s.t.Helper()
	for _, f := range decode[status.Status](s.t, s.run("status", "--json").out).Needs {
		if f.Kind == kind {
			said += f.What.String() + " " + f.Command
		}
	}
	return said
}

// showPlan has the repair show its plan, and returns the plan's simulation.
func (s *site) showPlan() string {
	s.t.Helper()
	s.repairs(exitDone, "", "--nothing-sent")
	return s.text(`select simulacao_id from reparo_plano order by mostrado_em desc limit 1`)
}

// approveShown shows a plan, and has a person approve and run it as the apply "by-hand".
func (s *site) approveShown(exitOfRun int, flags ...string) {
	s.t.Helper()
	s.want(exitDone, append([]string{"replay", "approve", s.showPlan(), "--id", "by-hand"}, flags...)...)
	s.want(exitOfRun, "replay", "run", "by-hand")
}

// loseFourRefunds runs the shown plan while the joined table lacks four rows.
func (s *site) loseFourRefunds() record.Replay {
	s.t.Helper()
	s.repairs(exitDone, "", "--nothing-sent")
	s.exec(`delete from taxes where id > 'K2'`)
	apply := s.repairs(exitPartial, "owed", sends...).Apply
	if apply.State != record.Partial || apply.Summary.Unmet != (record.Unmet{Owed: 4}) {
		s.t.Errorf("the apply is %s with %+v", apply.State, apply.Summary.Unmet)
	}
	return apply
}

// purgeByAge dates the finished work back, and purges it.
func (s *site) purgeByAge(flags ...string) {
	s.t.Helper()
	s.must(pgtest.Unguarded(s.t.Context(), s.pool, `
		update efeito_aplicado set atualizado_em = atualizado_em - interval '2 days';
		update reprocessamento set terminado_em = terminado_em - interval '2 days'`))
	s.want(exitDone, append([]string{"purge", "--older-than", "1d", "--apply"}, flags...)...)
}

const restoreTaxesSQL = `insert into taxes table all_taxes except table taxes`

func TestP25_Vanished_StaysOwed(t *testing.T) {
	s := newRefunding(t)
	apply := s.loseFourRefunds()
	const owed = "e3:refund=sumiu e4:refund=sumiu e5:refund=sumiu e6:refund=sumiu"
	s.wantOwed(owed)
	wantPhrases(t, s.needsOfKind(status.Owed), "never sent: 4", "--outcome owed --replay "+apply.ID)
	s.repairs(exitPartial, "owed", sends...)
	s.want(exitDone, "replay", "cancel", apply.ID)
	s.purgeByAge("--every-event")
	s.wantOwed(owed)
	s.prints(`{"account":"K3","cents":80}`, exitDone, "effects", "--outcome", "owed")
	s.wantText(`select count(*)::text from evento_arquivado where posicao > 2 and payload = '{}'`, "4")
}

func TestP25_Vanished_PaidLater(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"resume", "new plan"} {
		t.Run(way, func(t *testing.T) {
			s := newRefunding(t)
			apply := s.loseFourRefunds()
			s.exec(restoreTaxesSQL)
			if way == "resume" {
				s.want(exitDone, "replay", "resume", apply.ID, "--limit-effects", "0")
				s.want(exitDone, "replay", "run", apply.ID)
			}
			s.repairs(exitDone, "", sends...)
			s.wantBalances("1000 1000 1000 1000 1000 1000")
			s.wantText(`select count(*)::text from efeito_devido`, "0")
		})
	}
}

func TestP25_Vanished_Decided(t *testing.T) {
	s := newRefunding(t)
	s.configure(`provider = "books"`, "provider = \"books\"\nretraction = \"undo\"\n[effects.undo]\nmode = \"apply\"\nprovider = \"p\"")
	s.loseFourRefunds()
	reviewer := s.withRoles()("reviewer")
	reviewer.want(exitDone, "review", "decide", "e3:refund", "confirm", "--note", "paid by hand")
	reviewer.want(exitDone, "review", "discard", "e4:refund", "--note", "has left")
	s.want(exitDone, "purge", "--key", "K5", "--apply")
	reviewer.want(exitDone, "review", "resend", "--owed", "--all", "--note", "still owed")
	s.repairs(exitPartial, "resend", "--nothing-sent")
	s.repairs(exitDone, "", sends...)
	s.wantBalances("1000 1000 1080 1080 1080 1000")
	s.wantDeliveries(0)
	s.want(exitDone, "verify", "--fail-on-difference")
}

// TestP25_Vanished_InReview: an owed effect that waits for a second person keeps the repair from being complete.
func TestP25_Vanished_InReview(t *testing.T) {
	s := newRefunding(t)
	apply := s.loseFourRefunds()
	as := s.withRoles()
	s.want(exitDone, "four-eyes", "on", "resend")
	resend := []string{"review", "resend", "--owed", "--all", "--note", "still owed"}
	as("reviewer").want(exitPartial, resend...)
	s.repairs(exitPartial, "uncertain", sends...)
	s.prints("released: 4", exitDone, resend...)
	s.want(exitDone, "replay", "cancel", apply.ID)
	s.repairs(exitPartial, "uncertain", sends...)
	s.want(exitDone, "verify")
}

func TestP25_Vanished_RefusedBefore(t *testing.T) {
	s := newRefunding(t)
	s.exec(`update accounts set frozen = true where id = 'K1'`)
	s.repairs(exitPartial, "refused", "--nothing-sent", "--yes", "--canary", "0")
	s.exec(`delete from taxes where id = 'K1'`)
	s.repairs(exitPartial, "refused", sends...)
}

func TestP25_Vanished_Correction(t *testing.T) {
	s := newRefunding(t)
	s.repairs(exitDone, "", sends...)
	s.configure("t.cents)", "t.cents + 5)", `provider = "books"`,
		"provider = \"books\"\ncorrection = \"fix\"\n[effects.fix]\nmode = \"apply\"\nprovider = 'p'")
	s.repairs(exitDone, "", "--nothing-sent")
	s.exec(`delete from taxes where id = 'K1'`)
	s.repairs(exitPartial, "owed", "--nothing-sent", "--yes", "--canary", "0")
	s.prints("only a new plan sends a correction", exitRefused, "review", "resend", "--owed", "--all", "--note", "owed")
	s.wantOwed("e1:fix~1=sumiu")
}

// TestP25_Vanished_PartOfAChain: a text does not tell of a refund that was approved and has not left.
func TestP25_Vanished_PartOfAChain(t *testing.T) {
	s := newRefunding(t)
	s.configure("as content", "as content, part", "unnest(array['refund']) kind",
		"unnest(array['refund', 'sms']) kind, unnest('{a,b}'::text[]) part where (kind, part) <> ('refund', 'b') or t.id in (select id from all_taxes)")
	s.repairs(exitDone, "", "--nothing-sent")
	s.exec(`delete from all_taxes where id = 'K1'`)
	s.repairs(exitPartial, "failed-events", "--nothing-sent", "--yes", "--canary", "0")
	if n := s.provider.Delivered("e1:sms~b"); n != 0 {
		t.Errorf("the text has left %d times", n)
	}
	s.wantOwed("e1:refund~b=interrompido e1:sms~b=interrompido")
}

// TestP25_ClosedDebts_CountedApart: an erasure and a discard between plan and apply leave nothing owed.
func TestP25_ClosedDebts_CountedApart(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['refund', 'sms']")
	s.want(exitDone, "replay", "queue", "--id", "sim", "--from", "2026-10-14", "--to", "2026-10-15")
	s.want(exitDone, "replay", "run", "sim")
	s.want(exitDone, "purge", "--key", "K5", "--apply")
	s.exec(`update accounts set frozen = true where id = 'K1'`)
	s.want(exitDone, "replay", "approve", "sim", "--id", "fix")
	s.want(exitPartial, "replay", "run", "fix")
	s.want(exitDone, "review", "discard", "e1:refund", "--note", "charged back")
	s.prints("the plan had 2 erased + 1 discarded", exitDone, "replay", "run", "fix")
	s.wantOwed("")
	wantPhrases(t, s.want(exitDone, "verify").out, "refund: 5 wanted = 4 done + 1 discarded\n",
		"sms: 5 wanted = 4 done + 1 withdrawn")
}

func TestP25_CancelledCanary_OwesItsChains(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['refund', 'sms']")
	s.exec(`delete from taxes where id > 'K1'`)
	s.approveShown(exitPartial, "--limit-effects", "1")
	s.wantOwed("")
	s.want(exitDone, "replay", "cancel", "by-hand")
	s.wantOwed("e1:sms=interrompido")
	wantPhrases(t, s.needsOfKind(status.Owed), "never sent: 1")
}

// TestP25_WaitingEffect_Vanishes: the text waits behind a refused refund, and the query loses it meanwhile.
func TestP25_WaitingEffect_Vanishes(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['refund', 'sms']")
	s.exec(`update accounts set frozen = true where id = 'K1'`)
	s.approveShown(exitPartial)
	s.exec(`update accounts set frozen = false; delete from taxes where id = 'K1'`)
	s.want(exitDone, "review", "resend", "e1:refund", "--note", "thawed")
	s.run("sweep")
	s.wantOwed("e1:refund=sumiu e1:sms=sumiu")
	s.exec(restoreTaxesSQL)
	s.repairs(exitPartial, "refused canary", sends...)
	s.want(exitDone, "review", "resend", "e1:refund", "--note", "its row is back")
	s.repairs(exitDone, "", "--nothing-sent", "--yes", "--canary", "0")
	s.wantBalances("1000 1000 1000 1000 1000 1000")
	s.wantDeliveries(6)
}

// TestP25_ReplacedPlan: a narrower query gives the rest of a canary up, but the same query on other data does not.
func TestP25_ReplacedPlan(t *testing.T) {
	t.Parallel()
	t.Run("narrower query", func(t *testing.T) {
		s := newRefunding(t)
		s.exec(`delete from taxes where id > 'K3'`)
		s.approveShown(exitPartial, "--limit-effects", "2")
		s.configure("kind'''", "kind where e.id in (select evento_id from efeito_aplicado)'''")
		s.prints("this plan lacks 1 unsent effect", exitPartial, repairArgs(sends...)...)
		s.repairs(exitDone, "", sends...)
	})
	t.Run("same query", func(t *testing.T) {
		s := newRefunding(t)
		s.approveShown(exitPartial, "--limit-effects", "2")
		s.exec(`delete from taxes using accounts a where a.id = taxes.id and a.balance = 1080`)
		s.configure(`after = "refund"`, "")
		s.repairs(exitPartial, "new-plan", sends...)
		s.repairs(exitPartial, "owed", sends...)
	})
}

const softDeletingConfig = `
[handlers.h]
events = ["t"]
program = '{state: {total: 0}, effects: [{kind: "void", content: {id: .key}}, {kind: "refund", content: {}}]}'
state = { table = "invoices", key = "id", version = "version", deleted = "deleted_at", columns = { total = "" } }
[effects.void]
mode = "apply"
provider = "books"
[providers.books]
statement = "update invoices set deleted_at = now() where id = @id"
[effects.refund]
mode = "apply"
provider = "p"
after = "void"
`

// TestP25_SoftDeletion_CutsNoChain: the first effect of the chain marks the row as deleted.
func TestP25_SoftDeletion_CutsNoChain(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, softDeletingConfig)
	s.exec(`create table invoices (id text primary key, version bigint not null, total bigint not null, deleted_at timestamptz);
		insert into evento_arquivado values (1, 'e1', 't', 'K1', 1, '{}', '2026-10-14T12:00Z')`)
	s.repairs(exitPartial, "owed", "--nothing-sent", "--yes", "--canary", "1")
	s.wantOwed("e1:refund=sumiu")
	s.want(exitDone, "review", "resend", "e1:refund", "--note", "still owed")
	s.repairs(exitDone, "", sends...)
	s.wantDeliveries(1)
}

func TestP25_LeftOut_Lasts(t *testing.T) {
	s := newRefunding(t)
	s.approveShown(exitDone, "--without-order", "K2", "--without-order", "K3")
	s.repairs(exitPartial, "left-out", sends...)
	s.repairs(exitPartial, "left-out", "--nothing-sent", "--yes", "--to", "2026-10-16")
	s.prints("without K2, K3", exitPartial, repairArgs(sends...)...)
	s.wantBalances("1000 1080 1080 1000 1000 1000")
	if said := s.needsOfKind(status.Owed); said != "" {
		t.Errorf("the status names what a person has left out: %s", said)
	}
	s.repairs(exitDone, "", "--nothing-sent", "--yes", "--order", "K3")
	s.want(exitDone, "review", "discard", "--owed", "--all", "--note", "paid by hand")
	s.repairs(exitDone, "", sends...)
	s.wantBalances("1000 1080 1000 1000 1000 1000")
}

func TestP25_Yes_GoesByTheRecord(t *testing.T) {
	t.Parallel()
	t.Run("a partial plan", func(t *testing.T) {
		s := newRefunding(t)
		s.exec(`update taxes set cents = null where id = 'K1'`)
		s.repairs(exitPartial, "simulation", "--nothing-sent")
		s.exec(`update taxes set cents = 8000`)
		s.repairs(exitPartial, "new-plan", sends...)
		s.wantBalances("1080 1080 1080 1080 1080 1080")
	})
	t.Run("a purged plan", func(t *testing.T) {
		s := newRefunding(t)
		s.repairs(exitDone, "", "--nothing-sent")
		s.purgeByAge()
		s.repairs(exitPartial, "new-plan", sends...)
		s.want(exitDone, "purge", "--older-than", "1d", "--every-event", "--apply")
		s.repairs(exitPartial, "simulation", sends...)
	})
	t.Run("a removed plan", func(t *testing.T) {
		s := newRefunding(t)
		s.repairs(exitDone, "", "--nothing-sent")
		s.want(exitDone, "replay", "delete", s.text(`select id from reprocessamento`))
		s.exec(`update taxes set cents = 8000`)
		s.repairs(exitPartial, "new-plan", sends...)
	})
}

func TestRepair_LookingCancelsNothing(t *testing.T) {
	s := newRefunding(t)
	s.approveShown(exitPartial, "--limit-effects", "2")
	s.configure("t.cents)", "t.cents + 0)")
	s.repairs(exitDone, "", "--nothing-sent")
	s.configure("t.cents + 0)", "t.cents)")
	if apply := s.repairs(exitDone, "", sends...).Apply; apply.ID != "by-hand" {
		t.Errorf("the repair went on with %s", apply.ID)
	}
}

// TestP14_Repair_RolesNameTheNextCommand: an operator and a runner come to the end by what each step says.
func TestP14_Repair_RolesNameTheNextCommand(t *testing.T) {
	s := newOwing(t, "")
	as := s.withRoles()
	operator := as("operator")
	runner := as("runner")
	for _, sent := range []int{3, owedEffects} {
		next := operator.repairs(exitPartial, "runner", sends...).Needs[0].Next
		runner.run(strings.Fields(next)[1:]...)
		s.wantDeliveries(sent)
	}
	operator.repairs(exitDone, "", sends...)
}

// withOtherConfig returns the site as a host whose copy of the configuration has some replacements.
func (s *site) withOtherConfig(pairs ...string) *site {
	other := *s
	other.config = s.config + ".other"
	s.must(os.WriteFile(other.config, []byte(strings.NewReplacer(pairs...).Replace(s.configText())), 0o600))
	return &other
}

func TestP13_Resend_WaitsForItsConfiguration(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string][]string{
		"another handler":   {"handlers.h", "handlers.nightly", "join taxes t on", "join taxes t on false and"},
		"another query":     {"t.cents)", "2320)"},
		"another statement": {"balance - @cents", "balance + @cents"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newRefunding(t)
			s.exec(`update accounts set frozen = true where id = 'K1'`)
			s.repairs(exitPartial, "refused", "--nothing-sent", "--yes", "--canary", "0")
			s.exec(`update accounts set frozen = false`)
			s.want(exitDone, "review", "resend", "--all", "--note", "thawed")
			s.withOtherConfig(edit...).run("sweep")
			s.wantBalances("1080 1000 1000 1000 1000 1000")
			wantPhrases(t, s.needsOfKind(status.Settings), "wait for a host with the configuration with which")
			s.want(exitDone, "sweep")
			s.wantBalances("1000 1000 1000 1000 1000 1000")
			if said := s.needsOfKind(status.Settings); said != "" {
				t.Errorf("after the resend the status says: %s", said)
			}
		})
	}
}

// TestP13_Resend_OfAReviewerWithoutTheCode: any host with the handler may send it, and no other withdraws it.
func TestP13_Resend_OfAReviewerWithoutTheCode(t *testing.T) {
	s := newRefunding(t)
	s.exec(`update accounts set frozen = true where id = 'K1'`)
	s.repairs(exitPartial, "refused", "--nothing-sent", "--yes", "--canary", "0")
	s.exec(`update accounts set frozen = false`)
	nightly := s.withOtherConfig("handlers.h", "handlers.nightly", "join taxes t on", "join taxes t on false and")
	nightly.want(exitDone, "review", "resend", "--all", "--note", "thawed")
	nightly.run("sweep")
	wantPhrases(t, s.needsOfKind(status.Settings), "wait for a host with the configuration of apply-repair-")
	s.withOtherConfig("t.cents)", "t.cents + 1)").want(exitDone, "sweep")
	s.wantBalances("999 1000 1000 1000 1000 1000")
}

func TestP25_ChangedStatement_NeedsADecision(t *testing.T) {
	s := newRefunding(t)
	s.configure("balance - @cents", "balance + @cents")
	s.exec(`update accounts set frozen = id > 'K2'`)
	s.approveShown(exitDone)
	s.configure("balance + @cents", "balance - @cents")
	s.exec(`update accounts set frozen = false`)
	s.want(exitDone, "review", "resend", "--all", "--note", "the sign is mended")
	s.want(exitDone, "sweep")
	named := s.repairs(exitPartial, "other-statement", sends...).Needs[0]
	if got := strings.Join(named.Keys, " "); got != "e1:refund e2:refund" {
		t.Errorf("named are %s", got)
	}
	wantPhrases(t, s.needsOfKind(status.Replay), "under a statement that was changed since: 2")
	s.prints("2 effects of by-hand ran under another statement", exitDone, "verify")
	s.want(exitDone, strings.Fields(named.Next)[1:]...)
	s.wantText(`select decisao from efeito_revisao order by id desc limit 1`, "reconhecer")
	s.repairs(exitDone, "", sends...)
	s.want(exitRefused, strings.Fields(named.Next)[1:]...)
}

func TestP25_ChangedFunction_NeedsADecision(t *testing.T) {
	s := newRefunding(t)
	const function = `create or replace function book(who text, cents int) returns int language sql
		as 'update accounts set balance = balance %s cents where id = who returning 1';
		create or replace function refund(who text, cents int) returns int language sql as 'select book(who, cents)'`
	s.exec(fmt.Sprintf(function, "+"))
	s.configure("update accounts set balance = balance - @cents where id = @account and not frozen",
		"select refund(@account, @cents)")
	s.approveShown(exitPartial, "--limit-effects", "2")
	s.exec(fmt.Sprintf(function, "-"))
	s.repairs(exitPartial, "new-plan", sends...)
	named := s.repairs(exitPartial, "other-statement", sends...).Needs[0]
	s.wantText(`select string_agg('e' || substr(id, 2) || ':refund', ' ' order by id) from accounts where balance <> 1000`,
		strings.Join(named.Keys, " "))
	s.want(exitDone, strings.Fields(named.Next)[1:]...)
	s.repairs(exitDone, "", sends...)
}

func TestP25_Correction_BooksNoWholeAmount(t *testing.T) {
	s := newRefunding(t)
	s.repairs(exitDone, "", sends...)
	s.configure("t.cents)", "t.cents + 5)", `provider = "books"`,
		"provider = \"books\"\ncorrection = \"fix\"\n[effects.fix]\nmode = \"apply\"\nprovider = 'books'")
	s.prints("would book the whole amount of refund once more", exitPartial, repairArgs(sends...)...)
	s.want(exitDone, "replay", "queue", "--id", "unapproved", "--apply", "--from", "2026-10-14", "--to", "2026-10-15")
	s.want(exitPartial, "replay", "run", "unapproved")
	s.wantBalances("1000 1000 1000 1000 1000 1000")
}

// TestP1_Owed_ShownByAnExport: support has sent two owed texts by hand, and the provider's export shows them.
func TestP1_Owed_ShownByAnExport(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['sms']", `after = "refund"`,
		"[effects.sms.log]\nmatch = { account = \"To\" }\ntime = \"SentDate\"")
	s.want(exitDone, "replay", "approve", s.showPlan(), "--id", "fix")
	s.exec(`delete from taxes where id in ('K1', 'K2', 'K3')`)
	s.want(exitPartial, "replay", "run", "fix")
	s.wantDeliveries(3)

	export := seedFile(t, "texts.csv", "To,SentDate,Status", "K1,2026-10-14T12:00:05Z,delivered",
		"K2,2026-10-14T12:00:05Z,delivered", "K3,2026-10-14T12:00:05Z,failed", "K4,2026-10-14T12:00:05Z,delivered")
	s.repairs(exitPartial, "owed", "--sent", export, "--yes")
	s.wantOwed("e3:sms=sumiu")
	s.want(exitDone, "review", "resend", "--owed", "--all", "--note", "the taxes are gone")
	s.repairs(exitDone, "", "--sent", export, "--yes")
	s.wantDeliveries(4)
	if n := s.provider.Delivered("e3:sms"); n != 1 {
		t.Errorf("the text that had failed has left %d times", n)
	}
}
