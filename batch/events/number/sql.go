package number

import (
	"reprise.dev/reprise/batch/record/logrange"
)

const (
	tablesSQL = `
		create temporary table importacao_ordem (
			n bigint not null, arquivo int not null, linha bigint not null,
			id text collate "C" not null, pedido_id text collate "C" not null, versao bigint,
			fonte text collate "C" not null, numero bigint not null, menor bigint not null, momento bigint not null,
			propria boolean not null, listada boolean not null, empata boolean not null, conteudo bigint not null,
			categoria text collate "C" not null, corrente bigint not null);
		create temporary table importacao_repetida (
			n bigint primary key, arquivo int not null, linha bigint not null, difere boolean);
		create temporary table importacao_lugar (
			n bigint not null, id text collate "C" not null, pedido_id text collate "C" not null, versao bigint,
			fonte text collate "C" not null, numero bigint not null, momento bigint not null, propria boolean not null,
			conteudo bigint not null, posicao_arquivada bigint, versao_arquivada bigint,
			ordem bigint not null, vez bigint not null, mista boolean not null, duvida smallint not null,
			recuada boolean not null, categoria text collate "C" not null);
		create temporary table importacao_anterior (
			pedido_id text collate "C" primary key, versao bigint not null, momento bigint not null)`

	columnsStaged = 16
	stageSQL      = `copy importacao_ordem from stdin with (format binary)`

	// The earliest of several deliveries of an event counts. Hashes find the few ids that repeat, in half the time of
	// sorting all events.
	repeatedSQL = `
		insert into importacao_repetida
		select n, primeiro_arquivo, primeira_linha, difere
		from (select n, row_number() over w as vez, first_value(arquivo) over w as primeiro_arquivo,
				first_value(linha) over w as primeira_linha, first_value(conteudo) over w <> conteudo as difere
			from importacao_ordem
			where hashtextextended(id, 0) in (
				select hashtextextended(id, 0) from importacao_ordem group by 1 having count(*) > 1)
			window w as (partition by id order by momento, numero, menor, n)) e
		where vez > 1`

	// The latest time so far in each log merges it with others, so that a time that goes back does not move an event.
	// The program knows it already if the events of each log came in order.
	latestSQL = `
		update importacao_ordem o set corrente = c.corrente
		from (select n, max(momento) over (partition by fonte order by numero, menor, n) as corrente
			from importacao_ordem e
			where fonte <> '' and not exists (select from importacao_repetida r where r.n = e.n)) c
		where c.n = o.n and c.corrente <> o.corrente`

	// The order of all events, and of each aggregate's. Within a log the number decides. $1: whether the id breaks ties
	// of time; $2: whether a person chose the rule.
	placeSQL = `
		insert into importacao_lugar
		with corrida as (
			select * from importacao_ordem o
			where not exists (select from importacao_repetida r where r.n = o.n)),
		ordenada as (
			select *, row_number() over (order by corrente, fonte, numero, menor, versao, case when $1 then id end,
				n) as ordem
			from corrida),
		agregada as (
			select o.*, a.posicao as posicao_arquivada, a.versao as versao_arquivada
			from ordenada o left join evento_arquivado a on a.id = o.id)
		select n, id, pedido_id, versao, fonte, numero, momento, propria, conteudo, posicao_arquivada, versao_arquivada,
			ordem,
			count(*) filter (where versao is null) over o,
			false,
			case
				when $2 or versao is not null or posicao_arquivada is not null
					and lag(posicao_arquivada) over o is not null then 0
				when fonte = '' and listada and lag(fonte) over o = '' and lag(n) over o > n then 2
				when corrente = lag(corrente) over o and menor = lag(menor) over o
					and (fonte <> lag(fonte) over o or fonte = '' and empata) then 1
				else 0
			end,
			fonte <> '' and momento < corrente,
			categoria
		from agregada
		window o as (partition by pedido_id order by ordem)`

	// Aggregates of which some events have versions and others have none.
	mixedSQL = `
		update importacao_lugar l set mista = true
		from (select pedido_id from importacao_lugar group by 1 having count(versao) > 0) v
		where l.pedido_id = v.pedido_id and l.versao is null`

	factsSQL = `
		select count(*), count(posicao_arquivada), count(*) filter (where versao is null),
			coalesce(bool_and(propria) and min(fonte) = max(fonte), false), coalesce(min(numero), 0),
			count(*) filter (where duvida = 1), count(*) filter (where duvida = 2), count(*) filter (where recuada),
			coalesce((select posicao_arquivada - ordem from importacao_lugar where posicao_arquivada is not null
				order by ordem limit 1), 0), min(fonte)
		from importacao_lugar`

	sharedSQL = `
		select pedido_id, max(categoria), min(categoria) from importacao_lugar
		group by pedido_id having max(categoria) <> min(categoria) order by min(ordem) limit 1`

	doubtSQL = `
		select pedido_id, (select id from importacao_lugar a where a.pedido_id = d.pedido_id and a.ordem < d.ordem
			order by ordem desc limit 1), id, momento
		from (select * from importacao_lugar where duvida > 0 order by ordem limit 1) d`

	uniqueSQL = `select count(distinct numero) = count(*) from importacao_lugar`

	lastSQL = `select coalesce(max(posicao), 0) from` + logrange.View

	// An aggregate's archived events before the import. $1: the first position of the import. Under the staged
	// collation the archive's index would not apply, and each order would scan the archive.
	beforeSQL = `
		insert into importacao_anterior
		select p.pedido_id, a.versao, (extract(epoch from a.ocorrido_em) * 1000000)::bigint
		from (select distinct pedido_id collate "default" from importacao_lugar where versao is null) p
		cross join lateral (
			select versao, ocorrido_em from evento_arquivado
			where pedido_id = p.pedido_id and posicao < $1
			order by versao desc limit 1) a`

	// numbered derives the numbers from the places. $1: whether the source's own numbers are the positions; $2: the
	// offset added to a place.
	numbered = `
		select l.*, case when $1 then numero else $2 + ordem end as posicao,
			coalesce(l.versao, coalesce(b.versao, 0) + vez) as versao_dada,
			l.versao is null and posicao_arquivada is null and b.momento > l.momento as tardia
		from importacao_lugar l left join importacao_anterior b on b.pedido_id = l.pedido_id and l.versao is null`

	// Checks for contradictions with the archive: an event with other numbers there, or another event with the same
	// numbers.
	contradictSQL = `
		with e as (` + numbered + `)
		select exists (select from e where posicao_arquivada <> posicao or versao_arquivada <> versao_dada)
			or exists (select from e join evento_arquivado a on a.posicao = e.posicao where e.posicao_arquivada is null)
			or exists (select from e join evento_arquivado a on a.pedido_id = e.pedido_id and a.versao = e.versao_dada
				where e.posicao_arquivada is null and e.versao is null and not e.mista)`

	// Finds a position that a live consumer has passed, and at which it awaits nothing: the event would have no effect.
	passedSQL = `
		select exists (select from reprocessamento_checkpoint c join importacao_lugar l on l.numero <= c.ultima_posicao
			where split_part(c.execucao_id, '/', 1) = 'ao-vivo' and l.posicao_arquivada is null
				and not exists (select from ao_vivo_lacuna g
					where g.execucao_id = c.execucao_id and l.numero between g.de and g.ate))`

	// In both cases new events follow the archived ones. An event that belongs before an archived one of its aggregate
	// has no version left.
	followSQL = `
		with novas as (
			select n, pedido_id, ordem as lugar, row_number() over (order by ordem) as ordem,
				count(*) filter (where versao is null) over (partition by pedido_id order by ordem) as vez
			from importacao_lugar where posicao_arquivada is null),
		ultimas as (
			select pedido_id, max(ordem) as lugar from importacao_lugar
				where posicao_arquivada is not null group by pedido_id)
		update importacao_lugar l
		set ordem = n.ordem, vez = n.vez, duvida = case when l.versao is null and n.lugar < u.lugar then 3 else 0 end
		from novas n left join ultimas u on u.pedido_id = n.pedido_id
		where l.n = n.n`

	// The result for each event, in reading order. $3: archived events keep their numbers; $4: a time before that of an
	// archived event is acceptable.
	giveSQL = `
		select n, case when mista then 3 when duvida = 3 or tardia and not $4 then 4 else 0 end, conteudo,
			case when $3 then coalesce(posicao_arquivada, posicao) else posicao end,
			case when $3 then coalesce(versao_arquivada, versao_dada) else versao_dada end, 0, 0::bigint
		from (` + numbered + `) e
		union all
		select n, case when difere is null then 5 when difere then 2 else 1 end, 0, 0, 0, arquivo, linha
		from importacao_repetida
		order by 1`
)
