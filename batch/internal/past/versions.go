package past

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/replay"
)

// mostVersions is how many of the newest versions a new one is compared with.
const mostVersions = 200

// EarlierVersion is a version of a handler's code that a runner has seen.
type EarlierVersion struct {
	change.Version
	Closed bool     // it had no finding, or that was closed; it may be in doubt all the same
	Types  []string // of the events that it took; nil if a release before noted it

	Accepted accepted.Members
}

// Lineage is the versions of a handler before some version, oldest first.
type Lineage []EarlierVersion

const (
	// A version is chosen from the moment at which its repair is approved, since another host may come before the end.
	versionsSQL = `
		select numero, vista_em, coalesce(versao, ''), estado, duvidosa, tipos, aceito,
			aceito is not null or confiada or aberta_em is not null and exists (
			select from reprocessamento repair
			where repair.manipulador = version.manipulador and repair.simulacao_id is not null
				and repair.criado_em between version.vista_em and coalesce(version.substituida_em, 'infinity')
				and repair.estado <> 'cancelado' and repair.revertido_em is null)
		from mudanca version where manipulador = $1 and numero < $2 and erro is null
		order by numero desc limit $3`
	knownSQL = `
		select mudanca, dia, fim, posicao, eventos, valores, forma, entradas, membros,
			coalesce((resultado->>'Waived')::bigint, 0)
		from mudanca_dia where mudanca = any($1) and eventos > 0 and dia >= $2 and fim <= $3 order by mudanca`
)

// ReadLineage reads the versions of a handler before a number. Their stances are not set.
func ReadLineage(ctx context.Context, q db.Querier, handler string, before int64) (Lineage, error) {
	list, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (v EarlierVersion, err error) {
		var state change.State
		var doubted bool
		err = row.Scan(&v.Number, &v.SeenAt, &v.StatedVersion, &state, &doubted, &v.Types, &v.Accepted, &v.Chosen)
		v.Closed = state.Settled()
		v.Settled = v.Closed && !doubted
		v.Stance = change.Unknown
		return v, err
	}, versionsSQL, handler, before, mostVersions)
	if err != nil {
		return nil, fmt.Errorf("versions of %s: %w", handler, err)
	}
	slices.Reverse(list)
	return list, nil
}

// Recent returns the versions that a new one is measured against: the last one without an open finding, and all after
// it. What differs from the record under each of them too is not the new version's doing.
func (l Lineage) Recent() Lineage {
	for i, earlier := range slices.Backward(l) {
		if earlier.Closed {
			return l[i:]
		}
	}
	return l
}

// PassesOnDoubt reports whether the compared code inherits the doubt about the version before it, whose finding was
// closed without trust. It does if it changes nothing, or if differences remain that the earlier code had too: no
// decision about the new deploy is about those.
func (l Lineage) PassesOnDoubt(c change.Comparison) bool {
	if len(l) == 0 {
		return false
	}
	baseline := l.Recent()[0]
	contradictsBaseline := slices.ContainsFunc(c.Versions, func(other change.Version) bool {
		return other.Number == baseline.Number && other.Stance == change.Contradicts
	})
	return baseline.Closed && !baseline.Settled && (!contradictsBaseline || c.Omitted.Earlier > 0)
}

// UnsettledSince returns when the first version after the last closed one was seen. seen is that time of the version
// that follows the lineage.
func (l Lineage) UnsettledSince(seen time.Time) time.Time {
	for _, earlier := range l.Recent() {
		if !earlier.Closed {
			return earlier.SeenAt
		}
	}
	return seen
}

// LostTypes returns the types of event that no handler takes now, and that a version took since the last one that is
// not in doubt. An acknowledgement closes the finding about a lost type, but does not make its events somebody else's.
func (l Lineage) LostTypes(handlers replay.Handlers) []string {
	for i, earlier := range slices.Backward(l) {
		if earlier.Settled {
			return l[i:].untaken(handlers)
		}
	}
	return l.untaken(handlers)
}

func (l Lineage) untaken(handlers replay.Handlers) (lost []string) {
	for _, earlier := range l {
		lost = append(lost, earlier.Types...)
	}
	for _, h := range handlers {
		lost = slices.DeleteFunc(lost, func(name string) bool { return slices.Contains(h.Types(), name) })
	}
	return lost
}

// Stances returns the versions that have a stance after some days, and the last one. The others are older than the
// span.
func (l Lineage) Stances(days []map[int64]Likeness) (list []change.Version) {
	for i, earlier := range l {
		likenesses := make([]Likeness, len(days))
		for n, day := range days {
			likenesses[n] = day[earlier.Number]
		}
		earlier.Stance = stanceOf(likenesses)
		if earlier.Stance != change.Unknown || i == len(l)-1 {
			list = append(list, earlier.Version)
		}
	}
	return list
}

// Known is the digest of a day that a version of the code has left.
type Known struct {
	Version int64
	Probe
	Digest
	Waived int64 // differences of the day that a person has acknowledged as a part of some change
}

// Digests reads the digests that the versions have of the days between two instants.
func (l Lineage) Digests(ctx context.Context, q db.Querier, from, to time.Time) ([]Known, error) {
	numbers := make([]int64, len(l))
	for i, v := range l {
		numbers[i] = v.Number
	}
	return DigestsOf(ctx, q, numbers, from, to)
}

// DigestsOf is [Lineage.Digests] for versions by number.
func DigestsOf(ctx context.Context, q db.Querier, versions []int64, from, to time.Time) ([]Known, error) {
	list, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (k Known, err error) {
		err = row.Scan(&k.Version, &k.From, &k.To, &k.UpTo, &k.Events, &k.Values, &k.Shape, &k.Inputs, &k.Members,
			&k.Waived)
		return k, err
	}, knownSQL, versions, from, to)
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
	equalSoFar  Likeness = "equal-so-far" // as earlier releases stored it for a day of which only a part was known
	NoResults   Likeness = "no-results"   // neither gives any, which shows nothing
	OtherValues Likeness = "other-values"
	OtherShape  Likeness = "other-shape"  // one has states or effects that the other lacks
	OtherEvents Likeness = "other-events" // a purge, an import or a decision has changed the inputs since

	// These two are for a version that was accepted in part; see [Result.Towards].
	asAccepted  Likeness = "as-accepted"
	otherInPart Likeness = "other-in-part" // it differs, and the day cannot show whether only outside that part
)

// Likeness compares the result with the digest of an earlier version.
func (r *Result) Likeness(k Known) Likeness {
	now := r.Digest(k.Probe)
	switch {
	case now.Events != k.Events:
		return OtherEvents
	case now.Values == k.Values && k.Shape == 0:
		return NoResults
	case now.Values == k.Values:
		return Equal
	case k.Inputs != nil && *k.Inputs != *now.Inputs && !r.lacksTypes: // else the code itself has dropped inputs
		return OtherEvents
	case now.Shape != k.Shape:
		return OtherShape
	}
	return OtherValues
}

// Contradicts reports whether the two gave other results for the same inputs.
func (l Likeness) Contradicts() bool { return l == OtherValues || l == OtherShape }

// stanceOf returns the stance towards a version, from the likenesses of all days.
func stanceOf(days []Likeness) change.Stance {
	switch {
	case slices.ContainsFunc(days, Likeness.Contradicts):
		return change.Contradicts
	case slices.Contains(days, asAccepted):
		return change.AgreesAsAccepted
	case slices.Contains(days, otherInPart):
		return change.Contradicts
	case slices.Contains(days, Equal), slices.Contains(days, equalSoFar):
		return change.Agrees
	}
	return change.Unknown
}
