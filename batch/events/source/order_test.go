package source_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/events/source"
)

// threads lists each key's events by version.
func (s *shop) threads() string {
	return s.text(`select string_agg(ids, '; ' order by pedido_id) from (
		select pedido_id, string_agg(id, ' ' order by versao) as ids from evento_arquivado group by 1) t`)
}

func (s *shop) wantThreads(want string) {
	s.t.Helper()
	if got := s.threads(); got != want {
		s.t.Fatalf("archived %q, want %q; rejected %s", got, want,
			s.text(`select string_agg(lugar || ' ' || motivo[1], '; ') from fonte_mensagem`))
	}
}

func (s *shop) retry() source.Report {
	s.t.Helper()
	r, err := s.source().Retry(s.t.Context(), false, nil)
	s.must(err)
	return r
}

// program maps the outbox, and fails where a condition holds.
func (s *shop) program(fails string) {
	s.Mapping = s.file(`program = '''if ` + fails + ` then error("no") else
		{id, tipo: .type, pedido_id: ("order-" + .aggregateid), payload, ocorrido_em: .created_at} end'''`)
}

// TestP18_Reject_HoldsItsKey: all rows have one time, so only the cursor tells their order.
func TestP18_Reject_HoldsItsKey(t *testing.T) {
	t.Parallel()
	for name, mappings := range map[string][2]func(*shop){
		"its key is legible": {
			func(s *shop) { s.Mapping = s.file(`payload.n = { from = "payload.n", as = "number" }`) },
			func(s *shop) { s.Mapping = s.file(`payload.n = { from = "payload.n" }`) },
		},
		"a program fails": {func(s *shop) { s.program(`.id == "paid"`) }, func(s *shop) { s.program("false") }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.exec(`alter table outbox alter created_at set default '2026-10-14 12:00Z', alter payload set default '{"n": 2}';` +
				rows("placed paid shipped other") + `update outbox set payload = '{"n": "x"}' where id = 'paid';
				update outbox set aggregateid = '2' where id = 'other'`)
			mappings[0](s)
			if r := s.pull("placed other"); r.Rejected != 2 || r.Held != 1 {
				t.Errorf("%+v", r)
			}
			s.exec(rows("returned") + "alter table outbox add published boolean default true")
			s.pull("placed other")
			if v, err := s.source().Verify(t.Context(), nil); err != nil || !v.Well() || v.Rejected != 3 {
				t.Errorf("%+v, %v", v, err)
			}
			if r := s.retry(); r.Rejected != 3 || r.Held != 2 {
				t.Errorf("%+v", r)
			}
			mappings[1](s)
			s.accept()
			s.retry()
			s.wantThreads("placed paid shipped returned; other")
			s.needs("")
		})
	}
}

// TestP18_Reject_CorrectedInTheTable: the cursor gives the corrected row its place, and the stale reject is dismissed.
func TestP18_Reject_CorrectedInTheTable(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(rows("placed paid shipped") + "update outbox set type = null where id = 'paid'")
	s.pull("placed")
	s.exec("update outbox set type = 'paid'")
	_, err := s.source().Repair(t.Context(), nil)
	s.must(err)
	s.wantThreads("placed paid")
	if n, err := s.source().Dismiss(t.Context(), nil, "corrected"); err != nil || n != 1 {
		t.Fatalf("dismissed %d: %v", n, err)
	}
	s.retry()
	s.wantThreads("placed paid shipped")
	s.needs("")
}

// TestP18_Reject_ThatHeldNothing: a reject of an earlier release does not pass an event with its own time.
func TestP18_Reject_ThatHeldNothing(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(`alter table outbox alter created_at set default '2026-10-14 12:00Z';` + rows("placed paid"))
	s.program(`.id == "paid"`)
	s.pull("placed")
	s.exec("update fonte_mensagem set retem = false, ordem = 0, passado = 0;" + rows("shipped"))
	s.pull("placed shipped")
	s.program("false")
	s.accept()
	s.retry()
	_, err := s.source().Repair(t.Context(), nil)
	s.must(err)
	s.wantThreads("placed shipped")
}

// TestP18_Table_Restored: a dump of two rows is restored, and gives the ids of the next two again.
func TestP18_Table_Restored(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(rows("1 2 3 4"))
	s.pull("1 2 3 4")
	s.exec("delete from outbox where seq > 2; select setval('outbox_seq_seq', 2);" + rows("3 4 5"))
	s.refused(source.ErrStopped, "another row")
	s.accept()
	s.pull("1 2 3 4")
	if list, err := s.source().Rejects(t.Context(), 1); err != nil || !strings.Contains(list[0].Reason.String(), "id_prefix") {
		t.Fatalf("%+v, %v", list, err)
	}
	s.IDPrefix = "r-"
	s.accept()
	s.retry()
	s.wantThreads("1 2 3 4 r-3 r-4 5")
	s.exec(rows("6"))
	s.pull("1 2 3 4 r-3 r-4 5 6")
	s.wantVerified(6, 0)
	s.needs("")

	s.exec(rows("6")) // The restore does not explain this one.
	if r := s.pull("1 2 3 4 r-3 r-4 5 6"); r.Rejected != 1 {
		t.Errorf("an id that is delivered twice was not rejected: %+v", r)
	}
}

func TestP18_Table_RepeatedHour(t *testing.T) {
	t.Parallel()
	for _, cursor := range []string{"seq", "created_at"} {
		s := newShop(t)
		s.Cursor, s.Zone = cursor, "Europe/Berlin"
		s.exec("alter table outbox alter created_at type timestamp")
		for _, clocks := range []string{"01:50 02:10", "02:30 02:50", "02:05 02:25", "02:45 03:10"} {
			s.exec(`insert into outbox (id, created_at) select c, ('2025-10-26 ' || c)::timestamp
				from unnest(string_to_array('` + clocks + `', ' ')) c`)
			_, err := s.source().Pull(t.Context(), nil)
			s.must(err)
		}
		got := s.text(`select string_agg(to_char(ocorrido_em at time zone 'UTC', 'HH24:MI'), ' ' order by versao) from evento_arquivado`)
		if want := "23:50 00:10 00:30 00:50 01:05 01:25 01:45 02:10"; got != want {
			t.Errorf("by %s: %s, want %s", cursor, got, want)
		}
		if v, err := s.source().Verify(t.Context(), nil); err != nil || !v.Well() || v.Rejected > 0 {
			t.Errorf("by %s: %+v, %v", cursor, v, err)
		}
	}
}

// TestP18_Reject_HoldsOtherSources: the order is paid in one table, shipped in another, and refunded in the first.
func TestP18_Reject_HoldsOtherSources(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("create table other (like outbox including all);" + rows("placed"))
	s.exec(`insert into outbox (id, payload) values ('paid', '{"n": "x"}')`)
	s.exec(`insert into other (id) values ('shipped')`)
	s.exec(rows("refunded"))
	s.Mapping = s.file(`payload.n = { from = "payload.n", as = "number", optional = true }`)
	other := source.New(s.pool, "other", source.Config{Table: "other", Cursor: "seq"}, slog.New(slog.DiscardHandler))
	var g errgroup.Group
	for _, one := range source.Together([]*source.Source{s.source(), other}) {
		g.Go(func() error { _, err := one.Pull(t.Context(), nil); return err })
	}
	s.must(g.Wait())
	s.wantThreads("placed")
	s.Mapping = s.file(`payload.n = { from = "payload.n", optional = true }`)
	s.accept()
	s.retry()
	s.wantThreads("placed paid")
	_, err := other.Retry(t.Context(), false, nil)
	s.must(err)
	s.retry()
	s.wantThreads("placed paid shipped refunded")
}

// TestP18_Table_TimeAgainstCursor: the cursor decides, and the pull says so.
func TestP18_Table_TimeAgainstCursor(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(rows("a b") + "update outbox set created_at = created_at - interval '1 minute' where id = 'b'")
	if r := s.pull("a b"); !strings.Contains(r.Warning.String(), "the row at 2 is older") {
		t.Errorf("%+v", r)
	}
}

// TestP18_Topics_ShareKeys: each order is placed, paid, placed again and paid again; a third source is down.
func TestP18_Topics_ShareKeys(t *testing.T) {
	t.Parallel()
	s, cluster := newTopic(t)
	s.must(cluster.CreateTopic("paid", 3, nil))
	var sources []*source.Source
	for name, c := range map[string]source.Config{
		"placed": {Brokers: s.Brokers, Topic: "t"}, "paid": {Brokers: s.Brokers, Topic: "paid"},
		"down": {Table: "absent", Cursor: "seq"},
	} {
		sources = append(sources, source.New(s.pool, name, c, slog.New(slog.DiscardHandler)))
	}
	producer, at, total := s.producer(), time.Now().Add(-time.Hour), 0
	backfill := 6000 // several batches
	if testing.Short() {
		backfill = 100
	}
	for _, orders := range []int{backfill, 3, 3, 3} {
		var records []*kgo.Record
		for step := range 4 * orders {
			at = at.Add(time.Millisecond)
			records = append(records, &kgo.Record{
				Topic: []string{"t", "paid"}[step%2], Key: fmt.Append(nil, total+step/4), Timestamp: at,
				Value: fmt.Appendf(nil, `{"step":%d}`, step%4+1),
			})
		}
		s.must(producer.ProduceSync(t.Context(), records...).FirstErr())
		total += orders
		var g errgroup.Group
		for _, one := range source.Together(sources) {
			g.Go(func() error {
				if _, err := one.Pull(t.Context(), nil); (err != nil) != (one.Name == "down") {
					return errors.Join(errors.New(one.Name), err)
				}
				return nil
			})
		}
		s.must(g.Wait())
		got := s.text(`select (count(*) filter (where versao = (payload->'step')::int), (select sum(importados) from fonte),
			(select count(*) from fonte_mensagem)) from evento_arquivado`)
		if want := fmt.Sprintf("(%d,%[1]d,0)", 4*total); got != want {
			t.Fatalf("in their places, counted and rejected: %s, want %s", got, want)
		}
	}
}
