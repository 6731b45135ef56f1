package repair

import (
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// inScopeSQL is [query.InScope] with named parameters: the archive's row with the alias "scoped" is in the scope.
var inScopeSQL = strings.NewReplacer("$", "@scope_", "e.", "scoped.").Replace(query.InScope)

// scopeArgs adds the arguments of [inScopeSQL] to a statement's others.
func scopeArgs(scope replay.Scope, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	first, last := query.Bounds(scope)
	for i, value := range query.ScopeArgs(scope, first, last) {
		args[fmt.Sprint("scope_", i+1)] = value
	}
	return args
}
