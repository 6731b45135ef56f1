package rowquery_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/schema/pgtest"
)

const shopSQL = `
	create table customers (id int primary key, email text, is_flagged boolean);
	create table orders (id int primary key, customer int, cents int, fee int, placed date, is_done boolean);
	create table credits (order_id int);
	create table rates (name text, factor int);
	create table events (id int, day int, is_done boolean) partition by list (day);
	create table events_1 partition of events for values in (1);
	create table events_2 partition of events for values in (2);
	create view open_orders as select * from orders where not is_done;
	create function flag(int) returns int language sql as 'update customers set is_flagged = true returning 1';
	create function has_twin(int) returns boolean language plpgsql stable as 'begin return true; end';
	create function flag_all() returns trigger language plpgsql as 'begin perform flag(1); return new; end';
	create table notes (id int);
	create trigger flag_all after insert on notes for each row execute function flag_all();
	insert into customers values (1, 'a', false);
	insert into rates values ('old', 1), ('new', 2);
	insert into orders values (1, 1, 100, 5, '2026-10-14', false)`

func newShop(t *testing.T) *pgxpool.Pool {
	t.Helper()
	t.Parallel()
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), shopSQL); err != nil {
		t.Fatal(err)
	}
	return pool
}

// TestP29_ChangedColumns has queries that find no row wherever the words alone have to tell.
func TestP29_ChangedColumns(t *testing.T) {
	pool := newShop(t)
	const none = " from orders where is_done"
	const bySum = "select customer as id, sum(cents) as owed" + none
	const byJoinedSum = "select c.id, sum(o.cents) as owed from customers c join orders o on o.customer = c.id where is_done"
	const byRate = "select id, cents * factor as cents from orders, rates where name = "
	for _, c := range []struct{ earlier, now, want string }{
		{"select id, cents" + none, "SELECT id,\n cents /* owed */" + none + " and id > 3;", ""},
		{"select id, cents" + none, "select id, cents, fee" + none, ""},
		{"select id, cents, fee" + none, "select fee, id" + none, ""},
		{"select id, cents / 100 as cents" + none, "select id, cents" + none, "cents"},
		{"select id, cents as owed" + none, "select id, fee as owed" + none, "owed"},
		{"select id, cents * 1.5 owed" + none, "select id, cents * 2.5 owed" + none, "owed"},
		{"select id, cents*2 owed" + none, `select id, "cents" * 2 AS owed` + none, ""},
		{"select id, cents::numeric(9, 2)" + none, "select id, cents::numeric(9, 3)" + none, "cents"},
		{"select id, fee is distinct from 0 as f" + none, "select id, fee is distinct from 1 as f" + none, "f"},
		{"select id" + none, "select customer as id" + none, "id"},
		{
			"select id, cents + fee as owed" + none,
			"select o.id, o.cents + o.fee as owed from orders o join customers c on c.id = o.customer where is_done", "",
		},
		{
			"select id, cents + 1 as cents" + none,
			"select id, cents + 1 as cents" + none + " and fee in (select max(fee) as cents from orders)", "",
		},
		{
			"with o as (select id, cents * 2 as net" + none + ") select id, net + 1 as owed from o",
			"with o as (select id, cents * 3 as net" + none + ") select id, net + 1 as owed from o", "owed",
		},
		{
			"select * from (select id, cents * 2 as owed" + none + ") o",
			"select * from (select id, cents * 3 as owed" + none + " limit 5) o", "owed",
		},
		{bySum + " group by 1", bySum + " and customer between 1 and 9 group by 1 having count(*) > 1", ""},
		{bySum + " group by 1", bySum + " and customer in (select id from customers) group by 1", ""},
		{bySum + " group by 1", bySum + " and fee > 0 group by 1", "owed"},
		{byJoinedSum + " group by c.id", byJoinedSum + " and c.email like 'a%' group by c.id", ""},
		{byJoinedSum + " group by c.id", byJoinedSum + " and o.id > 7 group by c.id", "owed"},
		{byRate + "'old'", byRate + "'new'", "cents"},
		{"select id, gone * 2 as cents" + none, "select id, fee * 2 as cents" + none, "cents"},
	} {
		changes, err := rowquery.Query(c.now).ChangedColumns(t.Context(), pool, rowquery.Query(c.earlier))
		if got := strings.Join(append(changes.ByExpression, changes.ByValues...), " "); err != nil || got != c.want {
			t.Errorf("from %s\nto %s\ngot %q, %v; want %q", c.earlier, c.now, got, err, c.want)
		}
	}
}

func TestP29_MayLoseRowsTo(t *testing.T) {
	pool := newShop(t)
	const joined = "select o.id from orders o join customers c on c.id = o.customer where not is_done and not is_flagged"
	const note = "update orders set is_done = true where id = @id"
	for _, c := range []struct {
		query, statement string
		want             bool
	}{
		{"select id from orders where not is_done", note, false},
		{"select id::text || 'x' as id from orders order by 1 limit 9", note, false},
		{"select id from open_orders", note, false},
		{"select id from events where not is_done", "update events set is_done = true where id = @id", false},
		{joined, note, false},
		{joined, "insert into credits select id from customers for update", false},
		{"select id, (select max(factor) from rates) from orders", note, false},
		{"select customer as id from orders group by 1 having count(*) > 1", "insert into credits values (@id)", false},
		{"select customer as id from orders group by 1 having count(*) > 1", note, true},
		{"select id, row_number() over (order by id) from orders where not is_done", note, true},
		{"select id from orders o where exists (select from open_orders t where t.id = o.fee)", note, true},
		{"with o as (select * from orders) select a.id from o a join o b on a.fee = b.id", note, true},
		{"select id from orders where has_twin(id)", note, true},
		{"select a.id from orders a join orders b on a.fee = b.id", "update open_orders set fee = 0", true},
		{joined, "update public.customers set is_flagged = true", true},
		{joined, "delete from only customers", true},
		{joined, "select flag(@id)", true},
		{joined, "insert into notes values (@id)", true},
	} {
		got, err := rowquery.Query(c.query).MayLoseRowsTo(t.Context(), pool, []string{c.statement}, nil)
		if err != nil || got != c.want {
			t.Errorf("%s\nbeside %s\ngot %v, %v; want %v", c.query, c.statement, got, err, c.want)
		}
	}
}

func TestP26_Matching(t *testing.T) {
	pool := newShop(t)
	const query = rowquery.Query("select id, cents, placed from orders")
	rows := []json.RawMessage{
		[]byte(`{"id": 1, "cents": 9, "placed": "2026-10-14"}`), []byte(`{"id": 2, "cents": 10, "placed": "2026-10-15"}`),
	}
	for condition, want := range map[string]string{
		"cents > 9":                       "[1]",
		"placed + 1 = '2026-10-15' -- ok": "[0]",
		"id in (select id from orders);":  "[0]",
		"cents < 0 or id > 0":             "[0 1]",
	} {
		indexes, err := query.Matching(t.Context(), pool, condition, rows)
		if got := fmt.Sprint(indexes); err != nil || got != want {
			t.Errorf("%s: got %s, %v; want %s", condition, got, err, want)
		}
	}
	for _, condition := range []string{"cnets > 0", "cents", "flag(id) = 1"} {
		if _, err := query.Matching(t.Context(), pool, condition, rows); !errors.Is(err, record.ErrUsage) {
			t.Errorf("%s: got %v, want a fault of its user", condition, err)
		}
	}
}

func TestOrderBy(t *testing.T) {
	t.Parallel()
	for query, want := range map[rowquery.Query]string{
		"select id from orders":                                 "",
		"select id, rank() over (order by id) from orders":      "",
		"select id from orders order by  day desc, id limit 9;": "order by day desc , id",
	} {
		if got := query.OrderBy(); got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
}
