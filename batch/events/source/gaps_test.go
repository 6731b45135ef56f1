package source_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/schema/pgtest"
)

func skip(n int) string {
	return fmt.Sprintf("select nextval('outbox_seq_seq') from generate_series(1, %d);", n)
}

func keepOnly(ids string) string {
	return fmt.Sprintf("delete from outbox where id <> all(string_to_array('%s', ' '));", ids)
}

// TestP18_Table_CleanUps: after "a b c d e" were read, a clean-up that may have taken unread rows stops the source.
func TestP18_Table_CleanUps(t *testing.T) {
	t.Parallel()
	const many = "insert into outbox (id) select 'lost' || i from generate_series(1, 3000) i;"
	for name, c := range map[string]struct{ sql, lost, then string }{
		"a failed row stays":      {many + keepOnly("b") + rows("y z"), "3000 of its numbers from 6 to 3005", " y z"},
		"the last row stays":      {rows("lost") + keepOnly("e") + rows("z"), "1 of its numbers from 6 to 6", " z"},
		"the last rows stay":      {many + keepOnly("d e") + rows("z"), "3000 of its numbers", " z"},
		"some rows stay":          {rows("lost") + keepOnly("a d e") + rows("z"), "from 6 to 6", " z"},
		"an unread row stays":     {rows("x lost y lost z") + keepOnly("x y z"), "2 of its numbers from 7 to 9", " x y z"},
		"nothing stays":           {rows("lost lost") + "truncate outbox", "2 of its numbers from 6 to 7", ""},
		"rollbacks":               {skip(3000) + rows("z"), "", " z"},
		"a crash, old rows go":    {skip(32) + rows("y") + skip(1) + rows("z") + keepOnly("c d e y z"), "", " y z"},
		"only what was read goes": {rows("z") + keepOnly("z"), "", " z"},
	} {
		for _, table := range []string{"outbox", "renamed"} {
			t.Run(name+", "+table, func(t *testing.T) {
				t.Parallel()
				s := newShop(t)
				s.Table = table
				s.exec(rows("a b c d e") + "create view renamed as table outbox")
				s.pull("a b c d e")
				if s.exec(c.sql); c.lost != "" {
					s.refused(source.ErrStopped, c.lost)
					s.needs(c.lost)
					s.accept()
				}
				s.pull("a b c d e" + c.then)
				s.needs("")
			})
		}
	}
}

// TestP18_Table_NoFalseLoss: numbers that were explained once, or never were the table's, raise nothing later.
func TestP18_Table_NoFalseLoss(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ table, first, then string }{
		"a rollback before the clean-up": {"outbox", rows("a") + skip(40), keepOnly("")},
		"a view that filters": {
			"some_rows", rows("a") + "create view some_rows as select * from outbox where id <> 'other'",
			rows("other") + keepOnly(""),
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.Table = c.table
			s.exec(c.first)
			s.pull("a")
			s.exec(c.then)
			s.pull("a")
			s.exec(rows("b"))
			s.pull("a b")
		})
	}
	s := newShop(t)
	s.exec("create table other (n bigint default nextval('outbox_seq_seq'));" + rows("a"))
	s.pull("a")
	s.exec(keepOnly("") + "insert into other default values")
	s.pull("a")
}

// TestP18_Table_AlwaysEmpty: an outbox that deletes each row in the transaction that wrote it.
func TestP18_Table_AlwaysEmpty(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.pull("")
	s.exec(skip(1))
	s.pull("")
	s.exec(rows("lost") + keepOnly(""))
	s.await("select pg_stat_force_next_flush() is not null and pg_stat_get_tuples_deleted('outbox'::regclass) > 0")
	s.refused(source.ErrStopped, "from 1 to 2")
	s.accept()
	_, url := pgtest.Role(t, s.pool, "grant select on outbox to %s")
	s.URL = secret.Ref(url)
	if r := s.pull(""); !strings.Contains(r.Warning.String(), "grant select on the sequence") {
		t.Errorf("%+v", r)
	}
}

// TestP18_Table_NumbersInAdvance: two writers have taken 50 numbers each.
func TestP18_Table_NumbersInAdvance(t *testing.T) {
	t.Parallel()
	for _, index := range []string{"", "alter table outbox drop constraint outbox_pkey"} {
		s := newShop(t)
		s.FeedLive = true
		s.exec("alter table outbox alter seq drop default; drop sequence outbox_seq_seq;" + index)
		write := func(numbers ...int) {
			for _, n := range numbers {
				s.exec(fmt.Sprintf("insert into outbox (seq, id) values (%d, '%[1]d')", n))
			}
		}
		write(52, 53)
		s.pull("52 53")
		write(1, 54, 2, 55)
		s.pull("52 53 1! 54! 2! 55!")
		write(102, 56)
		s.exec("insert into outbox (seq, id, aggregateid, created_at) values (9, 'old', '2', now() - interval '1 year')")
		if r, err := s.source().Pull(t.Context(), nil); err != nil || r.Muted != 1 || s.threads() != "52 53 1 54 2 55 102 56; old" {
			t.Errorf("an old row that was put back is history: %+v, %v", r, err)
		}
		if got := s.text("select lacunas from fonte"); got != "3-8 10-51 57-101" {
			t.Errorf("gaps %q", got)
		}
		s.exec("insert into outbox (seq, id, created_at) select 3, 'tie', max(created_at) from outbox")
		if r, err := s.source().Pull(t.Context(), nil); err != nil || r.Rejected != 1 {
			t.Errorf("nothing tells its place: %+v, %v", r, err)
		}
	}
}

// TestP18_Table_Axon: its events keep their positions and versions, wherever they turn up.
func TestP18_Table_Axon(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.Table, s.Cursor, s.FeedLive = "domain_event_entry", "global_index", true
	s.exec(`create sequence domain_event_entry_seq increment 50;
		create table domain_event_entry (global_index bigint primary key, event_identifier text,
			aggregate_identifier text default 'a', sequence_number bigint, payload_type text default 't',
			payload bytea default '{}', time_stamp timestamptz default now())`)
	const write = `insert into domain_event_entry (global_index, event_identifier, sequence_number)
		select n, n, n from unnest(array[%s]) n`
	s.exec(fmt.Sprintf(write, "1, 2, 3, 52, 53"))
	s.pull("1 2 3 52 53")
	s.exec(fmt.Sprintf(write, "4, 5, 6, 7, 8, 54, 55"))
	s.pull("1 2 3 4! 5! 6! 7! 8! 52 53 54! 55!")
	s.exec(fmt.Sprintf(write, "9, 10") + "; update domain_event_entry set payload = '<xml/>' where global_index = 9")
	s.pull("1 2 3 4! 5! 6! 7! 8! 10! 52 53 54! 55!")
	if got := s.text("select pedido_id from fonte_mensagem"); got != "a" {
		t.Errorf("an erasure needs the key of the reject: %q", got)
	}
}

// TestP18_Table_SameRow: changes of the row at the cursor that make no other table of it.
func TestP18_Table_SameRow(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(rows("a"))
	s.pull("a")
	s.exec(`alter table outbox add uuid uuid default gen_random_uuid(); update outbox set payload = '{"mail": "masked"}'`)
	s.exec(rows("b"))
	s.pull("a b")
}

// TestP18_Table_ReleasedCursor: a cursor of an earlier release has no gaps, and one digest of its row.
func TestP18_Table_ReleasedCursor(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(rows("a") + skip(2) + rows("d"))
	s.pull("a d")
	s.exec(`update fonte set lacunas = null, marca = jsonb_build_object('identity', marca->'identity', 'after', 4, 'anchor', (
		select left(encode(sha256('d\000\000\000\0001\000\000\000\000{}\000\000\000'::bytea ||
			convert_to(to_json(created_at) #>> '{}', 'UTF8') || '\000'), 'hex'), 16) from outbox where seq = 4))`)
	s.pull("a d")
	s.exec("insert into outbox (seq, id) values (2, 'b')")
	s.pull("a d b")
}

// BenchmarkIdlePull pulls a table that has nothing new.
func BenchmarkIdlePull(b *testing.B) {
	for _, gaps := range []int{10, 1_000_000} {
		s := newShop(b)
		s.exec(fmt.Sprintf(`insert into outbox (seq, id, aggregateid)
			select case when i <= %d then 2 * i else %[1]d + i end, i, i from generate_series(1, 1000000) i; analyze outbox`, gaps))
		_, err := s.source().Pull(b.Context(), nil)
		s.must(err)
		b.Run(fmt.Sprint(gaps, " gaps"), func(b *testing.B) {
			for b.Loop() {
				_, err := s.source().Pull(b.Context(), nil)
				s.must(err)
			}
		})
	}
}
