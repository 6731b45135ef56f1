package statement

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

func TestValues(t *testing.T) {
	t.Parallel()
	const correction, retraction = `{"told":{"n":1},"true":{"n":2}}`, `{"told":{"n":1},"true":null}`
	for _, c := range []struct{ uses, content, want string }{
		{
			"@n, '@quoted', /* @said */ @a.0.b", `{"n":12345678901234567890.10,"a":[{"b":"x"}]}`,
			`{"@a.0.b":"x","@n":12345678901234567890.10}`,
		},
		{"@event_id, @event_key, @a", `{"a":{"b":1}}`, `{"@a":{"b":1},"@event_id":"ev:1"}`},
		{"@n", `{}`, "does not have"},
		{"coalesce(@n, 0)", `{}`, "does not have"},
		{"@n", `{"n":null}`, "@n is null"},
		{"COALESCE( @n::int, 0)", `{"n":null}`, `{"@n":null}`},
		{"@told.n, @true.n, @n", correction, `{"@n":2,"@told.n":1,"@true.n":2}`},
		{"@n, coalesce(@true.n, 0)", retraction, `{"@n":1,"@true.n":null}`},
		{"@true.n", retraction, "@true.n is null"},
		{"coalesce(@told.m, 0)", correction, "does not have"},
		{"coalesce(@told.n, 0)", `{"told":"unknown","true":{"n":2}}`, "does not have what was told"},
		{"@after_answer.id, @after_receipt", `{"after_receipt":"forged"}`, `{"@after_answer.id":7,"@after_receipt":"r"}`},
		{"coalesce(@original_receipt, '')", correction, "original_receipt"},
	} {
		s, err := Parse("select " + c.uses)
		if err != nil {
			t.Fatal(err)
		}
		a := ledger.Attempt{
			Key: "ev:1:kind~part", Content: json.RawMessage(c.content),
			Context: json.RawMessage(`{"after_answer": {"id": 7}, "after_receipt": "r"}`),
		}
		got, _ := json.Marshal(s.Values(a))
		if err := s.Lacks(a); err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), c.want) {
			t.Errorf("%s of %s: %s, want %s", c.uses, c.content, got, c.want)
		}
	}
}

const booksSQL = `
	create table accounts (id int primary key, balance int not null check (balance >= 0), note text);
	insert into accounts values (1, 100), (2, 100);
	create table entries (id serial primary key, account int references accounts deferrable initially deferred);
	create table totals as select 0 as n;
	create table watched (n int);
	create function count_quietly() returns trigger language plpgsql as $$ begin
		begin update totals set n = n + 1; exception when others then null; end;
		return new;
	end $$;
	create trigger quiet before insert on watched for each row execute function count_quietly();
	create function refuse() returns int language plpgsql as $$ begin
		update accounts set balance = 0; raise 'closed' using errcode = 'lock_not_available';
	end $$`

type books struct {
	*testing.T
	pool   *pgxpool.Pool
	ledger *ledger.Ledger
	events int
	result Result
}

func newBooks(t *testing.T) *books {
	t.Helper()
	b := &books{T: t, pool: pgtest.New(t)}
	b.ledger = ledger.New(b.pool, ledger.Options{})
	t.Cleanup(b.ledger.Close)
	if _, err := b.pool.Exec(t.Context(), booksSQL); err != nil {
		t.Fatal(err)
	}
	return b
}

// run carries out a statement for the effect of a new event.
func (b *books) run(sql, content string, timeout time.Duration) ledger.Outcome {
	b.Helper()
	s, err := Parse(sql)
	if err != nil {
		b.Fatal(err)
	}
	b.events++
	write := func(ctx context.Context, tx pgx.Tx, all []ledger.Attempt) ([]json.RawMessage, error) {
		results, err := s.Run(ctx, b.pool, tx, all, timeout)
		if err == nil {
			b.result = results[0]
		}
		return make([]json.RawMessage, 1), err
	}
	options, err := s.Transactions(b.Context(), b.pool)
	if err != nil {
		b.Fatal(err)
	}
	out, err := b.ledger.TransactorWith(write, options).Do(b.Context(), ledger.Effect{
		EventID: fmt.Sprint("ev-", b.events), Kind: "book", Execution: "test", Content: json.RawMessage(content),
		Policy: ledger.Policy{OnFailure: ledger.Keep, CallTimeout: timeout},
	}, nil)
	if err != nil {
		b.Fatal(err)
	}
	return out
}

func (b *books) want(sql, want string) {
	b.Helper()
	var got string
	if err := b.pool.QueryRow(b.Context(), sql).Scan(&got); err != nil || got != want {
		b.Errorf("%s: %q (%v), want %q", sql, got, err, want)
	}
}

const allRowsSQL = `
	select concat_ws(' ', sum(balance), (select count(*) from entries), (select count(*) from watched), (table totals))
	from accounts`

func TestRun_ValuesStayValues(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	const note = `'); delete from accounts; -- @id $1 \`
	out := b.run(`update accounts set note = @note, balance = balance + @id where id = @id
		returning id, note, balance > 0 as open, 1.50 as rate, null::int as nothing, @id::text as text`,
		fmt.Sprintf(`{"id": 2, "note": %q}`, note), time.Minute)
	want := fmt.Sprintf(`{"id":2,"note":%q,"nothing":null,"open":true,"rate":1.50,"text":"2"}`, note)
	if out.Did != ledger.DidApply || string(b.result.Receipt) != "2" || string(b.result.Row) != want {
		t.Errorf("%+v, receipt %s, row %s", out, b.result.Receipt, b.result.Row)
	}
	b.want(allRowsSQL, "202 0 0 0")
}

func TestRun_EventKey(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	b.want(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		values (1, 'ev-1', 'paid', '2', 1, '{}', now()) returning id`, "ev-1")
	b.run(`update accounts set note = @event_id where id = @event_key`, `{"event_key": 1}`, time.Minute)
	b.want(`select string_agg(id || note, '') from accounts`, "2ev-1")
}

// TestRun_FailuresLeaveNothing also covers statements that have written before they fail.
func TestRun_FailuresLeaveNothing(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	const emptied = `with emptied as (update accounts set balance = 0) `
	for sql, want := range map[string]string{
		`update accounts set balance = 0 where id = @n`:       "refused sem-linha",
		emptied + `insert into entries select 1 where 1 = @n`: "refused sem-linha",
		`update accounts set balance = balance - @n`:          "refused banco-recusou",
		`update accounts set balance = @text`:                 "refused banco-recusou",
		emptied + `insert into entries (account) values (@n)`: "refused banco-recusou",
		`select refuse()`:                                          "refused banco-recusou",
		emptied + `select pg_sleep(60)`:                            "pending nao-enviado",
		`update gone set n = 1`:                                    "pending nao-enviado",
		`update accounts set balance = 0; delete from accounts`:    "pending nao-enviado",
		`update accounts set note = @event_key where balance < @n`: "pending nao-enviado",
	} {
		out := b.run(sql, `{"n": 101, "text": "1.5"}`, time.Second)
		if got := fmt.Sprint(out.Did, " ", out.Reason); got != want {
			t.Errorf("%s: %s (%v), want %s", sql, got, out.Err, want)
		}
	}
	b.want(allRowsSQL, "200 0 0 0")
	b.want(`select count(*)::text from efeito_aplicado where estado <> 'concluido' and (pode_ter_saido or not livre)`, "0")
}

// TestRun_GivesWay: no lock of the application holds a statement, not even one whose error a trigger would swallow.
func TestRun_GivesWay(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	for _, c := range [][2]string{
		{`select from accounts where id = 2 for update`, `update accounts set balance = balance + 1`},
		{`lock table entries`, `insert into entries (account) values (1)`},
		{`delete from accounts where id = 2`, `insert into entries (account) values (2)`},
		{`select from totals for update`, `insert into watched values (1)`},
	} {
		application, err := b.pool.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := application.Exec(t.Context(), c[0]); err != nil {
			t.Fatal(err)
		}
		if out := b.run(c[1], `{}`, time.Minute); out.Did != ledger.DidWait || !errors.Is(out.Err, ErrOfEffect) {
			t.Errorf("%s, beside %s: %+v", c[1], c[0], out)
		}
		if err := application.Rollback(t.Context()); err != nil {
			t.Fatal(err)
		}
		b.events--
		if out := b.run(c[1], `{}`, time.Minute); out.Did != ledger.DidApply {
			t.Errorf("%s, alone: %+v", c[1], out)
		}
	}
	b.want(allRowsSQL, "202 2 1 1")
}

func TestCheck(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	for sql, want := range map[string]string{
		`drop table accounts`:                             "write one insert",
		`commit`:                                          "write one insert",
		`delete from accounts where id = $1`:              "write one insert",
		`delete from entries; delete from accounts`:       "multiple commands",
		`delete from account`:                             "does not exist",
		`update accounts set balance = @true.n - @told.n`: "@amount::numeric",
		`delete from entries; `:                           "[{public.entries delete}]",
		`select refuse()`:                                 "[]",
		`insert into accounts values (@id, 0) on conflict (id) do update set balance = 0`: "insert} {public.accounts update}]",
		`merge into totals using watched on true when matched then delete`:                "[{public.totals delete}]",
	} {
		s, err := Parse(sql)
		var writes []Write
		if err == nil {
			writes, err = s.Writes(t.Context(), b.pool)
		}
		got := fmt.Sprint(writes)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", sql, got, want)
		}
	}
	b.want(allRowsSQL, "200 0 0 0")
}
