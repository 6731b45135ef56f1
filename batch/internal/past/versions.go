package past

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
)

// Known is the print of an earlier version of the code.
type Known struct {
	Version int64
	Probe
	Print
}

// mostVersions is how many of the newest versions a new one is compared with.
const mostVersions = 200

const (
	versionsSQL = `
		select numero, vista_em, estado from mudanca where manipulador = $1 and numero < $2 and erro is null
		order by numero desc limit $3`
	knownSQL = `
		select mudanca, dia, fim, posicao, eventos, valores, forma from mudanca_dia
		where mudanca = any($1) and eventos > 0 and dia >= $2 and fim <= $3`
)

// Versions reads the versions of a handler before a number, oldest first. Their stances are not set.
func Versions(ctx context.Context, q db.Querier, handler string, before int64) ([]change.Version, error) {
	list, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (v change.Version, err error) {
		var state change.State
		err = row.Scan(&v.Number, &v.SeenAt, &state)
		v.Settled, v.Stance = state.Settled(), change.Unknown
		return v, err
	}, versionsSQL, handler, before, mostVersions)
	if err != nil {
		return nil, fmt.Errorf("versions of %s: %w", handler, err)
	}
	slices.Reverse(list)
	return list, nil
}

// KnownOf reads the prints that some versions have of the days between two instants.
func KnownOf(ctx context.Context, q db.Querier, versions []change.Version, from, to time.Time) ([]Known, error) {
	numbers := make([]int64, len(versions))
	for i, v := range versions {
		numbers[i] = v.Number
	}
	list, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (k Known, err error) {
		return k, row.Scan(&k.Version, &k.From, &k.To, &k.UpTo, &k.Events, &k.Values, &k.Shape)
	}, knownSQL, numbers, from, to)
	if err != nil {
		return nil, fmt.Errorf("results of earlier versions: %w", err)
	}
	return list, nil
}

// ProbesOf returns the probes that [Result.Likeness] needs.
func ProbesOf(known []Known) (probes []Probe) {
	for _, k := range known {
		probes = append(probes, k.Probe)
	}
	return probes
}

// Likeness says how the results of two versions for a day relate. It is stored.
type Likeness string

// The likenesses. "" means that the earlier version has not seen the day.
const (
	Equal       Likeness = "equal"
	EqualSoFar  Likeness = "equal-so-far" // the earlier version has seen only the day's first events
	NoResults   Likeness = "no-results"   // neither gives any, which shows nothing
	OtherValues Likeness = "other-values"
	OtherShape  Likeness = "other-shape"  // one has states or effects that the other lacks
	OtherEvents Likeness = "other-events" // a purge or an import has changed the events since
)

// Likeness compares the result with the print of an earlier version.
func (r *Result) Likeness(k Known) Likeness {
	switch now := r.Print(k.Probe); {
	case now.Events != k.Events:
		return OtherEvents
	case now.Shape != k.Shape:
		return OtherShape
	case now.Values != k.Values:
		return OtherValues
	case k.UpTo < r.LastPosition && k.Shape == 0:
		return ""
	case k.UpTo < r.LastPosition:
		return EqualSoFar
	case k.Shape == 0:
		return NoResults
	}
	return Equal
}

// After returns the stance towards a version after one more day.
func (l Likeness) After(s change.Stance) change.Stance {
	switch {
	case l == OtherValues || l == OtherShape:
		return change.Contradicts
	case s == change.Unknown && (l == Equal || l == EqualSoFar):
		return change.Agrees
	}
	return s
}

// Telling returns the versions that have a stance, and the last one. The others are older than the span.
func Telling(versions []change.Version) (list []change.Version) {
	for i, v := range versions {
		if v.Stance != change.Unknown || i == len(versions)-1 {
			list = append(list, v)
		}
	}
	return list
}
