package check

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

// A producer that renames a type of event leaves no fault behind: the handler is not asked, so nothing is missing. Only
// the numbers show it. So each verdict keeps how many events of each type its day had.

// leastUsual is how many events a type must usually have, so that a day without any is no chance.
const leastUsual = 10

const (
	// $2, unless null, are the counts, which the simulation already has.
	countTypesSQL = `
		update verificacao verdict set tipos = coalesce($2::jsonb, (
			select coalesce(jsonb_object_agg(tipo, events), '{}') from (
				select tipo, count(*) as events from evento_arquivado
				where ocorrido_em >= simulation.janela_de and ocorrido_em < simulation.janela_ate
				group by tipo order by events desc limit 200) counted))
		from reprocessamento simulation
		where simulation.id = $1 and verdict.execucao_id = $1 and verdict.removida_em is null and verdict.tipos is null
			and simulation.janela_ate <= simulation.criado_em`

	// The day itself comes first. A day on which a type has vanished is comparable only once a person has said so,
	// because a long outage must not become usual.
	typesOfDaysSQL = `
		select distinct on (other.dia) other.tipos as events,
			round(extract(epoch from verdict.dia - other.dia) / 86400)::int as ago,
			coalesce(case when other.estado = 'reconhecida' then other.restante #>> '{Vanished,Type}' end, '') as acknowledged
		from verificacao verdict
		join verificacao other on other.agenda = verdict.agenda and other.tipos is not null and (
			other.numero = verdict.numero
			or other.dia < verdict.dia and other.dia > verdict.dia - interval '36 days' and other.tipos <> '{}'
				and (other.estado in ('em-ordem', 'reconhecida') or not other.restante ? 'Vanished'))
		where verdict.execucao_id = $1 and verdict.removida_em is null and verdict.tipos is not null
		order by other.dia desc, other.numero desc`
)

// typesOfDay are the events of a checked day, by type.
type typesOfDay struct {
	Events       map[string]int64
	Ago          int    // days before the one that is judged
	Acknowledged string // the type of which a person has said that it is gone on purpose
}

// vanishedType returns a type of the handler that a check's day lacks, if there is one. all are all handlers.
func vanishedType(ctx context.Context, tx pgx.Tx, r replay.Replay, types []string, all replay.Handlers) (
	*replay.VanishedType, error,
) {
	var counted any
	if hasOneType := len(types) == 1 && len(r.Scope.Types) == 0 && r.Summary.Passed == 0; hasOneType {
		counted = db.JSON(map[string]int64{types[0]: r.Summary.Events})
	}
	if _, err := tx.Exec(ctx, countTypesSQL, r.ID, counted); err != nil {
		return nil, fmt.Errorf("count the types of event: %w", err)
	}
	days, err := db.Collect(ctx, tx, pgx.RowToStructByName[typesOfDay], typesOfDaysSQL, r.ID)
	if err != nil || len(days) == 0 {
		return nil, err
	}
	if len(r.Scope.Types) > 0 {
		isOutside := func(name string) bool { return !slices.Contains(r.Scope.Types, name) }
		types = slices.DeleteFunc(slices.Clone(types), isOutside)
	}
	isHandled := func(name string) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(all)), func(h replay.Handler) bool {
			return slices.Contains(h.Types(), name)
		})
	}
	return findVanished(days[0].Events, days[1:], types, isHandled), nil
}

// findVanished compares a day with earlier ones, which are given newest first.
func findVanished(today map[string]int64, days []typesOfDay, types []string, isHandled func(string) bool,
) *replay.VanishedType {
	for _, name := range types {
		earlier := days
		if last := slices.IndexFunc(days, func(d typesOfDay) bool { return d.Acknowledged == name }); last >= 0 {
			earlier = days[:last+1]
		}
		found := replay.VanishedType{Type: name, Events: today[name], Usual: usualEvents(earlier, name)}
		lacks := found.Usual - found.Events
		isBeyondChance := float64(lacks) >= 2*math.Sqrt(float64(found.Usual))
		if lacks <= 0 || (found.Events > 0 && !isBeyondChance) {
			continue
		}
		for _, other := range slices.Sorted(maps.Keys(today)) {
			makesUpForIt := 2*today[other] >= lacks && (found.Events == 0 || today[other] <= 2*lacks)
			if makesUpForIt && today[other] > found.SuccessorEvents && isNewType(earlier, other) {
				found.Successor, found.SuccessorEvents = other, today[other]
			}
		}
		if found.Successor != "" && !isHandled(found.Successor) {
			return &found
		}
		if found.Successor == "" && found.Events == 0 && found.Usual >= leastUsual {
			return &found
		}
	}
	return nil
}

// isNewType reports whether most of the earlier days lack a type.
func isNewType(earlier []typesOfDay, name string) bool { return usualEvents(earlier, name) == 0 }

// usualEvents returns how many events of one type the earlier days usually had.
func usualEvents(earlier []typesOfDay, name string) int64 {
	days := make([]eventsOfDay, len(earlier))
	for i, day := range earlier {
		days[i] = eventsOfDay{Events: day.Events[name], Ago: day.Ago}
	}
	return usualOf(days)
}
