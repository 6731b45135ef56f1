package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/internal/incident"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/replayid"
)

// This file reads what belongs to an incident.

const (
	// recentFindings is how many of the newest checks, and of the newest deploys, the status and the nights look at. An
	// open finding counts at any age.
	recentFindings = 200
	// listedFindings is that number for the list of replays.
	listedFindings = 2000
	// mostEffectsOfReplay bounds the cost of an incident, which is read again every few seconds.
	mostEffectsOfReplay = 2000
)

// sightingsSQL reads the checks and deploys whose findings have opened.
const sightingsSQL = `
	select verdict.execucao_id as name, simulation.manipulador as handler, verdict.execucao_id as simulation,
		` + objectOfVerdictSQL + ` as verdict, null::jsonb as deploy, verdict.fechada_em as ended_at
	from (
		select numero from verificacao where vigiada
		union (select numero from verificacao order by numero desc limit @most)) chosen,
		lateral (select * from verificacao where numero = chosen.numero offset 0) verdict,
		lateral (select * from reprocessamento where id = verdict.execucao_id offset 0) simulation
	where verdict.aberta_em is not null and verdict.removida_em is null
	union all
	select 'change-' || numero, manipulador, coalesce(execucao_id, ''), null, jsonb_build_object(
			'Number', numero, 'State', estado, 'SeenAt', vista_em, 'ReplacedAt', substituida_em, 'OpenedAt', aberta_em,
			'Found', achado - 'Members', 'Differences', restante - 'Members' - 'Hours' - 'Examples', 'Trusted', confiada,
			'Doubted', duvidosa, 'DecidedBy', decidida_por, 'DecidedAt', decidida_em, 'Note', nota),
		case when estado in ('aberta', 'falhou', 'comparando') then substituida_em
			when estado in ('aceita', 'reconhecida') then coalesce(decidida_em, concluida_em, aberta_em)
			else coalesce(concluida_em, aberta_em) end
	from (
		select numero from mudanca where substituida_em is null
		union (select numero from mudanca order by numero desc limit @most)) chosen
	join mudanca using (numero)
	where aberta_em is not null`

// readFaults returns the faults among the newest findings.
func readFaults(ctx context.Context, q db.Querier, mostFindings int) ([]incident.Fault, error) {
	sightings, err := db.Collect(ctx, q, pgx.RowToStructByName[incident.Sighting], sightingsSQL,
		pgx.StrictNamedArgs{"most": mostFindings})
	if err != nil {
		return nil, fmt.Errorf("findings of incidents: %w", err)
	}
	return incident.Group(sightings), nil
}

// replaysOfFaultsSQL finds the simulations of some sightings with their repeats, and the applies that were approved
// from them. An apply of the same handler and events also counts if somebody has queued it while the finding was open.
const replaysOfFaultsSQL = `
	with asked as (
		select * from unnest(@faults::int[], @simulations::text[], @opened::timestamptz[], @ended::timestamptz[])
			asked(fault, simulation, opened_at, ended_at)
	), simulated as (
		select fault, found.id from asked, lateral (select regexp_replace(simulation` + withoutNumberSQL + `) series(name),
			lateral (select * from reprocessamento
				where id = any(array[simulation, name] || array(select name || '.' || generate_series(2, 20)))
					and modo = 'simular' offset 0) found)
	select fault, id from simulated
	union
	select fault, apply.id from simulated,
		lateral (select * from reprocessamento where simulacao_id = simulated.id offset 0) apply
	union
	select fault, apply.id from asked,
		lateral (select * from reprocessamento where id = asked.simulation offset 0) own,
		lateral (select * from reprocessamento
			where criado_em between opened_at and coalesce(ended_at, 'infinity') and modo = 'aplicar'
				and manipulador = own.manipulador and faixa && own.faixa
			order by criado_em limit 20) apply`

// effectsOfFaultsSQL counts the effects that some replays have met or left as uncertain or refused, and the decisions
// about them.
const effectsOfFaultsSQL = `
	with effect as materialized (
		select distinct fault, chave from unnest(@faults::int[], @replays::text[]) asked(fault, id), lateral (
			(select efeito_chave((select id from evento_arquivado where posicao = shown.posicao), list.tipo_efeito,
					coalesce(shown.parte, '')) as chave
				from reprocessamento_efeito list, unnest(list.posicoes, list.partes) shown(posicao, parte)
				where list.execucao_id = asked.id and list.destino in ('uncertain', 'refused') limit @most)
			union all
			(select chave from efeito_aplicado where estado = 'incerto' and execucao_id = asked.id limit @most)
			union all
			-- An effect that did not arrive is simply missing for a new simulation, and the earlier one may be gone.
			(select chave from efeito_aplicado, lateral (select * from reprocessamento where id = asked.id offset 0) own
				where efeito_aplicado.estado = 'reservado' and motivo = 'desatualizado' and own.politica ? tipo_efeito
					and own.faixa @> (select posicao from evento_arquivado where id = evento_id) limit @most)) listed)
	select fault, count(*) filter (where estado = 'incerto') as uncertain,
		count(*) filter (where desfecho = 'recusado' and motivo is distinct from 'retirado') as refused,
		count(*) filter (where estado = 'reservado' and motivo = 'desatualizado') as outdated,
		(select coalesce(jsonb_agg(counted order by "At"), '[]') from (
			select decisao as "Verdict", revisor as "Reviewer", count(*) as "Effects", max(criado_em) as "At"
			from effect own, lateral (select * from efeito_revisao
				where chave = own.chave and decisao in ('confirmar', 'reenviar', 'descartar', 'desfazer')
				order by id desc limit 1) last
			where own.fault = effect.fault and decisao <> 'desfazer' group by 1, 2) counted) as reviews
	from effect, lateral (select * from efeito_aplicado where chave = effect.chave offset 0) entry
	group by fault`

// effectsOfFault is a row of [effectsOfFaultsSQL].
type effectsOfFault struct {
	Fault                        int
	Uncertain, Refused, Outdated int64
	Reviews                      []incident.Review
}

// ReadIncidents returns the incidents that are open, or that have ended since a time. The oldest is first.
func ReadIncidents(ctx context.Context, q db.Querier, endedSince time.Time) ([]record.Incident, error) {
	faults, err := readFaults(ctx, q, recentFindings)
	if err != nil {
		return nil, err
	}
	faults = slices.DeleteFunc(faults, func(fault incident.Fault) bool {
		return fault.EndedAt() != nil && fault.EndedAt().Before(endedSince)
	})
	return readIncidentsOf(ctx, q, faults, true)
}

// readIncidentsOf returns an incident for each fault. Its effects are left out unless they are asked for.
func readIncidentsOf(ctx context.Context, q db.Querier, faults []incident.Fault, withEffects bool) (
	[]record.Incident, error,
) {
	if len(faults) == 0 {
		return nil, nil
	}
	replays, err := readReplaysOf(ctx, q, faults)
	if err != nil {
		return nil, fmt.Errorf("replays of incidents: %w", err)
	}
	effects := make([]effectsOfFault, len(faults))
	if withEffects {
		if err := countEffectsOf(ctx, q, faults, replays, effects); err != nil {
			return nil, fmt.Errorf("effects of incidents: %w", err)
		}
	}
	incidents := make([]record.Incident, len(faults))
	for i, fault := range faults {
		var members []string
		for at, sighting := range fault {
			members = append(members, sighting.Name)
			// The verdict of a replay also knows what a person has kept.
			for _, own := range replays[i] {
				if own.ID == sighting.Name && sighting.Verdict != nil && own.Verdict != nil {
					fault[at].Verdict = own.Verdict
				}
			}
		}
		for _, own := range replays[i] {
			members = append(members, own.ID)
		}
		slices.Sort(members)
		incidents[i] = record.Incident{
			Name: fault.Name(), Handler: fault[0].Handler, Members: slices.Compact(members),
			Conclusion: conclusionOfFault(fault, replays[i]), Steps: fault.Timeline(replays[i], effects[i].Reviews),
			Uncertain: effects[i].Uncertain, Refused: effects[i].Refused, Outdated: effects[i].Outdated,
		}
	}
	return incidents, nil
}

// readReplaysOf returns the replays of each fault, newest first.
func readReplaysOf(ctx context.Context, q db.Querier, faults []incident.Fault) ([][]record.Replay, error) {
	var numbers []int
	var simulations []string
	var opened []time.Time
	var ended []*time.Time
	for number, fault := range faults {
		for _, sighting := range fault {
			numbers = append(numbers, number)
			simulations = append(simulations, cmp.Or(sighting.Simulation, sighting.Name))
			opened = append(opened, sighting.OpenedAt())
			ended = append(ended, sighting.EndedAt)
		}
	}
	type replayOfFault struct {
		Fault int
		ID    string
	}
	found, err := db.Collect(ctx, q, pgx.RowToStructByName[replayOfFault], replaysOfFaultsSQL,
		pgx.StrictNamedArgs{"faults": numbers, "simulations": simulations, "opened": opened, "ended": ended})
	if err != nil {
		return nil, err
	}
	ids := make([]string, len(found))
	for i, one := range found {
		ids[i] = one.ID
	}
	byID, err := readByID(ctx, q, ids)
	replays := make([][]record.Replay, len(faults))
	for _, one := range found {
		replays[one.Fault] = append(replays[one.Fault], byID[one.ID])
	}
	for _, own := range replays {
		slices.SortFunc(own, func(a, b record.Replay) int {
			return cmp.Or(b.CreatedAt.Compare(a.CreatedAt), cmp.Compare(a.ID, b.ID))
		})
	}
	return replays, err
}

// countEffectsOf fills in the effects of each fault.
func countEffectsOf(ctx context.Context, q db.Querier, faults []incident.Fault, replays [][]record.Replay,
	effects []effectsOfFault,
) error {
	var numbers []int
	var ids []string
	for number, own := range replays {
		for _, one := range own {
			if faults[number].EndedAt() == nil || one.Undecided() > 0 {
				numbers = append(numbers, number)
				ids = append(ids, one.ID)
			}
		}
	}
	if len(ids) == 0 {
		return nil
	}
	counts, err := db.Collect(ctx, q, pgx.RowToStructByName[effectsOfFault], effectsOfFaultsSQL,
		pgx.StrictNamedArgs{"faults": numbers, "replays": ids, "most": mostEffectsOfReplay})
	for _, counted := range counts {
		effects[counted.Fault] = counted
	}
	return err
}

// conclusionOfFault returns the worst end among the nights and deploys of a fault. One that another has taken over has
// no say, and faults that have vanished without an apply are not called repaired.
func conclusionOfFault(fault incident.Fault, replays []record.Replay) (worst record.Conclusion) {
	var found int64
	for _, sighting := range fault {
		members := slices.DeleteFunc(slices.Clone(replays), func(r record.Replay) bool {
			return replayid.SeriesOf(cmp.Or(r.Simulation, r.ID)) != replayid.SeriesOf(sighting.Name)
		})
		own := conclusionOfNight(members)
		if sighting.Deploy != nil {
			own = conclusionOfDeploy(*sighting.Deploy, members)
		}
		if sighting.IsOverruled() {
			continue
		}
		found = max(found, sighting.Faults())
		if own.Kind != record.ConclusionReplaced && (own.IsWorseThan(worst) || own.Faults > worst.Faults) {
			worst = own
		}
	}
	_, wasApplied := newestApply(replays)
	switch hasNoFault := !worst.IsWorseThan(record.Conclusion{Kind: record.ConclusionRepaired}); {
	case worst.Kind == "":
		worst.Kind = record.ConclusionReplaced
	case hasNoFault && wasApplied:
		worst.Kind = record.ConclusionRepaired
	case hasNoFault:
		worst.Kind = record.ConclusionGone
	}
	worst.Found = found
	return worst
}
