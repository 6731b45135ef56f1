package write

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
)

// keyResults are the stored results of one key's events.
type keyResults struct {
	key    string
	newest eventResult
	// older is not sorted.
	older []eventResult
}

// eventResult is what the first stage stored of an event. A shard has many, so it is smaller than a [projection.Event].
type eventResult struct {
	version, position int64
	value             int64
	values            string
	deletes           bool
}

// addResult adds the result of another event. The one with the highest version becomes the newest.
func (k *keyResults) addResult(result eventResult) {
	if result.version > k.newest.version {
		result, k.newest = k.newest, result
	}
	k.older = append(k.older, result)
}

// toEvent turns a stored result back into an event, which lacks its id and effects.
func (k *keyResults) toEvent(r eventResult) projection.Event {
	return projection.Event{
		Position: r.position, Order: k.key, Version: r.version, Value: r.value, Values: r.values, Delete: r.deletes,
	}
}

// allEvents returns the key's events, the newest first.
func (k *keyResults) allEvents() []projection.Event {
	all := []projection.Event{k.toEvent(k.newest)}
	for _, r := range k.older {
		all = append(all, k.toEvent(r))
	}
	return all
}

// resultsSQL reads the stored results of a shard. It looks up the positions of those that an older release has stored
// without any.
const resultsSQL = `
	select pedidos, versoes, depois, valores, coalesce(posicoes, array(
		select (select event.posicao from evento_arquivado event
			where event.pedido_id = listed.pedido_id and event.versao = listed.versao)
		from unnest(pedidos, versoes) with ordinality listed(pedido_id, versao, ordem) order by listed.ordem))
	from reprocessamento_projetado where execucao_id = @apply and parte = @shard`

// storedResults is a row of reprocessamento_projetado. Deletions have neither integers nor values.
type storedResults struct {
	Keys      []string
	Versions  []int64
	Integers  []int64
	Values    []string
	Positions []int64
}

// resultAt returns the result at one index of the row's arrays.
func (s *storedResults) resultAt(i int) eventResult {
	result := eventResult{version: s.Versions[i], position: s.Positions[i]}
	switch {
	case s.Integers != nil:
		result.value = s.Integers[i]
	case s.Values != nil:
		result.values = s.Values[i]
	default:
		result.deletes = true
	}
	return result
}

// readResults reads a shard. The order of its keys is the same for every reader, and follows the events: of two keys
// that want one unique value, the earlier one gets it.
func readResults(ctx context.Context, pool db.Beginner, execution string, part int) ([]*keyResults, error) {
	var rows []storedResults
	err := db.InTx(ctx, pool, func(tx pgx.Tx) (err error) {
		if err := db.DisableSeqScan(ctx, tx); err != nil {
			return err
		}
		rows, err = db.Collect(ctx, tx, pgx.RowToStructByPos[storedResults], resultsSQL,
			pgx.StrictNamedArgs{"apply": execution, "shard": part})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("results of part %d: %w", part, err)
	}
	events := 0
	for _, row := range rows {
		events += len(row.Keys)
	}
	// Each row has its events in order, so the keys are nearly sorted once the rows are.
	slices.SortFunc(rows, func(a, b storedResults) int { return slices.Compare(a.Positions, b.Positions) })
	room := make([]keyResults, events)
	byKey := make(map[string]*keyResults, events)
	keys := make([]*keyResults, 0, events)
	for _, row := range rows {
		for i, key := range row.Keys {
			if known := byKey[key]; known != nil {
				known.addResult(row.resultAt(i))
				continue
			}
			first := &room[len(keys)]
			*first = keyResults{key: key, newest: row.resultAt(i)}
			byKey[key] = first
			keys = append(keys, first)
		}
	}
	slices.SortFunc(keys, func(a, b *keyResults) int { return cmp.Compare(a.newest.position, b.newest.position) })
	return keys, nil
}

func keysOf(results []*keyResults) []string {
	keys := make([]string, len(results))
	for i, k := range results {
		keys[i] = k.key
	}
	return keys
}
