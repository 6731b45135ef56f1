package source_test

import (
	"log/slog"
	"testing"

	"reprise.dev/reprise/batch/events/source"
)

// TestP18_Prefix_PinnedStays: a source had a prefix from its first event, and gets another after a restore.
func TestP18_Prefix_PinnedStays(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.IDPrefix = "a-"
	s.exec(rows("1 2"))
	s.pull("a-1 a-2")
	s.IDPrefix = "b-"
	s.accept()
	s.exec(rows("2 3"))
	s.pull("a-1 a-2 b-2 a-3")
	s.IDPrefix = "c-"
	s.accept()
	s.exec(rows("2 4"))
	s.pull("a-1 a-2 b-2 a-3 c-2 a-4")
	s.wantVerified(6, 0)
}

// TestP18_Prefix_EditedRow: a row that was edited is no new event, so its effects are not sent again.
func TestP18_Prefix_EditedRow(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(rows("1 2 3"))
	s.pull("1 2 3")
	s.IDPrefix = "r-"
	s.accept()
	s.exec(`update outbox set payload = '{"masked": true}' where id = '1'; update outbox set type = 'x' where id = '2'`)
	if r, err := s.source().Repair(t.Context(), nil); err != nil || r.Imported != 0 || r.Rejected != 2 {
		t.Errorf("%+v, %v", r, err)
	}
	s.retry()
	if got := s.archived(); got != "1 2 3" {
		t.Errorf("a retry has archived an edited row as another event: %s", got)
	}
}

// TestP18_Prefix_OfSecondSource: two tables that count alike would collide for ever.
func TestP18_Prefix_OfSecondSource(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("create table other (like outbox including all); insert into other (id, aggregateid) values ('2', 'x')")
	other := source.New(s.pool, "other", source.Config{Table: "other", Cursor: "seq"}, slog.New(slog.DiscardHandler))
	_, err := other.Pull(t.Context(), nil)
	s.must(err)
	s.exec(rows("1 2"))
	s.pull("2 1")
	s.IDPrefix = "s-"
	s.accept()
	s.retry()
	s.exec(rows("3"))
	s.pull("2 1 s-2 s-3")
}
