package cmd

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestP1_RepairFile_ReadsWhatIsOwed(t *testing.T) {
	s := newReadingShop(t, " where refund_id is null", " where refund_id is null or id < 5")
	s.byHand("2", 20)
	s.byHand("7", 30)
	wantCells(t, s.want(exitDone, s.args()...).out, "7 found", "cents 310 (10 to 80)", "1 row: refunded already",
		"about 7 more requests before the rows leave, and up to 8 for the proof")
	s.byHand("5", 50)
	s.byHand("8", 5)
	s.repairs(exitPartial, "left-rows=5,8 held-groups=k4", "--yes", "--accept", "doubt:still-found")
	s.repairs(exitDone, "")
	wantPhrases(t, s.want(exitDone, s.args("--yes")...).out,
		"the provider confirms 3; 3 have left the query")
	s.wantRefunded(allRefunds)
	s.wantGot("/mail", "k1:10 k2:70 k3:60 k4:115")
	wantPhrases(t, s.exportedRows(), `"skipped: refunded already"`, s.keysOf("1")[0])
	s.want(exitDone, "status")

	// A refund that the provider had confirmed fails later.
	s.byHand("3", -30)
	s.repairs(exitPartial, "returned-rows=3", "--yes")
	s.repairs(exitPartial, "late-rows=3", "--redo", "--yes", "--accept", "doubt:still-found")
	s.wantRefunded(allRefunds)
	s.repairs(exitDone, "", "--undo", "--where", "cents > 70", "--yes")
	s.wantNotes("re_1 - re_3 re_4 - re_6 re_7 -")
}

func TestP25_RepairFile_AFailedReadIsNamed(t *testing.T) {
	s := newReadingShop(t, " where refund_id is null", "", "columns = '", `columns = 'if .content.id == 8 then error("odd") end | `)
	s.suffers("3", "unknown")
	wantPhrases(t, s.want(exitDone, s.args()...).out, "a read could not tell what 2 rows need", "done_statuses = [404]")
	s.suffers("5", "unknown")
	s.repairs(exitPartial, "unfinished=5 unread-rows=3,5,8 held-groups=k2,k3,k4", "--yes")
	s.wantRefunded("1:10 2:20 4:40 6:60 7:70")
	s.prints("rows for which a read has failed: 3", exitPartial, "status")
	s.suffers("5", "")
	s.want(exitPartial, s.args("--is-right", "3", "--is-right", "8")...)
	s.suffers("3", "")
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/mail", "k1:30 k2:40 k3:110 k4:70")

	// Nor does the proof take a failure for a confirmation.
	s.suffers("1", "unknown")
	s.repairs(exitPartial, "unread-rows=1", "--yes")
	s.suffers("1", "")
	s.repairs(exitDone, "", "--yes")
}

func TestP1_RepairFile_AShownPlanLosesARowThatIsCalledRight(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 3")
	s.repairs(exitDone, "")
	s.suffers("2", "unknown")
	s.want(exitPartial, s.args("--is-right", "2")...)
	s.suffers("2", "")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("1:10")
}

func TestP1_RepairFile_DoubtsAResendThatSupportHasPaid(t *testing.T) {
	s := newReadingShop(t, "order by id", "and by_card", "[[step]]",
		"[[step]]\nname = 'flag'\nstatement = 'update orders set by_card = false where id = @id'\n[[step]]")
	s.suffers("8", "failed")
	s.want(exitPartial, s.args("--yes", "--canary", "0", "--accept", "doubt:late-request")...)
	s.byHand("8", 80)
	s.review("resend", keyOfStep(8, "refund"))
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "--accept doubt:changed-reading")
	s.review("decide", keyOfStep(8, "refund"), "discard")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded(allRefunds)
}

func TestP29_RepairFile_AStepHidesARowFromItsRead(t *testing.T) {
	s := newReadingShop(t, "id::text as charge", "(case id when 4 then 1 else id end)::text as charge")
	for range 2 {
		s.repairs(exitPartial, "hidden-rows=4 held-groups=k2", "--yes")
	}
	s.repairs(exitDone, "", "--redo", "--yes")
	s.wantRefunded("1:50 2:20 3:30 5:50 6:60 7:70 8:80")
	s.wantGot("/mail", allMails)
}

func TestP29_RepairFile_AStepHidesALaterRowFromItsRead(t *testing.T) {
	s := newReadingShop(t, "id::text as charge", "(case id when 1 then 4 else id end)::text as charge", "order by id", "and id = 4")
	s.repairs(exitDone, "", "--yes")
	s.edit("and id = 4", "and id in (1, 4)")
	for range 2 {
		wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "A read could not tell what 1 row needs", "mend it by hand, or make")
	}
	s.repairs(exitDone, "", "--is-right", "1")
	s.wantRefunded("4:40")
}

func TestP25_RepairFile_AnAnswerWithoutEvidenceIsNamed(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 5", `.content.owed - .body.amount_refunded | if . > 0 then {cents: .}`,
		`if .body.amount_refunded == 0 then {cents: .content.owed}`)
	for charge, body := range map[string]string{"1": "null", "2": "{}", "3": `{"message": "Internal server error"}`} {
		s.suffers(charge, "answers "+body)
	}
	s.repairs(exitPartial, "doubt:answer-member", "--yes")
	s.repairs(exitPartial, "unread-rows=1,2,3 held-groups=k2", "--yes", "--accept", "doubt:answer-member")
	s.wantRefunded("4:40")
}

func TestP26_RepairFile_ReadTakesItsRowFromAnItem(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 3", `.content.owed - .body.amount_refunded | if . > 0 then {cents: .}`,
		`if all(.body.data[]; .amount != .content.owed) then {cents: .content.owed, first: .body.data[0]}`)
	s.suffers("1", `answers {"data": [{"amount": 3}]}`)
	s.suffers("2", `answers {"data": [{"amount": 20}]}`)
	s.prints("for row 2, columns takes .content from an item", exitUsage, s.args("--yes")...)
	s.edit("if all", ".content as $row | if all", "!= .content.owed", "!= $row.owed")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("1:10")
}

func TestP26_RepairFile_DoubtsAReadThatNeverSucceeds(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 4",
		"columns = '", "done_statuses = [404]\ncolumns = '.body.amount_refunded //= 0 | ")
	for _, charge := range []string{"1", "2", "3"} {
		s.suffers(charge, "unknown")
	}
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "doubt:answer-member", "× 404, 0 × 2xx")
	s.wantRefunded("")
}

func TestP1_RepairFile_DoubtsARetryThatSupportHasPaid(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 5")
	s.suffers("5", "down")
	interrupted := s.background(s.args("--yes")...)
	s.until(`exists (select from efeito_aplicado where livre and pode_ter_saido)`)
	interrupted.signal(syscall.SIGTERM)
	interrupted.wait(time.Minute)
	s.suffers("5", "")
	s.byHand("5", 50)
	s.repairs(exitPartial, "doubt:changed-reading", "--yes")
	s.review("decide", keyOfStep(5, "refund"), "discard", "--force")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("5:50")
}

func TestRepairFile_APersonCompletesALongAnswer(t *testing.T) {
	s := newPaymentShop(t, "refund_id is null", "id = 1", "= @refund_receipt", "= 'noted'")
	s.repairs(exitDone, "", "--yes")
	s.edit("[[step]]\nname = \"mail\"", "[[step]]\nname = 'book'\n"+
		"statement = 'update orders set refund_id = @refund_answer.id where id = @id'\n[[step]]\nname = \"mail\"")
	s.want(exitPartial, s.args()...)
	s.want(exitRefused, "review", "decide", keyOfStep(1, "refund"), "confirm", "--receipt", "re_9", "--note", "seen")
	s.review("decide", keyOfStep(1, "refund"), "confirm", "--receipt", `{"id": "re_1"}`)
	s.run(s.args()...)
	s.repairs(exitDone, "", "--yes")
	s.wantNotes("re_1 - - - - - - -")
}

func TestP29_RepairFile_ARestoreHidesWhatTheReadSkips(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 1")
	s.repairs(exitDone, "")
	s.byHand("1", 10) // This stands for the refund that the ledger has lost.
	s.exec(`update efeito_continuidade set sistema = 0`)
	s.repairs(exitPartial, "hidden-rows=1 held-groups=k1")
	s.run("recover", "--since", time.Now().Add(-time.Hour).Format(time.RFC3339), "--snapshot", "--note", "restored")
	s.repairs(exitPartial, "hidden-rows=1 held-groups=k1", "--yes")
	s.repairs(exitPartial, "uncertain="+keyOfStep(1, "refund")+" held-groups=k1", "--redo", "--yes")
	s.wantRefunded("1:10")
}

func TestP29_RepairFile_AnEditedReadNamesThePast(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 3 order by id")
	s.repairs(exitDone, "", "--yes")
	for _, edit := range [][2]string{{"{cents: .}", "{cents: (. / 2)}"}, {"cents as owed", "cents / 2 as owed"}} {
		s.edit(edit[0], edit[1])
		s.repairs(exitPartial, "earlier-file=1,2", "--yes")
		s.edit(edit[1], edit[0])
		s.repairs(exitDone, "", "--yes")
	}
}

func TestP26_RepairFile_ReadColumnsHaveTypes(t *testing.T) {
	s := newReadingShop(t, "email, cents", "id > 2 as is_asked, email, cents", "[[step]]", `[[read]]
		when = "is_asked"
		url = "PAY/v1/charges/any"
		headers = { Authorization = "Bearer sk_made_up" }
		columns = '{whole: .body.amount, is_large: (.content.cents > 50)}'
		[[step]]`, "= @refund_receipt", "= (coalesce(@whole, 0) > @cents and @cents + @cents > 70)::text",
		`per = "email"`, "per = 'email'\nwhen = 'is_large'")
	s.repairs(exitDone, "", "--yes")
	s.repairs(exitDone, "", "--yes")
	s.wantNotes("false false false true true true true true")
	s.wantGot("/mail", "k3:60 k4:150")
}

func TestRepairFile_RefusesAFaultyRead(t *testing.T) {
	s := newReadingShop(t)
	for _, mistake := range [][3]string{
		{`like = "stripe"`, `like = "stipe"`, `line 4: like: there is no contract "stipe", only: adyen`},
		{`like = "stripe"`, `statement = "select 1"`, "line 4: a read asks a provider, and takes no statement"},
		{`like = "stripe"`, `per = "charge"`, "line 4: a read has no key per"},
		{"[[read]]", "[read] ", "line 3: each read begins with two pairs of brackets"},
		{"{cents: .}", "[., .]", "line 8: for row 1, columns gives [10,10]"},
		{"{cents: .}", "{email: .}", `line 8: for row 1, columns gives "email", and the row has that name already`},
		{"{cents: .}", "{cent: .}", `there is no "cents" here`},
		{"{cents: .}", `{cents: (if . > 10 then . else "" end)}`, "line 8: column cents is text in one row"},
		{".body.amount_refunded", ".body.request / 1000", "line 8: column cents differs between two readings"},
		{"columns = '", "columns = 'select(.currency | not) | ", "line 8: for row 1, columns takes a member that its input lacks: write .body.currency"},
		{"(.content.charge)", "(.content.chrage)", `line 7: there is no "chrage" here`},
		{"set refund_id = @", "set refund = @", `line 21: statement`},
	} {
		s.edit(mistake[0], mistake[1])
		wantPhrases(t, s.want(exitUsage, s.args("--yes")...).errout, mistake[2])
		s.edit(mistake[1], mistake[0])
	}
	s.edit("columns = '", "columns = 'select(.body.refnded or (.body | .dispted) | not) | ")
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "could not tell what 8 rows need", "the answer has no .refnded")
	s.wantRefunded("")
}

func TestP26_RepairFile_DoubtsAMemberInAnySpelling(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 1",
		"columns = '", `columns = 'select(.body["refnded"] | not) | `)
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "the answer has no .refnded")
	s.wantRefunded("")
	s.edit(`.body["refnded"]`, `.body.amount_refunded == 0 and .body.refund["failed"]`)
	s.suffers("1", `answers {"amount_refunded": 0, "refund": {}}`)
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "doubt:answer-member", ".body.refund.failed")
	s.wantRefunded("")
}

func TestP26_RepairFile_DoubtsAReadThatTakesAnyAnswer(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 1",
		".body.amount_refunded", "(.body.amount_refunded // 0)")
	s.repairs(exitPartial, "doubt:any-answer", "--yes")
	s.wantRefunded("")
	wantPhrases(t, s.want(exitDone, s.args("--yes", "--accept", "doubt:any-answer")...).out, "doubt:any-answer", ".body.id as $id")
	s.wantRefunded("1:10")
}

func TestP26_RepairFile_OneRequiredMemberLiftsTheDoubt(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 1",
		".body.amount_refunded", "(.body.amount_refunded // 0)", "columns = '", "columns = '.body.currency as $currency | ")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("1:10")
}

func TestRepairFile_ShowsItsPlanWithoutSecrets(t *testing.T) {
	s := newReadingShop(t)
	withSecret := s.env
	without := slices.DeleteFunc(slices.Clone(s.env), func(set string) bool { return strings.HasPrefix(set, "STRIPE=") })
	s.env = without
	wantPhrases(t, s.want(exitUsage, s.args()...).errout, "line 6", "STRIPE")
	s.env = withSecret
	s.repairs(exitDone, "")
	s.env = without
	wantCells(t, s.want(exitDone, s.args()...).out, "cents 360", "nothing can be sent from here")
	wantPhrases(t, s.want(exitUsage, s.args("--yes")...).errout, "STRIPE")
	s.wantText(`select count(*)::text from reprocessamento where modo = 'aplicar'`, "0")
	s.env = withSecret
	s.repairs(exitDone, "", "--yes")
	s.env = without
	s.repairs(exitDone, "", "--undo", "--yes")
	s.wantNotes("- - - - - - - -")
}

func TestP1_RepairFile_AReviewerSeesTodaysReading(t *testing.T) {
	s := newReadingShop(t, "rate = 0", "rate = 0\non_failure = 'review'")
	s.suffers("5", "lost")
	const reading = "row 5 would be skipped today: refunded already"
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, reading)
	key := keyOfStep(5, "refund")
	wantPhrases(t, s.want(exitDone, "review", "show", key, "--config", s.path).out, reading)
	wantPhrases(t, s.want(exitDone, "review", "list").out, s.keysOf("5")[0])
	s.review("decide", key, "confirm", "--receipt", "re_5", "--force")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded(allRefunds)
}
