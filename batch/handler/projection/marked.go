package projection

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
)

// FindMarked notes the events whose rows the application has marked as deleted. They get no effects, and nothing is
// missed for them. They keep the handler's results, because versions of the code are compared by those.
func FindMarked(ctx context.Context, q db.Querier, table *state.Table, chunk []Event) error {
	if table == nil || !table.MarksDeletions() {
		return nil
	}
	keys := keysOf(chunk)
	if len(keys) == 0 {
		return nil
	}
	slices.Sort(keys)
	keys = slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return table.CheckKey(key) != nil })
	versions, err := db.Pairs[string, int64](ctx, q, table.Versions, keys)
	if err != nil {
		return fmt.Errorf("deleted rows of %s: %w", table.Name, err)
	}
	for i := range chunk {
		e := &chunk[i]
		e.RowMarked = e.Fate != Passed && versions[e.Order] == state.MarkedVersion
	}
	return nil
}
