package send

// An event of an ordered handler blocks the later versions of its key, from the moment that some run has to process it
// until its effects are settled. At each moment in between, the event is unread, in a queue, in the ledger or among the
// failures. It moves from one of these places to the next in one transaction, so a single statement always sees it,
// without a lock.
//
// For example, the live consumer is about to send version 3 of a key. Version 2 is in the scope of an apply that has
// not read it yet. Version 2 is a blocker if the handler finds that it lacks an effect or a correction. If not, version
// 1 is examined next, and is a blocker if its effect is uncertain.
//
// [Run.blockerArgs] supplies the shared arguments: @own is the checkpoint of the run that asks, and @live is that of
// the handler's live consumer. "offset 0" keeps a subquery as an index look-up, even if the table has no statistics.

// An event may block for several reasons, and the reason with the lowest rank is reported. Reasons that the database
// alone can prove come before those that require running the handler. rankUnreadByApply comes before rankUnreadByLive,
// because an apply may have corrections to send as well as effects.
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
	chave, estado, desfecho, motivo, pode_ter_saido, atualizado_em, reservada_ate, livre from efeito_aplicado `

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

// blockerOfEventSQL returns the reason why the row "event" blocks later versions, or no row if it does not. If the
// event is in the caller's chunk, the input column event.own_keys lists the keys of the effects that the chunk itself
// sends for it. Otherwise that column is null. Whoever adds a reason here must also add it to [unsettledVersionsSQL].
//
// The result column is_stuck says that a person has to act. It is also true if another run must process the event but
// has made no progress for a minute. Without that limit, a replay could wait for the other run forever.
//
// The database alone cannot always tell whether the event blocks, for example when another run has yet to read it. The
// column needs_handler is then true: the caller must run the handler, and the event blocks only if it wants an effect
// that is not settled. If may_be_corrected is true as well, the event also blocks if it needs a correction that is not
// settled.
const blockerOfEventSQL = `
	select * from (
		-- A run has yet to read the event.
		select case run.id when @own::text then` + rankUnreadHere + `when @live then` + rankUnreadByLive + `
				else` + rankUnreadByApply + `end as rank,
			'' as key, run.id <> @own and not run.makes_progress as is_stuck, run.id <> @own as needs_handler,
			run.id <> @live as may_be_corrected
		from active_run run
		-- An event in the caller's own chunk normally does not count as unread, because the caller is sending its
		-- effects now. There is an exception if the caller is a live consumer, which sends no corrections. An apply
		-- that has yet to read the event may still send a correction for it, so the event counts as unread by that
		-- apply.
		where (event.own_keys is null or (@skips_corrections::boolean and run.id <> @live))
			and case when run.id = @live
			-- The live consumer will still read the events after its checkpoint, and those in gaps before it. It never
			-- reads imported history.
			then event.historico is not true and (run.unread @> event.posicao or event.posicao >= (
				select de from ao_vivo_lacuna where execucao_id = @live and ate >= event.posicao order by ate limit 1))
			-- An apply will still read the event if it is in the apply's scope and at an unread position.
			else (run.unread @> event.posicao and run.period @> event.ocorrido_em
					and (event.tipo = any(run.types) and event.pedido_id = any(run.keys)) is not false)
				-- An event in another apply's queue also counts as unread. That apply will read the event again, and
				-- may then correct an effect that was sent in the meantime.
				or (run.id <> @own and (select true from efeito_espera
					where execucao_id = run.id and posicao = event.posicao limit 1)) end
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
		-- The event has failed for the caller or for the live consumer, and that failure is still open.
		select` + rankFailed + `, '', true, true, execucao_id <> @live from reprocessamento_falha
		where execucao_id in (@live, @own) and posicao = event.posicao and encerrada_em is null
			-- The live consumer's failure is ignored if the caller is an apply with this event in its chunk, because
			-- that apply is now processing the event itself.
			and (event.own_keys is null or execucao_id = @own)) blocker
	-- Effects that the caller's own chunk sends are omitted, because planSequence already makes later versions wait for
	-- them.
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

// unblockedEventsSQL reads one page of the queued effects that wait for a blocker. If an effect's blocker no longer
// blocks or has become stuck, the statement returns the position of that effect's event. If the page is full, it also
// returns the page's last position, so that the caller knows where to continue.
const unblockedEventsSQL = withActiveRunsSQL + `, page as materialized (
		select posicao, atras_posicao, atras_chave from efeito_espera
		where particao = @partition and fila = @reason::text and execucao_id = @own::text
			-- A blocked effect has no due time, so vez is always '-infinity'. The redundant condition lets the index
			-- return the rows sorted by position.
			and vez = '-infinity' and posicao > @after
		order by posicao limit @page::int)
	select (select max(posicao) from page having count(*) = @page) as last, array(
		select distinct unnest(blocked.positions) from (
			select atras_posicao, atras_chave, posicao = atras_posicao as is_chain, array_agg(posicao) as positions
			from page group by 1, 2, 3 offset 0) blocked
		where case
			-- The blocker has been settled.
			when (select` + entryUnblocksSQL + ` from efeito_aplicado entry where entry.chave = blocked.atras_chave)
				then true
			-- A follower whose prerequisite is neither in the ledger nor in the queue has nothing to wait for any more.
			when blocked.is_chain then (select true from efeito_aplicado where chave = blocked.atras_chave) is null
				and (select true from efeito_espera
					where execucao_id = @own and posicao = blocked.atras_posicao and chave = blocked.atras_chave
					limit 1) is null
			-- The blocker is an earlier event. The waiting effect is returned if that event no longer blocks. The
			-- effect is also returned if that event has become stuck, so that the effect's row in the queue can be
			-- changed to say that it waits for a person.
			else (select blocker.is_stuck and @reason <> 'aguarda-decisao'
				from (select *, null::jsonb as own_keys from evento_arquivado
					where posicao = blocked.atras_posicao) event,
					lateral (` + blockerOfEventSQL + `) blocker) is not false end
		order by 1) as positions`
