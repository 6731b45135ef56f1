package handler

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// shopSQL has twelve events of type paid, with three keys, between events of another type.
const shopSQL = `
	insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
	select g, 'ev-' || g, case when g % 5 = 0 then 'other' else 'paid' end, g % 3, g, jsonb_build_object('n', g),
		'2026-10-14T12:00:00Z'::timestamptz + g * interval '1 minute'
	from generate_series(1, 15) g;
	create table orders as select g as id, 100 * g as total from generate_series(0, 2) g;
	create table audit (n int);
	create function audited(n int) returns int language sql as 'insert into audit values (n) returning n'`

type shop struct {
	*testing.T
	pool   *pgxpool.Pool
	events []replay.Event
}

func newShop(t *testing.T) *shop {
	t.Helper()
	s := &shop{T: t, pool: pgtest.New(t)}
	s.exec(shopSQL)
	for g := int64(1); g <= 15; g++ {
		if g%5 != 0 {
			s.events = append(s.events, replay.Event{
				Position: g, ID: fmt.Sprint("ev-", g), Type: "paid", OrderID: fmt.Sprint(g % 3), Version: g,
				Payload: fmt.Appendf(nil, `{"n": %d}`, g), OccurredAt: time.Date(2026, 10, 14, 12, int(g), 0, 0, time.UTC),
			})
		}
	}
	return s
}

func (s *shop) exec(sql string) {
	s.Helper()
	if _, err := s.pool.Exec(s.Context(), sql); err != nil {
		s.Fatal(err)
	}
}

func (s *shop) open(sql string, timeout time.Duration) (*Query, error) {
	return NewQuery(sql, []string{"paid"}, timeout, func(context.Context) (*pgxpool.Pool, error) { return s.pool, nil })
}

// inBatches returns the effects of all events as sorted texts, or the error of an event in their place.
func (s *shop) inBatches(ctx context.Context, q *Query, size int) (all []string, err error) {
	for batch := range slices.Chunk(s.events, size) {
		results, err := q.Project(ctx, batch)
		if err != nil {
			return nil, err
		}
		for i, r := range results {
			if r.Err != nil {
				all = append(all, batch[i].ID+" fails")
			}
			for _, w := range r.Effects {
				all = append(all, fmt.Sprintf("%s %s %s", batch[i].ID, w.Kind, w.Content))
			}
		}
	}
	slices.Sort(all)
	return all, nil
}

// TestP3_Query_AnyBatches: the effects are those of the plain query over the whole archive, wherever batches end.
func TestP3_Query_AnyBatches(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(`create view reprise_events as select posicao as position, id, tipo as type, pedido_id as key,
		versao as version, ocorrido_em as time, payload from evento_arquivado where tipo = 'paid'`)
	const head = `select e.id as event_id, 'mail' as kind, `
	for sql, alone := range map[string]bool{
		head + `to_jsonb(o.total + version) as content from reprise_events e join orders o on o.id = e.key::int`: true,
		head + `payload->'n' as content from reprise_events e where time < '2026-10-14T12:08Z'`:                  true,
		`with paid as (select * from reprise_events) ` + head + `to_jsonb(position) as content from paid e
			where version < 4 union all ` + head + `'0' from paid e where version > 11 -- the last`: true,

		head + `to_jsonb(sum(version) over (partition by key order by version)) as content from reprise_events e`:   false,
		head + `to_jsonb((select count(*) from reprise_events where key = e.key)) as content from reprise_events e`: false,
		head + `to_jsonb(version) as content from reprise_events e order by version desc limit 2`:                   false,
		head + `to_jsonb(version) as content from reprise_events e
			where not exists (select from reprise_events later where later.key = e.key and later.version > e.version)`: false,
		`select distinct on (key) id as event_id, 'mail' as kind, to_jsonb(key) as content
			from reprise_events order by key, version`: false,
		`select 'ev-1' as event_id, 'mail' as kind, to_jsonb(count(*)) as content from reprise_events`:                   false,
		`select min(id) as event_id, 'mail' as kind, to_jsonb(count(*)) as content from reprise_events group by key`:     false,
		head + `to_jsonb(b.version) as content from reprise_events e join reprise_events b on b.version = e.version + 3`: false,
		`select 'ev-' || id + 1 as event_id, 'mail' as kind, to_jsonb(total) as content from orders`:                     true,
	} {
		var want []string
		err := s.pool.QueryRow(t.Context(), `select array_agg(concat_ws(' ', event_id, kind, content)) from (`+sql+"\n) q").
			Scan(&want)
		q, refusal := s.open(sql, time.Minute)
		if err != nil || refusal != nil || len(want) == 0 {
			t.Fatalf("%s: %v, %v", sql, err, refusal)
		}
		slices.Sort(want)
		for _, ctx := range []context.Context{t.Context(), FromArchive(t.Context())} {
			for _, size := range []int{1, 5, 12} {
				if got, err := s.inBatches(ctx, q, size); err != nil || !slices.Equal(got, want) {
					t.Errorf("%s\nin batches of %d: %v, %v\nwant %v", sql, size, got, err, want)
				}
			}
		}
		if q.shape.Load().alone != alone {
			t.Errorf("%s\ntakes its events alone: %v", sql, !alone)
		}
	}
}

func TestQuery_Faulty(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	const head = `select id as event_id, 'mail' as kind, `
	for sql, want := range map[string]string{
		`delete from orders returning id`: "only reads",
		`with gone as (delete from orders returning id) ` + head + `'1'::jsonb as content from gone`: "only reads",
		head + `to_jsonb(audited(1)) as content from reprise_events`:                                 "only reads",
		head + `'1'::jsonb as content from orders for update`:                                        "only reads",
		head + `'1'::jsonb as content from reprise_events; delete from orders`:                       "syntax error",
		head + `'1'::jsonb as content from reprise_events where id = $1`:                             "only reads",
		head + `'1'::jsonb as content from reprise_event`:                                            "does not exist",
		head + `'text' as content from reprise_events`:                                               "not JSON",
		head + `payload from reprise_events`:                                                         "event_id, kind, payload",
		head + `payload as content, 1 as parts from reprise_events`:                                  "may have part",
		head + `payload as content from reprise_events, generate_series(1, 2)`:                       "ev-1:mail twice",
		head + `payload as content, 'a' as part from reprise_events, generate_series(1, 2)`:          "ev-1:mail~a twice",
		head + `payload as content from reprise_events, pg_sleep(60)`:                                "longer than 1s",
		`select type as event_id, 'mail' as kind, payload as content from reprise_events`:            "event_id paid, which",
		`select null as event_id, 'mail' as kind, payload as content from reprise_events`:            "event_id null",
		`select max(key) as event_id, 'mail' as kind, '1'::jsonb as content from reprise_events`:     "event_id 2, which",
	} {
		q, err := s.open(sql, time.Second)
		if err == nil {
			_, err = s.inBatches(FromArchive(t.Context()), q, 12)
		}
		if !errors.Is(err, ErrFaultyQuery) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n%v, want %q", sql, err, want)
		}
	}
	var unchanged bool
	err := s.pool.QueryRow(t.Context(), `select count(*) = 3 and not exists (table audit) from orders`).Scan(&unchanged)
	if err != nil || !unchanged {
		t.Errorf("a query has written (%v)", err)
	}
}

// TestQuery_OneEventFails: a value, a kind or a content fails its own event, and no other.
func TestQuery_OneEventFails(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	q, err := s.open(`
		select id as event_id, case when version <> 2 then 'mail' end as kind,
			case when version <> 3 then to_jsonb(12 / (version - 4)) end as content
		from reprise_events where version < 7`, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"ev-1 mail -4", "ev-2 fails", "ev-3 fails", "ev-4 fails", "ev-6 mail 6"}
	if got, err := s.inBatches(FromArchive(t.Context()), q, 12); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
}

// TestQuery_LockedTable: a table under migration is no fault of the query.
func TestQuery_LockedTable(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	q, err := s.open(`select e.id as event_id, 'mail' as kind, to_jsonb(total) as content
		from reprise_events e join orders o on o.id = key::int`, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.inBatches(t.Context(), q, 12); err != nil {
		t.Fatal(err)
	}
	migration, err := s.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = migration.Rollback(t.Context()) }()
	if _, err := migration.Exec(t.Context(), `lock table orders`); err != nil {
		t.Fatal(err)
	}
	if _, err := s.inBatches(t.Context(), q, 12); err == nil || errors.Is(err, ErrFaultyQuery) {
		t.Errorf("error %v", err)
	}
}

// TestQuery_GivenEvent: an event of a test file need not be archived, and hides an archived one with its id.
func TestQuery_GivenEvent(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.events = []replay.Event{{ID: "ev-1", Type: "paid", OrderID: "1", Payload: json.RawMessage(`{"n": 1000}`)}}
	q, err := s.open(`select id as event_id, 'mail' as kind,
		to_jsonb(sum((payload->>'n')::int) over (partition by key)) as content from reprise_events`, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := s.inBatches(t.Context(), q, 1); err != nil || !slices.Equal(got, []string{"ev-1 mail 1024"}) {
		t.Errorf("%v, %v", got, err)
	}
}

// TestQuery_EditsOfOtherBatches: a sum sees all edited events, however few of them a batch has.
func TestQuery_EditsOfOtherBatches(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	for i := range s.events {
		s.events[i].Payload = json.RawMessage(`{"n": 100}`)
	}
	q, err := s.open(`select min(id) as event_id, 'mail' as kind, to_jsonb(sum((payload->>'n')::int)) as content
		from reprise_events`, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	got, err := s.inBatches(q.WithEdits(t.Context(), s.events), q, 5)
	if err != nil || !slices.Equal(got, []string{"ev-1 mail 1200"}) {
		t.Errorf("%v, %v", got, err)
	}
}
