package hold

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// The ledger covers a kind from the event of a consumer's first record on, in the spans of seeds, and where a person
// has said so. Reprise's replays cover nothing, because a consumer may have sent beside them.

// isOfConsumerSQL is true for a row of the ledger that no seed, recovery or replay has made.
const isOfConsumerSQL = `
	not starts_with(execucao_id, 'semeadura/') and execucao_id <> 'recuperacao'
		and execucao_id not in (select id from reprocessamento where modo = 'aplicar')`

// oldestFinishedSQL selects the oldest finished effects that a consumer has recorded of the kind "kind.name". Calls
// end in another sequence than they begin, so it takes several.
const oldestFinishedSQL = `
	select entry.* from efeito_grupos() part, lateral (
		select evento_id, criado_em, atualizado_em from efeito_aplicado
		where starts_with(estado, 'concluido') and (tipo_efeito, expurgo) = (part.tipo_efeito, part.expurgo)
			and atualizado_em >= coalesce(
				(select ate from efeito_sem_consumidor where tipo_efeito = part.tipo_efeito), '-infinity')
			and` + isOfConsumerSQL + `
		order by atualizado_em limit 100) entry
	where part.tipo_efeito = kind.name`

// consumerSinceSQL is the time of the event of a consumer's first record of the kind "kind.name". If the archive lacks
// that event, it is the time of the record.
const consumerSinceSQL = `(
	select coalesce((select ocorrido_em from evento_arquivado where id = entry.evento_id), criado_em) as since
	from (` + oldestFinishedSQL + `
		union all
		(select evento_id, criado_em, atualizado_em from efeito_aplicado
			where estado = 'incerto' and tipo_efeito = kind.name and` + isOfConsumerSQL + `
			order by atualizado_em limit 100)
		union all
		(select evento_id, criado_em, atualizado_em from efeito_aplicado
			where estado = 'reservado' and tipo_efeito = kind.name and` + isOfConsumerSQL + `
			order by atualizado_em limit 100)) entry
	order by criado_em, since limit 1)`

// Consumers has, by stored kind, the time since which a consumer records that kind. It lacks the other kinds.
type Consumers map[string]time.Time

// namesOf returns a JSON object with all names of each stored kind. A consumer may have recorded a kind under its new
// name, before anybody wrote "formerly".
func namesOf(rules map[string]record.Rule, storedKinds []string) any {
	names := map[string][]string{}
	for _, kind := range storedKinds {
		names[kind] = record.KindNames(rules, kind)
	}
	return db.JSON(names)
}

// consumersSQL selects the stored kinds in @names that a consumer records, and since when.
const consumersSQL = `
	select stored.key as kind, min(since) as since
	from jsonb_each(@names::jsonb) stored, jsonb_array_elements_text(stored.value) kind(name),
		lateral ` + consumerSinceSQL + ` first
	where isfinite(since) group by 1`

// ReadConsumers finds the consumers of the [CoverableKinds].
func ReadConsumers(ctx context.Context, q db.Querier, rules map[string]record.Rule) (Consumers, error) {
	consumers, err := db.Pairs[string, time.Time](ctx, q, consumersSQL,
		pgx.StrictNamedArgs{"names": namesOf(rules, CoverableKinds(rules))})
	if err != nil {
		return nil, fmt.Errorf("first records of consumers: %w", err)
	}
	return consumers, nil
}

// noteSearchSQL stays a while behind the clock, because a consumer's first record may not be committed yet.
const noteSearchSQL = `
	insert into efeito_sem_consumidor as known (tipo_efeito, ate)
	select kind.name, least(now() - interval '5 minutes', (select min(atualizado_em) from (` + oldestFinishedSQL + `) oldest))
	from unnest(@kinds::text[]) kind(name)
	-- A few records are searched faster than they are noted.
	where exists (select from efeito_aplicado where starts_with(estado, 'concluido') and tipo_efeito = kind.name offset 1000)
	order by kind.name
	on conflict (tipo_efeito) do update set ate = excluded.ate where known.ate < excluded.ate`

// NoteSearch spares later searches for a consumer the records that seeds and replays have made so far.
func NoteSearch(ctx context.Context, tx pgx.Tx, rules map[string]record.Rule) error {
	if _, err := tx.Exec(ctx, noteSearchSQL, pgx.StrictNamedArgs{"kinds": CoverableKinds(rules)}); err != nil {
		return fmt.Errorf("note the search for consumers: %w", err)
	}
	return nil
}

// inForceSQL is the relation "covered": what seeds and people have covered, without the seeds that were taken back.
const inForceSQL = `
	covered as materialized (
		select * from efeito_cobertura
		where semeadura is null or not semeadura_retirada('semeadura/' || semeadura))`

// coverageSQL leaves out what was said of single keys or types.
const coverageSQL = `
	with` + inForceSQL + `, consumer as materialized (` + consumersSQL + `)
	select kind.name as kind, (
		select coalesce(jsonb_agg(jsonb_build_object(
			'From', case when isfinite(lower(period)) then lower(period) end,
			'To', case when isfinite(upper(period)) then upper(period) end)), '[]')
		from unnest((select range_agg(periodo) from (
			select periodo from covered where tipo_efeito = kind.name and pedidos is null and tipos is null
			union all
			select tstzrange(since, null) from consumer where consumer.kind = kind.name) known)) period) as periods
	from unnest(@kinds::text[]) kind(name)`

// ReadCoverage returns the coverage of the [CoverableKinds], each with its periods in sequence.
func ReadCoverage(ctx context.Context, q db.Querier, rules map[string]record.Rule) ([]record.Coverage, error) {
	kinds := CoverableKinds(rules)
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[record.Coverage], coverageSQL,
		pgx.StrictNamedArgs{"kinds": kinds, "names": namesOf(rules, kinds)})
	if err != nil {
		return nil, fmt.Errorf("times that the ledger covers: %w", err)
	}
	return list, nil
}

// Cover records a person's word that nothing of a kind left unrecorded for the events of a period.
func Cover(ctx context.Context, pool *pgxpool.Pool, kind string, period record.Period, note string) error {
	_, err := pool.Exec(ctx, `insert into efeito_cobertura (tipo_efeito, periodo, nota) values ($1, tstzrange($2, $3), $4)`,
		kind, period.From, period.To, note)
	return err
}

// Uncover takes back all that people have said of a kind.
func Uncover(ctx context.Context, pool *pgxpool.Pool, kind string) error {
	_, err := pool.Exec(ctx, `delete from efeito_cobertura where tipo_efeito = $1 and semeadura is null`, kind)
	return err
}

// coverScopeSQL covers only the positions that the simulation has read, because nobody can speak for later events.
const coverScopeSQL = `
	insert into efeito_cobertura (tipo_efeito, periodo, posicoes, tipos, pedidos, nota)
	select kind, period, faixa, nullif(tipos, '{}'), nullif(pedidos, '{}'), id
	from reprocessamento, unnest(@kinds::text[]) kind, lateral (
		select tstzrange(min(ocorrido_em), max(ocorrido_em), '[]') as period from evento_arquivado
		where posicao >= lower(faixa) and posicao < upper(faixa) and tstzrange(janela_de, janela_ate) @> ocorrido_em
		having count(*) > 0) events
	where id = @simulation`

// CoverScope records the same for the events of a simulation.
func CoverScope(ctx context.Context, tx pgx.Tx, simulation string, kinds []string) error {
	if len(kinds) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, coverScopeSQL, pgx.StrictNamedArgs{"simulation": simulation, "kinds": kinds}); err != nil {
		return fmt.Errorf("record what %s covers: %w", simulation, err)
	}
	return nil
}
