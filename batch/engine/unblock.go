package engine

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/roundtrip"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/sleep"
)

// A partition ends when its remaining effects wait for a person. No job works it then: after a decision, in each sweep
// and before its replay ends, a runner looks at its queue again.

// unblockFor bounds that work in a sweep and at the end of a replay.
const unblockFor = 2 * time.Minute

const (
	// A live consumer's role sweeps too, but leaves replays to the runners.
	worksReplaysSQL = `select has_any_column_privilege('reprocessamento', 'update')`
	// mayGoOn selects a replay r that nobody and nothing has stopped.
	mayGoOn = ` (r.estado = 'executando' or r.estado = 'parcial' and reprocessamento_situacao(r) = 'aberto'
		and not exists (select from reprocessamento_particao where execucao_id = r.id and not concluida))
		and reprocessamento_liberado(r)`
	mayGoOnSQL = `select` + mayGoOn + ` from reprocessamento r where id = $1`
	blockedSQL = `
		select r.id, array(select particao from reprocessamento_particao
			where execucao_id = r.id and concluida and contadores ? 'Waiting' order by particao) as partitions
		from efeito_espera_execucoes() x(id), lateral (
			select id from reprocessamento r where r.id = x.id and $1 in ('', r.id) and` + mayGoOn + ` offset 0) r`
	claimDoneSQL = `
		update reprocessamento_particao set epoca = epoca + 1, dono = $3, ocupada_ate = clock_timestamp() + $4
		where execucao_id = $1 and particao = $2 and concluida
			and (ocupada_ate is null or ocupada_ate < clock_timestamp())
			and (` + mayGoOnSQL + `)
		returning epoca as epoch, posicao_ate as last, ultima_posicao as position, contadores as counters`
)

type blockedReplay struct {
	ID         string
	Partitions []int
}

// unblocking is one look at the queues of partitions that are done.
type unblocking struct {
	*Engine
	deadline time.Time
	settled  int64
	moved    bool // in this lap
	more     bool // something may go on without a person
}

// unblock sends what no longer has to wait, of one replay or with "" of all. more: it is worth calling again soon.
func (e *Engine) unblock(ctx context.Context, only string, deadline time.Time) (settled int64, more bool, err error) {
	u := &unblocking{Engine: e, deadline: deadline, moved: true}
	for u.moved && err == nil {
		var replays []blockedReplay
		replays, err = db.Collect(ctx, roundtrip.Unprepared(e.pool), pgx.RowToStructByName[blockedReplay],
			blockedSQL, only)
		u.moved, u.more = false, false
		for _, b := range replays {
			err = errors.Join(err, u.workReplay(ctx, b))
		}
	}
	if err != nil {
		err = fmt.Errorf("effects that waited for a person: %w", err)
	}
	return u.settled, u.more, err
}

func (u *unblocking) workReplay(ctx context.Context, b blockedReplay) error {
	rep, err := u.store.Replay(ctx, b.ID)
	if err != nil || len(b.Partitions) == 0 {
		return err
	}
	if h, _ := u.handlers.Get(rep.Handler); h == nil || len(u.store.Mismatch(rep)) > 0 {
		u.log.Warn("effects wait, and this host cannot send them", "replay", rep.ID, "why", message.LeftToOthers())
		return nil
	}
	r, err := u.runOf(ctx, rep)
	if err != nil {
		return err
	}
	r.Deadline, r.Holder = u.deadline, rep.ID
	r.resumed = append(r.resumed, u.amendEnded)
	defer u.watchEnded(ctx, r)()
	for _, partition := range b.Partitions {
		if r.Halted() {
			u.more = true
			break
		}
		c, err := db.One[claim](ctx, u.pool, claimDoneSQL, rep.ID, partition, u.host, u.opts.Slice+u.grace)
		if err == nil {
			c.execution, c.partition = rep.ID, partition
			err = u.workQueue(ctx, r, &c)
			u.release(ctx, c)
		}
		if db.IsNoRows(err) || errors.Is(err, replay.ErrFenced) {
			u.more = true
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (u *unblocking) workQueue(ctx context.Context, r *run, c *claim) error {
	u.openQueue(ctx, r, c, unreadPartitionSQL)
	r.Queue.Lap = true
	for again := true; again && c.Counters.Waiting > 0; {
		if r.Halted() {
			u.more = true
			return nil
		}
		before := c.Counters.AllEffects().Waiting
		settled, err := u.resume(ctx, r, c)
		u.settled += max(0, before-c.Counters.AllEffects().Waiting)
		if err != nil || settled.Blocked != nil { // a limit or a restore needs a person
			return err
		}
		u.moved, again = u.moved || settled.Moved, settled.Moved || !r.Queue.Lapped()
	}
	block, err := u.sender.Outlook(ctx, &r.Run)
	u.more = u.more || block != nil && !block.Stuck && (block.Closed == nil || endsSoon(block.Closed))
	return err
}

// endsSoon reports whether a provider is worth waiting for; else the sweeps come back to it.
func endsSoon(c *replay.ClosedError) bool { return !c.Failing && time.Until(c.Until) < time.Minute }

// watchEnded stops a run once its replay is paused, cancelled or reverted.
func (u *unblocking) watchEnded(ctx context.Context, r *run) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for sleep.For(ctx, u.opts.PollEvery) {
			var may bool
			if err := u.pool.QueryRow(ctx, mayGoOnSQL, r.Execution).Scan(&may); err == nil && !may {
				r.Stopped.Store(true)
			}
		}
	})
	return func() { cancel(); watching.Wait() }
}

// amendEnded brings the summary of an ended replay up to date, and makes it done if nothing is missing any more.
func (u *unblocking) amendEnded(ctx context.Context, tx pgx.Tx, w worked) error {
	var reasons []message.Message
	if b := w.settled.Blocked; b != nil && b.Limited {
		reasons = append(reasons, b.Why)
	} else if !w.settled.Moved {
		return nil
	}
	if err := u.amendSummary(ctx, tx, w.run.Execution, reasons...); err != nil {
		return err
	}
	r, err := query.ReadReplay(ctx, tx, w.run.Execution)
	if err != nil || r.State != replay.Partial || r.Summary == nil {
		return err
	}
	if err := u.closeRepaired(ctx, tx, r, *r.Summary); err != nil || len(r.Summary.Missing) > 0 {
		return err
	}
	return u.store.End(ctx, tx, r, *r.Summary)
}
