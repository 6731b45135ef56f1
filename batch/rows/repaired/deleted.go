package repaired

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
)

// A deleted row has no xmin. So a missing row counts as deleted by a step that has deleted any, and that has its key
// among its values. If the step has deleted child rows, the parent with that key counts as written.

const (
	deletingStepsSQL = `
		select step.numero as number, entry.conteudo::text as content
		from reparo_transacao step, unnest(step.chaves) effect(key),
			lateral (select conteudo from efeito_aplicado where chave = effect.key offset 0) entry
		where step.numero = any(@numbers::bigint[]) and entry.conteudo is not null order by 1`
	archivedKeysSQL = `
		select key, true from unnest($1::text[]) key
		where exists (select from evento_arquivado where pedido_id = key offset 0)`
)

// namedKeys are the keys that one object of a step's content may name.
type namedKeys struct {
	transaction int64
	// byName are made of the members "id" and of those with the names of the key's columns, and byValue of any.
	byName, byValue []string
}

// findNamedKeys returns, by key, the transactions whose steps name an archived key. wantsRow selects the keys
// that have a row, or else those that have none.
func findNamedKeys(ctx context.Context, tx pgx.Tx, table *state.Table, transactions []int64, wantsRow bool) (
	map[string]int64, error,
) {
	type step struct {
		Number  int64
		Content string
	}
	steps, err := db.Collect(ctx, tx, pgx.RowToStructByName[step], deletingStepsSQL,
		pgx.StrictNamedArgs{"numbers": transactions})
	if err != nil {
		return nil, err
	}
	var objects []namedKeys
	candidates := map[string]bool{}
	for _, one := range steps {
		eachObject(gjson.Parse(one.Content), func(members map[string]string) {
			named := keysIn(table, members)
			named.transaction = one.Number
			objects = append(objects, named)
			for _, key := range slices.Concat(named.byName, named.byValue) {
				candidates[key] = true
			}
		})
	}
	isArchived, err := db.Pairs[string, bool](ctx, tx, archivedKeysSQL, slices.Collect(maps.Keys(candidates)))
	if err != nil {
		return nil, err
	}
	versions, err := db.Pairs[string, int64](ctx, tx, table.Versions, slices.Collect(maps.Keys(isArchived)))
	isOther := func(key string) bool {
		_, hasRow := versions[key]
		return !isArchived[key] || hasRow != wantsRow
	}
	found := map[string]int64{}
	for _, named := range objects {
		keys := slices.DeleteFunc(named.byName, isOther)
		if len(keys) == 0 || wantsRow { // The id of a child row says nothing about its parent.
			keys = slices.DeleteFunc(named.byValue, isOther)
		}
		for _, key := range keys {
			found[key] = named.transaction
		}
	}
	return found, err
}

// eachObject visits the texts and numbers of an object, and then those of each object in it, such as a group's rows.
func eachObject(value gjson.Result, visit func(members map[string]string)) {
	members := map[string]string{}
	value.ForEach(func(name, member gjson.Result) bool {
		switch {
		case member.Type == gjson.JSON:
			eachObject(member, visit)
		case member.Type == gjson.String:
			members[name.String()] = member.Str
		case member.Type == gjson.Number:
			members[name.String()] = member.Raw
		}
		return true
	})
	visit(members)
}

func keysIn(table *state.Table, members map[string]string) namedKeys {
	const mostCombinations = 1000
	columns, separator := table.KeyParts()
	values := slices.Collect(maps.Values(members))
	var parts []string
	combined := []string{""}
	for _, column := range columns {
		parts = append(parts, members[column])
		var longer []string
		for _, start := range combined[:min(len(combined), mostCombinations)] {
			for _, value := range values {
				longer = append(longer, start+separator+value)
			}
		}
		combined = longer
	}
	for _, key := range combined {
		values = append(values, strings.TrimPrefix(key, separator))
	}
	asKeys := func(texts ...string) (keys []string) {
		for _, text := range texts {
			keys = append(keys, text, table.Prefix()+text)
		}
		return slices.DeleteFunc(keys, func(key string) bool { return key == "" || table.CheckKey(key) != nil })
	}
	return namedKeys{byName: asKeys(members["id"], strings.Join(parts, separator)), byValue: asKeys(values...)}
}
