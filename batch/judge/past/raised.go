package past

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
)

// judgeRaised compares the raised rows whose states come from a chunk. It removes their keys from newest, unless a
// later event of the chunk waits for the consumer. Package teamrows says what a raised row is.
func (p *rangeWork) judgeRaised(ctx context.Context, tx pgx.Tx, chunk []projection.Event,
	newest map[string]*projection.Event,
) error {
	simulations := p.unrepaired.Between(chunk[0].Position, chunk[len(chunk)-1].Position)
	if len(simulations) == 0 {
		return nil
	}
	raised, err := p.rows.Raised(ctx, tx, simulations, slices.Collect(maps.Keys(newest)))
	if err != nil {
		return err
	}
	versions := map[string]int64{}
	for key, row := range raised {
		versions[key] = row.State.Version
	}
	later, err := p.rows.NewestStates(ctx, tx, p.within, versions)
	if err != nil {
		return err
	}
	for key, row := range raised {
		// A row that lacks a later state without an excuse is counted for that state, and must not count twice.
		lacksLaterState := later[key] != nil && !p.isLag(later[key])
		_, isInChunk := slices.BinarySearchFunc(chunk, *row.State, func(a, b projection.Event) int {
			return cmp.Compare(a.Position, b.Position)
		})
		if !isInChunk || lacksLaterState {
			delete(raised, key)
		}
	}
	wrong, err := p.rows.CompareRaised(ctx, tx, raised)
	isWrong := map[string]bool{}
	for _, row := range wrong {
		isWrong[row.OrderID] = true
		p.judgeState(raised[row.OrderID].State, row, false)
	}
	for key, row := range raised {
		// Only some columns were compared, so their agreement does not clear a version that the archive cannot explain.
		if newest[key].Version == row.StateVersion && (isWrong[key] || row.IsRepairable) {
			p.found.States++
			p.countDecided(row.State)
			delete(newest, key)
		}
	}
	return err
}
