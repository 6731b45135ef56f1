package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store/job"
)

// OnceReport is the result of one pass.
type OnceReport struct {
	Sweep   send.SweepReport
	Replays []record.Replay // ended by this pass
	Waiting []record.Replay // wait for something outside this pass, or were not reached
	TimeUp  bool            // the pass reached its time limit

	Interrupted bool // the database was restored: nothing is sent

	Slots []record.Firing // fired by this pass, or found missed

	Sources []source.Report `json:",omitempty"`
}

const (
	holdProcessesSQL = `lock table executor in share row exclusive mode`
	otherPassSQL     = `
		select id, iniciado_em from executor
		where papel = $1 and id <> $2 and visto_em > clock_timestamp() - interval '30 seconds' and reprise_atual(esquema)
		order by iniciado_em`
)

// TakePass reserves the database for the pass of this process; [Runner.Pass] follows. It returns [record.ErrHeld]
// during another pass. Of two concurrent callers, one sees the other.
func (r *Runner) TakePass(ctx context.Context) error {
	err := db.InTx(ctx, r.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, holdProcessesSQL); err != nil {
			return err
		}
		rows, err := roundtrip.Unprepared(tx).Query(ctx, otherPassSQL, passRole, r.engine.Host())
		if err != nil {
			return err
		}
		var id string
		var since time.Time
		_, err = pgx.ForEachRow(rows, []any{&id, &since}, func() error {
			if process.IsDead(id) {
				return nil
			}
			return message.Refuse(message.OtherPass(id, since), record.ErrHeld)
		})
		if err != nil {
			return err
		}
		return r.signOn(ctx, tx, passRole)
	})
	r.hasTakenPass = err == nil
	return err
}

// nothingQueuedSQL counts a replay without jobs too, because a runner replaces lost jobs. $1: the common queues.
const nothingQueuedSQL = `
	select not exists (select from reprocessamento where estado in ('enfileirado', 'executando'))
		and not exists (select from ` + jobqueue.Jobs + ` job
			where job.queue = any($1) and` + jobqueue.IsOpen + ` and` + jobqueue.IsOwn + `)`

// lookAround subscribes to the queues of replays, and reports whether this pass has nothing left to work. Until the job
// engine runs, all that is queued counts as work.
func (r *Runner) lookAround(ctx context.Context) (idle bool, err error) {
	if r.client == nil {
		queues := slices.Collect(maps.Keys(r.commonQueues()))
		return r.askJobs(ctx, nothingQueuedSQL, queues)
	}
	if err := r.followQueues(ctx); err != nil {
		return false, err
	}
	return r.idle(ctx)
}

const (
	workableSQL = `
		select id, estado = 'enfileirado' and modo = 'aplicar' as unplanned,
			manipulador as handler, significado as meaning, experimento as experiment,` + scheduledColumn + heldColumn + `
		from reprocessamento r
		where estado in ('enfileirado', 'executando') and (condutor is null or condutor_ate < clock_timestamp())`
	// Jobs with some consecutive failures, postponed re-sends and unsent reports are left to the next pass.
	workableJobSQL = `
		select exists (select from ` + jobqueue.Jobs + ` job
			where job.queue = any($1) and` + jobqueue.IsOpen + ` and coalesce(cardinality(job.errors), 0) < 5
			and` + jobqueue.IsOwn + `
			and (job.kind <> 'reenviar' or coalesce((job.metadata->>'snoozes')::int, 0) < 3)
			and (job.queue <> '` + job.ReportQueue + `' or job.state in ('available', 'running')))`
)

// Running jobs of this process still have to write their results, even if their replay has ended.
const runningHereSQL = `
	select exists (select from ` + jobqueue.Jobs + ` job where job.state = 'running'
		and starts_with(job.attempted_by[array_upper(job.attempted_by, 1)], left($1, 80) || '-'))`

// idle reports whether everything left waits: for a retry, for sending hours, or for positions that another apply
// holds.
func (r *Runner) idle(ctx context.Context) (bool, error) {
	if running, err := r.askJobs(ctx, runningHereSQL, r.engine.Host()); err != nil || running {
		return false, err
	}
	type workable struct {
		ID         string
		Unplanned  bool // an apply
		Held       bool
		Scheduled  bool
		Handler    string
		Meaning    record.Meaning
		Experiment []byte
	}
	replays, err := db.Collect(ctx, r.pool, pgx.RowToStructByName[workable], workableSQL)
	if err != nil {
		return false, err
	}
	queues := []string{job.ControlQueue}
	if r.reports != nil {
		queues = append(queues, job.ReportQueue)
	}
	var applies []string // not planned yet
	for _, w := range replays {
		one := record.Replay{Handler: w.Handler, Meaning: w.Meaning, Experiment: w.Experiment}
		switch {
		case len(r.store.Mismatch(one)) > 0: // for other hosts
		case w.Held, w.Scheduled && r.deploys.MissedDeploy(w.Handler), r.engine.ClosedByRule(w.ID):
		case w.Unplanned:
			applies = append(applies, w.ID)
		default:
			queues = append(queues, job.ReplayQueue(w.ID))
		}
	}
	if busy, err := r.isWorkable(ctx, queues...); err != nil || busy {
		return false, err
	}
	for _, id := range applies {
		one, err := r.store.Replay(ctx, id)
		if err != nil {
			return false, err
		}
		others, err := r.store.Holders(ctx, one)
		if err != nil {
			return false, err
		}
		if len(others) > 0 {
			continue // the positions are held by an apply outside this pass
		}
		if busy, err := r.isWorkable(ctx, job.ReplayQueue(id)); err != nil || busy {
			return false, err
		}
	}
	return true, nil
}

func (r *Runner) isWorkable(ctx context.Context, queues ...string) (yes bool, err error) {
	return r.askJobs(ctx, workableJobSQL, queues)
}

func reportOnce(ctx context.Context, q db.Querier, began time.Time, report *OnceReport) error {
	all, err := query.EndedSince(ctx, q, began)
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	for _, one := range all {
		if one.FinishedAt != nil {
			report.Replays = append(report.Replays, one)
		} else {
			report.Waiting = append(report.Waiting, one)
		}
	}
	return nil
}
