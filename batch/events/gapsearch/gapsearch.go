// Package gapsearch finds the positions that have no event. It bounds the search in a scope of orders, because the
// events of one order may lie years apart, and a search between them would read the whole archive.
package gapsearch

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

const searchedEvents = 10_000

const startSQL = `
	select posicao from evento_arquivado where posicao > $1 and posicao <= $2 order by posicao desc offset $3 limit 1`

// Start returns the position at which the search from first to last begins, or nil if it covers them all. A caller
// that reports gaps must report this position too, because nothing is known about those before it.
func Start(ctx context.Context, q db.Querier, s record.Scope, first, last int64) (start *int64, err error) {
	if len(s.Orders) > 0 {
		err = q.QueryRow(ctx, startSQL, first, last, searchedEvents-1).Scan(&start)
	}
	if err != nil && !db.IsNoRows(err) {
		return nil, fmt.Errorf("bound the search for gaps: %w", err)
	}
	return start, nil
}
