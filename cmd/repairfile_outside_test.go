package cmd

import (
	"strings"
	"testing"
)

func TestP26_RepairFile_RunsWhatActsOutsideOnce(t *testing.T) {
	const books = `create extension dblink; create table booked (id int); create sequence invoice;
		create table lines as select id as of_order, 0 as n from orders, generate_series(1, 3);
		create function mend(o int) returns int language plpgsql as $$ begin
			update lines set n = n + 1 where CONDITION; update orders set refund_id = 'mended' where id = o;
			DEED; return o; end $$`
	const file = `rows = "select id from orders where refund_id is null"
[[step]]
name = "mend"
statement = "select mend(@id)"`
	start := func(t *testing.T, condition, deed string) *couponShop {
		s := newCouponShop(t)
		deed = strings.Replace(deed, "URL", s.pool.Config().ConnString(), 1)
		s.exec(strings.NewReplacer("CONDITION", condition, "DEED", deed).Replace(books))
		s.write(file)
		return s
	}
	const booksElsewhere = `perform dblink_exec('URL', format('insert into booked values (%s)', o))`
	t.Run("another database", func(t *testing.T) {
		s := start(t, "of_order = o", booksElsewhere)
		s.repairs(exitDone, "", "--yes")
		s.wantText(`select count(*)::text from booked`, "8")
	})
	t.Run("under a name that is put together", func(t *testing.T) {
		s := start(t, "of_order = o", `execute format('select %I($1, $2)', 'dbl' || 'ink_exec')
			using 'URL', format('insert into booked values (%s)', o)`)
		s.repairs(exitDone, "", "--yes")
		s.wantText(`select count(*)::text from booked`, "8")
	})
	t.Run("a sequence", func(t *testing.T) {
		s := start(t, "of_order = o", `perform nextval('invoice')`)
		s.repairs(exitDone, "", "--yes")
		s.wantText(`select last_value::text from invoice`, "8")
	})
	t.Run("a lost condition", func(t *testing.T) {
		s := start(t, "true", booksElsewhere)
		s.repairs(exitPartial, "fault:shared-rows", "--yes")
		s.wantText(`select concat_ws(' ', (select count(*) from booked), (select sum(n) from lines),
			(select count(*) from efeito_aplicado where desfecho = 'recusado'))`, "1 0 1")
	})
}
