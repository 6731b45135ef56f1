package source_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/source"
)

func manyRows(name string, n int) string {
	return fmt.Sprintf("insert into outbox (id) select '%s' || i from generate_series(1, %d) i;", name, n)
}

// cleanUp deletes rows, and waits until the server's statistics have them.
func (s *shop) cleanUp(where string) {
	s.t.Helper()
	const counted = "pg_stat_get_tuples_deleted('outbox'::regclass)"
	want := s.text("select count(*) + " + counted + " from outbox where " + where)
	s.exec("delete from outbox where " + where + "; select pg_stat_force_next_flush()")
	s.await("select " + counted + " >= " + want)
}

func (s *shop) pullAny() source.Report {
	s.t.Helper()
	report, err := s.source().Pull(s.t.Context(), nil)
	s.must(err)
	return report
}

// TestP18_Table_DeletedUnread: a clean-up spares the last rows that were read.
func TestP18_Table_DeletedUnread(t *testing.T) {
	t.Parallel()
	const none = "false"
	for name, c := range map[string]struct{ written, deleted, finding string }{
		"unread rows go":           {manyRows("lost", 65) + rows("z"), "id like 'lost%'", "from 201 to 265"},
		"the newest rows go":       {rows("z") + manyRows("lost", 65), "id like 'lost%'", "from 202 to 266"},
		"old rows go too":          {manyRows("lost", 65) + skip(9) + rows("z"), "id ^@ 'lost' or seq < 150", "74 of"},
		"read rows go":             {manyRows("new", 100), "seq < 150", ""},
		"the sequence jumps":       {skip(500) + rows("z"), none, ""},
		"it jumps as read rows go": {skip(100) + rows("z"), "seq < 150", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.exec(manyRows("first", 100))
			s.pullAny()
			s.exec(manyRows("second", 100))
			s.pullAny()
			s.exec(c.written)
			s.cleanUp(c.deleted)
			if r := s.pullAny(); r.Imported == 0 || r.Missed.IsZero() != (c.finding == "") {
				t.Errorf("%+v", r)
			}
			s.exec(rows("later") + `update fonte set marca = jsonb_set(marca, '{deletions,since}', '1')`)
			if r := s.pullAny(); r.Imported != 1 || !r.Missed.IsZero() {
				t.Errorf("the next pull: %+v", r)
			}
			s.needs(c.finding)
			if c.finding == "" {
				return
			}
			s.accept()
			s.pullAny()
			s.needs("")
			if about := s.text("select sobre from fonte_decisao"); !strings.Contains(about, c.finding) {
				t.Errorf("the decision is about %q", about)
			}
		})
	}
}

// TestP18_Table_DeletionsCountedLate: the statistics get the deletions only after the poll that missed the rows.
func TestP18_Table_DeletionsCountedLate(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(rows("a"))
	s.pull("a")
	s.exec(skip(100) + rows("z"))
	s.pull("a z")
	s.needs("")
	s.exec("insert into outbox (seq, id) select i, 'lost' from generate_series(2, 101) i")
	s.cleanUp("id = 'lost'")
	s.pull("a z")
	s.needs("100 of its numbers from 2 to 101")
}

func TestP18_Table_TooLateForTime(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.Cursor = "created_at"
	at := func(id, ago string) {
		s.exec(fmt.Sprintf(
			"insert into outbox (id, aggregateid, created_at) values ('%s', '%[1]s', now() - interval '%s')", id, ago))
	}
	at("a", "3 days")
	at("b", "2 hours")
	at("c", "1 hour")
	s.pull("a b c")
	at("d", "62 minutes") // inside the overlap
	at("e", "0")
	s.exec("delete from outbox where id = 'a'")
	s.pull("a b c d e")
	s.pull("a b c d e")
	s.needs("")

	at("late", "20 minutes")
	at("later", "2 days")
	at("f", "0")
	s.pull("a b c d e f")
	if r := s.pull("a b c d e f"); !r.Missed.IsZero() {
		t.Errorf("found twice: %+v", r)
	}
	s.needs("were not read: 2,")
	s.accept()
	s.pull("a b c d e f")
	s.needs("")
}
