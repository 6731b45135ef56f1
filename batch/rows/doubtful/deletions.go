package doubtful

import (
	"context"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// A consumer may delete a row for a type that the handler does not list, such as AccountClosed. Such a type leaves no
// row that could differ. It shows in that the keys with it lack their rows, while the others have theirs.

const (
	unlistedTypesSQL = `
		select asked.key, own.* from unnest(@keys::text[], @above::bigint[]) asked(key, above), lateral (
			select tipo as type, max(posicao) as position from evento_arquivado
			where pedido_id = asked.key and versao > asked.above and tipo <> all(@named::text[]) group by tipo) own
		order by own.type, own.position desc`
	// handledKeysSQL returns the keys that have a handled event, and says whether an apply has created their rows.
	handledKeysSQL = `
		select key, exists (select from reprocessamento_diff
			where execucao_id = @apply and pedido_id = key and antes_versao is null offset 0)
		from unnest(@keys::text[]) key
		where exists (select from evento_arquivado where pedido_id = key and tipo = any(@types::text[]) offset 0)`
)

// addDeletions doubts each missing row whose key has an unlisted type that seems to delete rows.
func (e *Examiner) addDeletions(ctx context.Context, q db.Querier, subjects []Subject, doubts Doubts) error {
	subjects = slices.DeleteFunc(slices.Clone(subjects), func(subject Subject) bool {
		_, isDoubted := doubts[subject.Key]
		return isDoubted || !subject.Changes
	})
	stored, err := e.readVersions(ctx, q, keysOf(subjects))
	var keys []string
	var above []int64
	for _, subject := range subjects {
		if _, hasRow := stored[subject.Key]; hasRow {
			continue
		}
		if e.events.Table.Folds() {
			subject.StateVersion = math.MinInt64
		}
		keys = append(keys, subject.Key)
		above = append(above, subject.StateVersion)
	}
	if err != nil || len(keys) == 0 {
		return err
	}
	type unlistedType struct {
		Key, Type string
		Position  int64
	}
	unlisted, err := db.Collect(ctx, q, pgx.RowToStructByName[unlistedType], unlistedTypesSQL,
		pgx.StrictNamedArgs{"keys": keys, "above": above, "named": e.named})
	for _, own := range unlisted {
		deletes, err := e.seemsToDelete(ctx, q, own.Type, own.Position)
		if err != nil {
			return err
		}
		if deletes {
			doubts[own.Key] = Doubt{Groups: append(doubts[own.Key].Groups, own.Type)}
		}
	}
	return err
}

func (e *Examiner) seemsToDelete(ctx context.Context, q db.Querier, eventType string, anchor int64) (bool, error) {
	if deletes, isKnown := e.deletingTypes[eventType]; isKnown {
		return deletes, nil
	}
	with, without, err := e.neighbours(ctx, q, eventGroup{eventType: eventType}, anchor)
	if err != nil {
		return false, err
	}
	keys := slices.Concat(with, without)
	wasCreated, err := db.Pairs[string, bool](ctx, q, handledKeysSQL,
		pgx.StrictNamedArgs{"keys": keys, "types": e.events.Types, "apply": e.apply})
	if err != nil {
		return false, err
	}
	stored, err := e.readVersions(ctx, q, keys)
	// A key agrees here if it has its row. One that the apply has just created bears no witness.
	sample := func(keys []string) (sampled []sampledKey) {
		for _, key := range keys {
			_, hasRow := stored[key]
			if isNew, isHandled := wasCreated[key]; isHandled {
				sampled = append(sampled, sampledKey{agrees: hasRow && !isNew})
			}
		}
		return sampled
	}
	e.deletingTypes[eventType] = lackTheirRows(sample(with), sample(without))
	return e.deletingTypes[eventType], err
}

// lackTheirRows reports whether the accused keys lack their rows where others do not. Too few rows may be missing for
// the usual proof, so it takes a weaker one.
func lackTheirRows(accused, witnesses []sampledKey) bool {
	const chance = 0.01
	deletesMostRows := mostDiffer(accused) && mostAgree(witnesses)
	return deletesMostRows || haveAllDifferences(accused, witnesses, chance)
}

func (e *Examiner) readVersions(ctx context.Context, q db.Querier, keys []string) (map[string]int64, error) {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return e.events.Table.CheckKey(key) != nil })
	if len(keys) == 0 {
		return nil, nil
	}
	return db.Pairs[string, int64](ctx, q, e.events.Table.Versions, keys)
}
