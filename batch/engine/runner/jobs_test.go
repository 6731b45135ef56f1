package runner_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/ledger"
)

// belonging is a job and its subject: both are stored, or neither.
type belonging struct {
	job, table, when string // the job's kind, and the row that it belongs to
	fact             string // counts the stored rows of the subject
	bring            func(*batchtest.Bench) error
	after            func(*batchtest.Bench)
}

var belongings = map[string]belonging{
	"queue": {
		"planejar", "reprocessamento", "true", `select count(*) from reprocessamento`,
		func(b *batchtest.Bench) error {
			_, err := b.Store().Queue(context.Background(),
				record.Request{ID: "r", Mode: record.Apply, Scope: batchtest.Positions(1, 20), Partitions: 1})
			return err
		},
		func(b *batchtest.Bench) {
			wantAllOf(b, b.QueueWith(record.Request{ID: "r", Mode: record.Apply, Scope: batchtest.Positions(1, 20)}))
		},
	},
	"plan": {
		"fatiar", "reprocessamento_particao", "true",
		`select count(*) from reprocessamento where planejado_em is not null`,
		workUntilAJobFails, func(b *batchtest.Bench) { wantAllOf(b, "r") },
	},
	"project": {
		"gravar", "reprocessamento_particao", "new.projetada_ate = new.posicao_ate",
		`select count(*) from reprocessamento_particao where projetada_ate = posicao_ate`,
		workUntilAJobFails, func(b *batchtest.Bench) { wantAllOf(b, "r") },
	},
	"work": {
		"concluir", "reprocessamento_particao", "new.concluida",
		`select count(*) from reprocessamento_particao where concluida`,
		workUntilAJobFails, func(b *batchtest.Bench) { wantAllOf(b, "r") },
	},
	"decide": {
		"reenviar", "efeito_revisao", "true", `select count(*) from efeito_revisao`,
		decideToResend,
		func(b *batchtest.Bench) {
			if err := decideToResend(b); err != nil {
				b.T.Fatal(err)
			}
			if _, err := b.Runner().Pass(context.Background(), nil, 0); err != nil {
				b.T.Fatal(err)
			}
			b.WantDelivered(1, 1)
		},
	},
	"schedule": {
		"varrer", "agenda_disparo", "true", `select count(*) from agenda_disparo where estado = 'executando'`,
		fireASweep, func(*batchtest.Bench) {},
	},
}

// TestP8_Job_StoredWithItsReplay: if either of them cannot be stored, the other is not.
func TestP8_Job_StoredWithItsReplay(t *testing.T) {
	t.Parallel()
	for name, to := range belongings {
		for what, refuse := range map[string]string{
			"no row": fmt.Sprintf(`create constraint trigger refuse after insert or update on %s
				deferrable initially deferred for each row when (%s) execute function refuse()`, to.table, to.when),
			"no job": fmt.Sprintf(`create trigger refuse before insert on river.river_job for each row when (new.kind = '%s') execute function refuse()`, to.job),
		} {
			t.Run(name+"/"+what, func(t *testing.T) {
				t.Parallel()
				b := batchtest.New(t)
				b.Archive(batchtest.UpTo(20)...)
				if name == "decide" {
					b.Provider.Script(batchtest.Key(1), faultprovider.Drop)
					b.Replay(record.Apply, 1)
				} else if name != "queue" {
					b.QueueWith(record.Request{
						ID: "r", Mode: record.Apply, Scope: batchtest.Positions(1, 20),
						Partitions: 1,
					})
				}
				jobs := func() int {
					return batchtest.Scan[int](b, `select count(*) from river.river_job where kind = $1`, to.job)
				}
				before := jobs()
				b.Exec(`create function refuse() returns trigger language plpgsql as $$ begin raise exception 'refused'; end $$`)
				b.Exec(refuse)
				if err := to.bring(b); err == nil {
					t.Error("it was brought about")
				}
				if n := jobs(); n != before {
					t.Errorf("%d jobs of kind %s, without what they belong to", n-before, to.job)
				}
				if n := batchtest.Scan[int](b, to.fact); n != 0 {
					t.Errorf("%d rows on record, without their job", n)
				}
				b.Exec(`drop function refuse cascade`)
				to.after(b)
			})
		}
	}
}

func wantAllOf(b *batchtest.Bench, id string) {
	b.T.Helper()
	b.WantState(b.Run(id), record.Done)
	b.WantDelivered(1, batchtest.UpTo(20)...)
}

// workUntilAJobFails works the replay until a job of it failed, and returns how.
func workUntilAJobFails(b *batchtest.Bench) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var failed string
	_, err := b.Runner().Replay(ctx, "r", func(record.Progress) {
		failed = batchtest.Scan[string](b,
			`select coalesce(string_agg(errors::text, '; '), '') from river.river_job where errors is not null`)
		if failed != "" {
			cancel()
		}
	})
	if failed == "" {
		return nil
	}
	return errors.Join(errors.New(failed), err)
}

func decideToResend(b *batchtest.Bench) error {
	ctx, books := context.Background(), b.Books()
	e, found, err := books.UncertainByKey(ctx, batchtest.Key(1))
	if err != nil || !found {
		b.T.Fatal(found, err)
	}
	_, err = b.Store().Decide(ctx, books,
		ledger.Decision{Key: batchtest.Key(1), Verdict: ledger.Resend, Note: "seller says no", Seen: e.Version, Force: true})
	return err
}

// fireASweep lets a slot come due that was not yet on record.
func fireASweep(b *batchtest.Bench) error {
	ctx, host := context.Background(), b.Runner()
	s := timetable.Schedule{Name: "sweep", Spec: "@every 1m", Zone: time.UTC, Task: b.Store().SweepSchedule("sweep")}
	now := time.Now()
	if err := host.FireDue(ctx, s, now); err != nil {
		return err
	}
	if err := host.FireDue(ctx, s, now.Add(90*time.Second)); err != nil {
		return err
	}
	if failed := batchtest.Scan[string](b,
		`select coalesce(string_agg(detalhe, '; '), '') from agenda_disparo where estado = 'falhou'`); failed != "" {
		return errors.New(failed)
	}
	return nil
}

// TestJob_Unique: concurrent requests for the same work insert one job.
func TestJob_Unique(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{}, ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Minute})
	b.Ledger.SweepAge = 2 * time.Minute
	const events, parts, each = 20_000, 4, 500 // enough for two writers of the state; few of them have an effect
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, case when g % $2 = 0 then 'pedido.pago' else 'pedido.criado' end, 'P-' || g, 1,
			'{"valorCentavos":10000,"percentual":5}', '2026-10-14'
		from generate_series(1, $1::bigint) g`, events, each)
	request := record.Request{ID: "r", Mode: record.Apply, Scope: batchtest.Positions(1, events), Partitions: parts}
	store := b.Store()
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			if _, err := store.Queue(context.Background(), request); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if n := batchtest.Scan[int](b, `select count(*) from river.river_job`); n != 1 {
		t.Errorf("%d jobs after queueing one replay eight times at once", n)
	}
	// While the first effects are in flight, every writer of the state comes to its end and hands out what follows.
	gate := make(chan struct{})
	var once sync.Once
	open := func() { once.Do(func() { close(gate) }) }
	defer open()
	b.Provider.OnRequest(func(string) { <-gate })
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	r, err := b.Runner().Replay(ctx, "r", func(record.Progress) {
		if batchtest.Scan[int](b, `select count(*) from river.river_job where kind = 'gravar' and state = 'completed'`) == 2 {
			open()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	b.WantState(r, record.Done)
	const jobsSQL = `select count(*) from river.river_job where kind = $1 and coalesce(args->>'etapa', '') = $2`
	for _, want := range []struct {
		kind, stage string
		n           int
	}{
		{"planejar", "", 2},
		{"fatiar", string(record.Projecting), parts},
		{"gravar", "", 2},
		{"fatiar", string(record.Working), parts},
		{"concluir", "", 1},
	} {
		if n := batchtest.Scan[int](b, jobsSQL, want.kind, want.stage); n != want.n {
			t.Errorf("%d jobs %s %s, want %d", n, want.kind, want.stage, want.n)
		}
	}
	for p := int64(each); p <= events; p += each {
		b.WantDelivered(1, p)
	}
}
