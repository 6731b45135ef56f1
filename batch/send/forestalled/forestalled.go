// Package forestalled connects a handler's effects with the requests of repair files, which the ledger knows under
// other keys. An effect is forestalled if a repair may have sent it already. The database then puts it into review
// when any client reserves it; the rule is the function reparo_antecipou. This package gives that function what it has
// to know.
//
// # An example
//
// The consumer loses the mail of Monday's order. On Tuesday a repair file sends a mail to that customer through the
// same provider. Monday's check still finds the handler's mail missing, and its apply tries to reserve it. The effect
// becomes uncertain with the reason "reparo/lost-mails", and a reviewer confirms it.
package forestalled

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// NoteDestinations records where the effects of each kind go. It returns the kinds whose destination a repair has used.
func NoteDestinations(ctx context.Context, q db.Querier, byKind map[string][]string) (shared []string, err error) {
	if len(byKind) == 0 {
		return nil, nil
	}
	var kinds, destinations []string
	for kind, ofKind := range byKind {
		kinds = append(kinds, slices.Repeat([]string{kind}, len(ofKind))...)
		destinations = append(destinations, ofKind...)
	}
	shared, err = db.Collect(ctx, q, pgx.RowTo[string], `select efeito_destino_anota($1::text[], $2::text[])`, kinds,
		destinations)
	if err != nil {
		return nil, fmt.Errorf("note where effects go: %w", err)
	}
	return shared, nil
}

// NoteHosts records the host of each destination, so that an approval can warn of a repair that has used another path.
func NoteHosts(ctx context.Context, q db.Querier, byDestination map[string]string) error {
	if len(byDestination) == 0 {
		return nil
	}
	var noted any
	if err := q.QueryRow(ctx, `select destino_maquina_anota($1::jsonb)`, db.JSON(byDestination)).Scan(&noted); err != nil {
		return fmt.Errorf("note the hosts to which effects go: %w", err)
	}
	return nil
}

// Contents are those of some effects. Each has a key, whose meaning depends on the function that takes them.
type Contents struct{ Keys, Texts []string }

// Add appends a content.
func (c *Contents) Add(key string, content []byte) {
	c.Keys = append(c.Keys, key)
	c.Texts = append(c.Texts, string(content))
}

// NoteCommonValues finds out anew which values most effects of a kind share. wanted has the keys of events.
func NoteCommonValues(ctx context.Context, pool *pgxpool.Pool, kind string, wanted Contents) error {
	_, err := pool.Exec(ctx, `select efeito_destino_amostra($1, $2::text[], $3::text[])`, kind, wanted.Keys, wanted.Texts)
	if err != nil {
		return fmt.Errorf("find the common values of %s: %w", kind, err)
	}
	return nil
}

// NoteRequests records the addresses and ids of some steps, by their keys in the ledger. Call it before they leave.
func NoteRequests(ctx context.Context, pool *pgxpool.Pool, destination string, plannedAt time.Time,
	steps Contents,
) error {
	_, err := pool.Exec(ctx, `
		select reparo_anota_chamadas($1, coalesce(nullif($2::timestamptz, '0001-01-01Z'), now()), $3::text[], $4::text[])`,
		destination, plannedAt, steps.Keys, steps.Texts)
	if err != nil {
		return fmt.Errorf("note the addresses of a repair's requests: %w", err)
	}
	return nil
}

// inSimulationSQL reads no effect of a kind whose destination no repair has used.
const inSimulationSQL = `
	with open as (
		select list.tipo_efeito, array_agg(event.id) as events,
			array_agg(nullif(effect.conteudo, '')::jsonb) as contents
		from reprocessamento_efeito list
		cross join unnest(list.posicoes, list.conteudos) effect(posicao, conteudo)
		cross join lateral (select * from evento_arquivado where posicao = effect.posicao offset 0) event
		where list.execucao_id = @simulation and list.destino = 'applied'
			and list.tipo_efeito = any(array(select tipo_efeito from efeito_destino where reparo_usou(destino)))
			and not exists (select from efeito_aplicado
				where chave = event.id || ':' || list.tipo_efeito and estado <> 'reservado' offset 0)
		group by list.tipo_efeito, list.ctid)
	select count(*) as count,
		coalesce(array_agg(distinct split_part(substring(passo from '[^:]*$'), '.', 1)), '{}') as repairs
	from open, reparo_parecidos(tipo_efeito, events, contents, false)`

// InSimulation counts the effects that a simulation would send, and that its apply puts into review instead.
func InSimulation(ctx context.Context, q db.Querier, simulation string) (record.OfRepairs, error) {
	found, err := db.Collect(ctx, q, pgx.RowToStructByNameLax[record.OfRepairs], inSimulationSQL,
		pgx.StrictNamedArgs{"simulation": simulation})
	if err != nil {
		return record.OfRepairs{}, fmt.Errorf("effects of %s that a repair may have sent: %w", simulation, err)
	}
	return found[0], nil
}
