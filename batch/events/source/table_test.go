package source_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

func TestP18_Table_LateCommit(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ table, begin, end string }{
		"a row is inserted": {"outbox", rows("b"), ""},
		"a number is taken, under a view": {
			"renamed", "select nextval('outbox_seq_seq')", "insert into outbox (seq, id) values (2, 'b')",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.exec(rows("a") + "create view renamed as table outbox; create table other (n serial)")
			_, url := pgtest.Role(t, s.pool, "grant select on "+c.table+" to %s")
			s.Table, s.URL, s.FeedLive = c.table, secret.Ref(url), true
			s.pull("a")
			late := s.open(c.begin)
			s.open("insert into other default values")
			s.exec(rows("c"))
			var pid string // from the server, because a pooler makes up the connection's number
			s.must(late.QueryRow(t.Context(), "select 'process ' || pg_backend_pid()").Scan(&pid))
			if r := s.pull("a"); !strings.Contains(r.Waiting.String(), pid) {
				t.Errorf("%+v", r)
			}
			s.needs("")
			s.exec("update fonte set em_dia_em = now() - interval '1 day'")
			s.needs(pid)
			_, err := late.Exec(t.Context(), c.end)
			s.must(err)
			s.must(late.Commit(t.Context()))
			s.exec("select nextval('outbox_seq_seq');" + rows("d"))
			s.pull("a b! c! d!")
			s.needs("")
		})
	}
}

func TestP18_Table_Loss(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.FeedLive = true
	s.exec(rows("a b"))
	want := "a b"
	s.pull(want)
	for _, c := range []struct{ sql, why, then string }{
		{rows("lost c") + "delete from outbox where id <> 'c'", "numbers from 3 to 3", " c!"},
		{"truncate outbox restart identity;" + rows("d"), "back at 1", " d"},
		{"truncate outbox restart identity;" + rows("e f"), "another row at 1", " e f"},
		{"drop table outbox;" + outboxSQL + ";" + rows("g"), "made anew", " g"},
	} {
		s.exec(c.sql)
		s.refused(source.ErrStopped, c.why)
		s.refused(source.ErrStopped, c.why)
		s.needs(c.why)
		s.accept()
		want += c.then
		if r := s.pull(want); (r.Muted == 0) != strings.HasSuffix(want, "!") {
			t.Errorf("%s: %+v", c.why, r)
		}
	}
	s.exec("delete from outbox;" + rows("h")) // a clean-up behind the cursor
	s.open("delete from outbox")              // leaves no gap, so it holds nothing up
	s.pull(want + " h!")
	if n := s.text("select count(*) from fonte_decisao where papel = session_user and nota = 'checked'"); n != "4" {
		t.Errorf("%s decisions", n)
	}
}

func TestTable_Unfit(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.needs("no runner pulls")
	s.exec(`create table cached (seq bigint generated always as identity (cache 10));
		create materialized view copied as table outbox; create table odd as select 1 as seq`)
	for _, c := range [][3]string{
		{"absent", "seq", "no table or view"},
		{"outbox", `x"; --`, "has no column"},
		{"outbox", "id", "of type text"},
		{"cached", "seq", "cache 1"},
		{"copied", "seq", "cannot be seen"},
		{"odd", "seq", "give the source a mapping"},
	} {
		s.Table, s.Cursor = c[0], c[1]
		s.refused(record.ErrUsage, c[2])
		s.needs(c[2])
	}
	s.Table = "outbox"
	s.pull("")
	s.needs("")
	s.exec("update fonte set visto_em = now() - interval '1 day'")
	s.needs("no runner pulls")
}

func TestTable_Time(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.Cursor, s.FeedLive = "created_at", true
	at := func(id, offset string) {
		s.exec(fmt.Sprintf("insert into outbox (id, created_at) values ('%s', now() + '%s')", id, offset))
	}
	s.exec(rows("a b"))
	at("future", "1 year")
	s.pull("a b future")
	at("late", "-1 minute")
	at("missed", "-1 hour")
	if r := s.pull("a b future late!"); r.Muted != 0 {
		t.Errorf("%+v", r)
	}
	s.exec("update outbox set payload = '1' where id = 'a'; update outbox set aggregateid = '2' where id = 'missed'")
	if v, err := s.source().Verify(t.Context(), nil); err != nil || v.Missing != 1 || v.Different != 1 {
		t.Errorf("%+v, %v", v, err)
	}
	if r, err := s.source().Repair(t.Context(), nil); err != nil || r.Imported != 1 || r.Muted != 1 || r.Rejected != 1 {
		t.Errorf("%+v, %v", r, err)
	}
	s.exec("insert into outbox (id, created_at) values ('void', null)")
	if r := s.pull("a b future late! missed"); r.Waiting.IsZero() {
		t.Errorf("%+v", r)
	}
}

// TestP18_Table_TiesAcrossBatches ends a pull in the middle of the rows that have one number.
func TestP18_Table_TiesAcrossBatches(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(`alter table outbox drop constraint outbox_pkey; select setval('outbox_seq_seq', 2);
		insert into outbox (seq, id, payload)
		select least(i, 2), i, to_jsonb(array[repeat('x', case when i = 2 then 4200000 else 1 end)]) from generate_series(1, 3) i`)
	_, err := s.source().Pull(t.Context(), func(source.Report) { s.exec("update fonte set epoca = epoca + 1") })
	if s.archived() != "1 2" || err == nil {
		t.Fatalf("after the lease was lost: %s, %v", s.archived(), err)
	}
	s.refused(record.ErrHeld, "another process")
	s.exec("update fonte set ocupada_ate = now()")
	s.pull("1 2 3")
}

func TestTable_OwnPositions(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(`create view messages as select seq as global_position, seq as position, id, type, payload as data,
		'order-1' as stream_name, created_at as time from outbox;` + rows("a") + "select nextval('outbox_seq_seq');" + rows("b"))
	s.Table, s.Cursor = "messages", "global_position"
	s.pull("a b")
	if got := s.text("select p from posicao_ignorada p"); got != "(2,2)" {
		t.Errorf("a rollback left a gap: %q", got)
	}
	s.exec("select evento_arquivado_acrescenta('other', 't', 'P', '{}');" + rows("c"))
	s.refused(record.ErrUsage, "renumber")
	s.Renumber = true
	s.pull("a b other! c")
}
