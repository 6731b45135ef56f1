package hold

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// CoverableKinds returns the stored kinds that are sent, and that somebody else might send too. Only Reprise sends
// corrections, and a repair file has exports of its own.
func CoverableKinds(rules map[string]record.Rule) []string {
	corrections := record.Corrections(rules)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(rules)), func(kind string) bool {
		rule := rules[kind]
		return rule.Mode != record.ModeApply || rule.IsStep || rule.StoredAs != "" || corrections[kind] != ""
	})
}

// withConsumerSQL gives each effect the time since which a consumer records its kind.
const withConsumerSQL = `
	select * from asked, lateral (select (@consumers::jsonb ->> tipo)::timestamptz as since) consumer
	where (ocorrido_em >= since) is not true`

// uncoveredSQL selects those of the relation "suspect" whose events lie outside the time that the ledger covers.
const uncoveredSQL = `,` + inForceSQL + `
	select chave, pedido_id from suspect
	where not exists (
			select from covered
			where tipo_efeito = suspect.tipo and periodo @> suspect.ocorrido_em
				and (posicoes @> suspect.posicao) is not false and (suspect.pedido_id = any(pedidos)) is not false
				and (tipos is null or (select tipo from evento_arquivado where posicao = suspect.posicao) = any(tipos))
			offset 0)
		and not exists (select from efeito_aplicado where chave = suspect.chave offset 0)
		-- The ledger is not silent about an event in doubt: it puts its effects into review.
		and not exists (
			select from efeito_duvida doubt
			where efeitos && array[suspect.tipo, ''] and efeito_duvida_cobre(doubt, ocorrido_em, posicao, pedido_id) offset 0)`

// Version 0 says nothing of a row's events, but the right values do.
const (
	wasRightUnversionedSQL = `
		(antes_versao = 0 and (antes, antes_estado) is not distinct from (depois, depois_estado)) is true`
	bringsRowToEventSQL = `
		pedido_id = asked.pedido_id and depois_versao >= asked.versao and (antes_versao >= asked.versao) is not true
			and not` + wasRightUnversionedSQL
)

// unrecordedSQL suspects the effects for which there is a sign of another sender. That comes first, because one look-up
// clears most of them. Outside the covered time, any record of a consumer is a later one. The template's value is the
// handler's table, or nil.
var unrecordedSQL = state.ParseSQL(`, suspect as materialized (`+withConsumerSQL+`
	and case when since is not null then true
	{{- if .}}
		-- This replay brings the row to the event, so nobody has before.
		when (select true from reprocessamento_diff where execucao_id = @replay and`+bringsRowToEventSQL+`) then false
		when ((select stored.{{.Version}} from {{.Name}} stored where {{.MatchEvent "stored" "asked.pedido_id"}}) >= versao)
			is not true and not exists (select from reprocessamento_diff
				where execucao_id = @replay and pedido_id = asked.pedido_id and`+wasRightUnversionedSQL+` offset 0)
			then false
		else not exists (
			select from unnest(array(
				select id from reprocessamento where manipulador = @handler and modo = 'aplicar' and revertido_em is null
					and faixa is not null order by criado_em desc)) apply(id),
				lateral (select from reprocessamento_diff where execucao_id = apply.id and`+bringsRowToEventSQL+` offset 0) written)
	{{- end}} end)`+uncoveredSQL, nil)

// Replay is the simulation or apply whose effects are examined.
type Replay struct {
	ID, Handler string
	// Table is nil if the handler has no state.
	Table *state.Table
}

// Unrecorded returns the effects that may have left without the ledger. They lie outside the time that it covers, and
// a consumer has recorded their kind later, or somebody else has brought their rows to their events.
func (a Asked) Unrecorded(ctx context.Context, q db.Querier, of Replay, consumers Consumers) (Found, error) {
	if of.Table == nil && len(consumers) == 0 {
		return nil, nil
	}
	found, err := a.find(ctx, q, unrecordedSQL(of.Table),
		pgx.NamedArgs{"consumers": db.JSON(consumers), "replay": of.ID, "handler": of.Handler})
	if err != nil {
		return nil, fmt.Errorf("effects that may have left without the ledger: %w", err)
	}
	return found, nil
}

// Uncovered returns all effects outside the time that the ledger covers, also without a sign of another sender.
func (a Asked) Uncovered(ctx context.Context, q db.Querier, consumers Consumers) (Found, error) {
	found, err := a.find(ctx, q, `, suspect as (`+withConsumerSQL+`)`+uncoveredSQL,
		pgx.NamedArgs{"consumers": db.JSON(consumers)})
	if err != nil {
		return nil, fmt.Errorf("effects of which the ledger cannot tell: %w", err)
	}
	return found, nil
}

// ByKind counts the effects of each kind, sorted by name.
func (f Found) ByKind() (kinds []record.UnrecordedKind) {
	counts := map[string]int64{}
	for key := range f {
		_, kind, _ := ledger.SplitKey(key)
		counts[kind]++
	}
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		kinds = append(kinds, record.UnrecordedKind{Kind: kind, Effects: counts[kind]})
	}
	return kinds
}
