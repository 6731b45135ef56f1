package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// scheduledColumn is true for a replay that a slot has queued, and that has not begun.
const scheduledColumn = ` agenda is not null and planejado_em is null as scheduled,`

// heldColumn is true for an apply of a schedule that must not begin: nobody has looked at what the new code would send.
const heldColumn = `
	modo = 'aplicar' and agenda is not null and planejado_em is null and` + query.Doubted + ` as held`

const activeSQL = `
	select id, prioridade as priority, coalesce(espera, '') <> '' as waits, manipulador as handler,
		significado as meaning, experimento as experiment,` + scheduledColumn + heldColumn + `
	from reprocessamento r
	where estado in ('enfileirado', 'executando') and (condutor is null or condutor_ate < clock_timestamp())
	order by prioridade, criado_em`

// followQueues subscribes to the queues of workable replays: those of the most urgent priority that is not merely
// waiting, and the waiting ones. Replays of one priority run side by side.
func (r *Runner) followQueues(ctx context.Context) error {
	if err := r.adopt(ctx); err != nil {
		return err
	}
	type active struct {
		ID         string
		Priority   int
		Waits      bool
		Held       bool
		Scheduled  bool
		Handler    string
		Meaning    record.Meaning
		Experiment []byte
	}
	replays, err := db.Collect(ctx, r.pool, pgx.RowToStructByName[active], activeSQL)
	if err != nil {
		return fmt.Errorf("active replays: %w", err)
	}
	want := map[string]bool{}
	urgent := 0
	for _, a := range replays {
		if a.Held {
			if err := r.store.WaitFor(ctx, a.ID, message.WaitsForCode(a.Handler)); err != nil {
				return err
			}
			continue
		}
		one := record.Replay{ID: a.ID, Handler: a.Handler, Meaning: a.Meaning, Experiment: a.Experiment}
		if a.Scheduled && r.deploys.MissedDeploy(a.Handler) && len(r.store.Mismatch(one)) == 0 {
			if err := r.store.WaitFor(ctx, a.ID, message.WaitsForDeploy(machineName(), a.Handler)); err != nil {
				return err
			}
			continue
		}
		if urgent == 0 && !a.Waits {
			urgent = a.Priority
		}
		if warning := r.store.UnknownMeaning(one); warning != nil {
			if _, said := r.othersSaid.LoadOrStore(a.ID, true); !said {
				r.log.Warn(warning.Error())
			}
		}
		fits := len(r.store.Mismatch(one)) == 0
		want[a.ID] = fits && (urgent == 0 || a.Priority <= urgent)
		if !fits {
			if err := r.leaveToOthers(ctx, a.ID); err != nil {
				return err
			}
		}
	}
	if err := r.replaceLostJobs(ctx, slices.Collect(maps.Keys(want))); err != nil {
		return err
	}
	for id, yes := range want {
		if _, ok := r.queues[id]; ok || !yes {
			continue
		}
		queue := job.ReplayQueue(id)
		if err := r.client.Queues().Add(queue, river.QueueConfig{MaxWorkers: r.engine.Options().Workers}); err != nil {
			return fmt.Errorf("join queue of %s: %w", id, err)
		}
		if err := r.store.FoundHost(ctx, id); err != nil {
			return err
		}
		r.queues[id] = queue
	}
	for id := range r.queues {
		if r.leaving[id] || !want[id] {
			if err := r.leave(ctx, id); err != nil {
				return err
			}
		}
	}
	return nil
}

// leaveToOthers logs once why this process does not work a replay, and stores the reason with the replay if no other
// process works it.
func (r *Runner) leaveToOthers(ctx context.Context, id string) error {
	one, err := r.store.Replay(ctx, id)
	if err != nil {
		return err
	}
	if _, said := r.othersSaid.LoadOrStore(id, true); !said {
		r.log.Warn("this host leaves the replay to others: its configuration is not the one that the replay was queued with",
			"replay", id, "differs", message.Join(query.OtherValues(r.store.Mismatch(one))))
	}
	return r.store.WaitForHost(ctx, one)
}

// replaceLostJobs re-queues replays whose jobs were lost.
func (r *Runner) replaceLostJobs(ctx context.Context, ids []string) error {
	replaced, err := r.store.ReplaceLostJobs(ctx, ids)
	for _, id := range replaced {
		r.log.Warn("the jobs of the replay were gone from the queue; they are handed out again", "replay", id)
	}
	return err
}

// leave stops the slices of a replay after their calls in flight, and then leaves its queue. If that takes long, the
// next call completes it, so that a hanging provider does not block other replays.
func (r *Runner) leave(ctx context.Context, id string) error {
	r.leaving[id] = true
	r.engine.Halt(id)
	soon, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	if err := r.client.Queues().Remove(soon, r.queues[id]); err != nil {
		if soon.Err() != nil && ctx.Err() == nil {
			return nil
		}
		return fmt.Errorf("leave queue of %s: %w", id, err)
	}
	delete(r.leaving, id)
	delete(r.queues, id)
	return nil
}

const orphansSQL = `
	select id from reprocessamento
	where estado in ('enfileirado', 'executando') and condutor is not null and condutor_ate < clock_timestamp()`

const releaseOrphanSQL = `
	update reprocessamento set condutor = null, condutor_ate = null
	where id = $1 and condutor is not null and condutor_ate < clock_timestamp()`

// adopt takes over replays whose foreground process died.
func (r *Runner) adopt(ctx context.Context) error {
	ids, err := db.Collect(ctx, r.pool, pgx.RowTo[string], orphansSQL)
	if err != nil {
		return fmt.Errorf("abandoned replays: %w", err)
	}
	for _, id := range ids {
		err := pgx.BeginFunc(ctx, r.pool, func(tx pgx.Tx) error {
			orphan, err := lifecycle.LockReplay(ctx, tx, id)
			if err != nil {
				return err
			}
			tag, err := tx.Exec(ctx, releaseOrphanSQL, id)
			if err != nil || tag.RowsAffected() == 0 {
				return err
			}
			r.log.Warn("the process that worked the replay is gone; taking it over", "replay", id)
			return r.store.EnqueueJobs(ctx, tx, orphan)
		})
		if err != nil {
			return fmt.Errorf("take over %s: %w", id, err)
		}
	}
	return nil
}
