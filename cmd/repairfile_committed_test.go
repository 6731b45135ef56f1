package cmd

import (
	"fmt"
	"strings"
	"testing"
)

func TestP32_RepairFile_CanaryShowsWhatIsCommitted(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create function twice() returns trigger language plpgsql as $$ begin
			update orders set cents = cents + 5 where id = new.id;
			update credits set cents = cents + 7 where email = new.email;
			return null; end $$;
		create trigger twice after update of refund_id on orders for each row execute function twice()`)
	s.write(`rows = "select id from orders where id = 3"
[[step]]
name = "book"
statement = "update orders set cents = cents + 5, refund_id = 'x' where id = @id"`)
	out := s.want(exitDone, s.args("--yes")...).out
	wantPhrases(t, out, "orders: cents 30 → 40, refund_id null → x (id 3)", "credits: cents 0 → 7 (email k2)")
	if strings.Contains(out, "→ 35") {
		t.Errorf("the canary shows a value that was never committed:\n%s", out)
	}
}

func TestP32_RepairFile_CanaryShowsDeletedRows(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table notes (of_order int references orders on delete cascade, note text);
		insert into notes values (3, 'late'), (4, 'early'); create table removed (id int)`)
	s.write(`rows = "select id, id + 1 as next from orders where id = 3"
[[step]]
name = "remove"
statement = """with gone as (delete from orders where id = @id returning id),
  kept as (update orders set cents = 1 where id = @next) insert into removed select id from gone"""`)
	out := s.want(exitDone, s.args("--yes", "--accept", "doubt:cascade")...).out
	wantPhrases(t, out, "orders, deleted: id 3,", "orders: cents 40 → 1 (id 4)", "notes, deleted: of_order 3, note late")
	if strings.Count(out, "deleted:") != 2 {
		t.Errorf("the canary calls other rows deleted:\n%s", out)
	}
}

func TestP32_RepairFile_DoubtsARowBesideThePlannedOne(t *testing.T) {
	for _, test := range []struct {
		columns, statement string
		code               int
	}{
		{"email", "update orders set cents = 0 where email = @email", exitPartial},
		{"email", "select empty(@email)", exitPartial},
		{"email", "with gone as (delete from orders where email = @email) select 1", exitPartial},
		{"email", "update orders set id = id + 100 where id = @id", exitDone},
		{"id + 1 as twin", "update orders set cents = 0 where id in (@id, @twin)", exitDone},
		{"email", "update orders set cents = 0 where @id in (id, parent)", exitDone},
	} {
		t.Run(test.statement, func(t *testing.T) {
			s := newCouponShop(t)
			s.exec(`alter table orders add parent int; update orders set parent = 3 where id = 7;
				create function empty(k text) returns int language sql as 'update orders set cents = 0 where email = k returning 1'`)
			s.write(fmt.Sprintf("rows = 'select id, %s from orders where id = 3'\n[[step]]\nname = 'book'\nstatement = %q",
				test.columns, test.statement))
			out := s.want(test.code, s.args("--yes")...).out
			if isDoubted := strings.Contains(out, "orders, id = 4"); isDoubted != strings.Contains(test.statement, "@email") {
				t.Errorf("the run prints:\n%s", out)
			}
			if test.code == exitPartial {
				s.wantCents("360")
			}
		})
	}
}

func TestP32_RepairFile_JudgesARowByItsKey(t *testing.T) {
	for _, test := range []struct{ key, condition, needs string }{
		{"primary key (tenant, id)", "tenant = 1", "doubt:many-rows"},
		{"primary key (tenant, id)", "tenant = @tenant", ""},
		{"unique (tenant, id)", "true", "doubt:many-rows"},
		{"unique (tenant, id)", "tenant = @tenant", ""},
	} {
		t.Run(test.key+test.condition, func(t *testing.T) {
			s := newCouponShop(t)
			s.exec(`create table bills (tenant int, id numeric(10, 2), is_paid bool, ` + test.key + `);
				insert into bills select * from generate_series(1, 2) t, generate_series(501, 503) n`)
			s.write(`rows = "select id, tenant from bills where tenant = 2 and is_paid is null"
[[step]]
name = "pay"
statement = "update bills set is_paid = true where id = @id and ` + test.condition + `"`)
			s.repairs(map[bool]int{true: exitDone, false: exitPartial}[test.needs == ""], test.needs, "--yes")
			s.wantText(`select count(is_paid)::text from bills where tenant = 1`, "0")
		})
	}
}

func TestP32_RepairFile_DoubtsALostTenantUnderAnyID(t *testing.T) {
	const byTenant = " and tenant = @tenant"
	for rows, condition := range map[string]string{
		"select concat(tenant, '/', number) as id, tenant, number from bills":            "number = @number",
		"select number as id, tenant from bills":                                         "number = @id",
		"select code as id, tenant, number from open_bills":                              "number = @number",
		"select bill.code::text as id, tenant, number from bills bill, (select) nothing": "number = @number",
	} {
		for _, guard := range []string{"", byTenant} {
			t.Run(rows+guard, func(t *testing.T) {
				s := newCouponShop(t)
				s.exec(`create table bills (code serial, tenant int, number int, is_paid bool, primary key (tenant, number));
					insert into bills (tenant, number)
						select * from generate_series(1, 2) t, generate_series(501, 503) n;
					create view open_bills as select * from bills`)
				s.write(fmt.Sprintf("rows = %q\n[[step]]\nname = 'pay'\nstatement = %q",
					rows+" where tenant = 2 and is_paid is null order by number",
					"update bills set is_paid = true where "+condition+guard))
				if guard == byTenant {
					s.repairs(exitDone, "", "--yes")
				} else {
					s.prints("tenant = 1, number = 50", exitPartial, s.args("--yes")...)
				}
				s.wantText(`select count(is_paid)::text from bills where tenant = 1`, "0")
			})
		}
	}
}
