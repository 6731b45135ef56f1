package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/failpoint"
)

// Whether run $1 has events to read, while its partition $2 works those up to position $3.
const (
	unreadPartitionSQL = `
		select exists (select from reprocessamento_particao
			where execucao_id = $1 and posicao_ate > case when particao = $2 then $3 else ultima_posicao end)`
	unreadArchiveSQL = `
		select exists (select from reprocessamento_particao
			where execucao_id = $1 and particao = $2 and (select max(posicao) from evento_arquivado) > $3)`
)

// openQueue gives a run the queue of the partition that it has claimed.
func (e *Engine) openQueue(ctx context.Context, r *run, c *claim, unreadSQL string) {
	r.Queue = &send.Queue{
		Checkpoint: c.execution, Partition: c.partition, Counted: &c.Counters, Turn: e.opts.Slice / 4,
		Unread: func(ctx context.Context) (unread bool) {
			// After an error the run keeps to its chunk, whose next statement reports it.
			return e.pool.QueryRow(ctx, unreadSQL, c.execution, c.partition, r.readTo).Scan(&unread) == nil && unread
		},
		Landed: func() {
			if r.ends {
				e.refreshSummary(ctx, r.Execution)
			}
		},
	}
}

const resumedSQL = `
	update reprocessamento_particao set contadores = $4, ocupada_ate = clock_timestamp() + $5,
		atualizado_em = case when contadores = $4 then atualizado_em else clock_timestamp() end
	where execucao_id = $1 and particao = $2 and epoca = $3`

// resume gives the effects in a partition's queue one turn, and records the result.
func (e *Engine) resume(ctx context.Context, r *run, c *claim) (send.Settled, error) {
	if r.readTo = c.Position; c.Counters.Waiting == 0 || r.Halted() {
		return send.Settled{}, nil
	}
	settled, err := e.sender.Resume(ctx, &r.Run)
	if err != nil || settled.Empty() {
		return settled, err
	}
	counters := c.Counters.Plus(settled.Counters())
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.grace)
	defer cancel()
	err = db.InTx(ctx, e.pool, func(tx pgx.Tx) error {
		if r.Queue.Lap { // its summary may change, and everybody locks a replay before its partitions
			if _, err := store.LockReplay(ctx, tx, c.execution); err != nil {
				return err
			}
		}
		tag, err := tx.Exec(ctx, resumedSQL, c.execution, c.partition, c.Epoch, db.JSON(counters), e.opts.Slice+e.grace)
		if err != nil {
			return fmt.Errorf("count the effects that waited: %w", err)
		}
		if tag.RowsAffected() == 0 {
			return replay.ErrFenced
		}
		if err := record(ctx, tx, r.resumed, worked{run: r, claim: *c, settled: &settled}); err != nil {
			return err
		}
		failpoint.Hit(failpoint.BeforeWaited)
		return store.MoveCheckpoint(ctx, tx, c.execution)
	})
	if err == nil {
		c.Counters = counters
	}
	return settled, err
}

// A slice that has got on looks at its queue a few more times before it frees its worker for a second.
const (
	lingerLooks = 4
	lingerPause = 60 * time.Millisecond
)

// drain works the queue of a partition that has read all. The partition is done when what is left needs a person.
func (e *Engine) drain(ctx context.Context, r *run, c *claim, moved bool) (SliceEnd, error) {
	for idle := 0; !r.Halted(); idle++ {
		before := c.Counters
		settled, err := e.resume(ctx, r, c)
		if err != nil || settled.Blocked != nil {
			return e.interrupt(ctx, r, settled.Blocked, err)
		}
		if c.Counters.Waiting < before.Waiting {
			if err := e.gotOn(ctx, r, before, c.Counters); err != nil {
				return SliceWait, err
			}
		}
		if settled.Cut && r.Queue.Unread(ctx) {
			break // another partition may need the worker
		}
		if c.Counters.Waiting > 0 && (settled.Moved || settled.Cut) {
			idle, moved = 0, true
			continue
		}
		block, err := e.sender.Outlook(ctx, &r.Run)
		if block != nil && block.Rest > 0 {
			e.rests.Store(r.Holder, block.Rest)
		}
		switch {
		case err != nil:
			return SliceWait, err
		case block == nil || block.Stuck:
			return e.endPartition(ctx, *c)
		case block.Closed != nil:
			// Neither the replay nor a pass ends while other providers may have work.
			block.Follows = r.Queue.Unread(ctx)
			return e.interrupt(ctx, r, block, nil)
		case !moved || idle >= lingerLooks || block.Rest > lingerLooks*lingerPause:
			return e.interrupt(ctx, r, block, nil)
		}
		sleep.For(ctx, lingerPause)
	}
	return SliceYield, nil
}

// longestRest keeps a job below the five seconds from which River leaves it to its scheduler.
const longestRest = 4 * time.Second

// Rest returns how long a partition should wait after a slice that ended with [SliceWait]: a second, or longer if none
// of its effects is due by then.
func (e *Engine) Rest(a store.SliceArgs) time.Duration {
	stored, _ := e.rests.LoadAndDelete(holderOf(a))
	rest, _ := stored.(time.Duration)
	return min(max(rest, time.Second), longestRest)
}

func holderOf(a store.SliceArgs) string { return fmt.Sprintf("%s/%d", a.Execution, a.Partition) }

func (e *Engine) endPartition(ctx context.Context, c claim) (SliceEnd, error) {
	c.Counters.InHand = nil
	err := db.InTx(ctx, e.pool, func(tx pgx.Tx) error {
		if err := e.advance(ctx, tx, c, checkpointSQL, store.OpenWorkSQL, true); err != nil {
			return err
		}
		return store.MoveCheckpoint(ctx, tx, c.execution)
	})
	if err != nil {
		return SliceWait, err
	}
	return sliceDone, nil
}
