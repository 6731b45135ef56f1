package cmd

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// bookWith makes the file one statement for the orders.
func (s *couponShop) bookWith(columns, statement string) {
	s.t.Helper()
	s.write(fmt.Sprintf("rows = %q\n[[step]]\nname = 'book'\nstatement = %q\n",
		"select "+columns+" from orders where refund_id is null order by orders.id", statement))
}

func (s *couponShop) wantCents(sum string) {
	s.t.Helper()
	s.wantText(`select sum(cents)::text from orders`, sum)
}

const addToOrders = "update orders set cents = cents + @cents"

func TestP26_RepairFile_SharedRowsAreRolledBack(t *testing.T) {
	t.Parallel()
	for name, statement := range map[string]string{
		"lost sign":  addToOrders + " where id = id",
		"guarded":    addToOrders + ", refund_id = 'x' where id = @id or refund_id is null",
		"expression": "with written as (" + addToOrders + " returning id) select count(*) from written",
		"delete":     "delete from orders where cents > 0 or id = @id",
	} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t)
			s.bookWith("id, cents", statement)
			for _, canary := range []string{"0", "1"} {
				s.repairs(exitPartial, "fault:shared-rows", "--yes", "--canary", canary)
				s.wantCents("360")
			}
			s.bookWith("id, cents", addToOrders+", refund_id = 'x' where id = @id")
			s.looksAndRepairs(exitDone, "")
			s.wantCents("720")
			s.want(exitDone, "status")
		})
	}
}

func TestP26_RepairFile_SharedRowsStopARunner(t *testing.T) {
	s := newCouponShop(t)
	s.bookWith("id", "update orders set cents = cents + @id")
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1")
	s.withFile().run("run", "--once")
	s.withFile().run("sweep")
	s.wantCents("360")
	s.repairs(exitDone, "", "--yes", "--accept", "fault:shared-rows", "--accept", "doubt:many-rows")
	s.wantCents("648")
}

// TestP26_RepairFile_SharedRowsAfterAnEarlierStep: the second statement writes nothing for a row that lacks the first.
func TestP26_RepairFile_SharedRowsAfterAnEarlierStep(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`insert into orders (id, cents) select generate_series(9, 20), 0; create table owed (order_id int)`)
	s.bookWith("id", "insert into owed values (@id)")
	s.write(textOfFile(t, s.path) + `concurrency = 1
		[[step]]
		name = "add"
		statement = "update orders set cents = cents + 1 from owed where order_id = @id"`)
	s.repairs(exitPartial, "fault:shared-rows", "--yes")
	s.wantCents("360")
}

func TestP26_RepairFile_SharedRowsInTheUndoOfOne(t *testing.T) {
	s := newCouponShop(t, "null where id = @id", "null where id = id")
	s.repairs(exitDone, "", "--yes")
	s.repairs(exitPartial, "fault:shared-rows", "--undo", "--order", "8", "--yes")
	s.wantRepaired()
}

func TestP26_RepairFile_SharedRowsOfOneCustomer(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`update orders set email = 'k' || id % 2`)
	s.bookWith("id, email", "update orders set cents = cents + 1 where email = @email")
	s.repairs(exitPartial, "fault:shared-rows", "--yes", "--accept", "doubt:equal-requests")
	s.wantCents("360")
	s.edit("cents + 1", "(select count(*) from orders where email = @email)")
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:equal-requests", "--accept", "doubt:many-rows")
	s.wantCents("32")
}

func TestP26_RepairFile_PoolIsNotShared(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table seats as select generate_series(1, 200) as id, 0 as holder`)
	s.bookWith("id", "update seats set holder = @id where id in (select id from seats where holder = 0 limit 20)")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:many-rows")
	s.wantText(`select sum(holder)::text from seats`, "720")
}

func TestP26_RepairFile_TriggerWritesManyRows(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table seats as select generate_series(1, 30) as id;
		create function free_seats() returns trigger language plpgsql as 'begin delete from seats; return new; end';
		create trigger frees after update on orders for each row execute function free_seats()`)
	s.bookWith("id, cents", addToOrders+" where id = @id")
	s.repairs(exitPartial, "doubt:many-rows", "--yes")
	s.wantText(`select count(*)::text from seats`, "30")
}

func TestP26_RepairFile_ManyOwnRowsAreOnlyADoubt(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table lines as select id as order_id, 0 as cents from orders, generate_series(1, 20)`)
	s.bookWith("id", "update lines set cents = cents + 1 where order_id = @id")
	s.repairs(exitPartial, "doubt:many-rows", "--yes")
	s.wantText(`select sum(cents)::text from lines`, "0")
	s.prints("20 × lines", exitDone, s.args("--yes", "--accept", "doubt:many-rows")...)
	s.wantText(`select sum(cents)::text from lines`, "160")
}

func TestP26_RepairFile_AllRowsOfASmallTable(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table wallets as select generate_series(1, 19) as id, 0 as balance`)
	s.bookWith("id, cents", "update wallets set balance = balance + @cents where id = id")
	s.repairs(exitPartial, "doubt:many-rows", "--yes")
	s.wantText(`select sum(balance)::text from wallets`, "0")
	s.edit("id = id", "id between @id and @id + 2")
	s.looksAndRepairs(exitDone, "")
	s.wantText(`select sum(balance)::text from wallets`, "1080")
}

func TestP26_RepairFile_TerminalAsksAboutAStatement(t *testing.T) {
	s := newCouponShop(t)
	s.bookWith("id", "update orders set cents = cents where id = @id")
	s.repairs(exitPartial, "doubt:no-change", "--yes", "--canary", "0")
	wantPhrases(t, s.repairsAtTerminal(exitDone, "yyyy", s.args()...), "rolled back", "The repair is complete")
	s.want(exitDone, "status")
}

func TestP26_RepairFile_DoubtBindsEveryApproval(t *testing.T) {
	s := newCouponShop(t)
	s.onlyRefunds()
	s.exec(`delete from orders where id > 2; update orders set cents = null where id = 2`)
	s.prints("doubt:null-number", exitDone, s.args()...)
	s.want(exitUsage, s.args("--yes", "--accept", "null-number")...)
	s.repairs(exitPartial, "doubt:null-number", "--yes", "--accept", "doubt:no-change")
	s.repairsAtTerminal(exitRefused, "n", s.args()...)
	s.withFile().want(exitRefused, "replay", "approve", "coupon.rows-1", "--yes")
	s.wantSent("", "")
	s.withFile().prints("doubt:null-number", exitDone, "replay", "approve", "coupon.rows-2", "--accept", "doubt:null-number")
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/refund", "1:10 2:null")
}

func TestP26_RepairFile_MisreadMemberOfAGroup(t *testing.T) {
	s := newCouponShop(t, "[.content.rows[].cents]", ".content.rows | map(.cent)")
	s.repairs(exitPartial, "fault:missing-member", "--yes")
	s.withFile().want(exitRefused, "replay", "approve", "coupon.rows-1", "--accept", "fault:missing-member")
	s.wantSent("", "")
}

func TestP26_RepairFile_DoubtsAnAbsentMember(t *testing.T) {
	s := newCouponShop(t, "select id,", "select id, '{}'::jsonb as meta,",
		"{body:", "{query: {note: .content.meta.note}, body:")
	s.repairs(exitPartial, "doubt:absent-member", "--yes")
	s.wantSent("", "")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:absent-member")
	s.wantRepaired()
}

func TestP26_RepairFile_DoubtsOfThePlan(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table jobs (args jsonb)`)
	for _, row := range []struct{ columns, statement, want string }{
		{"row_number() over (order by id) as id", "insert into jobs values (to_jsonb(@id))", "doubt:unstable-id"},
		{"ctid::text as id", "insert into jobs values (@id)", "doubt:unstable-id"},
		{`id, '[' || id || ']' as args`, "insert into jobs values (@args::jsonb)", "doubt:json-text"},
		{"id, email", "update credits set cents = cents + 5 where email = @email", "doubt:equal-requests"},
		{"id, cents", "update orders set refund_id = 'got @cents' where id = @id", "doubt:placeholder"},
	} {
		s.bookWith(row.columns, row.statement)
		s.looksAndRepairs(exitPartial, row.want)
	}
	s.wantText(`select count(*)::text from efeito_aplicado where tipo_efeito = 'coupon.book'`, "0")
}

func TestP26_RepairFile_ResendAwaitsItsPlan(t *testing.T) {
	s := newCouponShop(t, "refund_id is null", "id = 1", `per = "email"`,
		"refused_statuses = [422]", `:\([.content.rows[].cents] | add)`, "")
	s.answer("k1", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.answer("k1", http.StatusOK)
	s.exec(`update orders set email = 'mended'`)
	s.withFile().want(exitDone, "review", "resend", "--all", "--note", "mended")
	s.withFile().run("sweep")
	s.repairs(exitPartial, "doubt:changed-values", "--yes")
	s.wantSent("1:10", "")
}

func TestP26_RepairFile_ParametersHaveTheirTypes(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create extension hstore; delete from orders where id > 1;
		create table results (is_paid boolean, half numeric, rounded numeric, event text, name text, tags hstore, day date)`)
	const columns = `id, 900 as paid, 1000 as due, 25.00 as price, 12.5 as half, 'evt_1' as event_id, ` +
		`'"Ann"'::jsonb as name, 'a=>1'::hstore as tags, '2026-10-14' as day`
	// The condition compares a text with a number, which only an untyped parameter can.
	s.bookWith(columns, "insert into results select @paid >= @due, @price / 2, round(@half), @event_id, @name, @tags, "+
		"@day where '1'::text = @id")
	s.repairs(exitDone, "", "--yes")
	s.wantText(`select concat_ws(' ', is_paid, trim_scale(half), rounded, event, name, tags, day) from results`,
		`f 12.5 13 evt_1 Ann "a"=>"1" 2026-10-14`)
}

func TestP26_RepairFile_JoinsValuesAsPsqlDoes(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`delete from orders where id > 1; create table results (merged jsonb, code text)`)
	s.bookWith(`id, '{"a": 1}'::jsonb as meta, '{"b": 2}'::jsonb as patch, 'ab'::char(5) as code`,
		"insert into results values (jsonb_build_object('all', @meta || @patch), @code || '-1')")
	s.repairs(exitDone, "", "--yes")
	s.wantText(`select concat_ws(' ', merged, code) from results`, `{"all": {"a": 1, "b": 2}} ab-1`)
}

func TestP26_RepairFile_GroupsByTheColumnsEquality(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create extension citext; alter table orders alter email type citext;
		update orders set email = upper(email) where id % 2 = 0`)
	for range 2 {
		s.repairs(exitDone, "", "--yes")
		s.wantRepaired()
	}
}

func TestP26_RepairFile_TimesCompareAsInstants(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at, id,", "refund_id is null", "true")
	s.repairs(exitDone, "")
	s.exec(`do $$ begin execute format('alter database %I set timezone = ''Asia/Tokyo''', current_database()); end $$`)
	s.repairs(exitDone, "", "--yes")
	s.wantRepaired()
}

func TestRepairFile_PlanShowsWhatToCheck(t *testing.T) {
	s := newCouponShop(t, "select id,", "select id, id * 7 as shop_id, case when id < 8 then 'usd' else 'jpy' end as currency,",
		"{body:", "{method: \"PUT\", path: \"/\\(.content.shop_id)\", body:", "URL/mail", "URL/mail/withTemplate/T0k3nOfAHook",
		"@refund_receipt where", `@refund_receipt -- of the bank\n  where`)
	plan := s.want(exitDone, s.args()...).out
	wantCells(t, plan, "1 JPY 80 (each 80)", "7 USD 2.80 (0.10 to 0.70)", "PUT /refund/7", "POST /mail/withTemplate/…")
	if strings.Contains(plan, "shop_id 252") || !strings.Contains(plan, "bank\n      where id = @id\n") {
		t.Errorf("the plan sums up ids, or has lost the statement's lines:\n%s", plan)
	}
}

func TestRepairFile_ErrorsNameTheCure(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`alter table orders add tags text[], add allowed text[]`)
	for _, row := range []struct{ columns, statement, want string }{
		{"(id, cents) as id", "select 1", "a || '/' || b as id"},
		{"array[id, cents] as id", "select 1", "a || '/' || b as id"},
		{"id,\u00a0cents", "select 1", "no-break space"},
		{"id", "delete\u00a0from orders", "no-break space"},
		{"id, allowed", "update orders set by_card = tags<@allowed where id = @id", "has two meanings"},
	} {
		s.bookWith(row.columns, row.statement)
		s.prints(row.want, exitUsage, s.args()...)
	}
	s.exec(`create rule soft as on delete to orders do instead update orders set by_card = false where id = old.id`)
	s.bookWith("id, cents", "delete from orders where id = @id and cents - 1<@cents")
	s.prints("rule soft runs in its place", exitPartial, s.args("--yes")...)
	s.path += ".txt"
	s.write(couponFile)
	s.prints("ends with .toml", exitUsage, s.args()...)
}

func TestP35_RepairFile_StrictMeansNothing(t *testing.T) {
	s := newCouponShop(t, "rows =", "strict = false\nrows =")
	s.onlyRefunds()
	s.exec(`update orders set cents = null where id = 2`)
	s.repairs(exitPartial, "doubt:null-number", "--yes")
	s.wantSent("", "")
}

func TestP35_RepairFile_ANameThatWasNotRaisedIsReported(t *testing.T) {
	s := newCouponShop(t)
	out := s.want(exitDone, s.args("--yes", "--accept", "doubt:other-repair", "--accept", "doubt:converted-value")...).out
	wantPhrases(t, out, "--accept doubt:other-repair was not needed", "--accept doubt:converted-value was not needed")
	s.wantRepaired()
	s.wantText(`select count(*)::text from reparo_plano where respostas <> '{}'`, "0")
}
