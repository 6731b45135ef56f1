package past

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/sifted"
)

// ErrManyKeys ends a [Comparer.Sift] that has found more keys than it was to return.
var ErrManyKeys = errors.New("too many keys differ")

// Sifted is the result of [Comparer.Sift].
type Sifted struct {
	// Its keys are those that differ or lag, or for which a simulation has something else to show, sorted.
	sifted.Check
	// Events counts the whole scope, whose first position is First. Types has them by type.
	Events, First int64
	Types         map[string]int64
}

// Sift compares the scope of a check, and separates the keys that need a simulation from the rest. They include those
// that the caller has added.
func (c *Comparer) Sift(ctx context.Context, q Query, added []string, mostKeys int) (found Sifted, err error) {
	q.OnlySentKinds = true
	q.mostKeys = mostKeys
	err = db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) error {
		all, err := c.compareScope(ctx, tx, q)
		if err != nil {
			return err
		}
		keys := slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(added), maps.Keys(all.keys)))))
		if len(keys) > mostKeys {
			return ErrManyKeys
		}
		var ofKeys Result
		if len(keys) > 0 {
			q.Scope.Orders = keys
			q.Watch = nil
			ofKeys, err = c.compareScope(ctx, tx, q)
		}
		found = Sifted{
			Check:  sifted.Check{Keys: keys, Agreed: c.agreedPart(&all, &ofKeys)},
			Events: all.Counters.Read, First: all.FirstPosition, Types: all.Types,
		}
		return err
	})
	return found, err
}

// agreedPart returns what is left of a comparison without the part of some keys.
func (c *Comparer) agreedPart(all, ofKeys *Result) record.Agreed {
	whole := all.Counters
	part := ofKeys.Counters
	counters := record.Counters{
		Read: whole.Read - part.Read, Passed: whole.Passed - part.Passed, Written: whole.Written - part.Written,
		Unchanged: whole.Unchanged - part.Unchanged, OtherMode: whole.OtherMode - part.OtherMode,
		Effects: map[string]record.EffectCounters{},
	}
	for kind, effects := range all.Effects {
		others := ofKeys.effectCounts(kind)
		wanted := effects.Wanted - others.Wanted
		switch rule, _ := record.RuleOf(c.Rules, kind); {
		case wanted == 0:
		case rule.Mode == record.ModeApply:
			unknown := effects.Unknown - others.Unknown
			counters.Effects[kind] = record.EffectCounters{Registered: wanted, Unknown: unknown}
		default:
			counters.Effects[kind] = record.EffectCounters{Suppressed: wanted}
		}
	}
	return record.Agreed{
		Counters: counters, Orders: all.RowCounts.Agree - ofKeys.RowCounts.Agree, UpTo: all.LastPosition,
		Rows: all.RowCounts,
	}
}

// noteKey notes that a simulation would show more for a key than that all is done.
func (p *rangeWork) noteKey(key string) {
	if p.mostKeys > 0 {
		p.found.keys[key] = true
	}
}

func (p *rangeWork) limitKeys() error {
	if p.mostKeys > 0 && len(p.found.keys) > p.mostKeys {
		return ErrManyKeys
	}
	return nil
}
