package source_test

import (
	"cmp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/source"
)

const (
	// otherServerSQL changes the server's identifier in the cursor, which has the effect of pg_upgrade on it.
	otherServerSQL = `update fonte set marca = jsonb_set(marca, '{identity}',
		to_jsonb(regexp_replace(marca ->> 'identity', '^\d+', '1')));`

	// copiedSQL gives the table another OID, as a dump does.
	copiedSQL = `create table copied (like outbox including all); insert into copied table outbox;
		alter sequence outbox_seq_seq owned by copied.seq; drop table outbox; alter table copied rename to outbox;`

	olderBackupSQL = `delete from outbox where id = 'c'; select setval('outbox_seq_seq', 2);`
)

// TestP18_Table_OtherServer: the source has read a, b and c when its table moves, and d is written afterwards.
func TestP18_Table_OtherServer(t *testing.T) {
	t.Parallel()
	const (
		fromCursor, fromStart = "goes on from its cursor", "from its start, as history"
		news, history         = "a b c d!", "a b c d"
	)
	for name, c := range map[string]struct {
		table, cursor, before, move string
		stop                        string // what the stop says; "" if there is none
		want                        string
	}{
		"pg_upgrade":                {want: news},
		"pg_upgrade, after a crash": {move: `select setval('outbox_seq_seq', 35);`, want: news},
		"a dump":                    {move: copiedSQL, stop: fromCursor, want: news},
		"a view":                    {table: "renamed", stop: fromCursor, want: news},
		"a time cursor":             {cursor: "created_at", stop: fromCursor, want: news},
		"a time cursor, and a dump": {cursor: "created_at", move: copiedSQL, stop: fromCursor, want: news},
		"a clean-up took the row":   {move: `delete from outbox;`, stop: fromCursor, want: news},
		"nothing is known of the row but its number": {
			move: `update fonte set marca = marca - 'row';`, stop: fromCursor, want: news,
		},
		"no sequence of its own": {
			before: `alter sequence outbox_seq_seq owned by none;
				alter table outbox alter seq set default nextval('outbox_seq_seq'::text);`,
			stop: fromCursor, want: news,
		},
		"an older backup": {
			move: `delete from outbox where id > 'a'; select setval('outbox_seq_seq', 1);`,
			stop: "numbers are back at 2; once accepted, it is read again " + fromStart, want: history,
		},
		"an older backup that has used the cursor's number": {
			move: olderBackupSQL, stop: "another row at 3 than was read there; once accepted, it is read again " + fromStart,
			want: history,
		},
		"a copy that lagged, with its sequence set ahead": {
			move: copiedSQL + olderBackupSQL + `select setval('outbox_seq_seq', 1000);`, stop: fromStart, want: history,
		},
		"a time cursor, and a copy that lagged": {
			cursor: "created_at", move: copiedSQL + `delete from outbox;`, stop: fromStart, want: history,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.Table, s.Cursor, s.FeedLive = cmp.Or(c.table, s.Table), cmp.Or(c.cursor, s.Cursor), true
			if c.table != "" {
				s.exec("create view " + c.table + " as table outbox")
			}
			s.exec(c.before + rows("a b c"))
			s.pull("a b c")
			s.exec(otherServerSQL + c.move)
			s.exec(rows("d"))
			if c.stop != "" {
				s.refused(source.ErrStopped, c.stop)
				s.needs(c.stop)
				s.accept()
			}
			r := s.pull(c.want)
			if told := strings.Contains(r.Warning.String(), "on another server"); told != (c.stop == "") {
				t.Errorf("the pull warns %q", r.Warning)
			}
			s.exec(rows("e"))
			if r := s.pull(c.want + " e!"); !r.Warning.IsZero() {
				t.Errorf("the next pull warns %q", r.Warning)
			}
			s.needs("")
		})
	}
}
