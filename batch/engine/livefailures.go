package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/rows/write"
)

// recordSkipped records what the live consumer has skipped in a chunk: gaps, effects whose kind has no rule, and missed
// events. A missed event was meant for the consumer, but was imported as history. Poison events are recorded elsewhere.
func recordSkipped(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	if err := recordGaps(ctx, tx, result); err != nil {
		return fmt.Errorf("gaps of the live consumer: %w", err)
	}
	var withoutRule []projection.Event
	for _, event := range result.chunk {
		for _, wanted := range event.Effects {
			if _, hasRule := result.run.Rules[wanted.Kind]; !hasRule {
				event.Fate = projection.Poison
				event.Reason = message.NoPolicy([]string{wanted.Kind})
				withoutRule = append(withoutRule, event)
				break
			}
		}
	}
	if err := recordMissedHistory(ctx, tx, result); err != nil {
		return err
	}
	return write.RecordPoison(ctx, tx, result.lease.execution, withoutRule)
}

const recordMissedHistorySQL = `
	insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo, motivo_msg)
	select @execution, event.posicao, event.id, event.pedido_id, @reason::text, @coded_reason::jsonb
	from evento_arquivado event
	where event.posicao = any(@positions::bigint[]) and event.tipo = any(@types::text[])
		-- The event occurred after the consumer's first start, so the consumer should have processed it.
		and event.ocorrido_em between (select desde from ao_vivo where execucao_id = @execution) and clock_timestamp()
		-- Skip an event that has an effect in the ledger, because something else has already processed that event.
		and not exists (select from efeito_aplicado
			where chave = any(array(select event.id || ':' || kind from unnest(@kinds::text[]) kind)))
	on conflict (execucao_id, posicao) do nothing`

// recordMissedHistory lists as failures the events that the live consumer should have processed, but skipped as
// history. That happens if an import archives a recent event before its source delivers it. Without the failure, nobody
// would notice that the event was never processed.
func recordMissedHistory(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	var positions []int64
	for _, event := range result.chunk {
		if event.History {
			positions = append(positions, event.Position)
		}
	}
	if len(positions) == 0 {
		return nil
	}
	text, coded := message.ImportedFirst().Columns()
	_, err := tx.Exec(ctx, recordMissedHistorySQL, pgx.StrictNamedArgs{
		"execution": result.lease.execution, "positions": positions, "types": result.run.Events.Types,
		"kinds": kinds.Of(result.run.Handler, nil, result.run.Rules), "reason": text, "coded_reason": coded,
	})
	if err != nil {
		return fmt.Errorf("history that the live consumer skips: %w", err)
	}
	return nil
}

// blockBehindMissedHistory returns a step that protects the sequence of an ordered handler. An import may archive a
// recent event as history, and the live consumer then skips that event. The step records the skipped event as a failure
// before the chunk's effects are sent, so that the failure blocks the later events of the same key.
func (e *Engine) blockBehindMissedHistory(run *sliceRun) chunkPreparer {
	return func(ctx context.Context, lease partitionLease, chunk []projection.Event) error {
		if !slices.ContainsFunc(chunk, func(event projection.Event) bool { return event.History }) {
			return nil
		}
		return pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
			return recordMissedHistory(ctx, tx, chunkResult{run: run, lease: lease, chunk: chunk})
		})
	}
}

var closeRepairedFailuresSQL = `
	update reprocessamento_falha failure set encerrada_em = clock_timestamp(), encerrada_por = @apply
	where failure.execucao_id = @live and failure.encerrada_em is null
		-- The apply has read this position, and its approval has not left the key out.
		and (select apply.faixa @> failure.posicao and (failure.pedido_id = any(apply.pedidos_excluidos)) is not true
			from reprocessamento apply where apply.id = @apply)
		-- The event is in the apply's scope, and has a type that the apply's handler processes.
		and (select event.tipo = any(@types::text[]) and` + scopesql.HasEvent + `
			from evento_arquivado event where event.posicao = failure.posicao)
		-- The event has not failed again, and none of its effects still waits.
		and not exists (select from reprocessamento_falha repeated
			where repeated.execucao_id = @apply and repeated.posicao = failure.posicao)
		and not exists (select from efeito_espera waiting
			where waiting.execucao_id = @apply and waiting.posicao = failure.posicao)`

// closeRepairedFailures closes the live consumer's failures for the events that an apply has now processed.
func (e *Engine) closeRepairedFailures(ctx context.Context, tx pgx.Tx, r record.Replay, summary record.Summary) error {
	if r.Mode != record.Apply || len(record.UnknownKinds(r.Rules, summary.Counters)) > 0 {
		return nil
	}
	handler, err := e.handlerOf(r)
	if err != nil {
		return err
	}
	args := pgx.StrictNamedArgs{"live": record.LiveCheckpoint(r.Handler), "apply": r.ID, "types": handler.Types()}
	if _, err := tx.Exec(ctx, closeRepairedFailuresSQL, scopesql.Args(r.Scope, args)); err != nil {
		return fmt.Errorf("close the failures that %s repaired: %w", r.ID, err)
	}
	return nil
}
