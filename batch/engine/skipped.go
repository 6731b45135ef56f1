package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/kinds"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/write"
)

// History that occurred after the consumer's first start was its work: the import overtook its source. An effect in the
// ledger shows that something else has processed the event. $2: positions; $3: types; $4: kinds of effect.
const overtakenSQL = `
	insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo, motivo_msg)
	select $1, e.posicao, e.id, e.pedido_id, $5::text, $6::jsonb from evento_arquivado e
	where e.posicao = any($2::bigint[]) and e.tipo = any($3::text[])
		and e.ocorrido_em between (select desde from ao_vivo where execucao_id = $1) and clock_timestamp()
		and not exists (
			select from efeito_aplicado where chave = any(array(select e.id || ':' || k from unnest($4::text[]) k)))
	on conflict (execucao_id, posicao) do nothing`

// recordSkipped notes what a live consumer leaves undone in a settled chunk, apart from poison events: gaps, effects
// without a policy, and history that should have been news.
func recordSkipped(ctx context.Context, tx pgx.Tx, w worked) error {
	r, c, chunk := w.run, w.claim, w.chunk
	if err := recordGaps(ctx, tx, c, chunk); err != nil {
		return fmt.Errorf("gaps of the live consumer: %w", err)
	}
	var unsent []projection.Event
	for _, p := range chunk {
		for _, w := range p.Effects {
			if _, known := r.Rules[w.Kind]; !known {
				p.Fate, p.Reason = projection.Poison, message.NoPolicy([]string{w.Kind})
				unsent = append(unsent, p)
				break
			}
		}
	}
	if err := recordOvertakingHistory(ctx, tx, w); err != nil {
		return err
	}
	return write.RecordPoison(ctx, tx, c.execution, unsent)
}

// recordOvertakingHistory lists the history of a chunk that should have been news among the consumer's failures.
func recordOvertakingHistory(ctx context.Context, tx pgx.Tx, w worked) error {
	var history []int64
	for _, p := range w.chunk {
		if p.History {
			history = append(history, p.Position)
		}
	}
	if len(history) == 0 {
		return nil
	}
	own := kinds.Of(w.run.Handler, nil, w.run.Rules)
	text, coded := message.ImportedFirst().Columns()
	_, err := tx.Exec(ctx, overtakenSQL, w.claim.execution, history, w.run.Events.Types, own, text, coded)
	if err != nil {
		return fmt.Errorf("history that the live consumer skips: %w", err)
	}
	return nil
}

// holdBehindHistory records those failures before the chunk's effects, because they hold the later ones of their keys.
func (e *Engine) holdBehindHistory(r *run) preparer {
	return func(ctx context.Context, c claim, chunk []projection.Event) error {
		if !slices.ContainsFunc(chunk, func(p projection.Event) bool { return p.History }) {
			return nil
		}
		return pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
			return recordOvertakingHistory(ctx, tx, worked{run: r, claim: c, chunk: chunk})
		})
	}
}

// $1 to $6 as in [query.InScope]; $7: the live consumer; $8: the apply; $9: the types that its handler takes.
const repairedSQL = `
	update reprocessamento_falha f set encerrada_em = clock_timestamp(), encerrada_por = $8
	where f.execucao_id = $7 and f.encerrada_em is null
		and (select r.faixa @> f.posicao and (f.pedido_id = any(r.pedidos_excluidos)) is not true
			from reprocessamento r where r.id = $8)
		and (select e.tipo = any($9::text[]) and` + query.InScope + `
			from evento_arquivado e where e.posicao = f.posicao)
		and not exists (select from reprocessamento_falha a where a.execucao_id = $8 and a.posicao = f.posicao)
		and not exists (select from efeito_espera w where w.execucao_id = $8 and w.posicao = f.posicao)`

// closeRepaired closes the live consumer's failures of the events that an apply, now at its end, has processed.
func (e *Engine) closeRepaired(ctx context.Context, tx pgx.Tx, r replay.Replay, s replay.Summary) error {
	if r.Mode != replay.Apply || len(replay.UnknownKinds(r.Rules, s.Counters)) > 0 {
		return nil
	}
	h, err := e.handlerOf(r)
	if err != nil {
		return err
	}
	first, last := query.Bounds(r.Scope)
	args := append(query.ScopeArgs(r.Scope, first, last), replay.LiveCheckpoint(r.Handler), r.ID, h.Types())
	if _, err := tx.Exec(ctx, repairedSQL, args...); err != nil {
		return fmt.Errorf("close the failures that %s repaired: %w", r.ID, err)
	}
	return nil
}
