package runner_test

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestClock_Differs: a replay that yields between slices continues at once, regardless of the host's clock.
func TestClock_Differs(t *testing.T) {
	t.Parallel()
	for name, by := range map[string]time.Duration{"Ahead": 10 * time.Minute, "Behind": -10 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Engine.Slice = 200 * time.Millisecond
			b.Config.Rate = 40
			b.Archive(batchtest.UpTo(60)...)
			var log bytes.Buffer
			r := b.RunnerLogging(b.Host(), slog.New(slog.NewTextHandler(&log, nil)))
			asked := r.ShiftClock(by)
			// With the host's clock, each slice would wait for the whole difference.
			ctx, cancel := context.WithTimeout(t.Context(), by.Abs()/2)
			defer cancel()
			began := time.Now()
			done, err := r.Replay(ctx, b.Queue(record.Apply, 60), nil)
			if err != nil {
				t.Fatal(err)
			}
			b.WantState(done, record.Done)
			b.WantDelivered(1, batchtest.UpTo(60)...)
			if asked.Load() < 30 {
				t.Errorf("the clock was read %d times: the job engine has another one", asked.Load())
			}
			// A reading of the database's clock is off by up to its round trip, which lies within the replay.
			largestError := time.Since(began)
			_, logged, _ := strings.Cut(log.String(), "host_ahead_by=")
			logged, _, _ = strings.Cut(logged, "\n")
			if ahead, err := time.ParseDuration(logged); err != nil || (ahead-by).Abs() > largestError {
				t.Errorf("the log does not name the difference:\n%s", log.String())
			}
		})
	}
}

// TestClock_FromTheFuture: timestamps from while the database's clock was two hours ahead do not block anything after
// the clock is corrected.
func TestClock_FromTheFuture(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(20)...)
	id := b.Queue(record.Apply, 20)
	b.Exec(`insert into executor (esquema, id, maquina, pid, papel, versao, visto_em) values (9999, 'gone-1', 'gone', 1, 'run', 'test', now() + interval '2 hours')`)
	b.Exec(`update river.river_job set state = 'running', attempt = 1, attempted_by = '{gone-1-0-v9999}', attempted_at = now() + interval '2 hours'`)
	b.Exec(`update reprocessamento set condutor = 'gone-1', condutor_ate = now() + interval '2 hours' where id = $1`,
		id)
	if err := b.Runner().PullBack(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n := batchtest.Scan[int](b, `
		select (select count(*) from executor where visto_em > now() + interval '1 minute')
			+ (select count(*) from river.river_job where
				greatest(attempted_at, scheduled_at) > now() + interval '1 minute')
			+ (select count(*) from reprocessamento where condutor_ate > now() + interval '2 minutes')`); n != 0 {
		t.Errorf("%d rows are from the future still", n)
	}
	// What was to be done in the future is done now.
	b.Exec(`insert into reprocessamento_particao (execucao_id, particao, ultima_posicao, dono, ocupada_ate)
		select $1, n, 0, 'gone-1', now() + interval '2 hours' from generate_series(90, 91) n`, id)
	if err := b.Runner().PullBack(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n := batchtest.Scan[int](b, `select count(*) from reprocessamento_particao where ocupada_ate > now() + interval '2 minutes'`); n != 0 {
		t.Errorf("%d leases are from the future still", n)
	}
	b.Exec(`delete from reprocessamento_particao where execucao_id = $1`, id)
	b.Exec(`update reprocessamento set condutor = null, condutor_ate = null where id = $1`, id)
	b.Exec(`update river.river_job set state = 'scheduled', scheduled_at = now() + interval '2 hours'`)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if _, err := b.Runner().Pass(ctx, nil, 0); err != nil {
		t.Fatal(err)
	}
	b.WantDelivered(1, batchtest.UpTo(20)...)
}

// TestP3_FromTheFuture: a reservation with a time in the future, from a clock that was ahead, reaches its sweep age
// counted from the next sweep.
func TestP3_FromTheFuture(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, dono, ao_falhar, reservada_ate, criado_em, atualizado_em, tentativa_em)
		select $1, $2, $3, 'reservado', 'x', 'gone', 'manter', s + interval '3 seconds', s, s, s from (select now() + interval '2 hours') f(s)`,
		batchtest.Key(1), batchtest.EventID(1), batchtest.Notify)
	if r := b.Sweep(); len(r.Uncertain) != 0 {
		t.Errorf("swept at once: %+v", r)
	}
	b.Until(`select reservada_ate < clock_timestamp() from efeito_aplicado`)
	b.Sweep()
	b.WantEffect(1, "incerto")
	b.WantDelivered(0, 1)
}

// TestClock_SendingHours are the database's: a host whose clock is hours off sends when they are.
func TestClock_SendingHours(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	now := batchtest.Scan[time.Time](b, `select now()`).UTC()
	b.Config.Hours = now.Add(-time.Hour).Format("15:04") + "-" + now.Add(time.Hour).Format("15:04")
	b.Config.Clock = &clock.Clock{Host: func() time.Time { return time.Now().Add(6 * time.Hour) }}
	b.Engine.Clock = b.Config.Clock
	b.WantState(b.Replay(record.Apply, 1), record.Done)
	b.WantDelivered(1, 1)
}
