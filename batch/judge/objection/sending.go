package objection

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// missingSQL is the relation "missing": the effects of the kind @kind that the apply would send. The ledger has them
// under the kind @stored_kind.
const missingSQL = `
	missing as materialized (
		select event.id, event.pedido_id, event.versao, event.ocorrido_em, nullif(shown.conteudo, '') as conteudo
		from reprocessamento_efeito listed
		cross join unnest(listed.posicoes, listed.partes, listed.conteudos) shown(posicao, parte, conteudo)
		cross join lateral (select * from evento_arquivado where posicao = shown.posicao offset 0) event
		where listed.execucao_id = @simulation and listed.tipo_efeito = @kind and listed.destino = 'applied'
			and (event.pedido_id = any(@without::text[])) is not true and event.payload <> expurgo_marca()
			and shown.conteudo is distinct from expurgo_marca()::text
			and not exists (
				select from efeito_aplicado where estado <> 'reservado' and chave = case when shown.parte <> ''
					then efeito_chave(event.id, @stored_kind, shown.parte) else event.id || ':' || @stored_kind::text end
				offset 0))`

// twinsSQL pairs missing effects with sent ones of the same content. A content that went to several other keys names no
// recipient, so it counts only within one key.
var twinsSQL = `
	with ` + missingSQL + `, recorded as (
		select event.id, event.pedido_id, entry.conteudo, entry.estado, entry.desfecho
		from evento_arquivado event, lateral (
			select * from efeito_aplicado where chave = event.id || ':' || @stored_kind::text
			union all
			select * from efeito_aplicado
			where evento_id = event.id and tipo_efeito = @stored_kind and chave <> evento_id || ':' || tipo_efeito
			offset 0) entry
		where exists (select from missing) and` + scopesql.HasEvent + `
		union all
		-- A consumer that spells the ids of events otherwise has recorded its messages under ids that no event has.
		select evento_id, evento_id, conteudo, estado, desfecho from (
			select * from efeito_aplicado
			where starts_with(estado, 'concluido') and tipo_efeito = @stored_kind and expurgo = ''
				and atualizado_em >= (select min(ocorrido_em) from missing)
			order by atualizado_em limit 100000) entry
		where not exists (select from evento_arquivado where id = entry.evento_id offset 0)
	), sent as materialized (
		select id, pedido_id, conteudo from recorded
		where estado <> 'reservado' and coalesce(desfecho, 'aplicado') in ('aplicado', 'confirmado')
			and conteudo not in ('null', expurgo_marca())
	), owned as (
		select conteudo, min(id) as id from sent group by conteudo having min(pedido_id) = max(pedido_id)
	), twin as (
		select missing.id, missing.pedido_id, sent.id as sent_id
		from missing join (select pedido_id, conteudo, min(id) as id from sent group by 1, 2) sent
			on (sent.pedido_id, sent.conteudo) = (missing.pedido_id, missing.conteudo::jsonb)
		union
		select missing.id, missing.pedido_id, owned.id
		from missing join owned on owned.conteudo = missing.conteudo::jsonb)
	select (select count(distinct id) from twin where id <> sent_id) as count, @kind::text as kind, id as event,
		sent_id as sent_event, array(select distinct pedido_id from twin where id <> sent_id) as keys
	from twin where id <> sent_id order by id, sent_id limit 1`

// byOtherPathSQL leaves out the effects that the ledger itself puts into review. It hands the effects over in pages,
// because an array has a limit of size.
const byOtherPathSQL = `
	with ` + missingSQL + `, page as (
		select array_agg(id) as events, array_agg(conteudo::jsonb) as contents, array_agg(pedido_id) as keys
		from (select *, row_number() over () / 1000 as number from missing) numbered group by number)
	select count(*), coalesce(array_agg(distinct split_part(substring(step.passo from '[^:]*$'), '.', 1)), '{}'),
		array_agg(distinct keys[step.lugar])
	from page, reparo_parecidos(@stored_kind, events, contents, true) step
	where reparo_antecipou(events[step.lugar], @stored_kind, contents[step.lugar]) is null`

// ofKeptRowsSQL finds the keys of missing effects whose events have made a row that was then overridden. The handler
// computes such an effect from the values that the override has rejected.
const ofKeptRowsSQL = `
	with ` + missingSQL + `, decision as materialized (
		select numero from excecao
		where manipulador = @handler and mudanca is null and vigente_em is not null and suspensa_em is null)
	select distinct pedido_id from missing
	where exists (select from decision) and exists (
		select from excecao_valor kept
		where kept.excecao in (table decision) and kept.chave = missing.pedido_id and kept.versao >= missing.versao
			and (@folds::boolean or kept.versao = missing.versao) and kept.valores <> '{}')
	order by 1`

const sharesHostSQL = `
	select exists (
		select from efeito_destino kind join destino_maquina own using (destino)
		join destino_maquina other using (maquina)
		where kind.tipo_efeito = @stored_kind and other.destino <> own.destino and reparo_usou(other.destino))`

func (s Search) objectToSending(ctx context.Context, tx pgx.Tx, found *Result) error {
	corrections := record.Corrections(s.Rules)
	for _, kind := range slices.Sorted(maps.Keys(s.Simulation.Summary.Effects)) {
		isSent := s.Rules[kind].Mode == record.ModeApply && s.Simulation.Summary.Effects[kind].Applied > 0
		if !isSent || corrections[kind] != "" {
			continue
		}
		for _, look := range []func(context.Context, pgx.Tx, string, *Result) error{
			s.findTwins, s.findSentByOtherPath, s.findOfKeptRows,
		} {
			if err := look(ctx, tx, kind, found); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s Search) kindArgs(kind string) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"stored_kind": record.StoredKind(s.Rules, kind)}
}

// missingArgs returns the arguments of [missingSQL], together with some others.
func (s Search) missingArgs(kind string, others pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args := pgx.StrictNamedArgs{
		"simulation": s.Simulation.ID, "kind": kind, "stored_kind": record.StoredKind(s.Rules, kind), "without": s.Without,
	}
	maps.Copy(args, others)
	return args
}

func (s Search) findTwins(ctx context.Context, tx pgx.Tx, kind string, found *Result) error {
	type twins struct {
		record.TwinEffects
		Keys []string
	}
	pairs, err := db.Collect(ctx, tx, pgx.RowToStructByName[twins], twinsSQL,
		s.missingArgs(kind, scopesql.Args(s.Simulation.Scope, nil)))
	switch {
	case len(pairs) == 0:
		return err
	case found.Twins == nil:
		found.Twins = &pairs[0].TwinEffects
	default:
		found.Twins.Count += pairs[0].Count
	}
	found.RepeatKeys = append(found.RepeatKeys, pairs[0].Keys...)
	return err
}

func (s Search) findSentByOtherPath(ctx context.Context, tx pgx.Tx, kind string, found *Result) error {
	var sharesHost bool
	err := tx.QueryRow(ctx, sharesHostSQL, s.kindArgs(kind)).Scan(&sharesHost)
	if err != nil || !sharesHost {
		return err
	}
	var sent record.OfRepairs
	var keys []string
	err = tx.QueryRow(ctx, byOtherPathSQL, s.missingArgs(kind, nil)).Scan(&sent.Count, &sent.Repairs, &keys)
	found.RepeatKeys = append(found.RepeatKeys, keys...)
	if earlier := found.SentByOtherPath; earlier != nil {
		sent.Count += earlier.Count
		sent.Repairs = slices.Compact(slices.Sorted(slices.Values(append(sent.Repairs, earlier.Repairs...))))
	}
	found.SentByOtherPath = sent.OrNil()
	return err
}

func (s Search) findOfKeptRows(ctx context.Context, tx pgx.Tx, kind string, found *Result) error {
	if s.Table == nil {
		return nil
	}
	keys, err := db.Collect(ctx, tx, pgx.RowTo[string], ofKeptRowsSQL,
		s.missingArgs(kind, pgx.StrictNamedArgs{"handler": s.Simulation.Handler, "folds": s.Table.Folds()}))
	found.KeptKeys = slices.Compact(slices.Sorted(slices.Values(append(keys, found.KeptKeys...))))
	found.OfKeptRows = record.SomeKeys{}
	for _, key := range found.KeptKeys {
		found.OfKeptRows.Add(key)
	}
	return err
}
