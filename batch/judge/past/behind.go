package past

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// readLaggingRows returns the rows that are missing or older than their waiting events, whose versions are given by
// key. It includes a row that has the values of its waiting event already, because a fold would count that event twice.
//
// Without a fold, it returns only rows that may be due at an event of this chunk. A key with a long backlog would
// otherwise be searched again with each chunk.
func (p *rangeWork) readLaggingRows(ctx context.Context, tx pgx.Tx, chunk []projection.Event, waiting map[string]int64,
) (lagging []teamrows.LaggingRow, err error) {
	versions, err := db.Pairs[string, int64](ctx, tx, p.Table.Versions, slices.Collect(maps.Keys(waiting)))
	isListed := map[string]bool{}
	for i := range chunk {
		event := &chunk[i]
		stored, hasRow := versions[event.Order]
		if !hasRow {
			stored = teamrows.NoVersion
		}
		awaited, waits := waiting[event.Order]
		mayBeDue := p.isFold() || event.Version == stored || (event.Version > stored && !p.isLag(event))
		if waits && stored < awaited && mayBeDue && !isListed[event.Order] {
			isListed[event.Order] = true
			lagging = append(lagging, teamrows.LaggingRow{Key: event.Order, Stored: stored, Waiting: awaited})
		}
	}
	return lagging, err
}

// judgeAtDueVersion counts the lagging rows that have a fault which their lag does not explain.
func (p *rangeWork) judgeAtDueVersion(ctx context.Context, tx pgx.Tx, chunk []projection.Event,
	newest map[string]*projection.Event, waiting map[string]int64,
) error {
	if len(waiting) == 0 {
		return nil
	}
	lagging, err := p.readLaggingRows(ctx, tx, chunk, waiting)
	if err != nil {
		return err
	}
	wrong, err := p.rows.WrongAtDueVersion(ctx, tx, p.within, p.excuse, lagging)
	for _, row := range wrong {
		isInChunk := chunk[0].Position <= row.Event.Position && row.Event.Position <= chunk[len(chunk)-1].Position
		switch {
		case p.isFold(): // The event of the due version may be older than the compared days.
			p.judgeState(newest[row.OrderID], row.DiffRow, false)
		case isInChunk:
			p.judgeState(row.Event, row.DiffRow, false)
		}
	}
	return err
}
