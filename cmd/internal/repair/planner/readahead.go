package planner

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"
)

// eachAhead is [reader.each] for a visitor that writes nothing which a later page has. The server reads the next page
// of a long list meanwhile. That connection goes back after each page, because the visitor may need one too.
func (r reader) eachAhead(ctx context.Context, pool *pgxpool.Pool, list List, visit func([]*event) error) error {
	if r.Lists[list].Events <= pageOfRows {
		return r.each(ctx, list, nil, visit)
	}
	var page []*event
	err := r.eachPageOfPositions(list, nil, func(positions []int64) error {
		var next []*event
		var both errgroup.Group
		both.Go(func() error {
			return withReader(ctx, pool, r.record, func(ahead reader) (err error) {
				next, err = ahead.at(ctx, positions)
				return err
			})
		})
		if page != nil {
			both.Go(func() error { return visit(page) })
		}
		err := both.Wait()
		page = next
		return err
	})
	if err != nil {
		return err
	}
	return visit(page)
}
