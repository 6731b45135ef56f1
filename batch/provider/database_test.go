package provider

import (
	"context"
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// farTableSQL is a far end in the database. It writes a row, and then does what the subject says.
const farTableSQL = `
	create table arrived (subject text);
	create sequence drops;
	create sequence unused;
	create function far_end(subject text) returns text language plpgsql as $$ begin
		insert into arrived values (subject);
		case subject
		when 'refuse' then raise 'no';
		when 'later' then perform currval('unused');
		when 'drop' then perform pg_terminate_backend(pg_backend_pid()) where nextval('drops') = 1;
		when 'hang' then perform pg_sleep(600);
		else null;
		end case;
		return 'r-1';
	end $$`

// TestP1_Transports_Conform_Statement plays the cases of the other transports. What is uncertain there has happened
// once here, or not at all.
func TestP1_Transports_Conform_Statement(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), farTableSQL); err != nil {
		t.Fatal(err)
	}
	books := ledger.New(pool, ledger.Options{})
	defer books.Close()
	contract := Config{
		Statement: "select far_end(@subject)", ActsWithin: Default().ActsWithin, Timeout: time.Second,
		BreakerAfter: 3, BreakerWait: time.Hour,
	}
	p, events := open(t, contract), 0
	want := func(ctx context.Context, subject string, did ledger.Did, rows int) ledger.Outcome {
		t.Helper()
		events++
		effect := ledger.Effect{
			EventID: fmt.Sprint(events), Kind: "mail", Execution: "test", Content: mailAttempt(subject).Content,
			Policy: ledger.Policy{OnFailure: ledger.Keep, CallTimeout: p.Timeout},
		}
		out, err := p.Commit(ctx, books, pool, effect, nil)
		// On a busy machine the look-out for locks may get no answer in time, and the statement then gives way.
		for tries := 1; tries < 5 && giveway.Met(out.Err); tries++ {
			out, err = p.Commit(ctx, books, pool, effect, nil)
		}
		var arrived int
		if err == nil {
			err = pool.QueryRow(t.Context(), `select count(*) from arrived`).Scan(&arrived)
		}
		if err != nil || out.Did != did || arrived != rows {
			t.Fatalf("%s: %+v (%v) with %d rows, want %s with %d", subject, out, err, arrived, did, rows)
		}
		return out
	}
	first, again := t.Context(), WithTry(t.Context(), Try{Again: true})
	if _, receipt := p.ReadStored(want(first, "take", ledger.DidApply, 1).Answer); string(receipt) != `"r-1"` {
		t.Errorf("receipt %s", receipt)
	}
	want(first, "refuse", ledger.DidRefuse, 1)
	want(first, "hang", ledger.DidWait, 1)
	want(first, "drop", ledger.DidApply, 2)
	_, err := p.Call(first, "mail", mailAttempt("take"))
	wantNotSent(t, err)

	for range 4 {
		want(again, "later", ledger.DidWait, 2)
	}
	wantOpen(t, p)
	for range 3 {
		want(first, "later", ledger.DidWait, 2)
	}
	wantClosedFor(t, p, "failed 3 times in a row", "currval")
	want(first, "take", ledger.DidWait, 2)

	contract.Statement = "delete from absent"
	p = open(t, contract)
	for range 3 {
		want(again, "take", ledger.DidWait, 2)
	}
	wantClosedFor(t, p, "failed 3 times in a row", "does not exist")
}
