package send

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// Without "ordered", the effects of a key still keep their sequence at each provider. An effect waits while its own run
// has an earlier one to send or to retry, but not behind one that needs a person, and not for other runs. It waits in
// the same queue as the effects of an ordered handler.

// delaysLaterSQL selects what the row "event" still has for a provider: the empty key if the caller's run has yet to
// read it, or else the key of one effect. It takes the arguments of [Run.blockerArgs], and the provider's kinds.
const delaysLaterSQL = `
	select '' as key from active_run run where run.id = @own::text and` + isUnreadByRunSQL + `
	union all
	select chave from efeito_espera
	where execucao_id = @own and posicao = event.posicao and tipo_efeito = any(@kinds::text[]) and motivo <> 'aguarda-decisao'
	union all
	-- A sweep has no queue. It waits for calls in flight, and for the other effects that reviewers have resent.
	select entry.chave from` + entriesOfEventSQL + `
	where @own = '' and entry.estado = 'reservado' and entry.motivo is distinct from 'desatualizado'
		and case when entry.livre then entry.reenvio else entry.reservada_ate > now() end
	limit 1`

// nearestDelaySQL finds, in each range of versions, the newest event that delays later ones. Effects leave in sequence,
// so it looks at only a few. An effect that is passed over in spite of that counts as overtaken.
const nearestDelaySQL = withActiveRunsSQL + `
	select span.ordinal::int - 1 as span, nearest.*
	from unnest(@keys::text[], @from::bigint[], @to::bigint[])
		with ordinality span(key, first, beyond, ordinal), lateral (
		select event.posicao as position, delay.key
		from (select * from evento_arquivado
			where pedido_id = span.key and versao > span.first and versao < span.beyond and tipo = any(@types::text[])
			order by versao desc limit 1000) event, lateral (` + delaysLaterSQL + `) delay
		order by event.versao desc limit 1) nearest`

// stillDelaysSQL is true if the blocker of the row "blocked" of a queue is unread, or waits without needing a person.
const stillDelaysSQL = `exists (
	select from evento_arquivado event, active_run run
	where event.posicao = blocked.atras_posicao and run.id = @own::text and` + isUnreadByRunSQL + `
	union all
	select from efeito_espera
	where execucao_id = @own and posicao = blocked.atras_posicao and chave = blocked.atras_chave and motivo <> 'aguarda-decisao')`

// findDelays builds the sequence of each provider that has unsent effects.
func (s *Sender) findDelays(ctx context.Context, work *chunkWork, unsent tasksByKey) error {
	byProvider := map[string]tasksByKey{}
	for key, tasks := range unsent {
		for _, task := range tasks {
			if byProvider[task.rule.Provider] == nil {
				byProvider[task.rule.Provider] = tasksByKey{}
			}
			byProvider[task.rule.Provider][key] = tasks
		}
	}
	work.sequences = nil
	for provider, ofProvider := range byProvider {
		sequence, spans := work.buildSequence(ofProvider)
		work.sequences = append(work.sequences, keySequence{provider: provider, events: sequence})
		// Two events of the chunk with adjacent versions have nothing between them.
		spans = slices.DeleteFunc(spans, func(span versionSpan) bool { return span.from+1 >= span.to })
		if len(spans) == 0 {
			continue
		}
		keys, from, to, _ := spanColumns(spans)
		kinds := slices.DeleteFunc(work.allKindNames(),
			func(kind string) bool { return work.Rules[kind].Provider != provider })
		delays, err := collectByIndex[earlierEvent](ctx, s.Pool, nearestDelaySQL,
			work.blockerArgs(pgx.NamedArgs{"keys": keys, "from": from, "to": to, "kinds": kinds}))
		if err != nil {
			return fmt.Errorf("earlier effects of keys: %w", err)
		}
		for _, delay := range delays {
			sequence[spans[delay.Span].sequenceIndex].outsideBlocker = &blockingEffect{
				position: delay.Position, effectKey: delay.Key,
			}
		}
	}
	return nil
}
