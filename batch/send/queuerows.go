package send

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// queueChanges are the changes that the work on one chunk makes to its queue.
type queueChanges struct {
	partition        int
	removed, written []waitingEffect
	// isProgress says that an effect has entered or left the queue, or now waits for another reason or behind another
	// blocker. Merely rescheduling a retry is not progress.
	isProgress bool
	// counters is a delta for the partition's counters. An effect that is resumed from the queue has already been
	// counted as waiting, and the chunk's result counts it again under its new outcome. The delta subtracts the earlier
	// count, so that the effect is not counted twice.
	counters record.Counters
}

// diffQueue computes how processing a chunk changes the queue. The arguments list the chunk's waiting effects before
// and after processing. Both lists must be sorted by position.
func (r *Run) diffQueue(before, after []waitingEffect) queueChanges {
	byKind := map[string]record.EffectCounters{}
	changes := queueChanges{
		partition: r.Queue.Partition,
		counters:  record.Counters{Waiting: countEvents(after) - countEvents(before), Effects: byKind},
	}
	formerRows := make(map[string]waitingEffect, len(before))
	for _, effect := range before {
		formerRows[effect.Key] = effect
		byKind[effect.Kind] = byKind[effect.Kind].Plus(record.EffectCounters{Pending: -1, Waiting: -1})
	}
	for _, effect := range after {
		former := formerRows[effect.Key]
		delete(formerRows, effect.Key)
		r.scheduleRetry(&effect, former)
		hasNewCause := !effect.hasSameCause(former)
		changes.isProgress = changes.isProgress || hasNewCause
		if hasNewCause || effect.PauseSeconds > 0 {
			changes.written = append(changes.written, effect)
		}
	}
	changes.removed = slices.Collect(maps.Values(formerRows))
	changes.isProgress = changes.isProgress || len(changes.removed) > 0
	return changes
}

func countEvents(sorted []waitingEffect) int64 {
	var events int64
	for i := range sorted {
		if i == 0 || sorted[i].Position != sorted[i-1].Position {
			events++
		}
	}
	return events
}

const (
	waitingColumnsSQL = `
		posicao as position, chave as key, tipo_efeito as kind, motivo as reason, voltas as retries,
		coalesce(atras_posicao, 0) as blocker_position, coalesce(atras_chave, '') as blocker_key`

	readWaitingSQL = `
		select` + waitingColumnsSQL + ` from unnest(@positions::bigint[]) asked,
			lateral (select * from efeito_espera where execucao_id = @checkpoint and posicao = asked offset 0) waiting
		order by posicao`

	dequeueSQL = `
		delete from efeito_espera where ctid = any(array(
			select (select ctid from efeito_espera
				where execucao_id = @checkpoint and posicao = effect.posicao and chave = effect.chave)
			from json_to_recordset(@effects::json) effect(posicao bigint, chave text)))`

	enqueueSQL = `
		insert into efeito_espera (execucao_id, particao, posicao, chave, tipo_efeito, motivo, voltas, atras_posicao,
			atras_chave, segue, inquilino, vez, desde)
		select @checkpoint, @partition, posicao, chave, tipo_efeito, motivo, voltas,
			case when segue is not null then atras_posicao end,
			atras_chave, segue, sha256(convert_to(inquilino, 'UTF8')),
			coalesce(clock_timestamp() + pausa * interval '1 second', '-infinity'),
			-- This is when the effect began to wait. For a replay, that is now. For a live consumer, the time that the
			-- event spent unread counts too. The wait then starts when the event occurred or when the consumer was last
			-- caught up, whichever is later.
			least(now(), (
				select greatest(em_dia_em, (select ocorrido_em from evento_arquivado where posicao = effect.posicao))
				from ao_vivo where execucao_id = @checkpoint))
		from json_to_recordset(@effects::json) effect(posicao bigint, chave text, tipo_efeito text, motivo text,
			voltas int, atras_posicao bigint, atras_chave text, segue text[], pausa float8, inquilino text)
		on conflict (execucao_id, posicao, chave) do update
		set motivo = excluded.motivo, voltas = excluded.voltas, atras_posicao = excluded.atras_posicao,
			atras_chave = excluded.atras_chave, segue = excluded.segue, vez = excluded.vez`
)

func (s *Sender) readWaiting(ctx context.Context, queue *Queue, positions []int64) ([]waitingEffect, error) {
	rows, err := collectByIndex[waitingEffect](ctx, s.Pool, readWaitingSQL,
		pgx.StrictNamedArgs{"checkpoint": queue.Checkpoint, "positions": positions})
	if err != nil {
		return nil, fmt.Errorf("read the effects that wait: %w", err)
	}
	return rows, nil
}

func (c *queueChanges) store(ctx context.Context, tx pgx.Tx, checkpoint string) (err error) {
	if len(c.removed) > 0 {
		err = db.DisableSeqScan(ctx, tx)
		if err == nil {
			_, err = tx.Exec(ctx, dequeueSQL, pgx.StrictNamedArgs{"checkpoint": checkpoint, "effects": db.JSON(c.removed)})
		}
	}
	if err == nil && len(c.written) > 0 {
		_, err = tx.Exec(ctx, enqueueSQL,
			pgx.StrictNamedArgs{"checkpoint": checkpoint, "partition": c.partition, "effects": db.JSON(c.written)})
	}
	if err != nil {
		return fmt.Errorf("record the effects that wait: %w", err)
	}
	return nil
}
