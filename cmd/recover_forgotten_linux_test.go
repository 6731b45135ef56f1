package cmd

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/schema/pgtest"
)

// wantForgottenRuns checks whether a repair's plan warns that a restore may have made --nothing-sent wrong.
func (s *site) wantForgottenRuns(isWanted bool, arguments ...string) {
	s.t.Helper()
	said := strings.Join(strings.Fields(s.run(arguments...).out), " ")
	if !strings.Contains(said, "== Plan") || strings.Contains(said, "--nothing-sent is wrong") != isWanted {
		s.t.Errorf("%v: want a plan; want the warning: %v\n%s", arguments, isWanted, said)
	}
}

func (s *site) recoverFromNow() {
	s.t.Helper()
	s.run("recover", "--snapshot", "--backup", time.Now().UTC().Format(time.RFC3339), "--note", "restored")
}

func TestP1_Recover_RepairFileDoubtsForgottenRuns(t *testing.T) {
	s := newCouponShop(t)
	s.recoverFromNow()
	s.wantForgottenRuns(true, s.args()...)
	s.repairs(exitDone, "")
	s.repairs(exitPartial, "doubt:forgotten-run", "--yes")
	s.wantSent("", "")
	said := s.want(exitDone, s.args("--yes", "--accept", "doubt:forgotten-run")...).out
	if warnings := strings.Count(said, "doubt:forgotten-run"); warnings != 1 {
		t.Errorf("the run warns %d times:\n%s", warnings, said)
	}
	s.wantGot("/refund", allRefunds)
}

func TestP1_Recover_ForgottenRunsAreDoubtedForAMonth(t *testing.T) {
	s := newCouponShop(t)
	s.recoverFromNow()
	s.must(pgtest.Unguarded(t.Context(), s.pool,
		`update efeito_revisao set criado_em = criado_em - interval '31 days'`))
	s.wantForgottenRuns(false, s.args()...)
}

// The requests of a file that the backup knows go to review, but a step that was added in the lost time does not.
func TestP1_Recover_KnownStepsNeedNoDoubt(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.recoverFromNow()
	s.wantForgottenRuns(false, s.args()...)
	s.edit(`name = "mail"`, `name = "letter"`)
	s.answers(strings.Join(s.args(), " "), exitDone, "--nothing-sent is wrong and repeats letter.")
}

func TestP1_Recover_RepairOfEventsWarnsOfForgottenRuns(t *testing.T) {
	s := newOwing(t, "")
	s.answers("recover --nothing-lost --note moved", exitRefused, "add --snapshot")
	s.want(exitDone, "recover", "--snapshot", "--nothing-lost", "--note", "moved")
	s.wantForgottenRuns(false, repairArgs("--nothing-sent")...)
	s.exec(`update reprocessamento set criado_em = now() - interval '8 days'`) // A recent plan would be held.
	s.recoverFromNow()
	s.wantForgottenRuns(true, repairArgs("--nothing-sent")...)
	s.wantForgottenRuns(false, repairArgs()...)
}

// The restore has undone what a statement wrote, so a repair has to repeat it.
func TestP1_Recover_StatementsAreNoForgottenRun(t *testing.T) {
	s := newRefunding(t)
	s.recoverFromNow()
	s.wantForgottenRuns(false, repairArgs("--nothing-sent")...)
}

// An export answers the doubt for its step, and whoever asks for an undo has said that its requests are to leave.
func TestP1_Recover_ExportsAndUndosNeedNoDoubt(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at as time, id,", "= @refund_receipt", "= 'x'", `receipt = "id"`,
		`log = { match = { id = "Order" }, time = "Date" }
		undo = { url = "URL/reverse", request = '{body: "\(.content.id)"}' }`)
	s.recoverFromNow()
	export := seedFile(t, "refunds.csv", "Order,Date", "1,2026-10-14T12:01:00Z")
	said := s.run(s.args("--sent", export, "--sent-is-complete", "--yes", "--canary", "0",
		"--accept", "doubt:forgotten-run")...).out
	wantPhrases(t, said, "--nothing-sent is wrong and repeats mail.")
	s.wantGot("/refund", strings.TrimPrefix(allRefunds, "1:10 "))
	s.wantForgottenRuns(false, s.args("--undo")...)
}
