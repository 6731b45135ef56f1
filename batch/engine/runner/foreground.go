package runner

import (
	"cmp"
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// holdFor is how long a foreground process keeps its replay without a heartbeat.
const holdFor = 15 * time.Second

// progressEvery spares a small replay the reading of its progress after each of its jobs.
const progressEvery = 200 * time.Millisecond

const (
	isActiveSQL = `select estado in ('enfileirado', 'executando') from reprocessamento where id = $1`
	heldSQL     = `select` + scheduledColumn + heldColumn + ` from reprocessamento r where id = $1`
	holdSQL     = `
		update reprocessamento
		set condutor = $2, condutor_desde = clock_timestamp(), condutor_ate = clock_timestamp() + $3
		where id = $1`
	leasesSQL = `
		select dono, min(atualizado_em) from reprocessamento_particao
		where execucao_id = $1 and ocupada_ate > clock_timestamp() and dono is not null group by dono`
	clearLeasesSQL = `
		update reprocessamento_particao set ocupada_ate = null, dono = null where execucao_id = $1 and not concluida`
	renewSQL = `
		update reprocessamento set condutor_ate = clock_timestamp() + $3 where id = $1 and condutor = $2`
	releaseSQL = `
		update reprocessamento set condutor = null, condutor_ate = null where id = $1 and condutor = $2`
)

// Replay works one replay in the foreground until it ends, is paused, or ctx ends. It regularly passes the progress to
// watch. It returns [record.ErrHeld] if another process works the replay.
func (r *Runner) Replay(ctx context.Context, id string, watch func(record.Progress)) (record.Replay, error) {
	held, err := r.hold(ctx, id)
	if err != nil || held.State == record.Done || held.State == record.Cancelled {
		return held, err
	}
	var lost error
	renewed := time.Now()
	var watched time.Time
	queues := map[string]river.QueueConfig{job.ReplayQueue(id): {
		// Each stage of a small replay is shorter than the usual pause between two fetches.
		MaxWorkers: r.engine.Options().Workers, FetchCooldown: river.FetchCooldownMin,
	}}
	defer r.appear(ctx, "replay")()
	err = r.work(ctx, queues, func(ctx context.Context, end func()) {
		if lost == nil && time.Since(renewed) > holdFor/5 { // a look may follow the end, and must not forget the loss
			lost, renewed = r.renewForeground(ctx, id), time.Now()
		}
		if lost != nil {
			end()
			return
		}
		if time.Since(watched) < min(progressEvery, r.engine.Options().PollEvery/2) && r.isActive(ctx, id) {
			return
		}
		watched = time.Now()
		if err := r.replaceLostJobs(ctx, []string{id}); err != nil && ctx.Err() == nil {
			r.log.Warn("look for lost jobs", "error", err)
		}
		p, err := r.store.Progress(ctx, id)
		if err != nil {
			if ctx.Err() == nil {
				r.log.Warn("progress", "error", err)
			}
			return
		}
		if watch != nil {
			watch(p)
		}
		if p.Replay.State != record.Queued && p.Replay.State != record.Running {
			end()
		}
	})
	r.releaseForeground(ctx, id)
	if err = cmp.Or(lost, err); err != nil {
		return held, err
	}
	err = db.InTx(context.WithoutCancel(ctx), r.pool, func(tx pgx.Tx) (err error) {
		held, err = query.ReadReplay(ctx, tx, id)
		return err
	})
	if err != nil {
		return held, err
	}
	return held, ctx.Err()
}

// isActive is false if the replay could not be read.
func (r *Runner) isActive(ctx context.Context, id string) (is bool) {
	return r.pool.QueryRow(ctx, isActiveSQL, id).Scan(&is) == nil && is
}

// hold reserves a replay for this process.
func (r *Runner) hold(ctx context.Context, id string) (record.Replay, error) {
	var out record.Replay
	err := db.InTx(ctx, r.pool, func(tx pgx.Tx) error {
		now, err := lifecycle.LockReplay(ctx, tx, id)
		if err != nil {
			return err
		}
		if now.State != record.Done && now.State != record.Cancelled {
			if err := r.store.CheckMeaning(now); err != nil {
				return err
			}
		}
		switch now.State {
		case record.Done, record.Cancelled:
			out = now
			return nil
		case record.Paused:
			return message.Refuse(message.IsPaused(id), record.ErrState)
		case record.Partial, record.Failed:
			if now.PlannedAt != nil {
				if err := r.store.ReopenIncomplete(ctx, tx, now); err != nil {
					return err
				}
			}
			to := record.Running
			if now.PlannedAt == nil {
				to = record.Queued
			}
			if err := lifecycle.SetState(ctx, tx, id, to); err != nil {
				return err
			}
		}
		if err := r.refuseHeld(ctx, tx, now); err != nil {
			return err
		}
		if now.Holder != "" && !process.IsDead(now.Holder) {
			return message.Refuse(message.HeldBy(now.Holder, *now.HolderSince), record.ErrHeld)
		}
		if err := r.clearLeases(ctx, tx, id); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, holdSQL, id, r.engine.Host(), holdFor)
		if err != nil {
			return err
		}
		if err := r.store.EnqueueJobs(ctx, tx, now); err != nil {
			return err
		}
		out, err = query.ReadReplay(ctx, tx, id)
		return err
	})
	if err != nil {
		return record.Replay{}, message.Wrap(message.Working(id), err)
	}
	return out, nil
}

// clearLeases frees the partitions of dead processes. It fails if a live process has one.
func (r *Runner) clearLeases(ctx context.Context, tx pgx.Tx, id string) error {
	rows, err := tx.Query(ctx, leasesSQL, id)
	if err != nil {
		return err
	}
	var owner string
	var since time.Time
	_, err = pgx.ForEachRow(rows, []any{&owner, &since}, func() error {
		if process.IsDead(owner) {
			return nil
		}
		return message.Refuse(message.HeldBy(owner, since), record.ErrHeld)
	})
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, clearLeasesSQL, id)
	return err
}

// renewForeground renews the reservation. It returns [record.ErrHeld] if another process has taken the replay over.
func (r *Runner) renewForeground(ctx context.Context, id string) error {
	tag, err := r.pool.Exec(ctx, renewSQL, id, r.engine.Host(), holdFor)
	if err != nil {
		// The reservation may still be valid: the next check decides.
		r.log.Warn("keep the hold on the replay", "replay", id, "error", err)
		return nil
	}
	if tag.RowsAffected() == 0 {
		now, err := r.store.Replay(ctx, id)
		if err != nil {
			r.log.Warn("read the holder of the replay", "replay", id, "error", err)
			return nil // the next check decides
		}
		if now.State != record.Queued && now.State != record.Running {
			return nil // the replay ended, and so did the reservation
		}
		return message.Wrap(message.Working(id), message.Refuse(message.TakenOver(now.Holder), record.ErrHeld))
	}
	return nil
}

// releaseForeground returns the replay to all runners. If it fails, the reservation expires.
func (r *Runner) releaseForeground(ctx context.Context, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	_, err := r.pool.Exec(ctx, releaseSQL, id, r.engine.Host())
	if err != nil {
		r.log.Warn("let go of the replay", "replay", id, "error", err)
	}
}

// refuseHeld refuses a scheduled replay that a runner would not begin either with this code.
func (r *Runner) refuseHeld(ctx context.Context, tx pgx.Tx, one record.Replay) error {
	var scheduled, inDoubt bool
	if err := tx.QueryRow(ctx, heldSQL, one.ID).Scan(&scheduled, &inDoubt); err != nil {
		return err
	}
	if inDoubt {
		return message.Refuse(message.WaitsForCode(one.Handler), record.ErrNotAllowed)
	}
	if !scheduled || one.Mode != record.Apply {
		return nil
	}
	isBehind, err := r.store.HasReplacedCode(ctx, tx, one.Handler)
	if err == nil && isBehind {
		return message.Refuse(message.WaitsForDeploy(machineName(), one.Handler), record.ErrNotAllowed)
	}
	return err
}
