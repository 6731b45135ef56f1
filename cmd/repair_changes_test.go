package cmd

import (
	"os"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/schema/failpoint"
	"reprise.dev/reprise/schema/pgtest"
)

// newCrediting is newBilling with a handler that is a query, and that also credits each bill by a statement.
func newCrediting(t *testing.T) (s *site, log string) {
	t.Helper()
	s, log = newBilling(t)
	s.exec(`create table public.accounts as select phone, 6 as owed, 0 as credit from public.bills`)
	s.configure("[run]", "schema = \"reprise\"\n[run]",
		`program = '{effects: [{kind: "sms", content: {to: .payload.phone, text: "You owe 60"}}]}'`, `
effects = ["sms", "credit"]
query = '''
	select e.id as event_id, x.* from reprise_events e join accounts a on a.phone = e.payload->>'phone', lateral (values
		('sms', jsonb_build_object('to', a.phone, 'text', 'You owe 60')),
		('credit', jsonb_build_object('phone', a.phone, 'amount', a.owed))) x(kind, content)'''
[effects.credit]
mode = "apply"
provider = "books"
[providers.books]
statement = "update accounts set credit = credit + @amount where phone = @phone"`)
	return s, log
}

func (s *site) wantCredits(want int) {
	s.t.Helper()
	if n := s.int(`select count(*) from public.accounts where credit = owed`); n != want {
		s.t.Errorf("%d accounts are credited once, want %d", n, want)
	}
}

// TestP1_Repair_Statements: no export tells of a statement's effects, so that of another kind is enough.
func TestP1_Repair_Statements(t *testing.T) {
	s, log := newCrediting(t)
	s.repairs(exitUsage, "unseen-kind unseen-kind", "--yes")
	s.repairs(exitDone, "", isComplete, "--sent", log)
	s.wantCredits(0)
	s.prints("has what the files say already", exitDone, repairArgs(isComplete, "--sent", log, "--yes")...)
	s.repairs(exitDone, "", "--yes")
	s.wantBillsRepaired()
	s.wantCredits(8)
}

// TestP14_Repair_DataChangedSinceThePlan: --yes sends what was shown, and nothing else.
func TestP14_Repair_DataChangedSinceThePlan(t *testing.T) {
	s, log := newCrediting(t)
	s.repairs(exitDone, "", isComplete, "--sent", log)
	s.exec(`update public.accounts set owed = 7`)
	s.repairs(exitPartial, "failed-events canary", isComplete, "--sent", log, "--yes")
	s.repairs(exitPartial, "new-plan", isComplete, "--sent", log, "--yes")
	if n := s.int(`select sum(credit) from public.accounts`); n != 0 {
		t.Errorf("%d were credited by no plan", n)
	}
	s.repairs(exitDone, "", isComplete, "--sent", log, "--yes")
	s.wantBillsRepaired()
	s.wantCredits(8)
}

// TestP14_Repair_ChangedAndSeededSinceThePlan: the seed makes a new simulation, which --yes must not take unseen.
func TestP14_Repair_ChangedAndSeededSinceThePlan(t *testing.T) {
	s, log := newCrediting(t)
	s.repairs(exitDone, "", isComplete, "--sent", log)
	s.exec(`update public.accounts set owed = 7`)
	later := seedFile(t, "later.csv", "To,Body,SentDate,Status", "+1555005,You owe 60,2026-10-14T12:00:05Z,sent")
	s.repairs(exitPartial, "new-plan", isComplete, "--sent", later, "--yes")
	s.wantCredits(0)
	s.repairs(exitDone, "", isComplete, "--sent", later, "--yes")
	s.wantCredits(8)
}

func TestP14_Repair_EditedAndSentSinceThePlan(t *testing.T) {
	s := newOwing(t, "")
	s.repairs(exitDone, "", "--nothing-sent")
	s.exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('P-2', 7, 1)`)
	s.exec(`insert into efeito_aplicado values ($1, 'ev-1', $2, 'concluido', 'ao-vivo')`, effectKey(1), notify)
	s.repairs(exitPartial, "new-plan", "--nothing-sent", "--yes")
	s.wantText(`select string_agg(valor_centavos::text, ' ') from comissao`, "7")
}

func TestRepair_EachPlanIsNew(t *testing.T) {
	s, log := newCrediting(t)
	s.repairs(exitDone, "", isComplete, "--sent", log)
	s.exec(`update public.accounts set owed = 7`)
	s.prints(`"@amount":7`, exitDone, repairArgs(isComplete, "--sent", log)...)
}

func TestRepair_EventsSinceThePlan(t *testing.T) {
	s := newOwing(t, "")
	s.repairs(exitDone, "", "--nothing-sent")
	s.exec(`insert into evento_arquivado select 13, 'ev-13', tipo, 'P-13', 1, payload, ocorrido_em
		from evento_arquivado where posicao = 1`)
	s.repairs(exitPartial, "new-plan", "--nothing-sent", "--yes")
	s.wantDeliveries(0)
	wantCells(t, s.want(exitDone, repairArgs("--nothing-sent", "--yes")...).out, "send "+notify+" 13")
	s.wantDeliveries(13)
}

// TestP14_Repair_ChangedSinceAFinishedApply: an apply that has held its effects leaves no open plan, but one was shown.
func TestP14_Repair_ChangedSinceAFinishedApply(t *testing.T) {
	s, log := newCrediting(t)
	s.repairs(exitDone, "", isComplete, "--sent", log)
	s.exec(`update public.accounts set owed = 7`)
	s.repairs(exitPartial, "failed-events", isComplete, "--sent", log, "--yes", "--canary", "0")
	s.repairs(exitPartial, "new-plan", isComplete, "--sent", log, "--yes")
	s.wantCredits(0)
	s.repairs(exitDone, "", isComplete, "--sent", log, "--yes")
	s.wantCredits(8)
}

func TestP14_Repair_EventsSinceTheApproval(t *testing.T) {
	s := newOwing(t, "")
	s.repairs(exitDone, "", "--nothing-sent")
	s.want(exitDone, "replay", "approve", s.text(`select id from reprocessamento`))
	s.exec(`insert into evento_arquivado select 13, 'ev-13', tipo, 'P-13', 1, payload, ocorrido_em
		from evento_arquivado where posicao = 1`)
	s.repairs(exitPartial, "new-plan", "--nothing-sent", "--yes")
	s.wantDeliveries(0)
	s.repairs(exitDone, "", "--nothing-sent", "--yes")
	s.wantDeliveries(13)
}

func TestP19_Repair_ResendOfAnOrderedEffect(t *testing.T) {
	s := newOwing(t, "refused_statuses = [422]\n[commission]\nordered = true\n")
	s.exec(`update evento_arquivado set pedido_id = 'P-1', versao = posicao`)
	s.provider.Script(effectKey(8), faultprovider.Refuse)
	s.repairs(exitPartial, "refused unfinished", "--nothing-sent", "--yes")
	s.wantDeliveries(7)
	s.want(exitDone, "review", "resend", effectKey(8), "--note", "mended")
	s.repairs(exitDone, "", "--yes")
	s.wantEachOnce()
}

func TestP1_Repair_InterruptedWhileSending(t *testing.T) {
	s := newOwing(t, "")
	gate := s.atTheGate()
	process, _, errout := s.start(repairArgs("--nothing-sent", "--yes", "--canary", "0")...)
	s.waitUntil("a call is in flight", func() bool { return gate.holds() > 0 })
	s.must(process.Process.Signal(os.Interrupt))
	gate.open()
	_ = process.Wait() // ProcessState has the exit code.
	if process.ProcessState.ExitCode() != exitInterrupted || !strings.Contains(errout.String(), "the same command") {
		t.Fatalf("%v after\n%s", process.ProcessState, errout)
	}
	s.repairs(exitDone, "", "--yes")
	s.wantEachOnce()
}

// TestRepair_Environment: the first migration gives a database no name, so it is not yet the configured one.
func TestRepair_Environment(t *testing.T) {
	s, log := newBilling(t)
	s.configure("[run]", "environment = \"production\"\n[run]")
	s.prints("migrate --environment production", exitRefused, repairArgs("--sent", log, "--yes")...)
	s.wantDeliveries(0)
}

func TestRepair_RejectedMessages(t *testing.T) {
	s, log := newBilling(t)
	s.exec(`insert into public.bills values (9, '+1555009', null)`)
	s.repairs(exitPartial, "rejected-messages", isComplete, "--sent", log, "--yes")
	s.wantBillsRepaired()
	s.repairs(exitPartial, "rejected-messages", isComplete, "--sent", log, "--yes")
	name := decode[[]struct{ Source string }](t, s.run("source", "pull", "--json").out)[0].Source
	s.want(exitDone, "source", "dismiss", name, "--all", "--note", "a test bill")
	s.repairs(exitDone, "", isComplete, "--sent", log, "--yes")
}

func TestRepair_ProofFails(t *testing.T) {
	s := newOwing(t, "")
	s.killedAt(failpoint.BeforeConclude+":2", "--nothing-sent", "--yes", "--canary", "0")
	s.must(pgtest.Unguarded(t.Context(), s.pool, `update efeito_revisao set nota = 'edited'`))
	s.repairs(exitPartial, "proof", "--yes")
}

// TestP1_Repair_InterruptedSeed: a ledger with a part of the files has seen their kind.
func TestP1_Repair_InterruptedSeed(t *testing.T) {
	s, log := newBilling(t)
	s.killedAt(failpoint.MidSeed+":2", isComplete, "--sent", log, "--yes") // The first pass only counts.
	s.repairs(exitUsage, "interrupted-seed", "--yes")
	s.exec(`select semeadura_registra('a list shows a failure', '', '')`)
	s.repairs(exitUsage, "interrupted-seed", "--yes")
	s.wantDeliveries(0)
	s.repairs(exitDone, "", isComplete, "--sent", log)
	s.repairs(exitDone, "", "--yes", "--nothing-sent")
	s.wantBillsRepaired()
}

// TestP1_Repair_UnclearLog: the same command, with the same log, sends what follows from the decisions.
func TestP1_Repair_UnclearLog(t *testing.T) {
	s, log := newBilling(t)
	unclear := seedFile(t, "unclear.csv", "To,Body,SentDate,Status",
		"+1555005,A,2026-10-14T12:00:05Z,sent", "+1555005,B,2026-10-14T12:00:06Z,sent")
	args := []string{isComplete, "--sent", log, "--sent", unclear, "--yes"}
	for range 2 {
		s.repairs(exitPartial, "uncertain", args...)
		s.wantDeliveries(7)
	}
	s.want(exitDone, "review", "decide", "billed-5:sms", "resend", "--note", "other texts", "--force")
	for range 2 {
		s.repairs(exitDone, "", args...)
		s.wantBillsRepaired()
	}
	s.repairs(exitDone, "", "--yes")
	s.want(exitDone, "status")
}

// TestP1_Repair_UnclearLogOutsideTheScope: a repair is not complete while its files have left something to decide.
func TestP1_Repair_UnclearLogOutsideTheScope(t *testing.T) {
	s, log := newBilling(t)
	unclear := seedFile(t, "unclear.csv", "To,Body,SentDate,Status",
		"+1555005,A,2026-10-14T12:00:05Z,sent", "+1555005,B,2026-10-14T12:00:06Z,sent")
	s.repairs(exitPartial, "uncertain", isComplete, "--sent", log, "--sent", unclear, "--yes", "--order", "billed-6")
}
