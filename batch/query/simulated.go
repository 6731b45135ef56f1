package query

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

const listedSQL = `select coalesce(sum(cardinality(posicoes)), 0) from reprocessamento_efeito where execucao_id = $1`

// Binds reports whether a simulation lists all the effects that it counted, so that an apply can be held to them.
func Binds(ctx context.Context, q db.Querier, simulation replay.Replay) (bool, error) {
	var listed int64
	if err := q.QueryRow(ctx, listedSQL, simulation.ID).Scan(&listed); err != nil {
		return false, fmt.Errorf("effects of %s: %w", simulation.ID, err)
	}
	if simulation.Summary != nil {
		for _, c := range simulation.Summary.Effects {
			listed -= c.Kept()
		}
	}
	return listed >= 0, nil
}

// Binding says how far the list of a simulation holds its apply.
type Binding int

// The bindings.
const (
	Listed      Binding = iota + 1 // the apply sends what the list has, and the effects of later events
	NeverListed                    // an early release ran the simulation: the apply is not held to anything
	ListGone                       // the apply sends nothing that is missing in the list
)

// BindingOf returns the binding of a simulation.
func BindingOf(ctx context.Context, q db.Querier, simulation replay.Replay) (Binding, error) {
	binds, err := Binds(ctx, q, simulation)
	if err != nil || binds && simulation.Summary != nil {
		return Listed, err
	}
	var never bool
	if err := q.QueryRow(ctx, `select sem_lista from reprocessamento where id = $1`, simulation.ID).Scan(&never); err != nil {
		return 0, fmt.Errorf("effects of %s: %w", simulation.ID, err)
	}
	if never {
		return NeverListed, nil
	}
	return ListGone, nil
}
