package source_test

import (
	"errors"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/events/source"
)

func newBills(t *testing.T, cursor string) *shop {
	s := newShop(t)
	s.Config = source.Config{Table: "bills", Cursor: cursor, Rows: mapping.Rows{Type: "bills", ID: "id", Time: "created_at"}}
	s.exec(`create table bills (id serial primary key, amount numeric, body text, created_at timestamptz default now());
		insert into bills (amount) values (1.10), (2.20), (3.30)`)
	return s
}

func TestP18_Ordinary_UpdatesAreNoEvents(t *testing.T) {
	t.Parallel()
	for _, cursor := range []string{"id", "created_at"} {
		t.Run(cursor, func(t *testing.T) {
			t.Parallel()
			s := newBills(t, cursor)
			s.pull("bills-1 bills-2 bills-3")
			s.exec(`update bills set amount = 9, body = 'edited', created_at = now(); insert into bills default values`)
			if r := s.pull("bills-1 bills-2 bills-3 bills-4"); r.Imported != 1 || r.Rejected != 0 {
				t.Errorf("%+v", r)
			}
			s.exec(`delete from bills where id in (2, 4); select nextval('bills_id_seq'); insert into bills default values`)
			s.pull("bills-1 bills-2 bills-3 bills-4 bills-6")
			s.needs("")
			if v, err := s.source().Verify(t.Context(), nil); err != nil || !v.Well() || v.Read != 3 {
				t.Errorf("%+v, %v", v, err)
			}
			const first = `select concat_ws(' ', tipo, pedido_id, versao, payload->>'amount') from evento_arquivado where posicao = 1`
			if got := s.text(first); got != "bills bills-1 1 1.10" {
				t.Errorf("the first event is %s", got)
			}

			o, err := s.source().ImportOptions(t.Context())
			s.must(err)
			o.Files = []string{s.file(s.text(`select string_agg(row_to_json(b)::text, e'\n') from bills b`))}
			_, err = importer.Import(t.Context(), s.pool, o)
			s.must(err)
			s.pull("bills-1 bills-2 bills-3 bills-4 bills-6")

			s.Rows.Type = "invoices"
			s.refused(source.ErrStopped, `rows was "type = bills`)
		})
	}
}

// Columns may have the names by which messages, changes and envelopes are recognised.
func TestOrdinary_NoColumnHasAMeaning(t *testing.T) {
	t.Parallel()
	s := newBills(t, "id")
	s.Rows.Time = "made.at"
	s.exec(`alter table bills add "made.at" timestamptz default now(), add op text default 'd',
		add source jsonb default '{"db": "x"}', add topic text default 't', add partition int default 0,
		add "offset" int default 1, add payload jsonb default '{"id": 9}', add metadata text default 'x',
		add version int default 7, add after jsonb default '{"id": 8}'`)
	s.pull("bills-1 bills-2 bills-3")
	const whole = `select count(*) from bills b join evento_arquivado e on e.id = 'bills-' || b.id and e.payload = to_jsonb(b)`
	if got := s.text(whole); got != "3" {
		t.Errorf("%s payloads are their rows", got)
	}
}

func TestP18_Ordinary_LateRows(t *testing.T) {
	t.Parallel()
	for _, cursor := range []string{"id", "created_at"} {
		t.Run(cursor, func(t *testing.T) {
			t.Parallel()
			s := newBills(t, cursor)
			s.Rows.Time, s.Zone = "day", "UTC"
			s.exec(`alter table bills add day date default current_date; select setval('bills_id_seq', 4); insert into bills default values`)
			s.pull("bills-1 bills-2 bills-3 bills-5")
			s.exec(`insert into bills (id, created_at) values (4, now() - interval '1 minute')`)
			s.pull("bills-1 bills-2 bills-3 bills-5 bills-4")
		})
	}
}

func TestP18_Ordinary_DateAsCursor(t *testing.T) {
	t.Parallel()
	s := newBills(t, "day")
	s.Rows.Time, s.Zone = "day", "America/Lima"
	s.exec(`alter table bills add day date default '2020-03-10'`)
	s.pull("bills-1 bills-2 bills-3")
	s.exec(`insert into bills (day) values ('2020-03-09'), ('2020-03-10'), (null)`)
	s.pull("bills-1 bills-2 bills-3 bills-4 bills-5")
	s.needs("")
	s.exec(`update bills set day = '2020-03-11' where day is null`)
	s.pull("bills-1 bills-2 bills-3 bills-4 bills-5 bills-6")
	if got := s.text(`select (min(ocorrido_em) at time zone 'UTC')::text from evento_arquivado`); got != "2020-03-09 05:00:00" {
		t.Errorf("the first day begins at %s", got)
	}

	log := newBills(t, "day")
	log.Rows = mapping.Rows{}
	log.exec(`alter table bills add day date`)
	if err := log.source().Try(t.Context()); err == nil || !strings.Contains(err.Error(), "must be an integer or a timestamp") {
		t.Errorf("a log of events by its dates: %v", err)
	}
}

func TestOrdinary_IDTwice(t *testing.T) {
	t.Parallel()
	s := newBills(t, "id")
	s.Rows.ID = "body"
	s.exec(`update bills set body = case when id < 3 then 'a' end`)
	if r := s.pull("bills-a"); r.Rejected != 2 {
		t.Errorf("%+v", r)
	}
}

func TestOrdinary_Problems(t *testing.T) {
	t.Parallel()
	whole := mapping.Rows{Type: "bills", ID: "id", Time: "at"}
	for want, c := range map[string]source.Config{
		"rows needs all of":   {Table: "bills", Cursor: "id", Rows: mapping.Rows{Type: "bills"}},
		"excludes format":     {Table: "bills", Cursor: "id", Rows: whole, Mapping: "bills.toml"},
		"rows is for a table": {Brokers: []string{"127.0.0.1:9092"}, Topic: "bills", Rows: whole},
	} {
		if err := errors.Join(c.Problems()...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		}
	}
}
