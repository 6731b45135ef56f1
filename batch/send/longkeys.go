package send

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"
)

// A key with more earlier events than this has a long past.
const shortPast = 64

// unsettledSQL finds the first and the last version that may hold a later one, for each key with a long past. It begins
// at what is unsettled, of all keys, and not at the key's events. So it must find every event for which [holdOfEvent]
// has a row; it may find more.
//
// It returns nothing if that is the longer way, because more is unsettled than those keys have events.
const unsettledSQL = withDebtors + `, long_key as materialized (
		-- Versions need not be consecutive, so the length of a past is estimated from the distance of its last ones.
		select span.i, span.key, span.beyond,
			(span.beyond::numeric - oldest.versao) * @short::int / (span.beyond::numeric - recent.versao) as events
		from unnest(@keys::text[], @to::bigint[]) with ordinality span(key, beyond, i),
			lateral (select versao from evento_arquivado where pedido_id = span.key and versao < span.beyond
				order by versao desc offset @short::int limit 1) recent,
			lateral (select versao from evento_arquivado where pedido_id = span.key order by versao limit 1) oldest
	), budget as materialized (
		-- Events that lie side by side are much cheaper to read than to look up.
		select look_ups, 16 * look_ups as events
		from (select least(coalesce(sum(events), 0), 200000)::bigint as look_ups from long_key) estimate
	), stretch(first, last) as materialized (
		select coalesce(lower(unread), -9223372036854775807), coalesce(upper(unread) - 1, 9223372036854775807)
		from (select unnest(unread) as unread from debtor) ranges
		union all
		select de, ate from ao_vivo_lacuna where execucao_id = @live
		union all
		select waiting.posicao, waiting.posicao
		from debtor, lateral (select posicao from efeito_espera where execucao_id = debtor.id offset 0) waiting
		union all
		select posicao, posicao from reprocessamento_falha
		where execucao_id in (@live, @own::text) and encerrada_em is null
		union all
		select event.posicao, event.posicao from (
			select evento_id, tipo_efeito from efeito_aplicado where estado = 'reservado'
			union all
			select evento_id, tipo_efeito from efeito_aplicado where estado = 'incerto'
			union all
			select evento_id, tipo_efeito from efeito_aplicado f where desfecho = 'recusado' and not` + isCleared + `
			offset 0) open, lateral (select posicao from evento_arquivado where id = open.evento_id offset 0) event
		where open.tipo_efeito = any(@kinds::text[])
		limit (select look_ups from budget)
	), unsettled as materialized (
		select event.* from stretch, lateral (
			select pedido_id, versao from evento_arquivado
			where posicao between stretch.first and stretch.last offset 0) event
		where (select count(*) from stretch) < (select look_ups from budget)
		limit (select events from budget))
	select long_key.i::int - 1 as span,
		min(unsettled.versao) filter (where unsettled.versao < long_key.beyond) as first,
		max(unsettled.versao) filter (where unsettled.versao < long_key.beyond) as last
	-- A full join is never planned as a nested loop.
	from long_key full join unsettled on unsettled.pedido_id = long_key.key
	where (select count(*) from stretch) < (select look_ups from budget)
		and (select count(*) from unsettled) < (select events from budget)
	group by long_key.i having count(long_key.i) > 0`

// skipSettledPast narrows the spans that cover the whole long past of a key to the versions that may hold later ones.
// It drops those that have none.
func (s *Sender) skipSettledPast(ctx context.Context, w *work, spans []span) ([]span, error) {
	var pasts []*span
	var keys []string
	var ends []int64
	for i := range spans {
		// Most keys begin with version 1, and so have no past to skip.
		if past := &spans[i]; past.from == math.MinInt64 && past.to > 1 {
			pasts = append(pasts, past)
			keys = append(keys, past.key)
			ends = append(ends, past.to)
		}
	}
	if len(pasts) == 0 {
		return spans, nil
	}
	type unsettledVersions struct {
		Span        int
		First, Last *int64 // nil if the whole past is settled
	}
	found, err := collect[unsettledVersions](ctx, s.Pool, unsettledSQL,
		w.orderArgs(pgx.NamedArgs{"keys": keys, "to": ends, "short": shortPast}))
	if err != nil {
		return nil, fmt.Errorf("unsettled events of long-lived keys: %w", err)
	}
	for _, unsettled := range found {
		past := pasts[unsettled.Span]
		if unsettled.First == nil {
			past.from = past.to
		} else {
			past.from, past.to = *unsettled.First, *unsettled.Last+1
		}
	}
	return slices.DeleteFunc(spans, func(s span) bool { return s.from == s.to }), nil
}
