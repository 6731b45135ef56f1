package hold

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
)

// RowKeys returns the keys of the events, sorted and each once.
func (f Found) RowKeys() []string { return slices.Compact(slices.Sorted(maps.Values(f))) }

// Accept records an approver's answer to a question, for the keys that the approval has shown.
func Accept(ctx context.Context, tx pgx.Tx, apply, name string, rowKeys []string) error {
	_, err := tx.Exec(ctx, `insert into reprocessamento_aceite select $1, $2, unnest($3::text[]) on conflict do nothing`,
		apply, name, rowKeys)
	if err != nil {
		return fmt.Errorf("record the answer to %s: %w", name, err)
	}
	return nil
}

const acceptedSQL = `
	select key, true from unnest(@keys::text[]) key
	where exists (select from reprocessamento_aceite where execucao_id = @apply and nome = @name and pedido_id = key offset 0)`

// Accepted returns those of some keys for which the approver of an apply has answered a question.
func Accepted(ctx context.Context, q db.Querier, apply, name string, rowKeys []string) (map[string]bool, error) {
	if len(rowKeys) == 0 {
		return nil, nil
	}
	accepted, err := db.Pairs[string, bool](ctx, q, acceptedSQL, pgx.StrictNamedArgs{"apply": apply, "name": name, "keys": rowKeys})
	if err != nil {
		return nil, fmt.Errorf("read the answers to %s: %w", name, err)
	}
	return accepted, nil
}
