package cmd

import (
	"net/http"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

// onlyRefunds cuts the usual file down to its first step, so that the query goes on finding its rows.
func (s *couponShop) onlyRefunds() {
	s.t.Helper()
	s.edit(couponFile[strings.Index(couponFile, "[[step]]\nname = \"note\""):], "")
}

// TestP1_RepairFile_CopyWaitsAtItsQuestion: the original runs while the copy's plan is on the screen.
func TestP1_RepairFile_CopyWaitsAtItsQuestion(t *testing.T) {
	s := newCouponShop(t)
	s.onlyRefunds()
	copied := s.copyAs("copy")
	s.beforeAnswer = func() { s.repairs(exitDone, "", "--yes", "--canary", "0") }
	wantPhrases(t, s.repairsAtTerminal(exitRefused, "y", copied.args()...), "the plan did not show that")
	s.wantGot("/refund", allRefunds)

	next := copied.repairs(exitPartial, "equal-step").Needs[0].Next
	approval := strings.Fields(next[strings.Index(next, "replay approve"):])
	copied.withFile().prints("add --accept stop", exitRefused, approval[:3]...)
	copied.withFile().prints("it may repeat effects", exitDone, approval...)
}

func TestP1_RepairFile_OpenApplyCountsAsSent(t *testing.T) {
	s := newCouponShop(t)
	s.onlyRefunds()
	copied := s.copyAs("copy")
	for _, shop := range []*couponShop{s, copied} {
		shop.repairs(exitDone, "")
	}
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1")
	copied.withFile().want(exitRefused, "replay", "approve", "copy.rows-1")
	copied.repairs(exitPartial, "equal-step", "--yes")
	copied.edit(".content.cents", ".content.cents + 0")
	copied.prints("goes to the same URL as coupon.refund", exitDone, copied.args()...)
}

// A request that is only spelled differently is no equal step. Only the doubt then stands before a second refund.
func TestP1_RepairFile_StopsARespelledCopy(t *testing.T) {
	s := newCouponShop(t)
	s.onlyRefunds()
	copied := s.copyAs("copy")
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	copied.edit(".content.cents", ".content.cents + 0")
	copied.prints("doubt:other-repair", exitPartial, copied.args("--yes")...)
	s.wantGot("/refund", allRefunds)
}

// TestP1_RepairFile_ResendLooksForRepeats: a copy has done the step that the original's reviewer now resends.
func TestP1_RepairFile_ResendLooksForRepeats(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id = 1")
	s.onlyRefunds()
	s.answer("1:10", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.answer("1:10", http.StatusOK)
	s.copyAs("copy").repairs(exitDone, "", "--yes", "--accept", "doubt:other-repair")
	s.withFile().want(exitDone, "review", "resend", "--all", "--note", "the card works again")
	s.withFile().run("sweep")
	s.repairs(exitPartial, "equal-step", "--yes")
	s.wantGot("/refund", "1:10")
}

func TestP29_RepairFile_ApprovalMeetsTheStop(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at as time, id,", "= @refund_receipt", "= 'x'",
		`receipt = "id"`, `log = { match = { id = "Order" }, time = "Date" }`)
	approve := []string{"replay", "approve", "coupon.rows-1"}
	s.want(exitUsage, "repair", s.path)
	s.prints("name that file with --config", exitError, approve...)
	s.withFile().prints("nobody has said which of its requests left", exitDone, append(approve, "--dry-run")...)
	refunds := seedFile(t, "refunds.csv", "Order,Date", "1,2026-10-14T12:10:00Z")
	s.repairs(exitPartial, "export-doubt", "--sent", refunds)
	s.withFile().prints("a later export could not be recorded", exitRefused, append(approve, "--accept", "stop")...)
	s.repairs(exitDone, "", "--sent", refunds, "--sent-is-complete", "--yes", "--canary", "0")
	s.wantGot("/refund", "2:20 3:30 4:40 5:50 6:60 7:70 8:80")
}

func TestP29_RepairFile_KilledPlanOfACanary(t *testing.T) {
	s := newCouponShop(t)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.BeforeConclude + ":2"}
	s.want(-1, s.args("--yes")...)
	s.env = nil
	s.wantText(`select string_agg(id, ' ') from reprocessamento where estado = 'executando'`, "coupon.rows.canary-1")
	s.age()
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.want(exitDone, "status")
}

func TestP29_RepairFile_UndoResumesNoMoreThanItNames(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	for said, flags := range map[string][]string{
		`--where: column "cnets" does not exist`: {"--undo", "--where", "cnets > 0"},
		"--where holds for no planned row":       {"--undo", "--where", "cents < 0"},
		"--where needs a condition":              {"--undo", "--where", ""},
		"only --undo and --redo take":            {"--where", "true"},
	} {
		s.prints(said, exitUsage, s.args(append(flags, "--yes")...)...)
	}
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterRecord}
	s.want(-1, s.args("--undo", "--yes", "--canary", "0")...)
	s.env = nil
	s.age()
	before := s.got("/reverse")
	next := s.repairs(exitPartial, "unfinished", "--undo", "--order", "8", "--yes").Needs[0].Next
	s.wantGot("/reverse", before)
	s.want(exitDone, strings.Fields(next)[1:]...)
	s.run(s.args("--undo", "--where", "id = 8", "--yes")...)
	if got := s.got("/reverse"); got != strings.TrimSpace(before+" re_8") {
		t.Errorf("the reversals are %q after %q", got, before)
	}
}

func TestP29_RepairFile_RenamedAfterItsCanary(t *testing.T) {
	s := newCouponShop(t)
	s.stopAfterCanary()
	s.prints(`add name = "coupon" to the file`, exitDone, s.copyAs("renamed").args()...)
}

// newShopWithExport has two orders, and returns an export with the refund of the first.
func newShopWithExport(t *testing.T) (s *couponShop, export string) {
	t.Helper()
	s = newCouponShop(t, "select id,", "select placed_at as time, id,", "is null", "is null and id < 3",
		"= @refund_receipt", "= 'x'", `receipt = "id"`, `log = { match = { id = "Order" }, time = "Date" }`)
	return s, seedFile(t, "refunds.csv", "Order,Date", "1,2026-10-14T12:10:00Z")
}

// TestP1_RepairFile_ExportWaitsAtItsQuestion: the guard is stored before the answer, so it also outlasts a kill.
func TestP1_RepairFile_ExportWaitsAtItsQuestion(t *testing.T) {
	s, export := newShopWithExport(t)
	s.repairs(exitDone, "")
	s.beforeAnswer = func() {
		s.withFile().want(exitRefused, "replay", "approve", "coupon.rows-1")
		s.repairs(exitUsage, "unseen-kind", "--yes")
	}
	s.repairsAtTerminal(exitPartial, "n", s.args("--sent", export)...)
	s.repairs(exitPartial, "unseen-kind", "--redo", "--yes")
	s.wantSent("", "")
}

// TestP1_RepairFile_ExportShowsAResend: support has refunded at the provider what it had refused to the repair.
func TestP1_RepairFile_ExportShowsAResend(t *testing.T) {
	s, export := newShopWithExport(t)
	key := keyOfStep(1, "refund")
	s.answer("1:10", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.answer("1:10", http.StatusOK)
	s.withFile().want(exitDone, "review", "resend", key, "--note", "the card works again")
	flags := []string{"--sent", export, "--sent-is-complete", "--yes"}
	s.repairs(exitPartial, "export-doubt", flags...)
	s.repairs(exitUsage, "unseen-kind", "--yes")
	s.withFile().run("sweep")
	s.review("undo", key)
	s.review("discard", key)
	s.repairs(exitDone, "", flags...)
	s.wantGot("/refund", "2:20")
}

func TestP1_RepairFile_AnOlderExportLiftsNoStop(t *testing.T) {
	s := newShopWithLog(t)
	older := s.withExport("Order,Date", "1"+afterNoon)
	fresher := s.withExport("Order,Date", "1"+afterNoon, "2,2026-10-14T12:40:00Z")
	s.answer("2:20", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args(older...)...)
	s.answer("2:20", http.StatusOK)
	key := keyOfStep(2, "refund")
	s.withFile().want(exitDone, "review", "resend", key, "--note", "the card works again")
	s.repairs(exitPartial, "export-doubt", fresher...)
	for range 2 {
		s.repairs(exitPartial, "doubt:older-export", older...)
	}
	s.review("undo", key)
	s.review("discard", key)
	s.repairs(exitDone, "", fresher...)
	s.wantGot("/refund", "3:30 4:40")
}

func TestP29_RepairFile_KilledPlanLosesItsRows(t *testing.T) {
	s := newCouponShop(t)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.BeforeConclude}
	s.want(-1, s.args("--yes")...)
	s.env = nil
	s.age()
	s.exec(`update orders set refund_id = 'hand'`)
	s.repairs(exitUsage, "no-effects", "--yes")
	s.wantText(`select estado from reprocessamento`, "cancelado")
	s.want(exitDone, "status")
}
