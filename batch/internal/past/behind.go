package past

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
)

// laggingVersions returns the keys and versions of the rows that are behind because the live consumer lags. It includes
// a row that has the values of its waiting event already, because a fold would then count that event twice.
func (p *rangeWork) laggingVersions(ctx context.Context, tx pgx.Tx, newest map[string]*projection.Event,
	lags func(*projection.Event) bool,
) (map[string]int64, error) {
	var keys []string
	for key, event := range newest {
		if lags(event) {
			keys = append(keys, key)
		}
	}
	behind := map[string]int64{}
	if len(keys) == 0 {
		return behind, nil
	}
	versions, err := db.Pairs[string, int64](ctx, tx, p.Table.Versions, keys)
	for key, version := range versions {
		if version < newest[key].Version {
			behind[key] = version
		}
	}
	return behind, err
}

// judgeAtOwnVersion counts the lagging rows that are wrong already. Without a fold, it leaves a row to the chunk that
// has the row's own event.
func (p *rangeWork) judgeAtOwnVersion(ctx context.Context, tx pgx.Tx, chunk []projection.Event,
	newest map[string]*projection.Event, versions map[string]int64,
) error {
	chunkScope := p.Scope
	chunkScope.FirstPos = &chunk[0].Position
	chunkScope.LastPos = &chunk[len(chunk)-1].Position
	wrong, err := p.rows.WrongAtOwnVersion(ctx, tx, chunkScope, versions)
	for _, row := range wrong {
		if p.isFold() {
			row.Event = newest[row.OrderID] // The row's own event may be older than the compared days.
		}
		p.judgeState(row.Event, row.DiffRow, false)
	}
	return err
}
