// Package scopesql offers the condition of a replay's scope to statements with named parameters. The condition itself
// is [query.InScope], whose numbered parameters are part of a release.
package scopesql

import (
	"maps"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// HasEvent is the SQL condition that the archive's row with the alias "event" is in the scope.
var HasEvent = strings.NewReplacer(
	"e.", "event.",
	"$1", "@scope_from", "$2", "@scope_to",
	"$3", "@scope_first", "$4", "@scope_last",
	"$5", "@scope_types", "$6", "@scope_orders",
).Replace(query.InScope)

// Args returns the arguments of [HasEvent] for a whole scope, together with the statement's other arguments.
func Args(scope replay.Scope, others pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	first, last := query.Bounds(scope)
	numbered := query.ScopeArgs(scope, first, last)
	args := pgx.StrictNamedArgs{
		"scope_from": numbered[0], "scope_to": numbered[1],
		"scope_first": numbered[2], "scope_last": numbered[3],
		"scope_types": numbered[4], "scope_orders": numbered[5],
	}
	maps.Copy(args, others)
	return args
}

// IsOfRotation is the SQL condition that the replay with the alias "simulation" is a check of the rotation. A team's own
// schedule may have a name with the same ending, but its checks have a time window.
const IsOfRotation = `(simulation.agenda like '%` + replay.RotationSuffix + `' and simulation.janela_de is null)`
