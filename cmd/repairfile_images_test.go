package cmd

import (
	"fmt"
	"testing"
)

// TestP26_RepairFile_CanaryShowsEachStatement: each form runs once, keeps its receipt, and shows what can be known.
func TestP26_RepairFile_CanaryShowsEachStatement(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table "Log" (n serial, said text); create table ruled (n int); create table kept (n int);
		create rule keep as on insert to ruled do instead insert into kept values (new.n);
		create function pay(n int) returns int language sql as 'insert into kept values (n) returning n'`)
	file := `rows = "select id, email from orders where id = 1"`
	var shown []string
	for i, step := range [][2]string{
		{`update only public.orders o set cents = o.cents + c.cents + 1 from credits c where c.email = o.email and id = @id returning o.cents`, `receipt 11` + "\n    public.orders: cents 10 → 11"},
		{`with one as (select 1 as n) update orders set cents = 0 where id > (table one); -- all others`, "and 2 more rows"},
		{`insert into "Log" (said) values (@s0_receipt::int)`, `"Log", now: n 1, said 11`},
		{`insert into credits as c values (@email, 5) on conflict (email) do update set cents = c.cents + 5`, "credits: cents 0 → 5"},
		{`delete from credits where email = 'k4'`, "credits, deleted: email k4, cents 0"},
		{`update orders set cents = cents where id = @id`, "orders: no column has changed"},
		{`insert into ruled values (@id)`, "ruled: 1 row\n    also written: kept"},
		{`select pay(@id)`, "receipt 1\n    also written: kept"},
	} {
		file += fmt.Sprintf("\n[[step]]\nname = \"s%d\"\nstatement = %q", i, step[0])
		shown = append(shown, step[1])
	}
	s.write(file)
	result := s.want(exitDone, "repair", s.path, "--yes", "--accept", "doubt:many-rows", "--accept", "doubt:no-change")
	wantPhrases(t, result.out, shown...)
	s.wantText(`select concat_ws(' ', (select sum(cents) from orders), (select sum(cents) from credits),
		(select count(*) from "Log"), (select count(*) from kept))`, "11 5 1 2")
}
