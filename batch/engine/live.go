package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// LiveProgress is the progress of a live consumer.
type LiveProgress struct {
	Position int64
	Counters replay.Counters
	Waiting  message.Message
}

// startLiveSQL inserts the missing rows of a live consumer: its checkpoint, unless another program has left one, and
// the row that one process at a time claims.
const startLiveSQL = `
	with inicio as (
		insert into reprocessamento_checkpoint (execucao_id, ultima_posicao)
		values ($1, coalesce($2, (select max(posicao) from evento_arquivado), 0))
		on conflict (execucao_id) do nothing
	), situacao as (
		insert into ao_vivo (execucao_id) values ($1) on conflict (execucao_id) do nothing
	)
	insert into reprocessamento_particao (execucao_id, particao, ultima_posicao) values ($1, 0, 0)
	on conflict (execucao_id, particao) do nothing`

// Follower is the live consumer of one handler. It works a slice at a time.
type Follower struct {
	engine  *Engine
	handler replay.Handler
	retired *[]string // kinds of effect that were sent, and have no rule; a pointer keeps the type comparable
	looked  int64     // only history lies between the gap behind the checkpoint and this position
	said    bool      // skipped history was logged
	shown   string    // the last progress with effects that wait

	page  int64     // the next page of old gaps lies before this position
	paged time.Time // when the last page was found empty
}

// Follow returns a live consumer. Without a checkpoint it starts after from, or at the end of the archive if from is
// nil. It refuses to start at the end if that skips events which the handler seems to owe under a former name.
func (e *Engine) Follow(ctx context.Context, handler replay.Handler, from *int64) (*Follower, error) {
	former, skips, err := e.store.FormerConsumer(ctx, handler)
	switch {
	case err != nil:
		return nil, err
	case skips && from == nil:
		return nil, message.Refuse(former, replay.ErrNotAllowed)
	case !former.IsZero():
		e.log.Warn("a handler may have been renamed", "why", former)
	}
	if _, err := e.pool.Exec(ctx, startLiveSQL, replay.LiveCheckpoint(handler.Name()), from); err != nil {
		return nil, fmt.Errorf("live consumer: %w", err)
	}
	retired, err := e.sender.Retired(ctx, handler.Name())
	if err != nil {
		return nil, fmt.Errorf("live consumer: %w", err)
	}
	for _, kind := range retired {
		e.log.Warn("a kind of effect may have been renamed", "why", message.KindGone(kind))
	}
	return &Follower{engine: e, handler: handler, retired: &retired, page: replay.MaxPosition}, nil
}

// The position comes from the checkpoint, which other programs write too. A lease that ends too late was written while
// the clock was ahead, and is ignored.
const claimLiveSQL = `
	update reprocessamento_particao p
	set epoca = p.epoca + 1, dono = $2, ocupada_ate = clock_timestamp() + $3, ultima_posicao = c.ultima_posicao
	from reprocessamento_checkpoint c
	where p.execucao_id = $1 and p.particao = 0 and c.execucao_id = $1
		and (p.ocupada_ate is null or p.ocupada_ate < clock_timestamp()
			or p.ocupada_ate > clock_timestamp() + interval '30 minutes')
	returning p.epoca as epoch, p.ultima_posicao as position, p.ultima_posicao as last, p.contadores as counters`

// Slice follows the archive for one slice; more reports that more events are ready.
func (f *Follower) Slice(ctx context.Context, watch func(LiveProgress)) (more bool, err error) {
	e := f.engine
	execution := replay.LiveCheckpoint(f.handler.Name())
	c, err := db.One[claim](ctx, e.pool, claimLiveSQL, execution, e.host, e.opts.Slice+e.grace)
	if db.IsNoRows(err) {
		return false, nil // another live consumer has the claim
	}
	if err != nil {
		return false, fmt.Errorf("claim the live checkpoint: %w", err)
	}
	c.execution = execution
	defer func() { e.release(ctx, c) }()
	var waiting message.Message
	var queued *send.Blocked
	r, err := f.load(ctx, &c)
	if err == nil {
		more, waiting, err = f.work(ctx, r, &c, watch)
	}
	if err == nil && waiting.IsZero() {
		queued, err = e.sender.Outlook(ctx, &r.Run)
	}
	if errors.Is(err, replay.ErrFenced) {
		return false, nil // another live consumer took over
	}
	if errors.Is(err, state.ErrAltered) {
		return true, nil // the next slice reads the table again
	}
	if err != nil {
		waiting = message.Retry(message.Of(err))
	}
	current := !more && waiting.IsZero() // effects in the queue have an age of their own
	if queued != nil {
		waiting = queued.Why
		if news := fmt.Sprint(c.Position, c.Counters.Waiting, waiting); news != f.shown && watch != nil {
			f.shown = news
			watch(LiveProgress{Position: c.Position, Counters: c.Counters, Waiting: waiting})
		}
	}
	ending, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	text, coded := waiting.Columns()
	_, unsaid := e.pool.Exec(ending, liveSeenSQL, execution, current, text, coded)
	return more, cmp.Or(err, unsaid)
}

// liveSeenSQL tells the status how a slice ended. $2: nothing is left to do; $3, $4: the reason for waiting.
const liveSeenSQL = `
	update ao_vivo set visto_em = clock_timestamp(), espera = $3::text, espera_msg = $4::jsonb,
		em_dia_em = case when $2::boolean then clock_timestamp() else least(em_dia_em, clock_timestamp()) end
	where execucao_id = $1`

func (f *Follower) load(ctx context.Context, c *claim) (*run, error) {
	e := f.engine
	table, err := e.store.Table(ctx, f.handler)
	if err != nil {
		return nil, err
	}
	r := &run{Run: send.Run{
		Target: write.Target{
			Execution: ledger.Live, Mode: replay.Apply, Handler: f.handler, Table: table,
			Events: projection.NewReader(f.handler, table), Rules: e.rules, Reached: c.Position,
		},
		Holder: ledger.Live, Live: true, Retired: *f.retired,
		Deadline: time.Now().Add(e.opts.Slice), Stopped: new(atomic.Bool), Stopping: e.stopping,
	}}
	r.steps = e.liveSteps(r)
	e.openQueue(ctx, r, c, unreadArchiveSQL)
	return r, nil
}

// work processes one chunk of late events. Then new events and waiting effects take turns until the slice is over.
func (f *Follower) work(
	ctx context.Context, r *run, c *claim, watch func(LiveProgress),
) (more bool, waiting message.Message, err error) {
	e := f.engine
	settle := func(chunk []projection.Event) (settled bool, err error) {
		block, err := f.workFree(ctx, r, c, chunk)
		if err != nil {
			return false, err
		}
		if block != nil {
			waiting = block.Why
		}
		if watch != nil {
			watch(LiveProgress{Position: c.Position, Counters: c.Counters, Waiting: waiting})
		}
		return block == nil, nil
	}
	late, err := f.readLate(ctx, r, *c)
	if len(late) > 0 {
		more, err = settle(late)
		r.Deadline = time.Now().Add(e.opts.Slice)
	}
	if err != nil {
		return false, waiting, err
	}
	limit := r.firstChunk
	for !r.Halted() {
		resumed, err := e.resume(ctx, r, c)
		if err != nil {
			return false, waiting, err
		}
		if resumed.Blocked != nil {
			return false, resumed.Blocked.Why, nil
		}
		if resumed.Moved && watch != nil {
			watch(LiveProgress{Position: c.Position, Counters: c.Counters})
		}
		began := time.Now()
		chunk, bytes, last, err := f.read(ctx, r, c.Position, limit)
		if err != nil {
			return false, waiting, err
		}
		if last == c.Position && (resumed.Moved || resumed.Cut) {
			continue
		}
		if last == c.Position {
			return more || r.Halted(), waiting, nil
		}
		c.Last = last
		if settled, err := settle(chunk); !settled {
			return false, waiting, err
		}
		limit = e.nextChunk(len(chunk), bytes, time.Since(began))
	}
	return true, waiting, nil
}

// workFree writes the states of a chunk batch by batch, and then sends their effects. It stops before an event whose
// row is busy: the events of the live consumer keep their order.
func (f *Follower) workFree(ctx context.Context, r *run, c *claim, chunk []projection.Event) (*send.Blocked, error) {
	e := f.engine
	if r.Table == nil {
		return e.workChunk(ctx, r, c, chunk, true)
	}
	// The results were encoded for the columns as they were. The database would round them for narrower ones.
	if err := r.Table.CheckUnaltered(ctx, e.pool); err != nil {
		return nil, err
	}
	var busy *send.Blocked
	written := 0
	for busy == nil && written < len(chunk) {
		n, keys, err := e.writer.FollowFree(ctx, &r.Target, chunk[written:])
		if err != nil {
			return nil, err
		}
		written += n
		if len(keys) > 0 {
			busy = &send.Blocked{Why: message.RowsBusy(r.Table.Name, keys)}
		}
	}
	failpoint.Hit(failpoint.AfterState)
	if written == 0 {
		return busy, nil
	}
	c.Last = max(c.Position, chunk[written-1].Position) // late events lie behind the checkpoint
	block, err := e.workChunk(ctx, r, c, chunk[:written], true)
	return cmp.Or(block, busy), err
}

// read reads the next events, up to the first missing position that may still appear. The live consumer must not pass
// an event that a slower transaction is about to commit, or that its source has not appended yet.
func (f *Follower) read(ctx context.Context, r *run, after int64, limit int) (chunk []projection.Event, bytes int,
	last int64, err error,
) {
	e := f.engine
	var writers []string
	for round := 0; ; round++ {
		chunk, bytes, err = f.next(ctx, r, after, replay.MaxPosition, limit)
		if err != nil || len(chunk) == 0 {
			return nil, 0, after, err
		}
		gap, err := e.firstMissing(ctx, chunk, after)
		if err != nil {
			return nil, 0, after, err
		}
		if gap == len(chunk) {
			break
		}
		// When all transactions that were open at the first sight of the gap have ended, the missing positions stay
		// missing.
		if writers, err = e.writers(ctx, writers); err != nil {
			return nil, 0, after, err
		}
		if len(writers) == 0 {
			// Read again: the events of those transactions are visible now.
			if chunk, bytes, err = f.next(ctx, r, after, chunk[len(chunk)-1].Position, limit); err != nil {
				return nil, 0, after, err
			}
			break
		}
		if gap > 0 {
			chunk = chunk[:gap]
			break
		}
		if time.Duration(round)*200*time.Millisecond > e.opts.GapWait {
			e.log.Warn("passing a gap that an open transaction may still fill; its events are processed when they come",
				"after", after)
			break
		}
		select {
		case <-e.stopping:
			return nil, 0, after, nil
		case <-time.After(200 * time.Millisecond):
		}
	}
	chunk = chunk[:passable(chunk, after)]
	if len(chunk) == 0 {
		return nil, 0, after, nil
	}
	return chunk, bytes, chunk[len(chunk)-1].Position, nil
}

// next reads the next events up to last. If all of them are history behind a gap, it searches further for new events.
func (f *Follower) next(ctx context.Context, r *run, after, last int64, limit int) (chunk []projection.Event, bytes int,
	err error,
) {
	skipped := false
	for from := after; !r.Halted(); {
		chunk, bytes, _, err = r.Events.ReadChunk(ctx, f.engine.pool, replay.Scope{}, from, last, limit)
		if err != nil || len(chunk) == 0 {
			return nil, 0, err
		}
		f.passHistory(chunk)
		if from == after && chunk[0].Position == after+1 || slices.ContainsFunc(chunk, isNews) {
			if !skipped {
				return chunk, bytes, nil
			}
			// New events may have been committed late among the skipped history.
			skipped, f.looked, from = false, 0, after
			continue
		}
		from, limit = chunk[len(chunk)-1].Position, f.engine.opts.Chunk
		if f.looked > from {
			skipped, from = true, f.looked
		}
		f.looked = from
	}
	return nil, 0, nil
}

func isNews(p projection.Event) bool { return !p.History }

// passHistory drops the results of events that were imported as history.
func (f *Follower) passHistory(chunk []projection.Event) {
	for i := range chunk {
		p := &chunk[i]
		if !p.History {
			continue
		}
		p.Fate, p.Effects, p.Reason, p.Differs = projection.Passed, nil, message.Message{}, false
		if !f.said {
			f.said = true
			f.engine.log.Info("passing over events that were imported as history; a replay processes them", "from",
				p.Position)
		}
	}
}

// passable returns how many events the checkpoint may pass. History behind a gap does not show that the source is past
// the gap.
func passable(chunk []projection.Event, after int64) int {
	n := len(chunk)
	for n > 0 && chunk[n-1].History {
		n--
	}
	if n > 0 {
		after = chunk[n-1].Position
	}
	return n + firstGap(chunk[n:], after)
}

// firstGap returns the index of the first event that does not directly follow its predecessor.
func firstGap(chunk []projection.Event, after int64) int {
	for i := range chunk {
		if chunk[i].Position != after+1 {
			return i
		}
		after = chunk[i].Position
	}
	return len(chunk)
}
