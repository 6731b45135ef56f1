// Package numbered lets a statement be written with named parameters, and be called with numbered ones.
//
// Most statements use pgx.StrictNamedArgs instead. Those of a team's table cannot: they hold the team's own identifiers
// and defaults, which nothing may rewrite. So the names are replaced once, when the program starts, and before any text
// of the team is filled in.
package numbered

import (
	"strconv"

	"reprise.dev/reprise/schema/lazy"
)

// Parameters has the number of each parameter, by name.
type Parameters map[string]int

var namedParameter = lazy.Regexp(`@[a-z_]+`)

// In returns a statement with $N in place of each @name, also inside quotes. The statement must be a constant of the
// program. An unknown name is then a typing error, for which In panics.
func (p Parameters) In(sql string) string {
	return namedParameter().ReplaceAllStringFunc(sql, func(name string) string {
		number, isKnown := p[name[1:]]
		if !isKnown {
			panic("the parameter " + name + " has no number")
		}
		return "$" + strconv.Itoa(number)
	})
}
