package runner

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/store/job"
)

// pullBackSQL resets timestamps that were written while a clock was ahead: otherwise a job, a lease or a heartbeat from
// the future would stay valid until then. Each bound exceeds any regular value.
const pullBackSQL = `
	with jobs as (
		update ` + jobqueue.Jobs + ` set scheduled_at = clock_timestamp()
		where state in ('available', 'scheduled', 'retryable') and` + jobqueue.IsOwn + `
			and scheduled_at > clock_timestamp() + interval '1 minute'
			and (queue <> '` + job.ReportQueue + `' or scheduled_at > clock_timestamp() + interval '2 hours')
		returning 1
	), running as (
		update ` + jobqueue.Jobs + ` set attempted_at = clock_timestamp()
		where state = 'running' and attempted_at > clock_timestamp() + interval '1 minute' and` + jobqueue.IsOwn + `
		returning 1
	), processes as (
		update executor set visto_em = clock_timestamp()
			where visto_em > clock_timestamp() + interval '1 minute' returning 1
	), holds as (
		update reprocessamento set condutor_ate = clock_timestamp() + interval '1 minute'
		where estado in ('enfileirado', 'executando', 'pausado')
			and condutor_ate > clock_timestamp() + interval '5 minutes' returning 1
	), leases as (
		update reprocessamento_particao set ocupada_ate = clock_timestamp() + interval '1 minute'
		where execucao_id in (select id from reprocessamento where estado in ('enfileirado', 'executando', 'pausado'))
		  and ocupada_ate > clock_timestamp() + interval '30 minutes' returning 1
	)
	select (select count(*) from jobs) + (select count(*) from running) + (select count(*) from processes)
		+ (select count(*) from holds) + (select count(*) from leases)`

// compareClocks reads the database's clock, which decides what is due, and logs a deviation of this host's clock.
func (r *Runner) compareClocks(ctx context.Context, q db.Querier) error {
	ahead, err := r.clock.Read(ctx, q)
	if err != nil {
		return err
	}
	if (ahead - r.aheadBy).Abs() >= clock.Tolerance {
		r.aheadBy = ahead
		r.log.Warn("the clocks of this host and of the database differ; the database's clock decides what is due, so synchronise both by NTP",
			"host_ahead_by", ahead.Round(100*time.Millisecond))
	}
	return nil
}

func (r *Runner) pullBack(ctx context.Context, q db.Querier) error {
	place, err := r.queueSchemaBy(ctx, q)
	if err != nil {
		return err
	}
	var n int64
	if err := q.QueryRow(ctx, jobqueue.In(place, pullBackSQL)).Scan(&n); err != nil {
		return err
	}
	if n > 0 {
		r.log.Warn("jobs, leases or signs of life were from the future: the database's clock was ahead; they count from now on", "rows", n)
	}
	return nil
}
