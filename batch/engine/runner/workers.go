package runner

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime/debug"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/schema"
)

// newClient returns River's client for this process. Queues of replays are added and removed at run time.
func (r *Runner) newClient(ctx context.Context, newJobs jobNews, queues map[string]river.QueueConfig,
) (*river.Client[pgx.Tx], error) {
	place, err := r.queueSchema(ctx)
	if err != nil {
		return nil, err
	}
	workers := river.NewWorkers()
	river.AddWorker(workers, &worker[job.PlanArgs]{runner: r, work: r.plan, timeout: longJob})
	river.AddWorker(workers, &worker[job.SliceArgs]{runner: r, work: r.slice})
	river.AddWorker(workers, &worker[job.StateArgs]{runner: r, work: r.writeState, timeout: longJob})
	river.AddWorker(workers, &worker[job.FinishArgs]{runner: r, work: r.finish, timeout: longJob})
	river.AddWorker(workers, &worker[job.SweepArgs]{runner: r, work: r.sweep, timeout: longJob})
	river.AddWorker(workers, &worker[job.ResendArgs]{runner: r, work: r.resend})
	river.AddWorker(workers, &worker[job.LookUpArgs]{runner: r, work: r.lookUp, timeout: longJob})
	river.AddWorker(workers, &worker[job.ReportArgs]{runner: r, work: r.report, timeout: longJob, retry: reportAgain})
	client, err := river.NewClient(driver{riverpgxv5.New(r.pool), newJobs}, &river.Config{
		// jobqueue.IsAlive reads the host, and the trigger reprise_tarefa_tomada the version.
		ID:     fmt.Sprintf("%.80s-%08x-v%d", r.engine.Host(), rand.Uint32(), schema.Version()),
		Schema: place, Workers: workers, Queues: queues, Logger: warningsOnly(r.log),
		JobTimeout: r.shortJob(),
		// A team's jobs may be in the same tables: see jobs.go.
		FetchOnlyKnownKinds: true, LeaderElectionDisabled: true,
		FetchCooldown: 10 * time.Millisecond, FetchPollInterval: 250 * time.Millisecond,
		PollOnly:    schema.BehindPooler(r.pool),
		RetryPolicy: retrySoon{r.clock}, MaxAttempts: 1000,
		// River schedules by the database's clock. (Its API offers this for tests only.)
		Test:         river.TestConfig{Time: r.clock},
		ErrorHandler: jobErrors{r},
	})
	if err != nil {
		return nil, fmt.Errorf("job engine: %w", err)
	}
	return client, nil
}

// warningsOnly drops River's informational log lines.
func warningsOnly(log *slog.Logger) *slog.Logger {
	return slog.New(atLeastWarn{log.Handler()})
}

type atLeastWarn struct{ slog.Handler }

func (h atLeastWarn) Enabled(ctx context.Context, l slog.Level) bool {
	return l >= slog.LevelWarn && h.Handler.Enabled(ctx, l)
}

// longJob is the time limit of a plan, a finish or a sweep, which read a whole scope.
const longJob = 10 * time.Minute

// worker turns a function into a River worker. (river.WorkFunc has no timeout of its own.)
type worker[T river.JobArgs] struct {
	river.WorkerDefaults[T]
	runner  *Runner
	work    func(context.Context, *river.Job[T]) error
	timeout time.Duration                  // 0: the client's
	retry   func(failed int) time.Duration // nil: the client's
}

// Timeout implements [river.Worker].
func (w *worker[T]) Timeout(*river.Job[T]) time.Duration { return w.timeout }

// NextRetry implements [river.Worker].
func (w *worker[T]) NextRetry(job *river.Job[T]) time.Time {
	if w.retry == nil {
		return time.Time{}
	}
	return time.Now().Add(w.retry(len(job.Errors)))
}

// Work implements [river.Worker].
func (w *worker[T]) Work(ctx context.Context, job *river.Job[T]) (err error) {
	defer func() {
		if p := recover(); p != nil {
			w.runner.log.Error("job panicked",
				"job", job.Kind, "args", string(job.EncodedArgs), "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", p)
		}
		err = w.runner.ended(ctx, job.JobRow, err)
	}()
	return w.work(ctx, job)
}
