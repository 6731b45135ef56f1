package hold

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// AsksIfOvertaken reports whether an overtaken effect of a kind needs a person, because no "when" says what to do. A
// correction also goes by a "when" that sends every effect of the corrected kind. Pass the rules of this host.
func AsksIfOvertaken(rules map[string]record.Rule, handler, kind string) bool {
	if !rules[kind].LacksWhen || handler == record.Original {
		return false
	}
	for _, rule := range rules {
		if isCorrected := rule.Correction == kind || rule.Retraction == kind; isCorrected {
			return rule.LacksWhen || rule.When != record.WhenAlways
		}
	}
	return true
}

// overtakenSQL is a format string. Its argument is a condition under which a later effect does not count.
const overtakenSQL = `, newest as materialized (
		select first.pedido_id, first.tipo, first.is_correction, later.versao
		from (select pedido_id, tipo, is_correction, min(versao) as versao from asked group by 1, 2, 3) first, lateral (
			select event.versao from (
				select id, versao from evento_arquivado where pedido_id = first.pedido_id and versao > first.versao
				order by versao desc offset 0) event,
			jsonb_array_elements_text(@names::jsonb -> first.tipo) kind(name), lateral (
				(select * from efeito_aplicado where chave = event.id || ':' || kind.name offset 0)
				union all
				(select * from efeito_aplicado
					where evento_id = event.id and tipo_efeito = kind.name and chave <> evento_id || ':' || tipo_efeito
					offset 0)) entry
			-- The later effect may have arrived, and no reviewer has said otherwise.
			where entry.pode_ter_saido and coalesce(entry.desfecho, '') not in ('recusado', 'descartado')
				and not (entry.livre and entry.reenvio) and not (%s)
			order by event.versao desc limit 1) later)
	select asked.chave, asked.pedido_id from asked join newest using (pedido_id, tipo, is_correction)
	where newest.versao > asked.versao
		-- An automatic retry keeps its place.
		and not exists (select from efeito_aplicado where chave = asked.chave and not (livre and reenvio) offset 0)
		-- Whoever resends an effect that has waited for this very reason has answered.
		and not exists (select from efeito_ocorrencia
			where chave = asked.chave and (tipo = 'recusado' and resposta ->> 'motivo' = @reason
				or tipo = 'retirada' and detalhe = @reason) offset 0)`

// willBeCorrectedSQL spares a correction that the same apply follows with a correction of the later effect, because
// that one then has the last word.
const willBeCorrectedSQL = `first.is_correction and exists (
	select from reprocessamento_divergencia listed
	where execucao_id = @simulation and listed.chave = entry.chave and correcao is not null and not em_duvida
		and not exists (select from efeito_aplicado where chave = listed.correcao offset 0)
	offset 0)`

// Overtaken returns the effects after which a later one of their kind and key may have left. Pass the simulation that
// is being approved or applied, or else "".
func (a Asked) Overtaken(ctx context.Context, q db.Querier, rules map[string]record.Rule, simulation string) (
	Found, error,
) {
	exception := "false"
	if simulation != "" {
		exception = willBeCorrectedSQL
	}
	found, err := a.find(ctx, q, fmt.Sprintf(overtakenSQL, exception),
		pgx.NamedArgs{
			"simulation": simulation, "reason": string(message.Overtaken),
			"names": namesOf(rules, slices.Collect(maps.Keys(rules))),
		})
	if err != nil {
		return nil, fmt.Errorf("effects that later ones have overtaken: %w", err)
	}
	return found, nil
}
