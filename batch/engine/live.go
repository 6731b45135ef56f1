package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// LiveProgress is the progress of a live consumer.
type LiveProgress struct {
	Position int64
	Counters record.Counters
	Waiting  message.Message
}

// Follower is the live consumer of one handler. It works a slice at a time.
type Follower struct {
	engine  *Engine
	handler replay.Handler
	// retiredKinds are the kinds of effect that the consumer used to send, and that no longer have a rule. The field is
	// a pointer because Follower is a public type that must stay comparable, and a Go slice is not comparable.
	retiredKinds *[]string
	// onlyHistoryUpTo remembers how far an earlier search for new events got. Between the checkpoint and this position,
	// that search found nothing but history, so the next search can skip the range.
	onlyHistoryUpTo  int64
	hasLoggedHistory bool
	// lastQueueReport keeps the same report about waiting effects from being repeated after each slice.
	lastQueueReport string

	// These fields are the cursor of the search for late events in old gaps.
	nextGapPageBefore int64
	lastGapPageAt     time.Time
}

// startLiveSQL creates a live consumer's checkpoint, status row and partition, unless they exist. Processes lease that
// partition, so that only one of them runs the consumer at a time.
const startLiveSQL = `
	with new_checkpoint as (
		insert into reprocessamento_checkpoint (execucao_id, ultima_posicao)
		values (@execution, coalesce(@from, (select max(posicao) from` + logrange.View + `), 0))
		on conflict (execucao_id) do nothing
	), new_status as (
		insert into ao_vivo (execucao_id) values (@execution) on conflict (execucao_id) do nothing
	)
	insert into reprocessamento_particao (execucao_id, particao, ultima_posicao) values (@execution, 0, 0)
	on conflict (execucao_id, particao) do nothing`

// Follow returns a live consumer. A handler without a checkpoint starts after position *from. If from is nil, such a
// handler starts at the end of the archive.
//
// When a handler is renamed, the consumer with the old name may leave events unprocessed. Starting at the end would
// skip those events. If Follow suspects this case and from is nil, it returns an error.
func (e *Engine) Follow(ctx context.Context, handler replay.Handler, from *int64) (*Follower, error) {
	renameWarning, wouldSkipEvents, err := e.store.FormerConsumer(ctx, handler)
	switch {
	case err != nil:
		return nil, err
	case wouldSkipEvents && from == nil:
		return nil, message.Refuse(renameWarning, record.ErrNotAllowed)
	case !renameWarning.IsZero():
		e.log.Warn("a handler may have been renamed", "why", renameWarning)
	}
	args := pgx.StrictNamedArgs{"execution": record.LiveCheckpoint(handler.Name()), "from": from}
	if _, err := e.pool.Exec(ctx, startLiveSQL, args); err != nil {
		return nil, fmt.Errorf("live consumer: %w", err)
	}
	retired, err := e.sender.Retired(ctx, handler.Name())
	if err != nil {
		return nil, fmt.Errorf("live consumer: %w", err)
	}
	for _, kind := range retired {
		e.log.Warn("a kind of effect may have been renamed", "why", message.KindGone(kind))
	}
	return &Follower{engine: e, handler: handler, retiredKinds: &retired, nextGapPageBefore: record.MaxPosition}, nil
}

const leaseLiveSQL = `
	update reprocessamento_particao part
	set epoca = part.epoca + 1, dono = @host, ocupada_ate = clock_timestamp() + @duration,
		-- Other programs may have moved the consumer's checkpoint in reprocessamento_checkpoint, so the partition
		-- copies its position from there.
		ultima_posicao = shared.ultima_posicao
	from reprocessamento_checkpoint shared
	where part.execucao_id = @execution and part.particao = 0 and shared.execucao_id = @execution
		and (part.ocupada_ate is null or part.ocupada_ate < clock_timestamp()
			-- A lease that ends more than 30 minutes from now also counts as expired. Leases are shorter than that, so
			-- this one must have been taken while the database's clock was ahead.
			or part.ocupada_ate > clock_timestamp() + interval '30 minutes')
	returning part.epoca as epoch, part.ultima_posicao as checkpoint, part.ultima_posicao as last_position,
		part.contadores as counters`

// liveStatusSQL stores how a slice ended, for the command "status".
const liveStatusSQL = `
	update ao_vivo set visto_em = clock_timestamp(), espera = @reason::text, espera_msg = @coded_reason::jsonb,
		em_dia_em = case when @up_to_date::boolean then clock_timestamp() else least(em_dia_em, clock_timestamp()) end
	where execucao_id = @execution`

// Slice follows the archive for one slice, and reports whether more events are ready. It does nothing while another
// process has the consumer's lease.
func (f *Follower) Slice(ctx context.Context, watch func(LiveProgress)) (more bool, err error) {
	e := f.engine
	execution := record.LiveCheckpoint(f.handler.Name())
	lease, err := db.One[partitionLease](ctx, e.pool, leaseLiveSQL,
		pgx.StrictNamedArgs{"execution": execution, "host": e.host, "duration": e.leaseDuration()})
	if db.IsNoRows(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("claim the live checkpoint: %w", err)
	}
	lease.execution = execution
	defer e.releaseLease(ctx, lease)

	var waitReason message.Message
	var queueOutlook *send.Blocked
	run, err := f.newLiveRun(ctx, &lease)
	if err == nil {
		more, waitReason, err = f.workSlice(ctx, run, &lease, watch)
	}
	if err == nil && waitReason.IsZero() {
		queueOutlook, err = e.sender.Outlook(ctx, &run.Run)
	}
	switch {
	case errors.Is(err, record.ErrFenced):
		// Another process has taken the lease over, and reports the status.
		return false, nil
	case errors.Is(err, state.ErrAltered):
		// The team has altered its table. The next slice reads the table's definition again.
		return true, nil
	case err != nil:
		waitReason = message.Retry(message.Of(err))
	}

	// The consumer counts as up to date even if effects wait in its queue, because the status reports the age of those
	// effects separately.
	isUpToDate := !more && waitReason.IsZero()
	if queueOutlook != nil {
		waitReason = queueOutlook.Why
		report := fmt.Sprint(lease.Checkpoint, lease.Counters.Waiting, waitReason)
		if report != f.lastQueueReport && watch != nil {
			f.lastQueueReport = report
			watch(LiveProgress{Position: lease.Checkpoint, Counters: lease.Counters, Waiting: waitReason})
		}
	}
	statusCtx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	text, coded := waitReason.Columns()
	_, statusErr := e.pool.Exec(statusCtx, liveStatusSQL,
		pgx.StrictNamedArgs{"execution": execution, "up_to_date": isUpToDate, "reason": text, "coded_reason": coded})
	return more, cmp.Or(err, statusErr)
}

func (f *Follower) newLiveRun(ctx context.Context, lease *partitionLease) (*sliceRun, error) {
	e := f.engine
	table, err := e.store.Table(ctx, f.handler)
	if err != nil {
		return nil, err
	}
	if err := accepted.StoreBeforeWriting(ctx, e.pool, f.handler, table); err != nil {
		return nil, err
	}
	run := &sliceRun{Run: send.Run{
		Target: write.Target{
			Execution: ledger.Live, Mode: record.Apply, Handler: f.handler, Table: table,
			Events: projection.NewReader(f.handler, table), Rules: e.opts.Rules, Reached: lease.Checkpoint,
		},
		Holder: ledger.Live, Live: true, Retired: *f.retiredKinds,
		Deadline: time.Now().Add(e.opts.Slice), Stopped: new(atomic.Bool), Stopping: e.stopping,
	}}
	run.steps = e.liveSteps(run)
	e.attachQueue(ctx, run, lease, liveHasUnreadSQL)
	return run, nil
}

// workSlice processes one chunk of late events. Then it alternates between waiting effects and new events until the
// slice is over.
func (f *Follower) workSlice(ctx context.Context, run *sliceRun, lease *partitionLease, watch func(LiveProgress)) (
	more bool, waitReason message.Message, err error,
) {
	e := f.engine
	processChunk := func(chunk []projection.Event) (mayGoOn bool, err error) {
		blocked, err := f.writeAndSend(ctx, run, lease, chunk)
		if err != nil {
			return false, err
		}
		if blocked != nil {
			waitReason = blocked.Why
		}
		if watch != nil {
			watch(LiveProgress{Position: lease.Checkpoint, Counters: lease.Counters, Waiting: waitReason})
		}
		return blocked == nil, nil
	}
	late, err := f.readLateEvents(ctx, run, *lease)
	if len(late) > 0 {
		more, err = processChunk(late)
		run.Deadline = time.Now().Add(e.opts.Slice)
	}
	if err != nil {
		return false, waitReason, err
	}
	chunkSize := run.steps.firstChunkSize
	for !run.Halted() {
		resumed, err := e.resumeWaiting(ctx, run, lease)
		if err != nil {
			return false, waitReason, err
		}
		if resumed.Blocked != nil {
			return false, resumed.Blocked.Why, nil
		}
		if resumed.Moved && watch != nil {
			watch(LiveProgress{Position: lease.Checkpoint, Counters: lease.Counters})
		}
		began := time.Now()
		chunk, bytes, err := f.readNewEvents(ctx, run, lease.Checkpoint, chunkSize)
		if err != nil {
			return false, waitReason, err
		}
		if len(chunk) == 0 {
			if resumed.Moved || resumed.Cut {
				continue
			}
			return more || run.Halted(), waitReason, nil
		}
		lease.LastPosition = chunk[len(chunk)-1].Position
		if mayGoOn, err := processChunk(chunk); !mayGoOn {
			return false, waitReason, err
		}
		chunkSize = e.nextChunkSize(len(chunk), bytes, time.Since(began))
	}
	return true, waitReason, nil
}

// writeAndSend writes the states of a chunk batch by batch, and then sends the effects of the written events. If
// another transaction has locked the state row of an event's order, writeAndSend stops before that event. It cannot
// skip the event, because a live consumer processes its events in sequence.
func (f *Follower) writeAndSend(ctx context.Context, run *sliceRun, lease *partitionLease, chunk []projection.Event) (
	*send.Blocked, error,
) {
	e := f.engine
	if run.Table == nil {
		return e.workChunk(ctx, run, lease, chunk, true)
	}
	// The new states were validated against a table definition that was read earlier, so that definition must still
	// hold. If a column has lost precision since, the database would silently round the values.
	if err := run.Table.CheckUnaltered(ctx, e.pool); err != nil {
		return nil, err
	}
	var rowsBusy *send.Blocked
	written := 0
	for rowsBusy == nil && written < len(chunk) {
		batchSize, lockedKeys, err := e.writer.FollowFree(ctx, &run.Target, chunk[written:])
		if err != nil {
			return nil, err
		}
		written += batchSize
		if len(lockedKeys) > 0 {
			rowsBusy = &send.Blocked{Why: message.RowsBusy(run.Table.Name, lockedKeys)}
		}
	}
	failpoint.Hit(failpoint.AfterState)
	if written == 0 {
		return rowsBusy, nil
	}
	// The positions of late events must not move the checkpoint back.
	lease.LastPosition = max(lease.Checkpoint, chunk[written-1].Position)
	blocked, err := e.workChunk(ctx, run, lease, chunk[:written], true)
	return cmp.Or(blocked, rowsBusy), err
}
