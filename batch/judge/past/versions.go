package past

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// mostVersions limits how many earlier versions new code is compared with. The newest ones are used.
const mostVersions = 200

// EarlierVersion is a version of a handler's code that a runner has seen.
type EarlierVersion struct {
	change.Version
	// Closed says that the version had no finding, or that its finding was closed. A closed version may still be in
	// doubt.
	Closed bool
	// Types are the event types that this version handled. The list is nil if the version was stored without them.
	Types []string

	Accepted accepted.Members
	// DoubtedFor has the differences with which the finding of a version in doubt opened. It is empty for others.
	DoubtedFor change.Tally
	// PurgedAtOpening counts the purged events on the days of DoubtedFor, as of the time when the finding opened.
	PurgedAtOpening int64

	isDoubted bool
	// mayHaveRewritten says that the version was left with an open finding, and that an apply has run with it.
	mayHaveRewritten bool
	// isCompared says that the version's comparison with the past has ended. Until then every version is in doubt.
	isCompared bool
	// hasComparedCode says that the code being compared is this version's again, as after a rollback.
	hasComparedCode bool
	// contradicted has the numbers of the still earlier versions that this one was found to contradict.
	contradicted []int64
}

// Lineage lists the versions of a handler's code that precede the one being compared, oldest first.
type Lineage []EarlierVersion

const (
	versionsSQL = `
		select numero, vista_em, coalesce(versao, ''), estado, duvidosa, tipos, aceito,
			coalesce(case when duvidosa then achado - 'Hours' end, '{}'), coalesce((achado->>'Purged')::bigint, 0),
			(codigo = (select codigo from mudanca where numero = @before)) is true,
			jsonb_path_query_array(versoes, '$[*] ? (@.Stance == "contradicts").Number'),
			-- This column says whether a person has chosen this version over earlier ones, by accepting it, trusting it
			-- or repairing its finding.
			aceito is not null or confiada or (aberta_em is not null and exists (
				select from reprocessamento repair
				where repair.manipulador = version.manipulador and repair.simulacao_id is not null
					and repair.criado_em between version.vista_em and coalesce(version.substituida_em, 'infinity')
					-- An unfinished repair already shows that a person has chosen this version. If only finished
					-- repairs counted, a host with the old code could undo a repair that is still running.
					-- A cancelled repair counts too if nothing was left for it, as when it failed only on erased keys.
					and (repair.estado <> 'cancelado' or version.estado = 'reparada') and repair.revertido_em is null)),
			estado in ('comparando', 'aberta') and exists (
				select from reprocessamento apply where apply.manipulador = version.manipulador and apply.modo = 'aplicar'
					and apply.planejado_em between version.desde and version.substituida_em)
		-- Versions whose code failed to start are skipped, because they have no results to compare with.
		from mudanca version where manipulador = @handler and numero < @before and erro is null
		order by numero desc limit @most`
	storedDigestsSQL = `
		select mudanca, dia, fim, posicao, eventos, valores, forma, entradas, membros, resultado
		from mudanca_dia where mudanca = any($1) and eventos > 0 and dia >= $2 and fim <= $3 order by mudanca`
)

// ReadLineage reads the versions of a handler's code whose numbers are lower than before. Their field Stance, which
// says whether they agree with the new code, is left unknown. [Lineage.Stances] computes it.
func ReadLineage(ctx context.Context, q db.Querier, handler string, before int64) (Lineage, error) {
	list, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (v EarlierVersion, err error) {
		var state change.State
		err = row.Scan(&v.Number, &v.SeenAt, &v.StatedVersion, &state, &v.isDoubted, &v.Types, &v.Accepted,
			&v.DoubtedFor, &v.PurgedAtOpening, &v.hasComparedCode, &v.contradicted, &v.Chosen, &v.mayHaveRewritten)
		v.isCompared = state != change.Comparing
		v.Closed = state.Settled()
		v.Settled = v.Closed && !v.isDoubted
		v.Stance = change.Unknown
		return v, err
	}, versionsSQL, pgx.StrictNamedArgs{"handler": handler, "before": before, "most": mostVersions})
	if err != nil {
		return nil, fmt.Errorf("versions of %s: %w", handler, err)
	}
	slices.Reverse(list)
	return list, nil
}

// Recent returns the versions that new code is compared with, to see what its deploy has changed. They are the last
// version without an open finding, and all versions after it.
func (l Lineage) Recent() Lineage {
	for i, earlier := range slices.Backward(l) {
		if earlier.Closed {
			return l[i:]
		}
	}
	return l
}

// UnsettledSince returns the time of the oldest deploy whose finding is still open. If no earlier finding is open, it
// returns its argument, which is the time of the current deploy.
func (l Lineage) UnsettledSince(seen time.Time) time.Time {
	for _, earlier := range l.Recent() {
		if !earlier.Closed {
			return earlier.SeenAt
		}
	}
	return seen
}

// LostTypes returns the event types that used to have a handler and now have none. It looks back as far as the last
// trusted version. The usual cause of a lost type is a misspelt name in the configuration.
func (l Lineage) LostTypes(handlers record.Handlers) []string {
	for i, earlier := range slices.Backward(l) {
		if earlier.Settled {
			return l[i:].unhandledTypes(handlers)
		}
	}
	return l.unhandledTypes(handlers)
}

// TypesLostSince is like [Lineage.LostTypes], but looks back as far as the last trusted version from before a time.
func (l Lineage) TypesLostSince(since time.Time, handlers record.Handlers) []string {
	later := slices.IndexFunc(l, func(v EarlierVersion) bool { return v.SeenAt.After(since) })
	if later < 0 {
		later = len(l)
	}
	return slices.Concat(l[:later].LostTypes(handlers), l[later:].unhandledTypes(handlers))
}

func (l Lineage) unhandledTypes(handlers record.Handlers) (lost []string) {
	for _, earlier := range l {
		lost = append(lost, earlier.Types...)
	}
	for _, h := range handlers {
		lost = slices.DeleteFunc(lost, func(name string) bool { return slices.Contains(h.Types(), name) })
	}
	return lost
}

// Stances returns the earlier versions, each marked with whether the new code agrees with it on the given days. A
// version is omitted if its digests show neither agreement nor contradiction. The direct predecessor is always
// included, because a finding always names it.
func (l Lineage) Stances(days []map[int64]Likeness) (list []change.Version) {
	var contradicting Lineage
	for i, earlier := range slices.Backward(l) {
		likenesses := make([]Likeness, len(days))
		for n, day := range days {
			likenesses[n] = day[earlier.Number]
		}
		earlier.Stance = stanceOf(likenesses)
		if earlier.Stance == change.Contradicts {
			contradicting = append(contradicting, earlier)
		}
		if earlier.Stance == change.Agrees && slices.ContainsFunc(contradicting, earlier.cannotSpeakAgainst) {
			earlier.Stance = change.Unknown
		}
		if earlier.Stance != change.Unknown || i == len(l)-1 {
			list = append(list, earlier.Version)
		}
	}
	slices.Reverse(list)
	return list
}

// cannotSpeakAgainst reports whether this version's agreement with new code says nothing, although a later, trusted
// version contradicts that code.
//
// For example, Monday's version never saw a refund. Tuesday's deploy is harmless, and Friday's breaks refunds. Monday's
// version agrees with Friday's, but it agrees with Tuesday's too, so it cannot say which of them is right.
func (v EarlierVersion) cannotSpeakAgainst(later EarlierVersion) bool {
	isRollback := v.hasComparedCode && !later.hasComparedCode
	// A chosen version overrules this one anyway.
	return later.Settled && !later.Chosen && !isRollback && !slices.Contains(later.contradicted, v.Number)
}

// StoredDigest is the stored digest of one day by one version of the code.
type StoredDigest struct {
	Version int64
	Probe
	Digest
	Waiver
}

// Digests reads the stored digests of all versions in the lineage, for the days in the given time range.
func (l Lineage) Digests(ctx context.Context, q db.Querier, from, to time.Time) ([]StoredDigest, error) {
	numbers := make([]int64, len(l))
	for i, v := range l {
		numbers[i] = v.Number
	}
	list, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (stored StoredDigest, err error) {
		err = row.Scan(&stored.Version, &stored.From, &stored.To, &stored.UpTo, &stored.Events, &stored.Values,
			&stored.Shape, &stored.Inputs, &stored.Members, &stored.Waiver)
		return stored, err
	}, storedDigestsSQL, numbers, from, to)
	if err != nil {
		return nil, fmt.Errorf("results of earlier versions: %w", err)
	}
	return list, nil
}

// ProbesOf returns the windows and positions of stored digests, so that new code can digest exactly the same events.
func ProbesOf(known []StoredDigest) (probes []Probe) {
	for _, stored := range known {
		probes = append(probes, stored.Probe)
	}
	return probes
}

// Likeness is the outcome of comparing the digests that two versions of the code give for one day. Its values are
// stored in the database.
type Likeness string

// These are the values of [Likeness]. An empty Likeness means that the earlier version has no digest for the day.
const (
	Equal Likeness = "equal"
	// equalSoFar means that only part of the day was digested, and that the results for that part were equal. This
	// value may be read from the database, but no comparison produces it.
	equalSoFar Likeness = "equal-so-far"
	// NoResults means that neither version gives any result for the day. Such a day does not count as evidence that
	// they agree.
	NoResults   Likeness = "no-results"
	OtherValues Likeness = "other-values"
	// OtherShape means that one version has states or effects that the other lacks.
	OtherShape Likeness = "other-shape"
	// OtherEvents means that a purge, an import or a decision has changed the day's inputs, so the digests cannot be
	// compared.
	OtherEvents Likeness = "other-events"

	// asAccepted means that the new code gives exactly the results that a person has accepted. It applies when the
	// person accepted only some members of an earlier version. In those members, the new code matches that earlier
	// version. In all other members, it matches the last trusted version.
	asAccepted Likeness = "as-accepted"
	// otherInPart means that the new code differs from a partly accepted version, and that the digests cannot show
	// which members differ.
	otherInPart Likeness = "other-in-part"
)

// Likeness compares the result with the digest of an earlier version.
func (r *Result) Likeness(stored StoredDigest) Likeness {
	now := r.Digest(stored.Probe)
	switch {
	case now.Events != stored.Events:
		return OtherEvents
	case now.Values == stored.Values && stored.Shape == 0:
		return NoResults
	case now.Values == stored.Values:
		return Equal
	// A fold's results also depend on inputs from before the day, such as earlier events. If those inputs have changed,
	// the code is not blamed for different results.
	//
	// The exception is new code that no longer handles some event type. Such code skips events, so it may have changed
	// the inputs itself.
	case stored.Inputs != nil && *stored.Inputs != *now.Inputs && !r.lacksTypes:
		return OtherEvents
	case now.Shape != stored.Shape:
		return OtherShape
	}
	return OtherValues
}

// Contradicts reports whether the two versions gave different results for the same inputs.
func (l Likeness) Contradicts() bool { return l == OtherValues || l == OtherShape }

// stanceOf decides whether the new code agrees with an earlier version overall, given the outcome of their comparison
// on each day.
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
