package cmd

import (
	"strings"
	"testing"
)

// followUp returns the shop for another file in the same database.
func (s *couponShop) followUp(text string) *couponShop {
	other := &couponShop{s.site, s.cashier, strings.Replace(s.path, "coupon.toml", "missed.toml", 1)}
	other.write(text)
	return other
}

func TestP30_RepairFile_KnowsARepeatByItsResult(t *testing.T) {
	const first = `rows = "select id, email, cents from orders where id < 3"
[[step]]
name = "refund"
url = "URL/v1/refund"
request = '{body: {order: .content.id, cents: .content.cents}}'
[[step]]
name = "book"
statement = "update orders set cents = cents + @cents, refund_id = 'booked' where id = @id"
undo = "update orders set cents = cents - @cents where id = @id"`
	const rows = `rows = "select 100 + id as id, id as number, 10 * id as owed from orders where id < 4"` + "\n[[step]]\nname = 's'\n"
	s := newCouponShop(t)
	s.write(first)
	s.run(s.args("--yes")...)
	for step, isRepeat := range map[string]bool{
		`url = "URL/v1"` + "\n" + `request = '{path: "/refund", body: {cents: (.content.owed * 1.0), order: .content.number}}'`: true,
		`url = "URL/v1/refund"` + "\n" + `request = '{body: {cents: (.content.owed + 1), order: .content.number}}'`:             false,
		`url = "URL/v1/other"` + "\n" + `request = '{body: {cents: .content.owed, order: .content.number}}'`:                    false,
		`statement = "UPDATE public.orders o SET cents = @owed::int + o.cents WHERE o.id = @number"`:                            true,
		`statement = "update orders set cents = cents + @owed where email = 'k' || @number::text"`:                              true,
		`statement = "update orders set cents = cents + @owed where id = @id"`:                                                  false,
		`statement = "update orders set refund_id = 'other' where id = @number"`:                                                false,
		`statement = "update credits set cents = @owed where length(email) = @number"`:                                          false,
	} {
		out := s.followUp(rows+step).want(exitDone, "repair", strings.Replace(s.path, "coupon.toml", "missed.toml", 1), "--nothing-sent").out
		if strings.Contains(out, "would do for 2 rows just what coupon.") != isRepeat {
			t.Errorf("%s:\n%s", step, out)
		}
	}
	const respelt = rows + `statement = "update orders set cents = @owed + cents where id = @number"`
	missed := s.followUp(respelt)
	missed.run(missed.args()...)
	missed.repairs(exitPartial, "doubt:other-repair", "--yes")
	s.wantCents("390")

	// What is undone is no longer done.
	s.run(s.args("--undo", "--order", "1", "--yes")...)
	missed = s.followUp(respelt)
	missed.prints("would do for 1 row just what", exitPartial, missed.args("--yes")...)
}

func TestP30_RepairFile_AnApprovalMeetsANewerRepair(t *testing.T) {
	s := newCouponShop(t)
	missed := s.followUp(`rows = "select 100 + id as id, id as number, cents from orders"
[[step]]
name = "pay"
url = "URL/refund"
request = '{body: "\(.content.number):\(.content.cents)"}'`)
	missed.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes")
	refusal := missed.withFile().want(exitRefused, "replay", "approve", "missed.rows-1", "--yes")
	wantPhrases(t, refusal.errout, "doubt:other-repair")
	missed.repairs(exitPartial, "doubt:other-repair", "--yes")
	s.wantRepaired()
}

func TestP30_RepairFile_ARedoMeetsAChangedID(t *testing.T) {
	s := newCouponShop(t, "where refund_id is null", "where id < 4")
	s.repairs(exitDone, "", "--yes")
	s.edit("select id,", "select id + 1 as id,")
	s.repairs(exitPartial, "doubt:changed-id", "--redo", "--where", "true", "--yes")
	s.wantGot("/refund", "1:10 2:20 3:30")
}

func TestP30_RepairFile_KnowsAnInsertUnderAnotherKey(t *testing.T) {
	const step = "\n[[step]]\nname = 'credit'\nstatement = 'insert into vouchers "
	s := newCouponShop(t)
	s.exec(`create table vouchers (of_order int, cents int); alter table orders add charge text;
		update orders set charge = 'ch_' || id`)
	s.write(`rows = "select id, cents from orders"` + step + "values (@id, @cents)'")
	s.repairs(exitDone, "", "--yes")
	missed := s.followUp(`rows = "select charge as id, cents as owed from orders"` + step +
		"select id, @owed from orders where charge = @id'")
	missed.repairs(exitPartial, "doubt:other-repair", "--yes")
	s.wantText(`select count(*)::text from vouchers`, "8")
}
