package finding

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// This file finds the messages that an override keeps as they were sent, such as a payout that had goodwill in it. The
// ledger has their values, so the override stores only the names of their members.

// membersToOverride is [Decider.rowsToOverride] for members that may also be those of messages: "payout.cents" is one
// member, and "payout" is all in which a payout differs.
func (s Decider) membersToOverride(ctx context.Context, handler replay.Handler, keys, members []string,
) (rows []change.OverriddenRow, refusals []error, err error) {
	table, err := s.Table(ctx, handler)
	if err != nil {
		return nil, nil, err
	}
	var columns, paths []string
	for _, member := range members {
		isOfKind := slices.ContainsFunc(s.Kinds(), func(kind string) bool { return isInPath(member, kind) })
		isNoColumn := table == nil || !table.HasColumn(member)
		if isOfKind && isNoColumn {
			paths = append(paths, member)
		} else {
			columns = append(columns, member)
		}
	}
	if len(paths) == 0 || len(columns) > 0 || len(keys) == 0 {
		rows, refusals, err = s.rowsToOverride(ctx, handler, keys, columns)
	}
	if err != nil || len(paths) == 0 {
		return rows, refusals, err
	}
	isFound := map[[2]string]bool{}
	rows, err = s.addMessages(ctx, handler, keys, rows, func(told past.ToldOtherwise, member string) (isNamed bool) {
		for _, kind := range record.KindNames(s.Rules, told.Kind) {
			for _, path := range paths {
				if isInPath(change.Member{Kind: kind, Name: member}.Path(), path) {
					isFound[[2]string{told.Key, path}] = true
					isNamed = true
				}
			}
		}
		return isNamed
	})
	for _, key := range keys {
		for _, path := range paths {
			if !isFound[[2]string{key, path}] {
				refusals = append(refusals, bilingual.Errorf("%s: none of its messages differs in %s",
					"%s: nenhuma de suas mensagens difere em %s", key, path))
			}
		}
	}
	return rows, refusals, err
}

// isInPath reports whether a member is the one that a path names, or lies inside it.
func isInPath(member, path string) bool { return strings.HasPrefix(member+".", path+".") }

const differingMessagesSQL = `
	select listed.chave, event.pedido_id from reprocessamento_divergencia listed,
		lateral (select * from evento_arquivado where id = substring(listed.chave from '^(.*):') limit 1) event
	where listed.execucao_id = $1`

// addMessagesOfCheck adds the messages that a check has listed, and no others of their keys.
func (s Decider) addMessagesOfCheck(ctx context.Context, handler replay.Handler, id string, rows []change.OverriddenRow,
) ([]change.OverriddenRow, error) {
	keyOfEffect, err := db.Pairs[string, string](ctx, s.Pool, differingMessagesSQL, id)
	if err != nil {
		return nil, fmt.Errorf("differing messages of %s: %w", id, err)
	}
	isListed := func(told past.ToldOtherwise, _ string) bool { return keyOfEffect[told.Effect] == told.Key }
	return s.addMessages(ctx, handler, slices.Collect(maps.Values(keyOfEffect)), rows, isListed)
}

// addMessages adds to an override the selected members in which the messages of some keys differ.
func (s Decider) addMessages(ctx context.Context, handler replay.Handler, keys []string, rows []change.OverriddenRow,
	selects func(told past.ToldOtherwise, member string) bool,
) ([]change.OverriddenRow, error) {
	const keysAtOnce = 1000
	byKey := map[string]change.OverriddenRow{}
	for _, row := range rows {
		byKey[row.Key] = row
	}
	for some := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(keys))), keysAtOnce) {
		found, err := s.compareKeys(ctx, handler, some)
		if err != nil {
			return nil, err
		}
		for _, told := range found.Told {
			kept := slices.DeleteFunc(slices.Clone(told.Members),
				func(member string) bool { return !selects(told, member) })
			if len(kept) > 0 {
				byKey[told.Key] = withMessage(byKey[told.Key], told, kept)
			}
		}
	}
	return slices.Collect(maps.Values(byKey)), nil
}

// withMessage returns the override of a key with some members of one more message.
func withMessage(row change.OverriddenRow, told past.ToldOtherwise, members []string) change.OverriddenRow {
	const noColumns = "{}"
	if row.Values == nil || string(row.Values) == noColumns {
		row.Key = told.Key
		row.Values = json.RawMessage(noColumns)
		row.Version = max(row.Version, told.Version)
	}
	if row.Effects == nil {
		row.Effects = map[string][]string{}
	}
	members = append(members, row.Effects[told.Effect]...)
	row.Effects[told.Effect] = slices.Compact(slices.Sorted(slices.Values(members)))
	return row
}
