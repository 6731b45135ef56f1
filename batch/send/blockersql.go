package send

// The SQL in this file finds blockers for ordered handlers. An event starts to block its key's later versions as soon
// as some run has to process it. It stops blocking when its effects are settled. In between, the event is always
// unread, in a queue, in the ledger or among the failures. Each move between these places is one transaction. A single
// SQL statement therefore always sees the event, and needs no lock.
//
// For example, the live consumer is about to send version 3 of a key. An apply has version 2 in its scope, but has not
// read it yet. The handler is run on version 2. If an effect or a correction is missing, version 2 is the blocker.
// Otherwise version 1 is examined next. Version 1 is the blocker if its effect is uncertain.
//
// [Run.blockerArgs] supplies the shared arguments. @own names the calling run's checkpoint, and @live names the live
// consumer's checkpoint. "offset 0" keeps a subquery as an index look-up, even if the table has no statistics.

// These ranks decide which reason is reported when an event blocks for several reasons. The lowest rank wins. A reason
// has a low rank if the database alone can prove it, and a high rank if the handler must run first. rankUnreadByApply
// wins over rankUnreadByLive, because an apply may have corrections to send as well as effects.
const (
	rankUnreadHere     = ` 1 `
	rankWaitsHere      = ` 2 `
	rankOpenInLedger   = ` 3 `
	rankWaitsElsewhere = ` 4 `
	rankFailed         = ` 5 `
	rankUnreadByApply  = ` 6 `
	rankUnreadByLive   = ` 7 `
)

// entriesOfEventSQL joins the ledger's rows, as "entry", to an archive row with the alias "event".
const entriesOfEventSQL = `
	unnest(@kinds::text[]) kind(name), lateral (
		(select` + entryColumnsSQL + `where chave = event.id || ':' || kind.name offset 0)
		union all
		(select` + entryColumnsSQL + `
			-- This branch finds the effects that have a part. The condition on chave lets PostgreSQL use the partial
			-- index for those effects.
			where evento_id = event.id and tipo_efeito = kind.name and chave <> evento_id || ':' || tipo_efeito
			offset 0)) entry`

const entryColumnsSQL = `
	chave, estado, desfecho, motivo, pode_ter_saido, atualizado_em, reservada_ate, livre, reenvio from efeito_aplicado `

// entryUnblocksSQL is true if the ledger row "entry" no longer blocks later effects. That is so if its effect was sent,
// was discarded, or was withdrawn after a refusal.
const entryUnblocksSQL = `
	(entry.estado = 'concluido'
		and (entry.desfecho is distinct from 'recusado' or entry.motivo is not distinct from 'retirado'))`

// withActiveRunsSQL lists the applies and the live consumer that may still send effects of the handler. Each comes with
// the positions that it has not read, its scope, and whether it has made progress in the last minute.
const withActiveRunsSQL = `
	with active_run(id, unread, period, types, keys, makes_progress) as materialized (
		select * from reprocessamento_devedores(@handler_names::text[])
		union all
		select execucao_id, int8multirange(int8range(reached.ultima_posicao, null, '()')), '(,)', null, null,
			greatest(reached.atualizado_em, consumer.em_dia_em) > now() - interval '1 minute'
		from reprocessamento_checkpoint reached left join ao_vivo consumer using (execucao_id)
		where execucao_id = @live::text)`

// isUnreadByRunSQL is true if the row "run" of [withActiveRunsSQL] has yet to read the row "event".
const isUnreadByRunSQL = `
	case when run.id = @live
	-- The live consumer will still read the events after its checkpoint, and those in gaps before it. It never reads
	-- imported history.
	then event.historico is not true and (run.unread @> event.posicao or event.posicao >= (
		select de from ao_vivo_lacuna where execucao_id = @live and ate >= event.posicao order by ate limit 1))
	-- An apply will still read the event if it is in the apply's scope and at an unread position.
	else run.unread @> event.posicao and run.period @> event.ocorrido_em
		and (event.tipo = any(run.types) and event.pedido_id = any(run.keys)) is not false end`

// blockerOfEventSQL finds out whether the row "event" blocks later versions. It returns the reason, or no row if the
// event blocks nothing. If you add a reason here, add it to [unsettledVersionsSQL] too.
//
// The input column event.own_keys is null for an event outside the caller's chunk. For an event in the chunk, it lists
// the keys of the effects that the chunk sends.
//
// The result column is_stuck says that a person has to act. It is also true if another run must process the event but
// has made no progress for a minute. Without that limit, a replay could wait for the other run forever.
//
// The result column needs_handler says that the database alone cannot decide, for example because another run has yet
// to read the event. The caller must then run the handler. The event blocks if one of its wanted effects is unsettled.
// If may_be_corrected is true, the corrections that the event needs count too.
const blockerOfEventSQL = `
	select * from (
		-- A run has yet to read the event.
		select case run.id when @own::text then` + rankUnreadHere + `when @live then` + rankUnreadByLive + `
				else` + rankUnreadByApply + `end as rank,
			'' as key, run.id <> @own and not run.makes_progress as is_stuck, run.id <> @own as needs_handler,
			run.id <> @live as may_be_corrected
		from active_run run
		-- The caller is sending the effects of its own chunk now, so those events normally count as read by every run.
		-- But a live consumer sends no corrections, and an apply may still send one when it reaches the event. So if
		-- the caller is a live consumer, it must still check whether each apply has read the event.
		where (event.own_keys is null or (@skips_corrections::boolean and run.id <> @live))
			and (` + isUnreadByRunSQL + `
				-- An event in another apply's queue also counts as unread. That apply will read the event again, and
				-- may then correct an effect that was sent in the meantime.
				or (run.id not in (@own, @live) and (select true from efeito_espera
					where execucao_id = run.id and posicao = event.posicao limit 1)))
		union all
		-- An effect of the event waits in a queue.
		select case when run.id = @own then` + rankWaitsHere + `else` + rankWaitsElsewhere + `end, waiting.chave,
			waiting.motivo = 'aguarda-decisao' or (run.id <> @own and waiting.desde < now() - interval '1 minute'),
			false, false
		from active_run run, lateral (
			select * from efeito_espera where execucao_id = run.id and posicao = event.posicao offset 0) waiting
		-- An effect in another run's queue stops blocking as soon as the ledger shows it as settled.
		where run.id = @own
			or (select` + entryUnblocksSQL + ` from efeito_aplicado entry where entry.chave = waiting.chave) is not true
		union all
		-- An effect of the event is reserved, uncertain or refused. An uncertain or refused effect is always stuck. A
		-- reserved effect is stuck once nobody works on it: its row has not changed for a minute, and the reservation
		-- has expired or was given back.
		select` + rankOpenInLedger + `, entry.chave, entry.estado <> 'reservado' or now() > greatest(
				entry.atualizado_em + interval '1 minute', case when not entry.livre then entry.reservada_ate end),
			false, false
		from` + entriesOfEventSQL + ` where not` + entryUnblocksSQL + `
		union all
		-- The event has an open failure, either in this run or in the live consumer.
		select` + rankFailed + `, '', true, true, execucao_id <> @live from reprocessamento_falha
		where execucao_id in (@live, @own) and posicao = event.posicao and encerrada_em is null
			-- The run that asks for blockers may be an apply with this event in its chunk. That apply is now processing
			-- the event itself, so it ignores the live consumer's failure.
			and (event.own_keys is null or execucao_id = @own)) blocker
	-- Ignore the effects that the caller's own chunk is sending. planSequence already makes later versions wait for
	-- those effects.
	where (event.own_keys ? blocker.key) is not true
	order by rank, is_stuck desc, may_be_corrected desc limit 1`

// blockingEventsSQL finds, in each range of versions, the newest events that may block later versions of the key.
const blockingEventsSQL = withActiveRunsSQL + `
	select span.ordinal::int - 1 as span, candidate.*
	from unnest(@keys::text[], @from::bigint[], @to::bigint[], @own_keys::text[])
		with ordinality span(key, first, beyond, own_keys, ordinal),
	lateral (
		select event.posicao as position, event.versao as version, blocker.key, blocker.is_stuck,
			blocker.needs_handler, blocker.may_be_corrected, event.own_keys is not null as in_chunk
		from (
			select *, case when versao = span.first then nullif(span.own_keys, '')::jsonb end as own_keys
			from evento_arquivado
			where pedido_id = span.key and versao >= span.first and versao < span.beyond
				-- Events that the handler does not take block nothing.
				and tipo = any(@types::text[])
			order by versao desc offset 0) event, lateral (` + blockerOfEventSQL + `) blocker
		order by event.versao desc limit @most) candidate
	order by span.ordinal, candidate.version desc`

// unblockedEventsSQL returns the positions of the events to resume. It examines one page of the blocked effects in the
// queue. An effect's event is resumed if the blocker no longer blocks or has become stuck. For a full page, the
// statement also returns the page's last position, so that the caller knows where to continue.
const unblockedEventsSQL = withActiveRunsSQL + `, page as materialized (
		select posicao, atras_posicao, atras_chave from efeito_espera
		where particao = @partition and fila = @reason::text and execucao_id = @own::text
			-- A blocked effect has no due time, so vez is always '-infinity'. The redundant condition lets the index
			-- return the rows sorted by position.
			and vez = '-infinity' and posicao > @after
		order by posicao limit @page::int
	), unblocked as materialized (
		select distinct unnest(blocked.positions) as posicao from (
			select atras_posicao, atras_chave, posicao = atras_posicao as is_chain, array_agg(posicao) as positions
			from page group by 1, 2, 3 offset 0) blocked
		where case
			-- The blocker has been settled.
			when (select` + entryUnblocksSQL + ` from efeito_aplicado entry where entry.chave = blocked.atras_chave)
				then true
			-- The blocker is a prerequisite. The follower stops waiting if the prerequisite is missing from both the
			-- ledger and the queue.
			when blocked.is_chain then (select true from efeito_aplicado where chave = blocked.atras_chave) is null
				and (select true from efeito_espera
					where execucao_id = @own and posicao = blocked.atras_posicao and chave = blocked.atras_chave
					limit 1) is null
			when not @is_ordered::boolean then not (` + stillDelaysSQL + ` or (
				@reason = 'aguarda-decisao' and ` + stillNeedsPersonSQL + `))
			-- The effect waits for an earlier event. Return the effect's position if the earlier event no longer
			-- blocks, or has become stuck. In the second case, the caller has to note in the queue that the effect now
			-- waits for a person.
			else (select blocker.is_stuck and @reason <> 'aguarda-decisao'
				from (select *, null::jsonb as own_keys from evento_arquivado
					where posicao = blocked.atras_posicao) event,
					lateral (` + blockerOfEventSQL + `) blocker) is not false end
	), unblocked_key as materialized (
		select (select pedido_id from evento_arquivado where posicao = unblocked.posicao) as pedido_id from unblocked
		where not @is_ordered)
	select (select max(posicao) from page having count(*) = @page) as last, array(
		select posicao from unblocked
		-- The later events of those keys come along, because a busy key would otherwise need a scan for each event.
		union
		select posicao from page
		where exists (select from unblocked_key)
			and (select pedido_id from evento_arquivado where posicao = page.posicao) in (table unblocked_key)
		order by 1) as positions`
