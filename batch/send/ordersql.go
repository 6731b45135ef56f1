package send

// An event holds the later versions of its key from the moment that a run owes it until its effects are cleared. At
// each moment it is unread, in a queue, in the ledger or among the failures, and it moves from one to the next in one
// transaction. So one statement sees it, without a lock.
//
// For example, the live consumer is about to send version 3 of a key. Version 2 is in the scope of an apply that has
// not read it: that is a hold if the handler finds an effect or a correction missing. If not, version 1 is next, and
// holds if its effect is uncertain.
//
// [Run.orderArgs] has the arguments that all statements take. "offset 0" keeps index look-ups without statistics.

// An event may hold for several reasons. The first of these ranks counts: what is certain comes before what only the
// handler can tell, and a run that corrects before one that does not.
const (
	unreadHere     = ` 1 `
	waitsHere      = ` 2 `
	openInLedger   = ` 3 `
	waitsElsewhere = ` 4 `
	failed         = ` 5 `
	unreadByApply  = ` 6 `
	unreadByLive   = ` 7 `
)

const (
	// rowsOfEvent are the ledger's rows f of an event e.
	rowsOfEvent = `
		unnest(@kinds::text[]) k(tipo), lateral (
			(select` + rowColumns + `where chave = e.id || ':' || k.tipo offset 0)
			union all
			(select` + rowColumns + `
				where evento_id = e.id and tipo_efeito = k.tipo and chave <> evento_id || ':' || tipo_efeito
				offset 0)) f`
	rowColumns = `
		chave, estado, desfecho, motivo, pode_ter_saido, atualizado_em, reservada_ate, livre from efeito_aplicado `

	// isCleared selects a row f that holds nothing: it was sent, discarded, or refused and then withdrawn.
	isCleared = `
		(f.estado = 'concluido' and (f.desfecho is distinct from 'recusado' or f.motivo is not distinct from 'retirado'))`

	// withDebtors are the runs that may still send effects of the handler, with the events that they have not read.
	withDebtors = `
		with debtor(id, unread, period, types, keys, moves) as materialized (
			select * from reprocessamento_devedores(@names::text[])
			union all
			select execucao_id, int8multirange(int8range(c.ultima_posicao, null, '()')), '(,)', null, null,
				greatest(c.atualizado_em, v.em_dia_em) > now() - interval '1 minute'
			from reprocessamento_checkpoint c left join ao_vivo v using (execucao_id) where execucao_id = @live::text)`

	// holdOfEvent says why an event e holds later ones; no row: it does not. e.own are the keys that the caller sees
	// to, if the event is in its chunk; a @blind caller leaves the corrections to applies. What another run has not
	// moved for a minute is stuck, so that no replay waits for ever. maybe: only the handler can tell whether an effect
	// is missing; corrects: or a correction. An apply reads an event again that waits in its queue, and may then
	// correct what has been sent meanwhile. A new reason needs its line in [unsettledSQL].
	holdOfEvent = `
		select * from (
			select case d.id when @own::text then` + unreadHere + `when @live then` + unreadByLive + `
					else` + unreadByApply + `end as rank,
				'' as key, d.id <> @own and not d.moves as stuck, d.id <> @own as maybe, d.id <> @live as corrects
			from debtor d
			where (e.own is null or @blind::boolean and d.id <> @live) and case when d.id = @live
				then e.historico is not true and (d.unread @> e.posicao or e.posicao >= (
					select de from ao_vivo_lacuna where execucao_id = @live and ate >= e.posicao order by ate limit 1))
				else d.unread @> e.posicao and d.period @> e.ocorrido_em
					and (e.tipo = any(d.types) and e.pedido_id = any(d.keys)) is not false
					or d.id <> @own and (select true from efeito_espera
						where execucao_id = d.id and posicao = e.posicao limit 1) end
			union all
			select case when d.id = @own then` + waitsHere + `else` + waitsElsewhere + `end, w.chave,
				w.motivo = 'aguarda-decisao' or d.id <> @own and w.desde < now() - interval '1 minute', false, false
			from debtor d, lateral (
				select * from efeito_espera where execucao_id = d.id and posicao = e.posicao offset 0) w
			where d.id = @own or (select` + isCleared + ` from efeito_aplicado f where f.chave = w.chave) is not true
			union all
			select` + openInLedger + `, f.chave, f.estado <> 'reservado' or now() > greatest(
				f.atualizado_em + interval '1 minute', case when not f.livre then f.reservada_ate end), false, false
			from` + rowsOfEvent + ` where not` + isCleared + `
			union all
			select` + failed + `, '', true, true, execucao_id <> @live from reprocessamento_falha
			where execucao_id in (@live, @own) and posicao = e.posicao and encerrada_em is null
				and (e.own is null or execucao_id = @own)) h
		where (e.own ? h.key) is not true
		order by rank, stuck desc, corrects desc limit 1`

	// earlierSQL finds, in each span of versions, the @most last events that hold others.
	earlierSQL = withDebtors + `
		select span.i::int - 1 as span, x.*
		from unnest(@keys::text[], @from::bigint[], @to::bigint[], @own_keys::text[])
			with ordinality span(key, first, beyond, own, i),
		lateral (
			select e.posicao as position, e.versao as version, h.key, h.stuck, h.maybe, h.corrects,
				e.own is not null as in_chunk
			from (
				select *, case when versao = span.first then nullif(span.own, '')::jsonb end as own from evento_arquivado
				where pedido_id = span.key and versao >= span.first and versao < span.beyond
					and tipo = any(@types::text[])
				order by versao desc offset 0) e, lateral (` + holdOfEvent + `) h
			order by e.versao desc limit @most) x
		order by span.i, x.version desc`

	// wakeSQL looks at a page of the effects of a partition that wait for one reason. It returns the positions of those
	// whose cause has ended or got stuck, and the last position of a full page.
	wakeSQL = withDebtors + `, page as materialized (
			select posicao, atras_posicao, atras_chave from efeito_espera
			where particao = @partition and fila = @reason::text and execucao_id = @own::text and vez = '-infinity'
				and posicao > @after
			order by posicao limit @page::int)
		select (select max(posicao) from page having count(*) = @page) as last, array(
			select distinct unnest(b.positions) from (
				select atras_posicao, atras_chave, posicao = atras_posicao as chained, array_agg(posicao) as positions
				from page group by 1, 2, 3 offset 0) b
			where case
				when (select` + isCleared + ` from efeito_aplicado f where f.chave = b.atras_chave) then true
				-- A follower is planned again with its prerequisite, unless another run has withdrawn that.
				when b.chained then (select true from efeito_aplicado where chave = b.atras_chave) is null and (
					select true from efeito_espera
					where execucao_id = @own and posicao = b.atras_posicao and chave = b.atras_chave limit 1) is null
				else (select h.stuck and @reason <> 'aguarda-decisao'
					from (select *, null::jsonb as own from evento_arquivado where posicao = b.atras_posicao) e,
						lateral (` + holdOfEvent + `) h) is not false end
			order by 1) as positions`
)
