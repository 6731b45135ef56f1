package send

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
)

// The rows of a repair file may keep a sequence: one for the whole file, or one for each value of a column. A row then
// begins when the one before it has ended. Such a replay has one partition, so each earlier row that is still open is
// in the chunk or in the queue, or the ledger has it as uncertain or refused. Or it is reserved for another sender,
// as when a person has asked for a resend after the run has passed the row.

// sequenceKeeper is the handler of a repair file.
type sequenceKeeper interface {
	SequenceOf(eventType string) slips.Sequence
	FindOvertakenRows(ctx context.Context, positions []int64) ([]int64, error)
}

// sequenceOfRows is the zero value for a sweep, which sends only what has had its turn.
func (r *Run) sequenceOfRows() slips.Sequence {
	keeper, isOfFile := r.Handler.(sequenceKeeper)
	if !isOfFile || r.Mode != record.Apply || r.Queue == nil || len(r.Scope.Types) == 0 {
		return slips.Sequence{}
	}
	return keeper.SequenceOf(r.Scope.Types[0])
}

// rowPlace names the sequence of a row, and the nearest open row before it that the chunk lacks.
type rowPlace struct {
	Value string
	// Position is nil if there is no such row.
	Position *int64
	Key      string
	IsStuck  bool
}

// placesOfRowsSQL returns a [rowPlace] for each of some positions, in their sequence.
const placesOfRowsSQL = `
	with open_row as materialized (
		select distinct on (posicao) * from (
			select posicao, chave, motivo = 'aguarda-decisao' as is_stuck, false as is_reserved
			from efeito_espera waiting where execucao_id = @checkpoint
				-- A step behind a failed one of its own row holds later rows only if that one does.
				and (atras_posicao is distinct from posicao or (select estado = 'incerto' or desfecho = 'recusado'
					from efeito_aplicado where chave = waiting.atras_chave) is not true)
			union all
			select event.posicao, failed.chave, true, failed.estado = 'reservado' from (
				select evento_id, chave, tipo_efeito, estado from efeito_aplicado
				where estado = 'incerto' and @holds_at_doubt::boolean
				union all
				select evento_id, chave, tipo_efeito, estado from efeito_aplicado where estado = 'reservado'
				union all
				select evento_id, chave, tipo_efeito, estado from efeito_aplicado
				where desfecho = 'recusado' and motivo is distinct from 'retirado' and @holds_at_refusal::boolean) failed,
				lateral (select posicao from evento_arquivado
					where id = failed.evento_id and tipo = @type offset 0) event
			where failed.tipo_efeito = any(@kinds::text[])) found
		where posicao not in (select unnest(@positions::bigint[]))
			and posicao < (select max(unnest) from unnest(@positions))
		-- A reservation that the queue has too is the run's own, so the queue speaks for it.
		order by posicao, is_reserved, is_stuck desc
	), valued as (
		select *, coalesce(case when @path::text[] is not null
			then (select payload #>> @path from evento_arquivado where posicao = one.posicao) end, '') as value
		from (select posicao, null::bigint as ordinal from open_row
			union all select * from unnest(@positions) with ordinality) one
	), placed as materialized (
		select ordinal, value,
			max(posicao) filter (where ordinal is null) over (partition by value order by posicao) as nearest
		from valued)
	select value, nearest as position, coalesce(open_row.chave, '') as key, open_row.is_stuck is true as is_stuck
	from placed left join open_row on open_row.posicao = nearest where ordinal is not null order by ordinal`

// stillNeedsPersonSQL is true if the blocker of the row "blocked" of a queue is uncertain, refused or left to
// another sender, or waits behind one that is.
const stillNeedsPersonSQL = `exists (
	select from efeito_aplicado
	where chave = blocked.atras_chave and (estado in ('incerto', 'reservado') or desfecho = 'recusado')
	union all
	select from efeito_espera
	where execucao_id = @own and posicao = blocked.atras_posicao and chave = blocked.atras_chave and motivo = 'aguarda-decisao')`

// rowTurn is an open row, as the next row of its sequence sees it.
type rowTurn struct {
	position int64
	blocker  *blockingEffect
	// next has the tasks of the next row as its dependents.
	next      dependencyNode
	hasPassed bool
}

// keepNextRows lets each row wait for the one before it in its sequence.
func (s *Sender) keepNextRows(ctx context.Context, plan *roundPlan) (err error) {
	work := plan.work
	sequence := work.sequenceOfRows()
	if !sequence.IsKept {
		return nil
	}
	if work.placesOfRows == nil {
		work.placesOfRows, err = db.Collect(ctx, roundtrip.Unprepared(s.Pool), pgx.RowToStructByName[rowPlace],
			placesOfRowsSQL, pgx.StrictNamedArgs{
				"checkpoint": work.Queue.Checkpoint, "positions": positionsOf(work.chunk), "type": work.Scope.Types[0],
				"kinds": work.allKindNames(), "path": sequence.Path,
				"holds_at_doubt": sequence.HoldsAtDoubt, "holds_at_refusal": sequence.HoldsAtRefusal,
			})
		if err != nil {
			return fmt.Errorf("earlier rows of sequences: %w", err)
		}
	}
	lastOf := map[string]*rowTurn{}
	for i, place := range work.placesOfRows {
		earlier := lastOf[place.Value]
		if place.Position != nil && (earlier == nil || earlier.position < *place.Position) {
			outside := &blockingEffect{position: *place.Position, effectKey: place.Key, isStuck: place.IsStuck}
			earlier = &rowTurn{position: outside.position, blocker: outside}
		}
		lastOf[place.Value] = cmp.Or(planRow(sequence, &work.chunk[i], tasksOfEvent(work.tasks, i), earlier), earlier)
	}
	plan.ready = readyAmong(work.tasks)
	return nil
}

// planRow makes the steps of a row wait for an earlier row, which may be nil. It returns nil if the row holds no other.
func planRow(sequence slips.Sequence, event *projection.Event, steps []effectTask, earlier *rowTurn) *rowTurn {
	own := &rowTurn{position: event.Position}
	for i := range steps {
		step := &steps[i]
		isOpen := !step.outcome.isConcluded() && !step.hasStuckBlocker()
		if !isOpen && !holdsLaterRows(sequence, step) {
			continue
		}
		if earlier != nil && step.outcome == outcomeUnsent {
			step.ensureNode().dependOn(&earlier.next)
			step.plan.blocker = earlier.blocker
		}
		step.plan.turn = own
		own.blocker = step.blockerForFollowers(event, own.blocker)
	}
	if own.blocker == nil {
		return nil
	}
	return own
}

func holdsLaterRows(sequence slips.Sequence, step *effectTask) bool {
	isRefused := step.outcome == outcomeRefused && step.status.Reason != string(message.Withdrawn)
	isLeftToAnother := step.outcome == outcomeElsewhere && step.wasBegun()
	holdsByDoubt := step.outcome == outcomeUncertain && sequence.HoldsAtDoubt
	return isLeftToAnother || holdsByDoubt || (isRefused && sequence.HoldsAtRefusal)
}

// passTurn returns the steps of the next row, if a call has ended the row of its task. The caller holds the dispatcher's
// lock.
func (w *chunkWork) passTurn(called *effectTask) []*effectTask {
	turn := called.plan.turn
	if turn == nil || turn.hasPassed || !called.outcome.isConcluded() || holdsLaterRows(w.sequenceOfRows(), called) {
		return nil
	}
	// The later steps of a row follow only one that was sent.
	isOpen := func(step effectTask) bool {
		return !step.outcome.isConcluded() || holdsLaterRows(w.sequenceOfRows(), &step)
	}
	if called.wasSent() && slices.ContainsFunc(tasksOfEvent(w.tasks, called.eventIndex), isOpen) {
		return nil
	}
	turn.hasPassed = true
	return turn.next.markSent()
}

// holdOvertakenRows bars the steps that have waited while later rows wrote what those steps use. It returns the others.
func holdOvertakenRows(ctx context.Context, work *chunkWork, steps []*effectTask) ([]*effectTask, error) {
	keeper, isOfFile := work.Handler.(sequenceKeeper)
	if !isOfFile || !work.isResumed() {
		return steps, nil
	}
	var positions []int64
	for _, task := range steps {
		positions = append(positions, work.eventOf(task).Position)
	}
	overtaken, err := keeper.FindOvertakenRows(ctx, positions)
	var others []*effectTask
	for i, task := range steps {
		if slices.Contains(overtaken, positions[i]) {
			task.bar(message.NewError(message.RowOvertaken()))
		} else {
			others = append(others, task)
		}
	}
	return others, err
}
