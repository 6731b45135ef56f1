package forecast

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// listedSQL reads the effects that were open during a simulation, with all that decides their fates now. The template's
// value is the handler's table, or nil.
var listedSQL = state.ParseSQL(`
	with listed as materialized (
		select list.tipo_efeito, list.destino, coalesce(shown.parte, '') as parte, shown.conteudo, event.posicao, event.id,
			event.pedido_id, event.versao, event.ocorrido_em, event.payload = expurgo_marca() as is_erased,
			case when shown.parte <> '' then efeito_chave(event.id, list.tipo_efeito, shown.parte)
				else event.id || ':' || list.tipo_efeito end as chave
		from reprocessamento_efeito list
		cross join unnest(list.posicoes, list.partes, list.conteudos) shown(posicao, parte, conteudo)
		cross join lateral (select * from evento_arquivado where posicao = shown.posicao offset 0) event
		where list.execucao_id = @simulation and list.destino in ('applied', 'reserved', 'uncertain', 'refused')
	), first_stuck as materialized (
		-- The effects of an ordered key wait behind one that needs a person, also if the scope lacks its event.
		select coalesce(jsonb_object_agg(own.pedido_id, stuck.versao), '{}') as versions
		from (select distinct pedido_id from listed where @is_ordered::boolean) own, lateral (
			select event.versao from evento_arquivado event, unnest(@kinds::text[]) kind(name), lateral (
				(select * from efeito_aplicado where chave = event.id || ':' || kind.name offset 0)
				union all
				(select * from efeito_aplicado
					where evento_id = event.id and tipo_efeito = kind.name and chave <> evento_id || ':' || tipo_efeito
					offset 0)) entry
			where event.pedido_id = own.pedido_id and (entry.estado = 'incerto'
				or (entry.desfecho = 'recusado' and entry.motivo is distinct from 'retirado'))
			order by event.versao limit 1) stuck)
	select listed.tipo_efeito, listed.parte, listed.chave, coalesce(listed.conteudo, ''), listed.destino, listed.posicao,
		listed.id, listed.pedido_id, listed.versao, listed.ocorrido_em, listed.is_erased is true,
		coalesce(entry.estado, ''), coalesce(entry.desfecho, ''),
		(entry.reenvio or entry.reaberto or entry.pode_ter_saido) is true,
		((select versions from first_stuck) ->> listed.pedido_id)::bigint < listed.versao is true,
		{{if .}}
		{{.IsMarked "listed.pedido_id"}} or (listed.tipo_efeito = any(@if_written::text[]) and listed.versao < coalesce(
			(select stored.{{.Version}} from {{.Name}} stored where {{.MatchEvent "stored" "listed.pedido_id"}}),
			{{.Tombstone "listed.pedido_id"}}, listed.versao)),
		{{else}} false and @if_written::text[] is null, {{end}}
		coalesce(case when (entry.estado <> 'reservado') is not true and not listed.is_erased and exists (
				select from efeito_destino where reparo_usou(destino))
			-- A reviewer may have decided that the repair has sent something else.
			then case when not exists (
				select from efeito_revisao
				where chave = listed.chave and decisao = 'reenviar' and starts_with(motivo_antes, 'reparo/') offset 0)
			then split_part(substring(
				reparo_antecipou(listed.id, listed.tipo_efeito, nullif(listed.conteudo, '')::jsonb) from '[^:]*$'), '.', 1)
			end end, '')
	from listed
	left join lateral (select * from efeito_aplicado where chave = listed.chave offset 0) entry on true
	order by listed.pedido_id collate "C", listed.versao, listed.posicao`, nil)

// listedEffect is a row of [listedSQL].
type listedEffect struct {
	kind, part, key string
	content         []byte
	// simulatedOutcome is the name of the simulation's list that has the effect.
	simulatedOutcome  string
	position, version int64
	eventID, rowKey   string
	occurredAt        time.Time
	isErased          bool

	// These three describe the effect's row in the ledger. The state is empty if there is none.
	state         ledger.State
	result        ledger.Result
	hasNoAgeLimit bool

	isBehindStuck, isSuperseded bool
	// forestalledBy names the repair file that may have sent the effect.
	forestalledBy string
}

// eachEvent visits the listed effects of one event after the other, in the sequence of each key's versions.
func (f *forecaster) eachEvent(ctx context.Context, tx pgx.Tx, visit func([]listedEffect)) error {
	ifWritten := []string{}
	for kind, rule := range f.Rules {
		if rule.When == record.WhenWritten {
			ifWritten = append(ifWritten, kind)
		}
	}
	rows, err := tx.Query(ctx, listedSQL(f.Table), pgx.StrictNamedArgs{
		"simulation": f.Simulation, "is_ordered": f.IsOrdered, "kinds": slices.Collect(maps.Keys(f.Rules)),
		"if_written": ifWritten,
	})
	if err != nil {
		return err
	}
	var one listedEffect
	var ofEvent []listedEffect
	_, err = pgx.ForEachRow(rows, []any{
		&one.kind, &one.part, &one.key, &one.content, &one.simulatedOutcome, &one.position, &one.eventID, &one.rowKey,
		&one.version, &one.occurredAt, &one.isErased, &one.state, &one.result, &one.hasNoAgeLimit,
		&one.isBehindStuck, &one.isSuperseded, &one.forestalledBy,
	}, func() error {
		if len(ofEvent) > 0 && ofEvent[0].position != one.position {
			visit(ofEvent)
			ofEvent = ofEvent[:0]
		}
		ofEvent = append(ofEvent, one)
		return nil
	})
	if err == nil && len(ofEvent) > 0 {
		visit(ofEvent)
	}
	return err
}

const toldSQL = `
	select correcao, coalesce(enviado::text, '') from reprocessamento_divergencia
	where execucao_id = $1 and correcao is not null`

// readTold returns the content that each correction replaces, by the key of the correction.
func readTold(ctx context.Context, q db.Querier, simulation string) (map[string]string, error) {
	return db.Pairs[string, string](ctx, q, toldSQL, simulation)
}

// lookAtReservations asks the ledger what an apply could do with the effects that somebody has reserved.
func (f *forecaster) lookAtReservations(ctx context.Context, effects *ledger.Ledger) error {
	for page := range slices.Chunk(f.unknownReservations, 1000) {
		asked := make([]ledger.Effect, len(page))
		for i, one := range page {
			asked[i] = ledger.Effect{
				EventID: one.eventID, Kind: one.kind, Part: one.part, Execution: f.Simulation,
				Content: json.RawMessage(one.content), Policy: f.Rules[one.kind].Policy,
			}
		}
		statuses, err := effects.Look(ctx, asked)
		if err != nil {
			return err
		}
		for i, status := range statuses {
			f.standings[page[i].key] = status.Standing
			// The simulation has found that a resend is outdated, so the apply sends today's content.
			isResent := status.Standing == ledger.InFlight && status.Reason == ledger.ReasonContent
			if isResent && page[i].simulatedOutcome == "applied" {
				f.standings[page[i].key] = ledger.Absent
			}
		}
	}
	return nil
}
