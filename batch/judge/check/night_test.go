package check_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/seedsql"
)

const paid = `{"valorCentavos":10000,"percentual":5}`

// shop has a schedule that checks single days of March 2020, whose first is a Sunday.
type shop struct {
	*batchtest.Bench
	tolerance record.Tolerance
	keep      int
}

func newShop(t *testing.T) *shop {
	t.Helper()
	t.Parallel()
	return &shop{Bench: batchtest.New(t)}
}

func day(n int) time.Time { return time.Date(2020, 3, n, 0, 0, 0, 0, time.UTC) }

// at is the time of an event of the 14th.
func at(position int) time.Time { return day(14).Add(time.Duration(position) * time.Second) }

func (s *shop) must(err error) {
	s.T.Helper()
	if err != nil {
		s.T.Fatal(err)
	}
}

// sell archives an order for each position.
func (s *shop) sell(on int, first, last int64) {
	s.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select p, 'ev-' || p, 'pedido.pago', 'P-' || p, 1, $4::jsonb, $1::timestamptz + p * interval '1 second'
		from generate_series($2::bigint, $3::bigint) p`, day(on), first, last, paid)
}

// consume lets the original consumer process events, as if they had this payload.
func (s *shop) consume(payload string, positions ...int64) {
	c := seedsql.Consumer{
		Pool: s.Pool, Execution: seedsql.Live, Gateway: func(context.Context, string, []byte) error { return nil },
		Policy: seedsql.Policy{batchtest.Notify: {Mode: seedsql.Apply, OnFailure: seedsql.Keep}},
	}
	for _, p := range positions {
		s.must(c.Apply(s.T.Context(), seedsql.Event{
			ID: batchtest.EventID(p), Type: seedsql.OrderPaid, Order: fmt.Sprintf("P-%d", p), Version: 1,
			Payload: []byte(payload),
		}))
	}
}

func (s *shop) checkpoint(position int64) {
	s.Exec(`insert into reprocessamento_checkpoint values ('ao-vivo', $1)
		on conflict (execucao_id) do update set ultima_posicao = excluded.ultima_posicao`, position)
}

func window(from time.Time) record.Scope {
	return record.Scope{From: &from, To: new(from.Add(24 * time.Hour))}
}

// fire runs the task of a slot.
func (s *shop) fire(id string, from time.Time) string {
	s.T.Helper()
	checks := timetable.Checks{Schedule: "nightly", Tolerance: s.tolerance, Keep: s.keep}
	task := batchtest.CheckTask(s.Store(), checks, func(time.Time) record.Request {
		return record.Request{ID: id, Scope: window(from), Partitions: 1}
	})
	s.must(pgx.BeginFunc(s.T.Context(), s.Pool, func(tx pgx.Tx) error {
		_, err := task(s.T.Context(), tx, from)
		return err
	}))
	return id
}

func (s *shop) night(on int) string { return s.Run(s.fire(fmt.Sprint("n", on), day(on))).ID }

func (s *shop) repair(id string) string {
	s.T.Helper()
	r, err := batchtest.Approve(s.T.Context(), s.Store(), id, "")
	s.must(err)
	return s.Run(r.ID).ID
}

func (s *shop) revisit() {
	s.T.Helper()
	s.must(check.Revisit(s.T.Context(), s.Pool, s.Store().Reader, 0))
}

// needs returns what the status says about replays and checks.
func (s *shop) needs() []status.Finding {
	s.T.Helper()
	now, err := status.Read(s.T.Context(), s.Pool, status.Query{})
	s.must(err)
	return slices.DeleteFunc(now.Needs,
		func(f status.Finding) bool { return f.Kind != status.Check && f.Kind != status.Replay })
}

// want compares the state and counts of a verdict, and that the status has one finding exactly if it is open.
func (s *shop) want(id string, state record.VerdictState, counts record.Findings) record.Verdict {
	s.T.Helper()
	r, err := s.Store().Replay(s.T.Context(), id)
	s.must(err)
	if r.Verdict == nil {
		s.T.Fatalf("%s has no verdict: %s %s", id, r.State, r.Error)
	}
	got := r.Verdict.Left
	got.Amount, got.Absolute, got.First, got.Last = "", "", nil, nil
	// These two are no counts.
	got.Objections = nil
	got.RowsAhead = nil
	if r.Verdict.State != state || got != counts {
		s.T.Fatalf("%s is %s with %+v, want %s with %+v", id, r.Verdict.State, got, state, counts)
	}
	found := slices.DeleteFunc(s.needs(), func(f status.Finding) bool { return f.Subject != id })
	if open := state == record.VerdictOpen; len(found) > 1 || open != (len(found) == 1) || open == r.Well() {
		s.T.Fatalf("%s is %s, well: %v, and the status has %v", id, state, r.Well(), found)
	}
	return *r.Verdict
}

// reports queues the reports that need attention, and returns how many there are by now.
func (s *shop) reports() int {
	s.must(s.Store().ReportEnded(s.T.Context(), []record.State{record.Partial, record.Failed}, []string{"folder"}))
	return batchtest.Scan[int](s.Bench, `select count(*) from river.river_job where kind = 'relatar'`)
}
