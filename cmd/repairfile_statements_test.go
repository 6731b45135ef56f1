package cmd

import (
	"strings"
	"testing"
)

func TestP35_RepairFile_RightStatementsNeedNoAnswer(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ tables, statement, result, want string }{
		"many children": {
			`create table logins (order_id int references orders); insert into logins select id from orders, generate_series(1, 30)`,
			"delete from logins where order_id = @id", `select count(*)::text from logins`, "0",
		},
		"a row and its parent": {
			`alter table orders add parent int references orders; insert into orders (id, refund_id) select g, 'x' from generate_series(11, 18) g;
			update orders set parent = id + 10 where id < 9`,
			"update orders set by_card = false where id in (@id, (select parent from orders where id = @id))",
			`select count(*)::text from orders where not by_card`, "16",
		},
		"the first rows are right already": {
			`update orders set by_card = false where id in (1, 2, 3, 4, 8)`,
			"update orders set by_card = false where id = @id", `select count(*)::text from orders where not by_card`, "8",
		},
		"only the first rows are wrong": {
			`update orders set by_card = false where id > 3`,
			"update orders set by_card = false where id = @id", `select count(*)::text from orders where not by_card`, "8",
		},
		"children that the statement names": {
			`create table scans (order_id int references orders on delete cascade); insert into scans select id from orders`,
			"with gone as (delete from scans where order_id = @id) delete from orders where id = @id",
			`select count(*)::text from orders`, "0",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t)
			s.exec(row.tables)
			s.bookWith("id", row.statement)
			s.repairs(exitDone, "", "--yes")
			s.wantText(row.result, row.want)
		})
	}
}

func TestP26_RepairFile_ChildrenOfOtherRowsAreTooMany(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table logins (order_id int references orders); insert into logins select id from orders, generate_series(1, 30)`)
	s.bookWith("id", "delete from logins where order_id = @id + 1")
	s.repairs(exitPartial, "doubt:many-rows", "--yes")
	s.wantText(`select count(*)::text from logins`, "240")
}

// Only a row behind the canary has children.
func TestP26_RepairFile_DoubtsACascade(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table scans (order_id int references orders on delete cascade); insert into scans values (7), (7)`)
	s.bookWith("id", "delete from orders where id = @id")
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "doubt:cascade", "coupon/7: 2 × scans")
	s.wantText(`select count(*)::text from scans`, "2")
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:cascade")
	s.wantText(`select count(*)::text from orders`, "0")
}

func TestP32_RepairFile_DoubtsOnlyARowWithItsFormerValues(t *testing.T) {
	const shifts = `rows = "select id from orders where cents < 75"
[[step]]
name = "shift"
statement = "update orders set cents = cents + 15 where id = @id"`
	s := newCouponShop(t)
	s.write(shifts)
	s.repairs(exitDone, "", "--yes")
	s.wantCents("465")
	s.exec(`update orders set cents = 20 where id = 2`)
	s.repairs(exitPartial, "doubt:still-found=2", "--yes")
}

// newShopWithTotals refunds each order, and then writes a total that the query has computed. The application adds to
// the second order's total while its refund is in flight.
func newShopWithTotals(t *testing.T) *couponShop {
	t.Helper()
	s := newCouponShop(t, "select id, email, cents from", "select id, email, cents, total - cents as wanted from",
		"order by id", "and id < 3", "set refund_id = @refund_receipt", "set total = @wanted, refund_id = @refund_receipt")
	s.exec(`alter table orders add total int not null default 1000`)
	s.whenAccepted(func(body string) {
		if body == "2:20" {
			s.exec(`update orders set total = total + 250 where id = 2`)
		}
	})
	refused := s.want(exitPartial, s.args("--yes")...).out
	wantPhrases(t, refused, "note: 1 refused", "value has changed", "--set")
	if strings.Contains(refused, "--redo") {
		t.Errorf("a redo would refund the order again:\n%s", refused)
	}
	s.wantTotals("990 1250")
	return s
}

func (s *couponShop) wantTotals(want string) {
	s.t.Helper()
	s.wantText(`select string_agg(total::text, ' ' order by id) from orders where id < 3`, want)
	s.wantGot("/refund", "1:10 2:20")
}

func TestP31_RepairFile_AStatementOverwritesNobody(t *testing.T) {
	t.Parallel()
	key := keyOfStep(2, "note")
	t.Run("with today's value", func(t *testing.T) {
		s := newShopWithTotals(t)
		wantPhrases(t, s.want(exitDone, "review", "show", key).out, "980", "1230")
		s.review("resend", key, "--set", "wanted=1230")
		s.looksAndRepairs(exitDone, "")
		s.wantTotals("990 1230")
	})
	t.Run("with the planned value, until it changes again", func(t *testing.T) {
		s := newShopWithTotals(t)
		s.review("resend", key)
		s.exec(`update orders set total = 1300 where id = 2`)
		s.want(exitPartial, s.args("--yes", "--accept", "doubt:changed-values")...)
		s.wantTotals("990 1300")
		s.review("resend", key)
		s.repairs(exitDone, "", "--yes", "--accept", "doubt:changed-values")
		s.wantTotals("990 980")
	})
	t.Run("given up", func(t *testing.T) {
		s := newShopWithTotals(t)
		s.review("discard", key)
		if out := s.run(s.args("--yes")...).out; strings.Contains(out, "--redo") {
			t.Errorf("a redo would refund the order again:\n%s", out)
		}
		s.wantTotals("990 1250")
	})
}

// Support sets the second order's cents to 999 before the undo.
func TestP31_RepairFile_AnUndoOverwritesNobody(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ step, undo, needs, want string }{
		"a value": {
			"update orders set cents = @cents - 5 where id = @id", "update orders set cents = @cents where id = @id",
			"refused=coupon@2/2:coupon.book.undo", "10 999 30",
		},
		"beside a time and a counter": {
			"update orders set cents = @cents - 5, placed_at = now() + '1 day', version = version + 1 where id = @id",
			"update orders set cents = @cents, placed_at = now(), version = version + 1 where id = @id",
			"refused=coupon@2/2:coupon.book.undo", "10 999 30",
		},
		"inside a with": {
			"update orders set cents = @cents - 5 where id = @id",
			"with undone as (update orders set cents = @cents where id = @id) select 1",
			"refused=coupon@2/2:coupon.book.undo", "10 999 30",
		},
		"a difference": {
			"update orders set cents = cents - 5 where id = @id", "update orders set cents = cents + 5 where id = @id",
			"", "10 1004 30",
		},
	} {
		t.Run(name, func(t *testing.T) {
			const centsSQL = `select string_agg(cents::text, ' ' order by id) from orders`
			s := newCouponShop(t)
			s.exec(`delete from orders where id > 3; alter table orders add version int not null default 1`)
			s.bookWith("id, cents", strings.Replace(row.step, " where", ", refund_id = 'booked' where", 1))
			s.write(textOfFile(t, s.path) + `undo = "` + strings.Replace(row.undo, " where", ", refund_id = null where", 1) + `"`)
			s.repairs(exitDone, "", "--yes")
			s.exec(`update orders set cents = 999 where id = 2`)
			// The trial has to take the statement that ran.
			s.edit("- 5", "- 6")
			s.repairs(map[bool]int{true: exitDone, false: exitPartial}[row.needs == ""], row.needs, "--undo", "--yes", "--canary", "0")
			s.wantText(centsSQL, row.want)
			if row.needs != "" {
				s.review("resend", strings.TrimPrefix(row.needs, "refused="))
				s.repairs(exitDone, "", "--undo", "--yes")
				s.wantText(centsSQL, "10 20 30")
			}
		})
	}
}

// The note takes the order out of the query, so only it can see that the total of the step after it is outdated.
func TestP31_RepairFile_AStatementGuardsTheLaterOnes(t *testing.T) {
	t.Parallel()
	for want, flags := range map[string][]string{"990 1230": {"--set", "wanted=1230"}, "990 980": nil} {
		t.Run(want, func(t *testing.T) {
			s := newCouponShop(t, "select id, email, cents from", "select id, email, cents, total - cents as wanted from",
				"order by id", "and id < 3", `name = "mail"`,
				"name = 'book'\nstatement = 'update orders set total = @wanted where id = @id'\n[[step]]\nname = 'mail'")
			s.exec(`alter table orders add total int not null default 1000`)
			s.whenAccepted(func(body string) {
				if body == "2:20" {
					s.exec(`update orders set total = total + 250 where id = 2`)
				}
			})
			s.prints("value has changed", exitPartial, s.args("--yes")...)
			s.wantTotals("990 1250")
			s.review(append([]string{"resend", keyOfStep(2, "note")}, flags...)...)
			s.looksAndRepairs(exitDone, "", "--accept", "doubt:changed-values")
			s.wantTotals(want)
		})
	}
}

func TestP31_RepairFile_AnUndoDeletesNobodysWrite(t *testing.T) {
	t.Parallel()
	const (
		pays   = `update invoices set is_paid = true where order_id = 2`
		adds   = `insert into invoices (order_id, cents) values (2, 999)`
		plain  = "%s"
		inWith = "with written as (%s) update orders set cents = cents + %d where id = @id"
	)
	for name, row := range map[string]struct{ form, since, left string }{
		"nothing else": {plain, "", ""}, "a changed row": {plain, pays, "2"}, "an added row": {plain, adds, "2 2"},
		"nothing else in a with": {inWith, "", ""}, "a changed row in a with": {inWith, pays, "2"},
	} {
		t.Run(name, func(t *testing.T) {
			inForm := func(statement, added string) string {
				return strings.NewReplacer("%s", statement, "%d", added).Replace(row.form)
			}
			const leftSQL = `select coalesce(string_agg(order_id::text, ' '), '') from invoices`
			s := newCouponShop(t)
			s.exec(`delete from orders where id > 3; create table invoices (id serial primary key, order_id int, cents int,
				code uuid default gen_random_uuid(), is_paid boolean default false, made timestamptz default now(), due date)`)
			s.write(`rows = "select id, cents from orders where id not in (select order_id from invoices)"
				[[step]]
				name = "bill"
				statement = "` + inForm("insert into invoices (order_id, cents, due) values (@id, @cents, current_date + 30)", "1") + `"
				undo = "` + inForm("delete from invoices where order_id = @id", "-1") + `"`)
			s.repairs(exitDone, "", "--yes")
			s.exec(`update invoices set made = made - interval '1 day', due = due - 1; ` + row.since)
			if row.left != "" {
				const key = "coupon@2/2:coupon.bill.undo"
				s.repairs(exitPartial, "refused="+key, "--undo", "--yes", "--canary", "0")
				s.wantText(leftSQL, row.left)
				s.review("resend", key)
			}
			s.repairs(exitDone, "", "--undo", "--yes", "--canary", "0")
			s.wantText(leftSQL, "")
		})
	}
}

func TestP35_RepairFile_AShiftedColumnIsNoOtherValue(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, placed_at, email from orders"
		[[step]]
		name = "shift"
		statement = "update orders set placed_at = @placed_at - interval '2 hours' where id = @id"`)
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set email = 'other' where id = 2`)
	s.repairs(exitPartial, "other-values=2", "--yes")
}

func TestP35_RepairFile_SwappedColumnsAreNoOtherValues(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table people as select n as id, 'a' || n as name, 'b' || n as email from generate_series(1, 4) n`)
	s.write(`rows = "select id, name, email from people"
		[[step]]
		name = "swap"
		statement = "update people set email = name, name = email where id = @id"`)
	for range 2 {
		s.repairs(exitDone, "", "--yes")
		s.wantText(`select string_agg(name || email, ' ' order by id) from people`, "b1a1 b2a2 b3a3 b4a4")
	}
}
