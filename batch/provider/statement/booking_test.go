package statement_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/schema/pgtest"
)

func TestRepeatsBooking(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	_, err := pool.Exec(t.Context(), `set check_function_bodies = off;
		create function book(who int, amount int) returns int language sql
			as 'update accounts set balance = balance - amount where id = who returning 1';
		create function set_price(who int, amount int) returns int language sql
			as 'update prices set cents = $2, version = version + 1 where id = $1 returning 1';
		reset check_function_bodies`)
	if err != nil {
		t.Fatal(err)
	}
	const (
		refund     = "update accounts set balance = balance - @cents where id = @account"
		reversal   = "update accounts set balance = balance + @cents where id = @account"
		newAmount  = `{"told":{"account":1,"cents":50,"text":"a"},"true":{"account":1,"cents":80,"text":"a"}}`
		newText    = `{"told":{"account":1,"cents":50,"text":"a"},"true":{"account":1,"cents":50,"text":"b"}}`
		retraction = `{"told":{"account":1,"cents":50},"true":null}`
		restored   = `{"told":null,"true":{"account":1,"cents":80}}`
	)
	for _, c := range []struct {
		sql, body string
		repeats   bool
	}{
		{refund, newAmount, true},
		{refund, newText, true},
		{refund, retraction, true},
		{refund, restored, false},
		{"insert into entries values (@account, @cents)", retraction, true},
		{"update caches set stale = true where account = @account", retraction, false},
		{"update accounts a set seen = now(), balance = coalesce(a.balance, 0) - @true.cents::int where id = @account", newAmount, true},
		{"insert into entries (account, cents) values (@account, @cents)", newAmount, true},
		{"insert into public.entries select id, @cents from accounts where id = @account", newAmount, true},
		{"insert into sums values (@account, @cents) on conflict (id) do update set n = sums.n + excluded.n", newAmount, true},
		{"select book(@account, @cents)", newAmount, true},
		{"update accounts a set balance = a.balance - v.c from (select @true.cents::int c) v where id = @account", newAmount, true},
		{"with v(c) as (values (@cents)) update accounts set balance = balance - c, version = version + 1 from v", newAmount, true},
		{"update accounts set balance = balance - @cents * rate where id = @account", newAmount, true},
		{"update accounts set balance = balance - @true.cents where id = @told.account", newAmount, true},
		{"update accounts set balance = balance - @told.cents::bigint where id = @told.account", retraction, true},

		{"update accounts set balance = balance + @told.cents - @true.cents where id = @account", newText, false},
		{"update accounts set balance = balance + @told.cents where id = @told.account", retraction, false},
		{"update accounts a set balance = balance - d.cents from differences d where d.id = @account", newAmount, false},
		{"with d as (select @cents - sum(cents) c from entries) update accounts set balance = balance - c from d", newAmount, false},
		{reversal, retraction, false},
		{"update accounts set balance = balance + @told.cents - @true.cents where id = @account", newAmount, false},
		{"update entries set cents = @cents, version = version + 1 where id = @account", newAmount, false},
		{"update bills set total = @cents, open = open - total + @cents where id = @account", newAmount, false},
		{"insert into prices values (@account, @cents) on conflict (id) do update set n = excluded.n", newAmount, false},
		{"insert into entries select @account, @cents - sum(cents) from entries where account = @account", newAmount, false},
		{"insert into jobs (args) values (jsonb_build_object('cents', @cents))", newAmount, false},
		{"insert into outbox (account, text) values (@account, @text)", newText, false},
		{"select set_price(@account, @cents)", newAmount, false},
	} {
		correcting, err := statement.Parse(c.sql)
		if err != nil {
			t.Fatal(err)
		}
		original := correcting
		if c.sql == reversal || strings.Contains(c.sql, "@told") {
			original, _ = statement.Parse(refund)
		}
		repeats, err := correcting.RepeatsBooking(t.Context(), pool, original, []byte(c.body))
		if repeats != c.repeats || err != nil {
			t.Errorf("%s\nwith %s: repeats %t, %v", c.sql, c.body, repeats, err)
		}
	}
}
