package cmd

import (
	"strings"
	"testing"
	"time"
)

const (
	takesWriteBackSQL = `create function keep() returns trigger language plpgsql as $$ begin
			if new.id > 6 then new.refund_id := null; end if; return new; end $$;
		create trigger keep before update on orders for each row execute function keep()`
	booksOrders = `rows = "select id from orders where refund_id is null"
[[step]]
name = "book"
statement = "update orders set cents = cents + 1, refund_id = 'booked' where id = @id"`
)

func TestP32_RepairFile_DoubtsARowThatIsStillFound(t *testing.T) {
	s := newCouponShop(t)
	s.exec(takesWriteBackSQL)
	s.write(booksOrders)
	s.repairs(exitPartial, "doubt:still-found=7,8", "--yes")
	s.repairs(exitPartial, "doubt:still-found=8", "--is-right", "7")
	s.exec(`insert into orders (id, cents) values (9, 0)`)
	s.run(s.args()...)
	s.repairs(exitPartial, "doubt:still-found=8,9", "--yes")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:still-found")
	s.repairs(exitDone, "", "--yes")
	s.wantCents("369")
}

func TestP32_RepairFile_DoubtsAStillFoundRowThatSkipsAMail(t *testing.T) {
	s := newCouponShop(t)
	s.exec(takesWriteBackSQL)
	s.write(strings.Replace(booksOrders, "select id", "select id, id < 7 as has_address", 1) + `
[[step]]
name = "mail"
when = "has_address"
url = "URL/mail"`)
	s.repairs(exitPartial, "doubt:still-found=7,8", "--yes")
}

func TestP32_RepairFile_DoubtsAStillFoundRowWhoseMailWasGivenUp(t *testing.T) {
	s := newCouponShop(t)
	s.exec(takesWriteBackSQL)
	s.write(booksOrders + `
[[step]]
name = "mail"
url = "URL/refund"
refused_statuses = [422]
request = '{body: "\(.content.id)"}'`)
	s.answer("8", 422)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.review("discard", keyOfStep(8, "mail"))
	s.repairs(exitPartial, "doubt:still-found=7,8", "--yes")
}

// The query goes on finding every row, and the read skips those that were refunded.
func TestP32_RepairFile_ARowThatSkipsItsRefundMayStillBeFound(t *testing.T) {
	s := newReadingShop(t, "where refund_id is null order by id", "where id < 5",
		"select id,", "select id, id > 2 as is_owed,", `name = "refund"`, "name = 'refund'\nwhen = 'is_owed'",
		"refund_id = @refund_receipt", "refund_id = 'seen'", `name = "mail"`, "name = 'mail'\nwhen = 'is_owed'")
	s.repairs(exitDone, "", "--yes")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("3:30 4:40")
}

func TestP32_RepairFile_DoubtsARefundThatTheReadDoesNotShow(t *testing.T) {
	s := newReadingShop(t, "where refund_id is null order by id", "where id < 5",
		"select id,", "select id, id > 2 as has_address,", `name = "mail"`, "name = 'mail'\nwhen = 'has_address'")
	s.suffers("2", "never shown")
	s.repairs(exitPartial, "doubt:still-found=2", "--yes")
}

func TestP32_RepairFile_DoubtsAStillFoundRowThatTheProviderConfirms(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id > 4",
		"refund_id = @refund_receipt", "refund_id = @refund_receipt, cents = cents + 1")
	s.exec(takesWriteBackSQL)
	s.edit("cents as owed", "10 * id as owed")
	s.repairs(exitPartial, "doubt:still-found=7,8", "--yes")
	s.repairs(exitPartial, "doubt:still-found=8", "--is-right", "7")
	s.exec(`drop trigger keep on orders; update orders set refund_id = 'by hand' where id = 8`)
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("5:50 6:60 7:70 8:80")
}

func TestP32_RepairFile_ARowThatLeavesLaterShowsNothing(t *testing.T) {
	s := newCouponShop(t)
	s.write(strings.Replace(booksOrders, ", refund_id = 'booked'", "", 1))
	s.repairs(exitDone, "", "--yes")
	s.exec(`delete from orders where id = 1`)
	s.repairs(exitDone, "", "--yes")
}

func TestP29_RepairFile_NamesAWriteThatARestoreMayHaveLost(t *testing.T) {
	s := newCouponShop(t)
	s.write(booksOrders)
	s.repairs(exitDone, "", "--yes")
	// To the ledger, order 2 has never left the query, and order 3 is back in it.
	s.exec(`update efeito_continuidade set sistema = 0; update orders set refund_id = null where id in (2, 3);
		update reparo_linha set saiu_de = '{}' where posicao = (select posicao from evento_arquivado where id = 'coupon/2')`)
	s.repairs(exitPartial, "lost-writes=2,3")
	s.run("recover", "--since", time.Now().Add(-time.Hour).Format(time.RFC3339), "--snapshot", "--note", "restored")
	s.repairs(exitPartial, "lost-writes=2,3")
	s.repairs(exitDone, "", "--is-right", "all")
	s.repairs(exitDone, "")
}

func TestP29_RepairFile_NamesAConfirmedStatementThatIsStillFound(t *testing.T) {
	s := newCouponShop(t)
	s.write(strings.Replace(booksOrders, "is null", "is null and id = 2", 1))
	s.repairs(exitDone, "")
	s.exec(`update efeito_continuidade set sistema = 0`)
	s.run("recover", "--since", time.Now().Add(-time.Hour).Format(time.RFC3339), "--snapshot", "--note", "restored")
	s.repairs(exitPartial, "uncertain="+keyOfStep(2, "book"), "--yes")
	s.review("decide", keyOfStep(2, "book"), "confirm", "--force")
	s.repairs(exitPartial, "lost-writes=2", "--yes")

	// The restore may have lost a redo too.
	const keyOfRedo = "coupon@3/2:coupon.book"
	s.repairs(exitPartial, "uncertain="+keyOfRedo, "--redo", "--order", "2", "--yes")
	s.review("decide", keyOfRedo, "resend", "--force")
	s.repairs(exitDone, "", "--yes")
	s.wantCents("361")
}

func TestP29_RepairFile_AdvisesNoRedoOfItsOwnChange(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, cents - 7 as wanted, email from orders where id < 3"
[[step]]
name = "lower"
statement = "update orders set cents = @wanted where id = @id"`)
	if out := s.want(exitPartial, s.args("--yes")...).out; strings.Contains(out, "--redo") {
		t.Errorf("the advice would subtract again:\n%s", out)
	}
	s.exec(`update orders set email = 'other' where id = 2`)
	s.prints("--redo --order 2\n", exitPartial, s.args("--yes")...)
}
