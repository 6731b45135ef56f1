package past

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
)

// sampledStates is how many events with a state are remembered, to tell which types of event give states.
const sampledStates = 1000

// noteStateless remembers the events of a chunk that give no state, for [rangeWork.findSkipped].
func (p *rangeWork) noteStateless(chunk []projection.Event) {
	if !p.FindsSkipped || p.Table == nil {
		return
	}
	for i := range chunk {
		switch event := &chunk[i]; {
		case event.Fate == projection.Stateless:
			p.stateless = append(p.stateless, *event)
		case event.Leads() && len(p.withStates) < sampledStates:
			p.withStates = append(p.withStates, event.Position)
		}
	}
}

// findSkipped lists the rows that keep the values of a remembered event. For a fold, it leaves out the keys that have
// a final state, or whose state is unknown.
func (p *rangeWork) findSkipped(ctx context.Context, tx pgx.Tx, hasOwnComparison map[string]bool) error {
	stateless := slices.DeleteFunc(p.stateless, func(e projection.Event) bool { return hasOwnComparison[e.Order] })
	withStates := p.withStates
	p.stateless = nil
	p.withStates = nil
	if len(stateless) == 0 {
		return nil
	}
	rows, err := p.rows.Skipped(ctx, tx, stateless, withStates)
	p.found.Skipped = appendLimited(p.found.Skipped, rows...)
	p.found.SkippedN += int64(len(rows))
	return err
}
