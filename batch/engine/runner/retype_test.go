package runner_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/ledger"
)

// retype gives every column of text another type, so that each prepared statement that returns one is refused the next
// time, on every connection.
func retype(b *batchtest.Bench) {
	b.T.Helper()
	type column struct{ Table, Name, To string }
	var columns []column
	err := b.Pool.QueryRow(context.Background(), `
		select jsonb_agg(jsonb_build_object('table', table_name, 'name', column_name,
			'to', case data_type when 'text' then 'varchar' else 'text' end))
		from information_schema.columns where table_schema = 'public' and table_name <> 'reprise_migracao'
			and data_type in ('text', 'character varying')`).Scan(&columns)
	if err != nil {
		b.T.Error(err)
		return
	}
	changed := 0
	for _, c := range columns {
		sql := fmt.Sprintf(`alter table %s alter column %s type %s`, c.Table, c.Name, c.To)
		var refused *pgconn.PgError
		for errors.As(tryExec(b, sql), &refused) && refused.Code == pgerrcode.DeadlockDetected {
			refused = nil
		}
		switch {
		case refused == nil:
			changed++
		case refused.Code != pgerrcode.FeatureNotSupported: // a trigger names it
			b.T.Errorf("%s: %v", sql, refused)
		}
	}
	if changed < 20 {
		b.T.Errorf("%d columns changed their type", changed)
	}
}

func tryExec(b *batchtest.Bench, sql string) error {
	_, err := b.Pool.Exec(context.Background(), sql)
	return err
}

// retypeAt changes the types when the provider has got so many requests.
func retypeAt(b *batchtest.Bench, requests ...int64) {
	var seen atomic.Int64
	b.Provider.OnRequest(func(string) {
		n := seen.Add(1)
		for _, at := range requests {
			if n == at {
				retype(b)
			}
		}
	})
}

// wantNothingLost: each effect was sent once, at its first attempt.
func wantNothingLost(b *batchtest.Bench, events int64) {
	b.T.Helper()
	b.WantDelivered(1, batchtest.UpTo(events)...)
	if n := batchtest.Scan[int64](b, `select count(*) from efeito_aplicado where estado <> 'concluido' or tentativas <> 1`); n != 0 {
		b.T.Error(n, "effects are not done at their first attempt")
	}
	if n := batchtest.Scan[int64](b, `select count(*) from agenda_disparo where estado = 'falhou'`); n != 0 {
		b.T.Error(n, "slots failed")
	}
}

// TestP8_TypesChange_WhileRunning: running processes continue after the types of columns change.
func TestP8_TypesChange_WhileRunning(t *testing.T) {
	t.Parallel()
	const events = 120
	changes := []int64{15, 40, 80}
	for name, work := range map[string]func(*batchtest.Bench){
		"foreground": func(b *batchtest.Bench) {
			b.WantState(b.Run(b.Queue(record.Apply, events)), record.Done)
		},
		"one pass": func(b *batchtest.Bench) {
			b.Queue(record.Apply, events)
			report, err := b.Runner().Pass(context.Background(), nil, 0)
			if err != nil || len(report.Replays) != 1 {
				b.T.Fatalf("%+v %v", report, err)
			}
			b.WantState(report.Replays[0], record.Done)
		},
		"daemon": func(b *batchtest.Bench) {
			id := b.Queue(record.Apply, events)
			aside(b, func(ctx context.Context, host *runner.Runner) error {
				return host.Daemon(ctx, []timetable.Schedule{{
					Name: "sweep", Spec: "@every 1s", Zone: time.UTC,
					Task: b.Store().SweepSchedule("sweep"),
				}})
			}, `select exists (select from reprocessamento where id = $1 and estado = 'concluido') and (select count(*) > 2 from agenda_disparo where estado = 'concluido')`, id)
		},
		"live": func(b *batchtest.Bench) {
			aside(b, func(ctx context.Context, host *runner.Runner) error {
				from := int64(0)
				return host.Live(ctx, b.Handlers["comissao"], &from, nil)
			}, `select exists (select from reprocessamento_checkpoint where execucao_id = 'ao-vivo' and ultima_posicao = $1)`, events)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.NewWith(t, faultprovider.Options{},
				ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Minute})
			b.Ledger = ledger.Options{} // to change the types takes longer than the bench's calls do
			b.Config.Concurrency = 2
			b.Engine.Chunk, b.Engine.Workers = 100, 2
			b.Archive(batchtest.UpTo(events)...)
			retypeAt(b, changes...)
			work(b)
			wantNothingLost(b, events)
			if n := batchtest.Scan[int](b,
				`select coalesce(max(cardinality(errors)), 0) from river.river_job`); n > len(changes) {
				t.Errorf("a job failed %d times for %d changes", n, len(changes))
			}
		})
	}
}

// aside runs a host beside the test until a condition of the database holds, and wants it to end without an error.
func aside(b *batchtest.Bench, run func(context.Context, *runner.Runner) error, until string, args ...any) {
	b.T.Helper()
	ctx, stop := context.WithCancel(context.Background())
	var host sync.WaitGroup
	host.Go(func() {
		if err := run(ctx, b.Runner()); err != nil && !errors.Is(err, context.Canceled) {
			b.T.Error(err)
		}
	})
	defer host.Wait()
	defer stop()
	b.Until(until, args...)
}

// TestTypesChange_DashboardReadsOn: a read that was refused succeeds at the next try, on the same connection.
func TestTypesChange_DashboardReadsOn(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(10)...)
	id := b.Queue(record.Simulate, 10)
	b.Run(id)
	st, books, ctx := b.Store(), b.Books(), context.Background()
	reads := map[string]func() (any, error){
		"replays":   func() (any, error) { return st.Replays(ctx, query.Replays{Limit: 10, Text: "o"}) },
		"replay":    func() (any, error) { r, err := st.Replay(ctx, id); return r, err },
		"progress":  func() (any, error) { p, err := st.Progress(ctx, id); return p.Replay, err },
		"diff":      func() (any, error) { return st.Diff(ctx, record.DiffQuery{Execution: id, Limit: 10}) },
		"totals":    func() (any, error) { return st.DiffTotals(ctx, id) },
		"failures":  func() (any, error) { return st.Failures(ctx, id, nil, 10) },
		"event":     func() (any, error) { return st.Event(ctx, "ev-1") },
		"history":   func() (any, error) { return batchtest.History(ctx, st, "P-1") },
		"hosts":     func() (any, error) { return st.Hosts(ctx) },
		"firings":   func() (any, error) { return st.Firings(ctx, 10, nil) },
		"uncertain": func() (any, error) { return books.Uncertain(ctx, ledger.UncertainQuery{}) },
		"decisions": func() (any, error) { return books.Decisions(ctx, batchtest.Key(1)) },
		"occurred":  func() (any, error) { return books.Occurrences(ctx, batchtest.Key(1)) },
	}
	before := map[string]any{}
	for name, read := range reads {
		for range 2 {
			v, err := read()
			if err != nil {
				t.Fatal(name, err)
			}
			before[name] = v
		}
	}
	retype(b)
	for name, read := range reads {
		after, err := read()
		if err != nil {
			t.Logf("%s: %v", name, err)
			after, err = read()
		}
		if err != nil || !reflect.DeepEqual(after, before[name]) {
			t.Errorf("%s: %v, was %v; %v", name, after, before[name], err)
		}
	}
}
