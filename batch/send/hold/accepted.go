package hold

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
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

// noteUnansweredSQL passes over the simulation of a check or a deploy, whose finding stays open by itself.
const noteUnansweredSQL = `
	insert into reprocessamento_aceite select @apply, @name, unnest(@keys::text[]), false
	where not exists (select from verificacao where execucao_id = @simulation)
		and not exists (select from mudanca where execucao_id = @simulation)
	on conflict do nothing`

// NoteUnanswered records the keys that an apply leaves out for want of an answer, so that the status can name them.
func NoteUnanswered(ctx context.Context, tx pgx.Tx, apply record.Replay, name string, rowKeys []string) error {
	_, err := tx.Exec(ctx, noteUnansweredSQL,
		pgx.StrictNamedArgs{"apply": apply.ID, "simulation": apply.Simulation, "name": name, "keys": rowKeys})
	if err != nil {
		return fmt.Errorf("record the keys that wait for %s: %w", name, err)
	}
	return nil
}

// AcknowledgeUnanswered records a person's word that those keys need nothing, and reports whether the apply has any.
func AcknowledgeUnanswered(ctx context.Context, tx pgx.Tx, apply, note string) (bool, error) {
	noted, err := tx.Exec(ctx, `
		update reprocessamento_aceite set nota = $2, reconhecido_por = session_user
		where execucao_id = $1 and not aceito and nota is null`, apply, note)
	return noted.RowsAffected() > 0, err
}

const unansweredKeysSQL = `
	select key from unnest(@keys::text[]) key, lateral (
		select id from reprocessamento where manipulador = @handler and key = any(pedidos_excluidos)
		order by criado_em desc limit 1) newest
	where exists (
		select from reprocessamento_aceite where execucao_id = newest.id and pedido_id = key and not aceito and nota is null)`

// Unanswered returns those of some keys that were last left out for want of an answer, and that nobody has
// acknowledged.
func Unanswered(ctx context.Context, q db.Querier, handler string, rowKeys []string) ([]string, error) {
	return db.Collect(ctx, q, pgx.RowTo[string], unansweredKeysSQL, pgx.StrictNamedArgs{"handler": handler, "keys": rowKeys})
}

const acceptedSQL = `
	select key, true from unnest(@keys::text[]) key
	where exists (select from reprocessamento_aceite where execucao_id = @apply and nome = @name and pedido_id = key
		and aceito offset 0)`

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
