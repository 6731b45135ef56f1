package doubtful

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/logrange"
)

// firstVersionsSQL samples both ends of the archive, because a clean-up takes old events and spares new keys.
const firstVersionsSQL = `
	select pedido_id, (select min(versao) from evento_arquivado where pedido_id = sampled.pedido_id) from (
		(select pedido_id from (select pedido_id, tipo from` + logrange.View + `order by posicao limit 10000) event
			where tipo = any(@types::text[]) limit 500)
		union
		(select pedido_id from (select pedido_id, tipo from` + logrange.View + `order by posicao desc limit 10000) event
			where tipo = any(@types::text[]) limit 500)) sampled`

// fewestAlike is how many keys must begin at one version. Serial numbers that all keys share never repeat one.
const fewestAlike = 2

// beginnings is what a sample says of the versions at which keys begin.
type beginnings struct {
	firstVersions map[string]int64
	// usual is the version at which nine in ten keys begin, and common the lowest at which one in ten does.
	usual, common *int64
	// laterRowsDiffer says that most keys which begin after the common version differ, while most others agree. It is
	// nil until that is needed.
	laterRowsDiffer *bool
}

func beginningsOf(firstVersions map[string]int64) *beginnings {
	found := &beginnings{firstVersions: firstVersions}
	keysByVersion := map[int64]int{}
	for _, version := range firstVersions {
		keysByVersion[version]++
	}
	otherKeys := len(firstVersions) - 1 // The key that is judged may be in the sample.
	for _, version := range slices.Sorted(maps.Keys(keysByVersion)) {
		keys := keysByVersion[version]
		if keys >= fewestAlike && 10*keys >= otherKeys && found.common == nil {
			found.common = &version
		}
		if keys >= fewestAlike && 10*keys >= 9*otherKeys {
			found.usual = &version
		}
	}
	return found
}

// lackedVersion returns the version at which a history should begin, or nil if nothing says that it begins too late.
func (e *Examiner) lackedVersion(ctx context.Context, q db.Querier, history *keyHistory) (*int64, error) {
	if e.beginnings == nil {
		firstVersions, err := db.Pairs[string, int64](ctx, q, firstVersionsSQL,
			pgx.StrictNamedArgs{"types": e.events.Types})
		if err != nil {
			return nil, err
		}
		e.beginnings = beginningsOf(firstVersions)
	}
	sampled := e.beginnings
	beginsAfter := func(version *int64) bool { return version != nil && history.firstVersion > *version }
	switch {
	case history.isDecided || !beginsAfter(sampled.common):
		return nil, nil
	case beginsAfter(sampled.usual):
		return sampled.usual, nil
	case sampled.laterRowsDiffer == nil:
		if err := e.compareBeginnings(ctx, q); err != nil {
			return nil, err
		}
	}
	if !*sampled.laterRowsDiffer {
		return nil, nil
	}
	return sampled.common, nil
}

// compareBeginnings lets the rows decide where too many keys begin later for the rule of nine in ten. A large clean-up
// would otherwise hide itself.
func (e *Examiner) compareBeginnings(ctx context.Context, q db.Querier) error {
	sampled := e.beginnings
	var later, others []string
	for _, key := range slices.Sorted(maps.Keys(sampled.firstVersions)) {
		if sampled.firstVersions[key] > *sampled.common {
			later = append(later, key)
		} else {
			others = append(others, key)
		}
	}
	ofLater, err := e.compareSample(ctx, q, later[:min(len(later), keysOfEachSide)])
	if err != nil {
		return err
	}
	ofOthers, err := e.compareSample(ctx, q, others[:min(len(others), keysOfEachSide)])
	ofLater = slices.DeleteFunc(ofLater, func(key sampledKey) bool { return key.isDecided })
	sampled.laterRowsDiffer = new(mostDiffer(ofLater) && mostAgree(ofOthers))
	return err
}
