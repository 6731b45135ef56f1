package engine

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger/sleep"
)

// A partition counts as finished even if its queue still has effects that wait for a person. No job works on such a
// partition any more, so the code in this file sends those effects once they are unblocked. A runner calls this code
// after each decision, in each sweep, and before a replay ends.

// longestUnblocking limits the time that a sweep or the end of a replay spends on the queues of finished partitions.
const longestUnblocking = 2 * time.Minute

// allReplays can be given to [Engine.sendUnblocked] in place of a replay's id.
const allReplays = ""

const (
	// mayGoOnSQL is the condition that a replay may still send its waiting effects. The enclosing query must give the
	// replay's row the alias "replay".
	mayGoOnSQL = `
		(replay.estado = 'executando'
			-- A partial replay may still send once all its partitions are finished. It loses that right when it is
			-- reverted, or when later applies have done its missing work.
			or (replay.estado = 'parcial' and reprocessamento_situacao(replay) = 'aberto'
				and not exists (select from reprocessamento_particao where execucao_id = replay.id and not concluida)))
		-- The replay has the approval that it needs.
		and reprocessamento_liberado(replay)`

	replayMayGoOnSQL = `select` + mayGoOnSQL + ` from reprocessamento replay where id = @execution`

	blockedReplaysSQL = `
		select replay.id, array(select particao from reprocessamento_particao
			where execucao_id = replay.id and concluida and contadores ? 'Waiting' order by particao) as partitions
		from efeito_espera_execucoes() waiting(id), lateral (
			select id from reprocessamento replay
			where replay.id = waiting.id and @execution in ('', replay.id) and` + mayGoOnSQL + ` offset 0) replay`

	leaseFinishedPartitionSQL = `
		update reprocessamento_particao set epoca = epoca + 1, dono = @host, ocupada_ate = clock_timestamp() + @duration
		where execucao_id = @execution and particao = @partition and concluida
			-- No other runner has a valid lease.
			and (ocupada_ate is null or ocupada_ate < clock_timestamp())
			-- The replay is checked again, because somebody may have stopped it since blockedReplaysSQL returned it.
			and (` + replayMayGoOnSQL + `)
		returning epoca as epoch, posicao_ate as last_position, ultima_posicao as checkpoint, contadores as counters`
)

// blockedReplay names a replay and lists the finished partitions in which effects still wait.
type blockedReplay struct {
	ID         string
	Partitions []int
}

// unblockingRound goes once through the queues of all finished partitions.
type unblockingRound struct {
	*Engine
	deadline time.Time
	// dequeued counts the effects that no longer wait.
	dequeued     int64
	madeProgress bool
	// worthRetrying says that another round may soon be able to send more effects, without any action by a person.
	worthRetrying bool
}

// sendUnblocked goes through the queues of finished partitions, and sends each effect that no longer has to wait. It
// repeats this until a round makes no progress, because sending an effect from one queue may unblock effects in
// another.
func (e *Engine) sendUnblocked(ctx context.Context, execution string, deadline time.Time) (
	dequeued int64, worthRetrying bool, err error,
) {
	for {
		replays, err := db.Collect(ctx, roundtrip.Unprepared(e.pool), pgx.RowToStructByName[blockedReplay],
			blockedReplaysSQL, pgx.StrictNamedArgs{"execution": execution})
		round := &unblockingRound{Engine: e, deadline: deadline}
		for _, blocked := range replays {
			err = errors.Join(err, round.workReplay(ctx, blocked))
		}
		dequeued += round.dequeued
		if err != nil {
			return dequeued, round.worthRetrying, fmt.Errorf("effects that waited for a person: %w", err)
		}
		if !round.madeProgress {
			return dequeued, round.worthRetrying, nil
		}
	}
}

func (u *unblockingRound) workReplay(ctx context.Context, blocked blockedReplay) error {
	stored, err := u.store.Replay(ctx, blocked.ID)
	if err != nil || len(blocked.Partitions) == 0 {
		return err
	}
	if handler, _ := u.opts.Handlers.Get(stored.Handler); handler == nil || len(u.store.Mismatch(stored)) > 0 {
		u.log.Warn("effects wait, and this host cannot send them", "replay", stored.ID, "why", message.LeftToOthers())
		return nil
	}
	run, err := u.newReplayRun(ctx, stored)
	if err != nil {
		return err
	}
	run.Deadline = u.deadline
	run.Holder = stored.ID
	run.steps.afterResume = append(run.steps.afterResume, u.updateEndedReplay)
	unwatch := u.watchForStop(ctx, run)
	defer unwatch()
	for _, partition := range blocked.Partitions {
		if run.Halted() {
			u.worthRetrying = true
			break
		}
		lease, err := db.One[partitionLease](ctx, u.pool, leaseFinishedPartitionSQL, pgx.StrictNamedArgs{
			"execution": stored.ID, "partition": partition, "host": u.host, "duration": u.leaseDuration(),
		})
		if err == nil {
			lease.execution = stored.ID
			lease.partition = partition
			err = u.workQueue(ctx, run, &lease)
			u.releaseLease(ctx, lease)
		}
		if db.IsNoRows(err) || errors.Is(err, record.ErrFenced) {
			u.worthRetrying = true
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (u *unblockingRound) workQueue(ctx context.Context, run *sliceRun, lease *partitionLease) error {
	u.attachQueue(ctx, run, lease, replayHasUnreadSQL)
	run.Queue.Lap = true
	for lease.Counters.Waiting > 0 {
		if run.Halted() {
			u.worthRetrying = true
			return nil
		}
		waitingBefore := lease.Counters.AllEffects().Waiting
		settled, err := u.resumeWaiting(ctx, run, lease)
		u.dequeued += max(0, waitingBefore-lease.Counters.AllEffects().Waiting)
		if err != nil || settled.Blocked != nil {
			// If sending is blocked, the cause is a limit of effects, an emergency stop or a restore. Each of these
			// needs a person, so worthRetrying is not set.
			return err
		}
		if settled.Moved {
			u.madeProgress = true
		} else if run.Queue.Lapped() {
			break
		}
	}
	blocked, err := u.sender.Outlook(ctx, &run.Run)
	if blocked != nil && !blocked.Stuck && (blocked.Closed == nil || opensSoon(blocked.Closed)) {
		u.worthRetrying = true
	}
	return err
}

// opensSoon reports whether a closed provider is healthy and opens within a minute. Such a provider is worth waiting
// for. The effects of any other closed provider are left to a later sweep.
func opensSoon(closed *record.ClosedError) bool {
	return !closed.Failing && time.Until(closed.Until) < time.Minute
}

// watchForStop stops a run once its replay is paused, cancelled or reverted.
func (u *unblockingRound) watchForStop(ctx context.Context, run *sliceRun) (unwatch func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for sleep.For(ctx, u.opts.PollEvery) {
			var mayGoOn bool
			err := u.pool.QueryRow(ctx, replayMayGoOnSQL, pgx.StrictNamedArgs{"execution": run.Execution}).Scan(&mayGoOn)
			if err == nil && !mayGoOn {
				run.Stopped.Store(true)
			}
		}
	})
	return func() {
		cancel()
		watching.Wait()
	}
}

// updateEndedReplay updates the summary of a partial replay. If the summary lists no more missing work, the replay is
// marked as done.
func (u *unblockingRound) updateEndedReplay(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	var newReasons []message.Message
	if blocked := result.settled.Blocked; blocked != nil && blocked.Limited {
		newReasons = append(newReasons, blocked.Why)
	} else if !result.settled.Moved {
		return nil
	}
	if err := amendSummary(ctx, tx, result.run.Execution, newReasons...); err != nil {
		return err
	}
	stored, err := query.ReadReplay(ctx, tx, result.run.Execution)
	if err != nil || stored.State != record.Partial || stored.Summary == nil {
		return err
	}
	if err := u.closeRepairedFailures(ctx, tx, stored, *stored.Summary); err != nil || len(stored.Summary.Missing) > 0 {
		return err
	}
	return u.store.End(ctx, tx, stored, *stored.Summary)
}
