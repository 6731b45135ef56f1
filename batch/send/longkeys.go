package send

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"
)

// shortHistory decides how a key is searched for blockers. If the key has at most this many earlier events, they are
// examined one by one. If it has more, [unsettledVersionsSQL] first tries to narrow the search.
const shortHistory = 64

// unsettledVersionsSQL finds, for each key with many events, the first and the last version that may block a later one.
// Reading the whole history of such a key would be slow. The statement instead lists all unsettled events, whatever
// their key, because there are usually few of them. It then looks for the requested keys in that list. The list must
// include every event that [blockerOfEventSQL] would report, and may include others.
//
// If so many events are unsettled that this shortcut would be slower, the statement returns no rows. The caller then
// examines the keys' events one by one.
const unsettledVersionsSQL = withActiveRunsSQL + `, long_key as materialized (
		-- This estimates how many events each key has. Versions may skip numbers, so the estimate assumes that all of
		-- the key's versions are spaced like its newest ones.
		select span.ordinal, span.key, span.beyond,
			(span.beyond::numeric - oldest.versao) * @short::int / (span.beyond::numeric - recent.versao) as events
		from unnest(@keys::text[], @to::bigint[]) with ordinality span(key, beyond, ordinal),
			lateral (select versao from evento_arquivado where pedido_id = span.key and versao < span.beyond
				order by versao desc offset @short::int limit 1) recent,
			lateral (select versao from evento_arquivado where pedido_id = span.key order by versao limit 1) oldest
	), budget as materialized (
		-- The budget keeps this query from costing more than examining the keys' events one by one. For example, if the
		-- keys have an estimated 1000 events, the query may make 1000 index look-ups and scan 16000 archive rows.
		-- Scanning gets the higher limit because consecutive rows are cheaper to read.
		select look_ups, 16 * look_ups as events
		from (select least(coalesce(sum(events), 0), 200000)::bigint as look_ups from long_key) estimate
	), stretch(first, last) as materialized (
		-- These ranges of positions may hold a blocker. They cover unread events, the live consumer's gaps and failed
		-- events. They also cover each event with a waiting, reserved, uncertain or refused effect.
		select coalesce(lower(unread), -9223372036854775807), coalesce(upper(unread) - 1, 9223372036854775807)
		from (select unnest(unread) as unread from active_run) ranges
		union all
		select de, ate from ao_vivo_lacuna where execucao_id = @live
		union all
		select waiting.posicao, waiting.posicao
		from active_run, lateral (select posicao from efeito_espera where execucao_id = active_run.id offset 0) waiting
		union all
		select posicao, posicao from reprocessamento_falha
		where execucao_id in (@live, @own::text) and encerrada_em is null
		union all
		select event.posicao, event.posicao from (
			select evento_id, tipo_efeito from efeito_aplicado where estado = 'reservado'
			union all
			select evento_id, tipo_efeito from efeito_aplicado where estado = 'incerto'
			union all
			select evento_id, tipo_efeito from efeito_aplicado entry
			where desfecho = 'recusado' and not` + entryUnblocksSQL + `
			offset 0) open, lateral (select posicao from evento_arquivado where id = open.evento_id offset 0) event
		where open.tipo_efeito = any(@kinds::text[])
		limit (select look_ups from budget)
	), unsettled as materialized (
		select event.* from stretch, lateral (
			select pedido_id, versao from evento_arquivado
			where posicao between stretch.first and stretch.last offset 0) event
		where (select count(*) from stretch) < (select look_ups from budget)
		limit (select events from budget))
	select long_key.ordinal::int - 1 as span,
		min(unsettled.versao) filter (where unsettled.versao < long_key.beyond) as first,
		max(unsettled.versao) filter (where unsettled.versao < long_key.beyond) as last
	-- The full join keeps PostgreSQL from choosing a nested loop, which would take quadratic time here.
	from long_key full join unsettled on unsettled.pedido_id = long_key.key
	-- The budget limits the rows of the CTEs "stretch" and "unsettled". A CTE that has reached its limit may have
	-- missed a blocker, so the query then returns no rows.
	where (select count(*) from stretch) < (select look_ups from budget)
		and (select count(*) from unsettled) < (select events from budget)
	group by long_key.ordinal having count(long_key.ordinal) > 0`

// skipSettledHistory speeds up the search for blockers when a key has many events. It considers only spans that reach
// back to the key's first version. It narrows each of those spans to the versions that may still block. If all versions
// in the span are settled, it removes the span.
func (s *Sender) skipSettledHistory(ctx context.Context, work *chunkWork, spans []versionSpan) ([]versionSpan, error) {
	var histories []*versionSpan
	var keys []string
	var ends []int64
	for i := range spans {
		// An event with version 1 has no predecessors, so it needs no query.
		if span := &spans[i]; span.from == math.MinInt64 && span.to > 1 {
			histories = append(histories, span)
			keys = append(keys, span.eventKey)
			ends = append(ends, span.to)
		}
	}
	if len(histories) == 0 {
		return spans, nil
	}
	type unsettledVersions struct {
		Span        int
		First, Last *int64 // Both versions are nil if the whole history is settled.
	}
	found, err := collectByIndex[unsettledVersions](ctx, s.Pool, unsettledVersionsSQL,
		work.blockerArgs(pgx.NamedArgs{"keys": keys, "to": ends, "short": shortHistory}))
	if err != nil {
		return nil, fmt.Errorf("unsettled events of long-lived keys: %w", err)
	}
	for _, unsettled := range found {
		span := histories[unsettled.Span]
		if unsettled.First == nil {
			span.from = span.to
		} else {
			span.from = *unsettled.First
			span.to = *unsettled.Last + 1
		}
	}
	return slices.DeleteFunc(spans, func(span versionSpan) bool { return span.from == span.to }), nil
}
