package recipient

import (
	"errors"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

func TestP9_Recipient_OnlyReads(t *testing.T) {
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), `
		create table seller (id bigint, r text);
		insert into seller values (9007199254740993, 'a@example.com'), (2, 'b'), (2, 'c');
		create function wipe() returns int language sql as 'delete from seller returning 1'`); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		"delete from seller returning id", "with d as (delete from seller returning id) select * from d",
		"select 1; delete from seller", "select * from seller for update", "select wipe()",
		"select * into copy from seller", "select * from seller where id = $1",
		"select * from seller where id = @id and r = $1",
	} {
		q, err := Parse(text)
		if err == nil {
			err = q.Check(t.Context(), pool)
		}
		if !errors.Is(err, errNoSelect) {
			t.Errorf("%s: %v", text, err)
		}
	}
	const byID = "-- by @nobody\nSELECT r from seller where id = @id and r <> 'x@example.com';\n"
	for _, c := range []struct{ query, content, want string }{
		{"select wipe() from seller where id = @id", `{"id":2}`, "read-only"},
		{byID, `{"id":9007199254740993}`, `{"r": "a@example.com"}`},
		{byID, `{"id":3}`, `no row for @id = "3"`},
		{byID, `{"id":"2"}`, "several rows"},
		{byID, `{"id":"2 or true"}`, "invalid input"},
		{byID, `{"id":null}`, "@id "},
		{"select @event_id::text as e -- end", `{}`, `{"e": "ev-1"}`},
		{"select @event_key::text", `{}`, "@event_key "},
	} {
		q, err := Parse(c.query)
		if err = errors.Join(err, q.Check(t.Context(), pool)); err != nil {
			t.Fatal(err)
		}
		row, why, err := q.Row(t.Context(), pool, "ev-1", []byte(c.content))
		if err != nil || !strings.Contains(string(row)+why.String(), c.want) {
			t.Errorf("%s with %s: %s, %v, %v", c.query, c.content, row, why, err)
		}
	}
	if tag, err := pool.Exec(t.Context(), `delete from seller`); err != nil || tag.RowsAffected() != 3 {
		t.Errorf("afterwards: %v, %v", tag, err)
	}
}
