package cmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/schema/failpoint"
)

// newMailingShop has a repair that sends one mail for each order.
func newMailingShop(t *testing.T) *couponShop {
	s := newCouponShop(t)
	s.write(`rows = "select id, email, placed_at as time from orders where id % 2 = 1"
		[[step]]
		name = "mail"
		url = "URL/mail"
		request = '{body: "\(.content.id):\(.content.email)"}'
		log = { match = { email = "To" } }`)
	return s
}

func TestP27_Repair_DoubtIsAQuestion(t *testing.T) {
	s := newMailingShop(t)
	export := seedFile(t, "mails.csv", "To,At", "k1,2026-10-14T12:00:05Z", "k2-new,2026-10-14T12:00:06Z")
	s.repairs(exitDone, "")
	s.repairs(exitPartial, "export-doubt", "--sent", export)
	s.withFile().prints("a later export could not be recorded", exitRefused, "replay", "approve", "coupon.rows-1")
	wantPhrases(t, s.want(exitPartial, s.args("--sent", export, "--yes")...).out, "from 2026-10-14 12:00:05", "1  matched",
		"1  messages without an effect", "3  effects without a message", "| k2-new", "add --sent-is-complete")
	s.repairs(exitUsage, "unseen-kind", "--yes")
	s.repairsAtTerminal(exitPartial, "n", s.args("--sent", export)...)
	s.wantText(`select concat(count(*), (select count(*) from efeito_revisao where decisao = 'semear')) from efeito_aplicado`, "00")
	s.repairsAtTerminal(exitDone, "yy", s.args("--sent", export)...)
	s.wantGot("/mail", "3:k2 5:k3 7:k4")
	s.repairs(exitDone, "", "--sent", export, "--yes")
}

func TestP27_Repair_OfEventsStops(t *testing.T) {
	s, log := newBilling(t)
	wantPhrases(t, s.want(exitPartial, repairArgs("--sent", log, "--yes")...).out,
		"4 effects without a message may have left before", "no message says what is wanted", "| You owe 66")
	s.wantDeliveries(0)
	s.want(exitDone, repairArgs(isComplete, "--sent", log, "--yes")...)
	s.wantBillsRepaired()
}

// TestP27_Repair_ExportStopsAnEarlierPlan: the export has messages that have left, and a status that nobody knows.
func TestP27_Repair_ExportStopsAnEarlierPlan(t *testing.T) {
	s, _ := newBilling(t)
	s.want(exitDone, "migrate")
	s.want(exitDone, repairArgs("--nothing-sent")...)
	plan := s.text(`select simulacao_id from reparo_plano`)
	log := seedFile(t, "log.csv", "To,Body,SentDate,Status", "+1555001,You owe 66,2026-10-14T12:00:05Z,delivered",
		"+1555002,You owe 66,2026-10-14T12:00:05Z,wobbled")
	if stopped := s.run(repairArgs("--sent", log, "--yes")...); stopped.code == exitDone {
		t.Fatalf("the repair has taken the export:\n%s", stopped.out)
	}
	s.prints("a later export could not be recorded", exitRefused, "replay", "approve", plan)
}

func TestP27_Repair_ReadsAsASeedDoes(t *testing.T) {
	s := newMailingShop(t)
	s.exec(`update orders set email = 'ł1' where id = 1`)
	export := seedFile(t, "mails.csv", "\xb31,10/14/26 09:05")
	s.prints("are about the files of --sent", exitUsage, s.args("--dates", "month-first")...)
	s.want(exitPartial, s.args("--sent", export, "--yes", "--columns", "To,At", "--encoding", "windows-1250", "--kind", "mail",
		"--dates", "month-first", "--sent-zone", "America/Sao_Paulo", "--unknown-from", "2026-10-14", "--unknown-to", "2026-10-15")...)
	s.wantText(`select string_agg(estado, ' ' order by chave) from efeito_aplicado`, "concluido incerto incerto incerto")
	s.wantGot("/mail", "")
}

// TestP27_Repair_ExportAfterACrash: support has sent a mail by hand while the apply lay dead.
func TestP27_Repair_ExportAfterACrash(t *testing.T) {
	s := newMailingShop(t)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.BeforeReserve}
	s.want(-1, s.args("--yes", "--canary", "0")...)
	s.env = nil
	s.age()
	s.repairs(exitDone, "", "--yes", "--sent-is-complete", "--sent", seedFile(t, "mails.csv", "To,At", "k2,2026-10-14T12:30:00Z"))
	s.wantGot("/mail", "1:k1 5:k3 7:k4")
}

func TestP27_Repair_FailedLater(t *testing.T) {
	s := newMailingShop(t)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	lines := []string{"To,At,Status"}
	for i, status := range strings.Fields("bounced bounced bounced delivered") {
		lines = append(lines, fmt.Sprintf("k%d,%s,%s", i+1, time.Now().Format(time.RFC3339), status))
	}
	withExport := []string{"--yes", "--sent", seedFile(t, "newer.csv", lines...)}
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.MidSeed}
	s.want(-1, s.args(withExport...)...)
	s.env = nil
	s.repairs(exitPartial, "uncertain="+keyOfStep(1, "mail")+","+keyOfStep(3, "mail")+","+keyOfStep(5, "mail"), withExport...)
	s.withFile().run("run", "--once")
	s.want(exitPartial, "status")
	s.withFile().want(exitDone, "verify")
	s.wantGot("/mail", "1:k1 3:k2 5:k3 7:k4")

	s.exec(`update orders set email = 'mended' where id = 1`)
	s.review("discard", keyOfStep(5, "mail"))
	s.review("resend", "--all")
	s.repairs(exitPartial, "new-plan", withExport...)
	for range 2 {
		s.repairs(exitDone, "", withExport...)
		s.wantGot("/mail", "1:k1 1:mended 3:k2 3:k2 5:k3 7:k4")
	}
	s.withFile().want(exitDone, "verify")
	s.want(exitDone, "status")
}

// TestP27_Repair_RefundFailsLater: the repair's own statement has taken the row out of the query by then.
func TestP27_Repair_RefundFailsLater(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at as time, id,", "is null", "is null and id < 3",
		"refused_statuses = [422]", `log = { match = { id = "Order" } }`)
	s.repairs(exitDone, "", "--yes")
	export := seedFile(t, "refunds.csv", "id,Order,At,Status", "re_2,2,"+time.Now().Format(time.RFC3339)+",failed")
	s.repairs(exitPartial, "failed-later uncertain="+keyOfStep(2, "refund"), "--yes", "--sent", export)
	s.review("resend", "--all", "--reason", "failed later")
	// The provider answers with the same receipt, as one does that still remembers the key.
	for range 2 {
		s.repairs(exitPartial, "uncertain="+keyOfStep(2, "refund"), "--yes", "--sent", export)
		s.wantSent("1:10 2:20 2:20", "k1:30")
	}
}
