package cmd

import (
	"net/http"
	"strings"
	"testing"
)

const afterNoon = ",2026-10-14T12:10:00Z"

func TestP34_RepairFile_AcceptedDoubtHoldsForTheShownRows(t *testing.T) {
	s := newCouponShop(t, `\(.content.id):\(.content.cents)`, `\(.content.email)`)
	s.onlyRefunds()
	s.answer("k4", http.StatusUnprocessableEntity)
	s.repairs(exitPartial, "doubt:equal-requests", "--yes")
	s.want(exitPartial, s.args("--yes", "--accept", "doubt:equal-requests")...)
	s.answer("k4", http.StatusOK)
	s.review("resend", "--all")
	s.looksAndRepairs(exitDone, "")
	s.wantGot("/refund", "k1 k1 k2 k2 k3 k3 k4 k4")

	s.exec(`insert into orders (id, email, cents) values (9, 'k5', 1), (10, 'k5', 1)`)
	s.looksAndRepairs(exitPartial, "doubt:equal-requests")
}

func TestP34_RepairFile_ExportIsGivenOnce(t *testing.T) {
	s := newShopWithLog(t)
	export := seedFile(t, "export.csv", "Order,Date", "1"+afterNoon)
	bare := []string{"repair", s.path, "--canary", "1"}
	with := append([]string{"repair", s.path, "--sent", export}, bare[2:]...)
	s.atTerminal(narrow, with...).answers("export complete", "y", "canary of 1", "y", "the rest", "n").ends(exitPartial)
	s.atTerminal(narrow, with...).answers("the rest", "n").ends(exitPartial)
	s.want(exitDone, append(with, "--export", "csv")...)
	s.want(exitDone, append(bare, "--yes")...)
	s.wantGot("/refund", "2:20 3:30 4:40")

	s.edit("id < 5", "id < 6")
	s.want(exitUsage, bare...)
	s.atTerminal(narrow, with...).answers("export complete", "y", "Carry this out", "y").ends(exitDone)
	s.wantGot("/refund", "2:20 3:30 4:40 5:50")
}

func TestP34_RepairFile_PassedCanaryNeedsNoSecondYes(t *testing.T) {
	s := newCouponShop(t, "order by id", "and by_card order by id")
	s.onlyRefunds()
	s.exec(`update orders set by_card = id < 4`)
	s.sits("--canary", "1").answers("canary of 1", "y", "the rest", "y").ends(exitDone)
	s.exec(`update orders set by_card = id < 7`)
	s.sits("--canary", "1").answers("Carry this out for 3 rows", "y").ends(exitDone)

	s.exec(`update orders set by_card = true`)
	s.edit("[422]", "[402, 422]", rightAmount, `:\(.content.cents + 0)"`)
	s.sits("--canary", "1").answers("canary of 1", "y", "the rest", "y").ends(exitDone)
	s.wantGot("/refund", allRefunds)
}

func TestP34_Review_ShortKindNamesOneStep(t *testing.T) {
	s := newCouponShop(t)
	s.answer("5:50", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.prints(keyOfStep(5, "refund"), exitDone, "effects", "--kind", "refund")
	s.edit("refund_id is null", "id = 5", "URL/refund", "URL/other")
	s.want(exitPartial, s.copyAs("second").args("--yes")...)
	discarding := s.want(exitDone, "review", "discard", "--all", "--kind", "refund", "--note", "which?")
	wantPhrases(t, discarding.out+discarding.errout, "discarded: 0", "coupon.refund, second.refund")
}

func TestP34_RepairFile_WrongExportIsTakenBack(t *testing.T) {
	s := newShopWithLog(t)
	wrong := s.withExport("Order,Date", "1"+afterNoon, "2"+afterNoon, "3"+afterNoon)
	right := s.withExport("Order,Date", "1"+afterNoon)
	s.prints("--forget-sent", exitDone, s.args(wrong[1:]...)...)
	stop := s.want(exitPartial, s.args(right...)...).out
	wantPhrases(t, stop, "doubt:other-export", right[3])
	s.prints("3 steps no longer count as sent", exitDone, s.args("--forget-sent")...)
	s.prints("nothing was taken back", exitRefused, s.args("--forget-sent")...)
	s.want(exitDone, s.args(right[1:]...)...)
	s.repairs(exitDone, "", right...)
	s.wantGot("/refund", "2:20 3:30 4:40")

	s.prints("nothing was taken back", exitRefused, s.args("--forget-sent")...)
	s.wantExported("refund outcome", "sent-before done done done")
	s.want(exitDone, "verify")
}

func TestP34_RepairFile_ApprovalKeepsTheExport(t *testing.T) {
	s := newShopWithLog(t)
	s.want(exitDone, s.args(s.withExport("Order,Date", "1"+afterNoon)[1:]...)...)
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1")
	s.prints("nothing was taken back", exitRefused, s.args("--forget-sent")...)
	s.wantText(`select evento_id from efeito_aplicado`, "coupon/1")
}

func TestP34_RepairFile_ForgottenExportReopensWhatItHasSettled(t *testing.T) {
	s := newShopWithLog(t)
	s.answer("4:40", http.StatusInternalServerError)
	s.want(exitPartial, s.args(s.withExport("Order,Date", "1"+afterNoon)...)...)
	s.endQuarantines()
	s.run(s.args(s.withExport("Order,Date", "1"+afterNoon, "4"+afterNoon)[1:]...)...)
	stateSQL := `select string_agg(estado, ' ' order by chave) from efeito_aplicado`
	s.wantText(stateSQL, "concluido concluido concluido concluido")
	s.want(exitDone, s.args("--forget-sent")...)
	s.wantText(stateSQL, "concluido concluido concluido incerto")
	s.want(exitPartial, "status")
	s.want(exitDone, "verify", "--chain")
}

func TestP34_RepairFile_LookSparesAnOpenUndo(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal+"\nrefused_statuses = [422]")
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.answer("re_8", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--undo", "--yes", "--canary", "0")...)
	before := s.run("repair", "--list").out + strings.Join(s.exported("account"), " ")
	s.prints("An undo of this repair is open", exitPartial, s.args()...)
	if after := s.run("repair", "--list").out + strings.Join(s.exported("account"), " "); after != before {
		t.Errorf("a look has changed\n%s\ninto\n%s", before, after)
	}
	s.answer("re_8", http.StatusOK)
	s.sits("--undo").answers("undo of refund: 1 refused", "resend", noteQuestion, "", "Carry this out", "y").ends(exitDone)
	s.wantGot("/reverse", "re_1 re_2 re_3 re_4 re_5 re_6 re_7 re_8")
	s.wantGot("/refund", allRefunds)
}

func TestP34_RepairFile_StopsBeforeARecovery(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`select efeito_continuidade_vista()`)
	s.prints("only the plan", exitDone, s.args()...)
	s.exec(`update efeito_continuidade set linha = linha + 1`)
	s.prints("reprise recover", exitDone, s.args()...)
	s.repairs(exitPartial, "restore", "--yes")
	s.wantText(`select count(*)::text from reprocessamento where modo = 'aplicar'`, "0")
}

func TestP34_RepairFile_RedoWithoutASecretStoresNothing(t *testing.T) {
	s := newPaymentShop(t)
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set refund_id = null where id = 8`)
	usual := s.env
	s.env = nil
	s.prints("STRIPE", exitUsage, s.args("--redo", "--yes")...)
	s.env = usual
	s.repairs(exitPartial, "returned-rows=8", "--yes")
	s.wantRefunded(allRefunds)
}
