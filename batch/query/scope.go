package query

import (
	"time"

	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/replay"
)

// InScope is the SQL condition of a replay's scope; its arguments come from [ScopeArgs]. A window is half-open: an
// event at its end belongs to the next day.
const InScope = `
	($1::timestamptz is null or e.ocorrido_em >= $1) and ($2::timestamptz is null or e.ocorrido_em < $2)
	and e.posicao between $3 and $4
	and (cardinality($5::text[]) = 0 or e.tipo = any($5))
	and (cardinality($6::text[]) = 0 or e.pedido_id = any($6))`

// ScopeArgs are the arguments $1 to $6 of [InScope], between two positions.
func ScopeArgs(s replay.Scope, first, last int64) []any {
	return []any{s.From, s.To, first, last, notNil(s.Types), notNil(s.Orders)}
}

// Bounds returns the positions of a scope, or those of the whole log.
func Bounds(s replay.Scope) (first, last int64) {
	if s.FirstPos == nil {
		return logrange.First, replay.MaxPosition
	}
	return *s.FirstPos, min(*s.LastPos, replay.MaxPosition)
}

// InUTC returns the scope in a normal form, for comparisons.
func InUTC(s replay.Scope) replay.Scope {
	utc := func(t *time.Time) *time.Time {
		if t == nil {
			return nil
		}
		u := t.UTC().Truncate(time.Microsecond)
		return &u
	}
	s.From, s.To = utc(s.From), utc(s.To)
	s.Types, s.Orders = notNil(s.Types), notNil(s.Orders)
	return s
}

func notNil(s []string) []string {
	if s == nil {
		return []string{}
	}
	return s
}
