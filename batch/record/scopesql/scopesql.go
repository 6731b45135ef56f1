// Package scopesql offers the condition of a replay's scope to statements with named parameters.
package scopesql

import (
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// HasEvent is the SQL condition that the archive's row with the alias "event" is in the scope. A window is half-open:
// an event at its end belongs to the next day.
const HasEvent = `
	(@scope_from::timestamptz is null or event.ocorrido_em >= @scope_from)
	and (@scope_to::timestamptz is null or event.ocorrido_em < @scope_to)
	and event.posicao between @scope_first and @scope_last
	and (cardinality(@scope_types::text[]) = 0 or event.tipo = any(@scope_types))
	and (cardinality(@scope_orders::text[]) = 0 or event.pedido_id = any(@scope_orders))`

// HasEventOfKey is [HasEvent] for a statement that looks up the events of one key after another. No index can serve it.
// While the archive has no statistics, the planner would otherwise read the whole scope again for each key.
const HasEventOfKey = ` (` + HasEvent + `) is true`

// Has is [HasEvent] for an event of one of the scope's keys.
func Has(scope record.Scope, position int64, at time.Time, eventType string) bool {
	first, last := Bounds(scope)
	isInWindow := (scope.From == nil || !at.Before(*scope.From)) && (scope.To == nil || at.Before(*scope.To))
	return isInWindow && first <= position && position <= last &&
		(len(scope.Types) == 0 || slices.Contains(scope.Types, eventType))
}

// FromScope is the "from" of a statement that asks for the first or last event of a scope. Without the offset, the
// planner answers min and max by walking an index from the archive's end until it meets the scope.
const FromScope = ` from (select posicao, ocorrido_em from evento_arquivado event where` + HasEvent + ` offset 0) event`

// Args returns the arguments of [HasEvent] for a whole scope, together with the statement's other arguments.
func Args(scope record.Scope, others pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	first, last := Bounds(scope)
	return ArgsBetween(scope, first, last, others)
}

// ArgsBetween is [Args] for the part of a scope between two positions.
func ArgsBetween(scope record.Scope, first, last int64, others pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args := pgx.StrictNamedArgs{
		"scope_from": scope.From, "scope_to": scope.To, "scope_first": first, "scope_last": last,
		"scope_types": emptyForNil(scope.Types), "scope_orders": emptyForNil(scope.Orders),
	}
	maps.Copy(args, others)
	return args
}

// emptyForNil keeps a missing list from becoming null, with which the condition would hold for no event.
func emptyForNil(list []string) []string {
	if list == nil {
		return []string{}
	}
	return list
}

// Bounds returns the positions of a scope, or those of the whole log.
func Bounds(s record.Scope) (first, last int64) {
	if s.FirstPos == nil {
		return logrange.First, record.MaxPosition
	}
	return *s.FirstPos, min(*s.LastPos, record.MaxPosition)
}

// IsOfRotation is the SQL condition that the replay with the alias "simulation" is a check of the rotation. A team's own
// schedule may have a name with the same ending, but its checks have a time window.
const IsOfRotation = `(simulation.agenda like '%` + record.RotationSuffix + `' and simulation.janela_de is null)`
