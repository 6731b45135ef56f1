package query

import (
	"time"

	"reprise.dev/reprise/batch/record"
)

// InUTC returns the scope in a normal form, for comparisons.
func InUTC(s record.Scope) record.Scope {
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
