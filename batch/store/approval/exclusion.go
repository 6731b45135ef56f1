package approval

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/ledger/canonical"
)

// outsideScopeSQL returns those of the keys that have no event in a scope.
const outsideScopeSQL = `
	select key from unnest(@keys::text[]) key
	where not exists (select from evento_arquivado event where event.pedido_id = key and` + scopesql.HasEventOfKey + ` offset 0)`

// checkExclusion returns what an approval leaves out in its stored form: sorted, and each kind with its corrections.
// It refuses a name that the simulation lacks, because the apply would then change what the approver meant to spare.
func (s Approver) checkExclusion(ctx context.Context, simulation record.Replay, leftOut record.Exclusion) (
	record.Exclusion, error,
) {
	for _, kind := range leftOut.Kinds {
		if simulation.Rules[kind].Mode != record.ModeApply {
			return leftOut, message.Refuse(message.KindNotSent(kind), record.ErrUsage)
		}
	}
	leftOut.Kinds = record.WithCorrections(simulation.Rules, leftOut.Kinds)
	leftOut.Orders = slices.Compact(slices.Sorted(slices.Values(leftOut.Orders)))
	for i, key := range leftOut.Orders {
		leftOut.Orders[i] = canonical.Text(key)
	}
	if len(leftOut.Orders) == 0 {
		return leftOut, nil
	}
	outside, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], outsideScopeSQL,
		scopesql.Args(simulation.Scope, pgx.StrictNamedArgs{"keys": leftOut.Orders}))
	if err != nil {
		return leftOut, fmt.Errorf("keys to leave out of %s: %w", simulation.ID, err)
	}
	if len(outside) > 0 {
		return leftOut, message.Refuse(message.KeyNotSimulated(outside[0]), record.ErrUsage)
	}
	return leftOut, nil
}
