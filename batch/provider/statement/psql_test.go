package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

func (b *books) exec(sql string) {
	b.Helper()
	if _, err := b.pool.Exec(b.Context(), sql); err != nil {
		b.Fatal(err)
	}
}

// runMany carries out a statement for many effects at once, so that they can share transactions.
func (b *books) runMany(sql string, effects int) {
	b.Helper()
	s, err := Parse(sql)
	if err != nil {
		b.Fatal(err)
	}
	options, err := s.Transactions(b.Context(), b.pool)
	if err != nil {
		b.Fatal(err)
	}
	transactor := b.ledger.TransactorWith(
		func(ctx context.Context, tx pgx.Tx, all []ledger.Attempt) ([]json.RawMessage, error) {
			_, err := s.Run(ctx, b.pool, tx, all, time.Minute)
			return make([]json.RawMessage, len(all)), err
		}, options)
	var running sync.WaitGroup
	for range effects {
		b.events++
		effect := ledger.Effect{
			EventID: fmt.Sprint("ev-", b.events), Kind: "book", Execution: "test", Content: json.RawMessage(`{}`),
			Policy: ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Minute},
		}
		running.Go(func() {
			if out, err := transactor.Do(b.Context(), effect, nil); err != nil || out.Did != ledger.DidApply {
				b.Errorf("%s: %+v, %v", sql, out, err)
			}
		})
	}
	running.Wait()
}

func TestP26_Run_ValuesKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	b.exec(`create domain document as jsonb; create domain ids as bigint[]`)
	for _, c := range []struct{ expression, value, want string }{
		{`jsonb_set('{}', '{zip}', @v)`, `"01234"`, `{"zip": "01234"}`},
		{`jsonb_set('{}', '{note}', @v)`, `"{\"admin\":true}"`, `{"note": "{\"admin\":true}"}`},
		{`@v::document`, `"12"`, `"12"`},
		{`@v::text::jsonb`, `"{\"a\":1}"`, `{"a": 1}`},
		{`@v::bigint`, `120.0`, `120`},
		{`@v::bigint`, `1.2e2`, `120`},
		{`@v::bigint`, `120.5`, `refused`},
		{`@v::money::numeric`, `12.5`, `12.50`},
		{`@v::money[]::numeric[]`, `[12.5, "0.25"]`, `{12.50,0.25}`},
		{`2 = any(@v)`, `[1, 2.0]`, `true`},
		{`@v::ids`, `[[1, null], [3, 4]]`, `{{1,NULL},{3,4}}`},
		{`@v::int[]`, `"{1,2}"`, `{1,2}`},
		{`cardinality(@v::text[])`, `[]`, `0`},
		{`to_json(@v::text[])`, `["a,b", "\"}\\", "NULL", null, 1]`, `["a,b","\"}\\","NULL",null,"1"]`},
		{`to_json(@v::jsonb[])`, `[[1], "2"]`, `[[1],"2"]`},
		{`length(@v::text)`, `""`, `0`},
	} {
		out := b.run("select ("+c.expression+")::text", `{"v": `+c.value+`}`, time.Minute)
		got := fmt.Sprint(out.Did)
		if out.Did == ledger.DidApply {
			_ = json.Unmarshal(b.result.Receipt, &got)
		}
		if got != c.want {
			t.Errorf("%s of %s: got %s (%v), want %s", c.expression, c.value, got, out.Err, c.want)
		}
	}
}

const routingSQL = `
	create table logs (n int); create table odd_logs () inherits (logs);
	create function route() returns trigger language plpgsql as $$ begin
		if new.n % 2 = 1 then insert into odd_logs values (new.n); end if;
		return null;
	end $$;
	create trigger route before insert on logs for each row execute function route();
	create rule to_heir as on insert to logs where new.n > 100 do instead insert into odd_logs values (new.n);
	create rule announce as on update to accounts do also notify accounts`

func TestP26_Run_RulesAndRouting(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	b.exec(routingSQL)
	for _, c := range []struct{ sql, content, want string }{
		{`insert into logs values (@n)`, `{"n": 1}`, "applied 1"},
		{`insert into public."logs" values (3), (5)`, `{}`, "applied 2"},
		{`insert into logs values (@n)`, `{"n": 102}`, "applied 1"},
		{`insert into logs values (@n)`, `{"n": 2}`, "refused 0"},
		{`update accounts set note = 'told' where id = 1`, `{}`, "applied 1"},
	} {
		s, err := Parse(c.sql)
		if err == nil {
			err = s.Check(t.Context(), b.pool)
		}
		if err == nil {
			_, err = s.Relations(t.Context(), b.pool)
		}
		if err != nil {
			t.Fatalf("%s: %v", c.sql, err)
		}
		b.result = Result{}
		out := b.run(c.sql, c.content, time.Minute)
		if got := fmt.Sprint(out.Did, " ", b.result.Rows); got != c.want {
			t.Errorf("%s with %s: got %s (%v), want %s", c.sql, c.content, got, out.Err, c.want)
		}
	}
	b.want(`select string_agg(n::text, ' ' order by n) from logs`, "1 3 5 102")
}

const notifyingSQL = `
	create function "Ring"() returns void language sql as $$ select pg_notify('heard', 'same') $$;
	create function ring_later() returns trigger language plpgsql as $$ begin perform "Ring"(); return null; end $$;
	create table calls (n int) partition by list (n); create table all_calls partition of calls default;
	create trigger ring after insert on all_calls for each row execute function ring_later();
	create table ruled (n int); create rule ring as on insert to ruled do also notify heard;
	create function rung() returns int language sql as 'select "Ring"(); select 1';
	create table defaulted (n int default rung());
	create function by_name() returns int language plpgsql as $$ begin
		execute 'insert into ca' || 'lls values (1)'; return 1;
	end $$`

// TestP26_Run_NoNotificationIsFolded listens as a job queue's worker does.
func TestP26_Run_NoNotificationIsFolded(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	if schema.BehindPooler(b.pool) {
		t.Skip("nobody can listen behind a pooler")
	}
	b.exec(notifyingSQL)
	listener, err := b.pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Release()
	if _, err := listener.Exec(t.Context(), `listen heard`); err != nil {
		t.Fatal(err)
	}
	const effects = 20
	for _, sql := range []string{
		`select pg_notify('heard', 'same')`, `insert into calls values (1)`, `insert into ruled values (1)`,
		`insert into defaulted default values`, `select by_name()`,
	} {
		b.runMany(sql, effects)
		b.exec(`notify heard, 'end'`)
		heard := 0
		for ; ; heard++ {
			notification, err := listener.Conn().WaitForNotification(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if notification.Payload == "end" {
				break
			}
		}
		if heard != effects {
			t.Errorf("%s: heard %d notifications, want %d", sql, heard, effects)
		}
	}
	quiet, _ := Parse(`insert into watched values (1)`)
	if options, err := quiet.Transactions(t.Context(), b.pool); err != nil || options.OneAtATime {
		t.Errorf("a statement that cannot notify does not share its transactions: %v", err)
	}
}

func TestP26_Transactions_SeeTheCodeOfADomain(t *testing.T) {
	t.Parallel()
	for _, domain := range []string{`check (rung() = value)`, `default rung()`} {
		b := newBooks(t)
		b.exec(notifyingSQL + `; create domain loud as int ` + domain + `; create table typed (n loud[])`)
		typed, _ := Parse(`insert into typed values ('{1}')`)
		if options, err := typed.Transactions(t.Context(), b.pool); err != nil || !options.OneAtATime {
			t.Errorf("%s: the statement shares its transactions: %v", domain, err)
		}
	}
}

// conflictsSQL has a function that loses the first conflicts, by a count that no rollback takes back.
const conflictsSQL = `
	create sequence tries;
	create function lose(conflicts int) returns int language plpgsql as $$ begin
		update totals set n = n + 1;
		if nextval('tries') <= conflicts then raise 'try again' using errcode = 'serialization_failure'; end if;
		return 1;
	end $$`

func TestP26_Run_AConflictIsTriedAgain(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	b.exec(conflictsSQL)
	if out := b.run(`select lose(3)`, `{}`, time.Minute); out.Did != ledger.DidApply || out.Attempt != 1 {
		t.Errorf("after three conflicts: %+v", out)
	}
	if out := b.run(`select lose(1000)`, `{}`, time.Minute); out.Did != ledger.DidWait {
		t.Errorf("with a conflict that lasts: %+v", out)
	}
	b.want(`select n::text from totals`, "1")
}

// leakingSQL has functions that leave something behind until their transaction ends, and count what they find.
const leakingSQL = `
	create function with_table() returns int language plpgsql as $$ begin
		create temp table if not exists pending (n int) on commit drop;
		insert into pending values (1);
		update totals set n = n + (select count(*) from pending);
		return 1;
	end $$;
	create function with_setting() returns int language plpgsql as $$ begin
		update totals set n = n + 1 + length(coalesce(current_setting('app.who', true), ''));
		set local app.who = 'somebody';
		return 1;
	end $$`

func TestP26_Run_NothingLeaksIntoTheNextEffect(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	b.exec(leakingSQL)
	b.runMany(`select with_table()`, 20)
	b.runMany(`select with_setting()`, 20)
	b.want(`select n::text from totals`, "40")
}

// lastingSQL has functions that leave something in the session. Two note what they find there.
const lastingSQL = `
	create schema tenant;
	create table calls (path text, who text);
	create function with_path() returns int language plpgsql as $$ begin
		insert into calls values (current_setting('search_path'), '');
		if true then -- Only the place of the word tells this from an update.
			set search_path = tenant; set app.who = 'somebody';
		end if;
		return 1;
	end $$;
	create function with_name() returns int language plpgsql as $$ begin
		insert into calls values (current_setting('search_path'), coalesce(current_setting('app.who', true), ''));
		perform set_config('app.who', 'somebody', false);
		return 1;
	end $$;
	create function with_lasting_table() returns int language plpgsql as $$ begin
		create temp table work (n int);
		return 1;
	end $$;
	create function with_role() returns int language plpgsql as $$ begin set role pg_monitor; return 1; end $$`

func TestP26_Run_NothingStaysInTheSession(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	b.exec(lastingSQL)
	const settings = `select concat(current_setting('search_path'), current_setting('app.who', true),
		current_setting('lock_timeout'), current_setting('synchronous_commit'), current_user)`
	var before string
	if err := b.pool.QueryRow(b.Context(), settings).Scan(&before); err != nil {
		t.Fatal(err)
	}
	if schema.BehindPooler(b.pool) {
		t.Skip("behind a pooler the session is not Reprise's")
	}
	for _, function := range []string{"with_path", "with_name", "with_lasting_table", "with_role"} {
		b.runMany(`select `+function+`()`, 20)
		b.want(settings, before)
	}
	b.want(`select count(*)::text from calls where path <> 'tenant' and who = ''`, "40")
}
