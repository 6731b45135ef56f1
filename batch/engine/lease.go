package engine

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

// partitionLease is a slice's right to work on a partition. The job queue may start a job again while its first
// execution still runs, so the lease has an epoch as a fencing token. Taking the lease raises the epoch, and every
// write of the slice names it. The write of an outdated slice then matches no row, and its transaction rolls back.
type partitionLease struct {
	execution string
	partition int

	Epoch        int64
	LastPosition int64
	// A partition has one checkpoint for computing states and another for sending effects, each with its own counters.
	// These fields hold the checkpoint and counters of the stage that this slice works on.
	Checkpoint int64
	Counters   record.Counters
}

func (l *partitionLease) hasUnread() bool { return l.Checkpoint < l.LastPosition }

// holdsLeaseSQL selects the partition's row as long as no other slice has taken the lease.
const holdsLeaseSQL = ` execucao_id = @execution and particao = @partition and epoca = @epoch`

// fencedArgs returns the arguments of [holdsLeaseSQL], together with a statement's other arguments.
func (l *partitionLease) fencedArgs(others pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args := pgx.StrictNamedArgs{"execution": l.execution, "partition": l.partition, "epoch": l.Epoch}
	maps.Copy(args, others)
	return args
}

func (e *Engine) leaseDuration() time.Duration { return e.opts.Slice + e.grace }

const leasePartitionSQL = `
	update reprocessamento_particao part
	set epoca = part.epoca + 1, dono = @host, ocupada_ate = clock_timestamp() + @duration
	where part.execucao_id = @execution and part.particao = @partition
		-- The partition has not finished the stage.
		and case when @projects then part.projetada_ate is distinct from part.posicao_ate else not part.concluida end
		-- No other slice has a valid lease.
		and (part.ocupada_ate is null or part.ocupada_ate < clock_timestamp())
	returning part.epoca as epoch, part.posicao_ate as last_position,
		case when @projects then coalesce(part.projetada_ate, part.posicao_de - 1) else part.ultima_posicao end
			as checkpoint,
		case when @projects then part.projecao else part.contadores end as counters`

// leasePartition leases a partition for one slice. It returns false if another slice has the lease. A job works on one
// stage, either computing states or sending effects. The result is also false if the partition has finished that stage.
func (e *Engine) leasePartition(ctx context.Context, a job.SliceArgs) (partitionLease, bool, error) {
	lease, err := db.One[partitionLease](ctx, e.pool, leasePartitionSQL, pgx.StrictNamedArgs{
		"execution": a.Execution, "partition": a.Partition, "projects": a.Stage == record.Projecting,
		"host": e.host, "duration": e.leaseDuration(),
	})
	if db.IsNoRows(err) {
		return lease, false, nil
	}
	if err != nil {
		return lease, false, fmt.Errorf("claim partition %d of %s: %w", a.Partition, a.Execution, err)
	}
	lease.execution = a.Execution
	lease.partition = a.Partition
	return lease, true, nil
}

const releaseLeaseSQL = `update reprocessamento_particao set ocupada_ate = null, dono = null where` + holdsLeaseSQL

// releaseLease lets the next slice lease the partition at once. A failure is harmless, because the lease expires.
func (e *Engine) releaseLease(ctx context.Context, lease partitionLease) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if _, err := e.pool.Exec(ctx, releaseLeaseSQL, lease.fencedArgs(nil)); err != nil {
		e.log.Warn("release partition", "replay", lease.execution, "partition", lease.partition, "error", err)
	}
}
