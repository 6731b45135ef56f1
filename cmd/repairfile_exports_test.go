package cmd

import "testing"

// newShopWithLog has four orders of noon, and a file that matches an export by their ids.
func newShopWithLog(t *testing.T) *couponShop {
	t.Helper()
	s := newCouponShop(t, "select id,", "select placed_at as time, id,",
		"is null", "is null and id < 5", `receipt = "id"`, `log = { match = { id = "Order" } }`)
	s.onlyRefunds()
	return s
}

func (s *couponShop) withExport(lines ...string) []string {
	return []string{"--yes", "--sent-is-complete", "--sent", seedFile(s.t, "export.csv", lines...)}
}

func TestP27_RepairFile_ExportListsAllOrders(t *testing.T) {
	s := newShopWithLog(t)
	const at = ",2026-10-14T12:10:00Z,"
	flags := s.withExport("Order,Date,Refund", "1"+at+"refunded", "2"+at+"to do", "3"+at+"refunded", "4"+at+"refunded")
	s.repairs(exitPartial, "doubt:export-column", flags...)
	s.repairs(exitUsage, "unseen-kind", "--yes")
	s.repairs(exitDone, "", append(flags, "--not-sent", "Refund=to do")...)
	s.wantGot("/refund", "2:20")
}

func TestP27_RepairFile_ExportHasAReversal(t *testing.T) {
	s := newShopWithLog(t)
	flags := s.withExport("Order,Date,Category,Entry",
		"1,2026-10-14T12:10:00Z,refund,txn_1", "1,2026-10-24T09:00:00Z,refund_failure,txn_2",
		"2,2026-10-14T12:10:00Z,refund,txn_3", "2,2026-10-15T09:00:00Z,adjustment,txn_4",
		"3,2026-10-14T12:05:00Z,refund_failure,txn_5", "3,2026-10-14T12:10:00Z,refund,txn_6")
	s.want(exitPartial, s.args(append(flags, "--not-sent", "Category=refund_failure", "--not-sent", "Category=adjustment")...)...)
	s.wantText(`select string_agg(evento_id, ' ' order by chave) from efeito_aplicado where estado = 'incerto'`, "coupon/1 coupon/2")
}

func TestP27_RepairFile_ExportSplitsItsTimes(t *testing.T) {
	t.Parallel()
	for name, lines := range map[string][]string{
		"two columns": {"Order,Date,Time", "1,10/14/2026,12:10:00", "3,10/14/2026,12:20:00"},
		"with a zone": {"Order,Date,Time,TimeZone", "1,10/14/2026,05:10:00,PDT", "3,2026-10-14,09:20:00,-03:00"},
		"bare date":   {"Order,Datum", "1,14.10.2026", "3,14.10.2026"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShopWithLog(t)
			s.repairs(exitDone, "", s.withExport(lines...)...)
			s.wantGot("/refund", "2:20 4:40")
		})
	}
}

func TestP27_RepairFile_ExportCountsLinesOnce(t *testing.T) {
	s := newShopWithLog(t)
	flags := s.withExport("Order,Date,Refund", "1,14/10/2026 12:10,made", "2,14/10/2026 12:10,made", "3,14/10/2026 12:10,owed")
	s.prints(`"Refund=made" (2), "Refund=owed" (1)`, exitPartial, s.args(flags...)...)
}

func TestP27_RepairFile_ExportLacksSomeReceipts(t *testing.T) {
	s := newShopWithLog(t)
	const at = ",2026-10-14T12:10:00Z,"
	s.repairs(exitPartial, "doubt:export-column doubt:export-amount",
		s.withExport("Order,Date,Refund", "1"+at+"1.00", "2"+at+"0.00")...)
	s.edit(`"Order" }`, `"Order" }, receipt = "Refund"`)
	flags := s.withExport("Order,Date,Refund", "1"+at+"re_1", "2"+at, "3"+at+"re_3", "4"+at)
	s.repairs(exitPartial, "doubt:export-column", flags...)
	s.repairs(exitDone, "", append(flags, "--not-sent", "Refund=")...)
	s.wantGot("/refund", "2:20 4:40")
}

func TestP27_RepairFile_ExportHasAnUnknownZone(t *testing.T) {
	s := newShopWithLog(t)
	flags := s.withExport("Order,Date,Time,TimeZone", "1,2026-10-14,17:40:00,IST")
	s.prints(`the time zone "IST" is not known`, exitPartial, s.args(flags...)...)
	s.repairs(exitDone, "", append(flags, "--sent-zone", "Asia/Kolkata")...)
	s.wantGot("/refund", "2:20 3:30 4:40")
}

func TestP27_RepairFile_ExportBooksALineBack(t *testing.T) {
	s := newShopWithLog(t)
	flags := s.withExport("Order,Date,Amount", "1,2026-10-14T12:10:00Z,10", "2,2026-10-14T12:10:00Z,20",
		"2,2026-10-15T09:00:00Z,-20")
	s.repairs(exitPartial, "doubt:export-column", flags...)
	s.want(exitPartial, s.args(append(flags, "--not-sent", "Amount=-20", "--sent-if", "Amount=*")...)...)
	s.wantText(`select string_agg(evento_id, ' ') from efeito_aplicado where estado = 'incerto'`, "coupon/2")
}
