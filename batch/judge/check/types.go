package check

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/replay"
)

// This file detects event types that stop arriving. If a producer renames a type, the handler is never called for the
// renamed events, so no row or effect appears to be missing. The only sign is that the old type has fewer events than
// usual. Each verdict therefore stores how many events of each type its day had.

// minUsualEvents is how many events a type must usually have per day for its absence to be reported. A rarer type may
// be absent for a day by chance.
const minUsualEvents = 10

// mostCountedTypes limits the types whose counts a verdict stores.
const mostCountedTypes = 200

const (
	// countTypesSQL stores in a verdict how many events of each type its day had. It counts them in the archive, unless
	// the caller passes the counts.
	countTypesSQL = `
		update verificacao verdict set tipos = coalesce(@known::jsonb, (
			select coalesce(jsonb_object_agg(tipo, events), '{}') from (
				select tipo, count(*) as events from` + logrange.View + `
				where ocorrido_em >= simulation.janela_de and ocorrido_em < simulation.janela_ate
				group by tipo order by events desc limit @most) counted))
		from reprocessamento simulation
		where simulation.id = @check and verdict.execucao_id = @check and verdict.removida_em is null
			and verdict.tipos is null
			-- No counts are stored if the day had not ended when its check was queued, because part of a day cannot be
			-- compared with whole days.
			and simulation.janela_ate <= simulation.criado_em`

	// typesOfDaysSQL reads the counts of a check's own day, followed by those of comparable earlier days.
	typesOfDaysSQL = `
		select distinct on (other.dia) other.tipos as events,
			round(extract(epoch from verdict.dia - other.dia) / 86400)::int as ago,
			coalesce(case when other.estado = 'reconhecida' then other.restante #>> '{Vanished,Type}' end, '') as acknowledged
		from verificacao verdict
		join verificacao other on other.agenda = verdict.agenda and other.tipos is not null and (
			other.numero = verdict.numero
			or (other.dia < verdict.dia and other.dia > verdict.dia - interval '36 days' and other.tipos <> '{}'
				-- The earlier days show which event types are usual. If a type had vanished on such a day, the day
				-- counts only if its verdict is clean or acknowledged. Otherwise a long outage would make the type's
				-- absence look normal.
				and (other.estado in ('em-ordem', 'reconhecida') or not other.restante ? 'Vanished')))
		where verdict.execucao_id = @check and verdict.removida_em is null and verdict.tipos is not null
		order by other.dia desc, other.numero desc`
)

// typesOfDay holds the number of events of each type on one checked day.
type typesOfDay struct {
	Events map[string]int64
	// Ago is the number of days by which this day precedes the judged one.
	Ago int
	// Acknowledged is the type whose absence on this day a person has acknowledged, if any.
	Acknowledged string
}

// vanishedType returns an event type of the handler that has vanished, or nil if there is none. It considers only types
// that usually occur. A type has vanished if it is absent on the check's day, or if it seems to have been renamed to an
// unhandled type.
func vanishedType(ctx context.Context, tx pgx.Tx, r record.Replay, types []string, all record.Handlers) (
	*record.VanishedType, error,
) {
	args := pgx.StrictNamedArgs{"check": r.ID, "known": nil, "most": mostCountedTypes}
	if _, err := tx.Exec(ctx, countTypesSQL, args); err != nil {
		return nil, fmt.Errorf("count the types of event: %w", err)
	}
	days, err := db.Collect(ctx, tx, pgx.RowToStructByName[typesOfDay], typesOfDaysSQL, pgx.StrictNamedArgs{"check": r.ID})
	if err != nil || len(days) <= 1 {
		return nil, err
	}
	// Code that no longer takes a type has not brought its events back. So the type counts unless trusted code had
	// given it up by the end of the day.
	versions, err := past.ReadLineage(ctx, tx, r.Handler, math.MaxInt64)
	if err != nil {
		return nil, err
	}
	dayEnd := *r.Scope.To // It is set, because countTypesSQL stores no counts for a window without an end.
	types = slices.Concat(types, versions.TypesLostSince(dayEnd, all))
	if len(r.Scope.Types) > 0 {
		isOutside := func(name string) bool { return !slices.Contains(r.Scope.Types, name) }
		types = slices.DeleteFunc(types, isOutside)
	}
	isHandled := func(name string) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(all)), func(h replay.Handler) bool {
			return slices.Contains(h.Types(), name)
		})
	}
	return findVanished(days[0].Events, days[1:], types, isHandled), nil
}

// findVanished returns the first of the given event types that has stopped arriving today. A type also counts if it
// seems to have been renamed, and no handler takes the new name.
//
// Today's counts are compared with those of the earlier days. The days must be sorted newest first.
func findVanished(today map[string]int64, days []typesOfDay, types []string, isHandled func(string) bool,
) *record.VanishedType {
	for _, name := range types {
		earlier := days
		if last := slices.IndexFunc(days, func(d typesOfDay) bool { return d.Acknowledged == name }); last >= 0 {
			earlier = days[:last+1]
		}
		found := record.VanishedType{Type: name, Events: today[name], Usual: usualEvents(earlier, name)}
		lacks := found.Usual - found.Events
		isBeyondChance := float64(lacks) >= 2*math.Sqrt(float64(found.Usual))
		if lacks <= 0 || (found.Events > 0 && !isBeyondChance) {
			continue
		}
		for _, other := range slices.Sorted(maps.Keys(today)) {
			makesUpForIt := 2*today[other] >= lacks && (found.Events == 0 || today[other] <= 2*lacks)
			isNewType := usualEvents(earlier, other) == 0
			if makesUpForIt && today[other] > found.SuccessorEvents && isNewType {
				found.Successor = other
				found.SuccessorEvents = today[other]
			}
		}
		if found.Successor != "" && !isHandled(found.Successor) {
			return &found
		}
		if found.Successor == "" && found.Events == 0 && found.Usual >= minUsualEvents {
			return &found
		}
	}
	return nil
}
