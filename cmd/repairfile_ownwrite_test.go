package cmd

import (
	"strings"
	"testing"
)

const (
	setsBalance = `[[step]]
name = "credit"
statement = "update credits set cents = @wanted where email = @email"
`
	marksOrder = `[[step]]
name = "mark"
statement = "update orders set refund_id = 'credited' where id = @id"
`
	findsBalances = `rows = """select o.id, o.email, c.cents + o.cents as wanted
	from orders o join credits c using (email) where refund_id is null order by id"""
`
	allCreditsSQL = `select string_agg(cents::text, ' ' order by email) from credits`
)

func TestP31_RepairFile_OwnWriteTakesTodaysValues(t *testing.T) {
	for name, steps := range map[string]string{"first": setsBalance + marksOrder, "later": marksOrder + setsBalance} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t)
			s.write(findsBalances + steps)
			// Which order of a customer comes first is open.
			wantPhrases(t, s.want(exitPartial, s.args("--yes", "--canary", "0")...).out, "was planned with wanted",
				"--accept doubt:own-write", "--redo --order")
			s.want(exitPartial, s.args("--yes")...)
			s.wantText(`select count(refund_id)::text from orders`, "4")
			s.repairs(exitPartial, "new-plan", "--yes", "--accept", "doubt:own-write")
			s.repairs(exitDone, "", "--yes")
			s.wantText(allCreditsSQL, "30 70 110 150")
		})
	}
}

func TestP31_RepairFile_OwnWriteTakesThePlannedValues(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = """select own.id, twin.cents as wanted from orders own
	join orders twin on twin.id = own.id + 2 * (own.id % 2) - 1 where own.refund_id is null order by own.id"""
[[step]]
name = "swap"
concurrency = 1
statement = "update orders set cents = @wanted, refund_id = 'swapped' where id = @id"`)
	s.repairs(exitPartial, "doubt:own-write=2,4,6,8", "--yes")
	s.repairs(exitPartial, "doubt:own-write=2,4,6", "--is-right", "8")
	s.repairs(exitPartial, "doubt:own-write=2,4,6", "--redo", "--yes")
	s.repairs(exitDone, "", "--redo", "--where", "true", "--yes")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:own-write")
	s.wantText(`select string_agg(cents::text, ' ' order by id) from orders`, "20 10 40 30 60 50 80 80")
}

func TestP31_RepairFile_OwnWriteDoubtsRowsThatJoinLater(t *testing.T) {
	s := newCouponShop(t)
	s.write(strings.Replace(findsBalances, "order by", "and id % 2 = 1 order by", 1) + setsBalance + marksOrder)
	s.repairs(exitDone, "", "--yes")
	s.write(findsBalances + setsBalance + marksOrder)
	s.prints("rows have joined the plan", exitDone, s.args()...)
	s.repairs(exitPartial, "doubt:own-write", "--yes")
	s.wantText(allCreditsSQL, "10 30 50 70")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:own-write")
	s.repairs(exitDone, "", "--yes")
	s.wantText(allCreditsSQL, "30 70 110 150")
}

func TestP31_RepairFile_OwnWriteSparesAColumnThatNoStepAssigns(t *testing.T) {
	const file = `rows = """select id, email, orders.cents as owed, credits.cents as balance
	from orders join credits using (email) where refund_id is null and id < 4"""
[[step]]
name = "credit"
statement = """with noted as (update orders set refund_id = 'x' where id = @id), told as (insert into notes values (@id))
	update credits set bonus = bonus + @owed where email = @email"""`
	s := newCouponShop(t)
	s.exec(`create table notes (id int); alter table credits add bonus int default 0`)
	s.write(file)
	s.repairs(exitDone, "", "--yes")
	s.write(strings.Replace(file, " and id < 4", "", 1))
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes")
	s.wantText(`select sum(bonus)::text from credits`, "360")
}

func TestP31_RepairFile_OwnWriteOfAnUnusedColumnLeavesNoRow(t *testing.T) {
	s := newCouponShop(t)
	s.write(strings.Replace(findsBalances, " as wanted", " as wanted, o.cents as owed", 1) +
		strings.Replace(setsBalance, "@wanted", "cents + @owed", 1) + marksOrder)
	s.repairs(exitDone, "")
	s.exec(`update orders set cents = 81 where id = 8`) // No statement could have done that.
	s.repairs(exitPartial, "left-rows=8", "--yes")
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes")
	s.wantText(allCreditsSQL, "30 70 110 151")
}

func TestP31_RepairFile_OwnWriteDoubtsAnOvertakenRow(t *testing.T) {
	s := newCouponShop(t)
	s.write(findsBalances + `[[step]]
name = "refund"
url = "URL/refund"
request = '{body: "\(.content.id)"}'
` + setsBalance + marksOrder)
	s.answer("1", 500)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.review("decide", keyOfStep(1, "refund"), "confirm", "--force")
	wantPhrases(t, s.withFile().run("run", "--once").out, "2 effects cannot be sent")
	s.wantText(allCreditsSQL, "20 30 50 70")
	s.run(s.args()...)
	s.repairs(exitPartial, "doubt:own-write", "--yes")
	s.wantText(allCreditsSQL, "20 30 50 70")

	// A person may still call the planned value right.
	s.run(s.args("--accept", "doubt:own-write")...)
	s.prints("value has changed", exitPartial, s.args("--yes", "--accept", "doubt:own-write")...)
	s.review("resend", "--all")
	s.run(s.args("--yes", "--accept", "doubt:own-write", "--accept", "doubt:changed-values")...)
	s.wantText(`select refund_id from orders where id = 1`, "credited")
}
