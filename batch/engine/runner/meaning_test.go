package runner_test

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/ledger"
)

// twoMeanings are two hosts on one database that divide by 100 and by 1000.
func twoMeanings(t *testing.T) (hundred, thousand *batchtest.Bench) {
	b := batchtest.New(t)
	with := func(divisor int64) *batchtest.Bench {
		one, h := *b, commission.New(commission.Options{Divisor: divisor})
		one.Handlers = record.Handlers{h.Name(): h}
		one.Meanings = map[string]record.Meaning{h.Name(): {"commission.divisor": strconv.FormatInt(divisor, 10)}}
		return &one
	}
	return with(100), with(1000)
}

// daemon works the queue until stop.
func daemon(b *batchtest.Bench) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() {
		if err := b.Runner().Daemon(ctx, nil); err != nil {
			b.T.Error(err)
		}
	})
	return func() { cancel(); group.Wait() }
}

// TestP13_Hosts_OtherConfigurationDoesNotWork: a replay waits, with the reason, until a host has its configuration;
// then only that host works it.
func TestP13_Hosts_OtherConfigurationDoesNotWork(t *testing.T) {
	t.Parallel()
	hundred, thousand := twoMeanings(t)
	hundred.Archive(batchtest.UpTo(50)...)
	sim := hundred.Queue(record.Simulate, 50)
	own := thousand.Queue(record.Simulate, 50)
	defer daemon(thousand)()
	hundred.Until(`select estado = 'concluido' from reprocessamento where id = $1`, own)
	hundred.Until(`select espera like '%commission.divisor is 1000 instead of 100%' from reprocessamento where id = $1`,
		sim)

	if _, err := thousand.Runner().Replay(t.Context(), sim, nil); !errors.Is(err, record.ErrNotAllowed) ||
		!strings.Contains(err.Error(), "commission.divisor") {
		t.Errorf("worked in the foreground: %v", err)
	}
	defer daemon(hundred)()
	hundred.Until(`select estado = 'concluido' and espera is null from reprocessamento where id = $1`, sim)
	for id, want := range map[string]int64{sim: 500, own: 50} {
		if n := batchtest.Scan[int64](hundred,
			`select count(*) from reprocessamento_diff where execucao_id = $1 and depois = $2`, id, want); n != 50 {
			t.Errorf("%s: %d of 50 orders at %d", id, n, want)
		}
	}
}

// TestP13_Approve_KeysThatMoved: changed keys must be accepted one by one; the apply keeps the simulation's
// configuration.
func TestP13_Approve_KeysThatMoved(t *testing.T) {
	t.Parallel()
	hundred, thousand := twoMeanings(t)
	hundred.Archive(1)
	sim := hundred.Replay(record.Simulate, 1)
	ctx, moved := t.Context(), thousand.Store()
	p, err := moved.ApprovalPreview(ctx, sim.ID, "")
	if err != nil || len(p.Moved) != 1 ||
		p.Moved[0] != (record.Difference{Key: "commission.divisor", Want: "100", Have: "1000"}) {
		t.Fatalf("%+v %v", p.Moved, err)
	}
	for _, accepted := range [][]string{nil, {"commission.arithmetic"}} {
		if _, err := batchtest.Approve(ctx, moved, sim.ID, "fix", accepted...); !errors.Is(err, record.ErrNotAllowed) ||
			!strings.Contains(err.Error(), "commission.divisor") {
			t.Fatalf("accepted %v: %v", accepted, err)
		}
	}
	if _, err := batchtest.Approve(ctx, moved, sim.ID, "fix", "commission.divisor"); err != nil {
		t.Fatal(err)
	}
	if _, err := thousand.Runner().Replay(ctx, "fix", nil); !errors.Is(err, record.ErrNotAllowed) {
		t.Errorf("worked as it was not simulated: %v", err)
	}
	hundred.WantState(hundred.Run("fix"), record.Done)
	if got := batchtest.Scan[int64](hundred, `select valor_centavos from comissao`); got != 500 {
		t.Errorf("wrote %d", got)
	}
}

// TestP13_Sweep_LeavesWhatOthersMean: an effect of which nothing left is computed again, so only by a host that means
// the same.
func TestP13_Sweep_LeavesWhatOthersMean(t *testing.T) {
	t.Parallel()
	hundred, thousand := twoMeanings(t)
	hundred.Archive(1)
	hundred.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, livre, pode_ter_saido)
		values ($1, $2, $3, 'reservado', $4, 'manter', true, false)`,
		batchtest.Key(1), batchtest.EventID(1), batchtest.Notify, hundred.Queue(record.Apply, 1))
	if report := thousand.Sweep(); report.LeftOver != 1 || report.Waiting.IsZero() {
		t.Errorf("%+v", report)
	}
	hundred.WantDelivered(0, 1)
	if report := hundred.Sweep(); report.Retried != 1 {
		t.Errorf("%+v", report)
	}
	if bodies := hundred.Provider.Bodies(batchtest.Key(1)); len(bodies) != 1 ||
		!strings.Contains(string(bodies[0]), ":500}") {
		t.Errorf("sent %s", bodies)
	}
}

// TestP13_Live_OneMeaningAtATime: of two live consumers with different configurations the second waits until the first
// has ended.
func TestP13_Live_OneMeaningAtATime(t *testing.T) {
	t.Parallel()
	hundred, thousand := twoMeanings(t)
	hundred.Exec(`insert into executor (esquema, id, maquina, pid, papel, versao, significado, iniciado_em, visto_em)
		values (9999, 'other:1:1', 'other', 1, 'live', 'test', $1, clock_timestamp() - interval '1 hour', clock_timestamp() + interval '1 hour')`, hundred.Store().StoredMeanings())
	hundred.Archive(1)
	standsBy := make(chan struct{})
	log := &noting{text: "another live consumer is running with another configuration: this one stands by until it ends", seen: sync.OnceFunc(func() { close(standsBy) })}
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() {
		from := int64(0)
		r := thousand.RunnerLogging(thousand.Host(), slog.New(log))
		if err := r.Live(ctx, thousand.Handlers["comissao"], &from, func(engine.LiveProgress) {}); err != nil {
			t.Error(err)
		}
	})
	defer func() { cancel(); group.Wait() }()
	<-standsBy
	hundred.WantDelivered(0, 1)
	hundred.Exec(`delete from executor where id = 'other:1:1'`)
	hundred.Until(`select count(*) = 1 from comissao where valor_centavos = 50`)
}

// TestP13_Resend_PrefersWhoMeansTheSame: a released effect is left to a runner with the same providers, and sent by
// another one if there is none.
func TestP13_Resend_PrefersWhoMeansTheSame(t *testing.T) {
	t.Parallel()
	hundred, thousand := twoMeanings(t)
	const url = "providers.p.url"
	hundred.Meanings["comissao"][url], thousand.Meanings["comissao"][url] = "here", "elsewhere"
	const up = `insert into executor (esquema, id, maquina, pid, papel, versao, significado, visto_em) values (9999, $1::text, 'other', 1, $1, 'test', $2, clock_timestamp())`
	hundred.Exec(up, "live", hundred.Store().StoredMeanings())
	hundred.Exec(up, "run", hundred.Store().StoredMeanings())
	may := func(allowed, want bool) {
		t.Helper()
		if got, err := thousand.Store().MayActFor(t.Context(), ledger.Live, allowed); err != nil || got != want {
			t.Errorf("%v %v, want %v", got, err, want)
		}
	}
	may(true, false)
	may(false, false)
	thousand.Meanings["comissao"][url] = "here"
	may(true, true) // its content is stored: how this host computes does not matter
	may(false, false)
	thousand.Meanings["comissao"][url] = "elsewhere"
	hundred.Exec(`delete from executor where id = 'run'`)
	may(true, true)
	may(false, false) // the live consumer deals with it
	hundred.Exec(`delete from executor`)
	may(false, true)
}

// TestP13_Schedule_OneMeaningAtATime: two hosts define one schedule differently, say to simulate and to apply. The host
// that started first runs it. The other logs the keys, and takes over when the first has ended.
func TestP13_Schedule_OneMeaningAtATime(t *testing.T) {
	t.Parallel()
	const name, mode = "nightly", "schedule.nightly.mode"
	first := batchtest.New(t)
	second := *first
	first.Meanings = map[string]record.Meaning{record.OfSchedule(name): {mode: "simular"}}
	second.Meanings = map[string]record.Meaning{record.OfSchedule(name): {mode: "aplicar"}}
	first.Exec(`insert into executor (esquema, id, maquina, pid, papel, versao, significado, iniciado_em, visto_em)
		values (9999, 'other:1:1', 'other', 1, 'run', 'test', $1, clock_timestamp() - interval '1 hour', clock_timestamp() + interval '1 hour')`, first.Store().StoredMeanings())
	leaves := make(chan struct{})
	log := &noting{text: "a host that started earlier defines this schedule differently: that host runs it", seen: sync.OnceFunc(func() { close(leaves) })}
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() {
		err := second.RunnerLogging(second.Host(), slog.New(log)).Daemon(ctx, []timetable.Schedule{{
			Name: name, Spec: "@every 1s", Zone: time.UTC,
			Task: func(context.Context, pgx.Tx, time.Time) (schedule.Outcome, error) {
				return schedule.DoneWith(message.Text("ran")), nil
			},
		}})
		if err != nil {
			t.Error(err)
		}
	})
	defer func() { cancel(); group.Wait() }()
	<-leaves
	slots := `select count(*) from agenda_disparo`
	if n := batchtest.Scan[int](first, slots); n != 0 {
		t.Errorf("%d slots were run by the second host", n)
	}
	first.Exec(`delete from executor where id = 'other:1:1'`)
	first.Until(`select exists (select from agenda_disparo where estado = 'concluido')`)
}
