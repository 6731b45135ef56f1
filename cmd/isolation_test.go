package cmd

import (
	"os"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
)

// bookingSQL has a function that reads a balance and writes it back, which is safe only under a strict isolation.
// Reprise's first call pauses in between, until the application has paid. Sequences carry those two signals.
const bookingSQL = `
	create table balance as select 0::bigint as cents;
	create table entries (cents bigint, whose text);
	create sequence has_read; create sequence has_paid;
	create function book(amount bigint, whose text) returns bigint language plpgsql as $$ declare before bigint; begin
		select cents into before from balance;
		insert into entries values (amount, whose);
		perform nextval('has_read');
		while whose = 'reprise' and not (select is_called from has_paid) loop perform pg_sleep(0.005); end loop;
		update balance set cents = before + amount;
		return before + amount;
	end $$;
	create table fees (key text primary key, version bigint not null, cents bigint not null);
	create function book_fee() returns trigger language plpgsql as $$ begin perform book(new.cents, 'reprise'); return null; end $$;
	create trigger book after insert on fees for each row execute function book_fee()`

var bookingConfigs = map[string]string{
	"statement": `
[handlers.h]
events = ["pedido.pago"]
query = "select id as event_id, 'refund' as kind, '{\"cents\": -80}'::jsonb as content from reprise_events"
[effects.refund]
mode = "apply"
provider = "books"
[providers.books]
statement = "select book(@cents, 'reprise')"
`,
	"trigger": `
[handlers.h]
events = ["pedido.pago"]
program = '{state: {cents: -80}}'
state = { table = "fees", key = "key", version = "version", columns = { cents = "" } }
`,
}

// TestP26_Isolation_NoPaymentIsLost: the application books in the middle of a repair's booking.
func TestP26_Isolation_NoPaymentIsLost(t *testing.T) {
	t.Parallel()
	for name, config := range bookingConfigs {
		for _, level := range []string{"serializable", "repeatable read"} {
			t.Run(name+"/"+level, func(t *testing.T) {
				wholeMatrixCase(t, level == "serializable")
				s := newSite(t, ledger.Keep, "")
				s.must(os.WriteFile(s.config, []byte(config), 0o600))
				s.archive(19)
				s.exec(bookingSQL)
				s.exec(`alter database ` + s.text(`select current_database()::text`) +
					` set default_transaction_isolation = '` + level + `'`)
				s.want(exitDone, "replay", "queue", "--id", "refunds", "--positions", "1:19", "--apply")
				run := s.background("replay", "run", "refunds")
				s.until(`select is_called from has_read`)
				s.exec(`select book(1000, 'application')`)
				s.exec(`select nextval('has_paid')`)
				if code := run.wait(time.Minute); code != exitDone {
					t.Fatalf("exit %d\n%s%s", code, run.out, run.errout)
				}
				s.wantText(`select concat_ws(' ', count(*) filter (where whose = 'reprise'), bool_or(whose = 'application'),
					sum(cents) - (table balance)) from entries`, "19 t 0")
			})
		}
	}
}

// TestP26_Isolation_SeesATombstone: another writer deletes a key while a strict one waits for it. The older state of
// that key must not come back.
func TestP26_Isolation_SeesATombstone(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.must(os.WriteFile(s.config, []byte(bookingConfigs["trigger"]), 0o600))
	s.archive(1)
	s.exec(bookingSQL + `; select nextval('has_paid')`)
	s.exec(`alter database ` + s.text(`select current_database()::text`) +
		` set default_transaction_isolation = 'repeatable read'`)
	deleter, err := s.pool.Begin(t.Context())
	s.must(err)
	defer func() { _ = deleter.Rollback(t.Context()) }()
	_, err = deleter.Exec(t.Context(), `select pg_advisory_xact_lock(1919250546, 'fees'::regclass::oid::int);
		insert into estado_apagado (tabela, chave, versao) values ('fees', 'P-1', 9)`)
	s.must(err)
	s.want(exitDone, "replay", "queue", "--id", "late", "--positions", "1:1", "--apply")
	run := s.background("replay", "run", "late")
	s.until(`exists (select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock')`)
	s.must(deleter.Commit(t.Context()))
	if code := run.wait(time.Minute); code != exitDone {
		t.Fatalf("exit %d\n%s%s", code, run.out, run.errout)
	}
	s.wantText(`select count(*)::text from fees`, "0")
}
