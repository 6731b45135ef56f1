package accepted

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	lacksValuesSQL = `select exists (select from excecao where manipulador = $1 and guardada_em is null)`
	mayStoreSQL    = `select has_function_privilege('excecao_guarda(bigint, text[], bigint[], jsonb[], boolean)', 'execute')`
)

// LacksValues reports whether a handler has an acceptance whose values are still read from the team's table.
func LacksValues(ctx context.Context, q db.Querier, handler string) (lacks bool, err error) {
	if err := q.QueryRow(ctx, lacksValuesSQL, handler).Scan(&lacks); err != nil {
		return false, fmt.Errorf("acceptances of %s: %w", handler, err)
	}
	return lacks, nil
}

// StoreBeforeWriting is [StoreValues] for whoever is about to change a handler's rows. The row of a fold does not show
// which part of it was accepted, so the values could not be told from those of later events afterwards.
func StoreBeforeWriting(ctx context.Context, pool *pgxpool.Pool, handler replay.Handler, table *state.Table) error {
	if table == nil {
		return nil
	}
	if lacks, err := LacksValues(ctx, pool, handler.Name()); err != nil || !lacks {
		return err
	}
	var mayStore bool
	if err := pool.QueryRow(ctx, mayStoreSQL).Scan(&mayStore); err != nil {
		return fmt.Errorf("acceptances of %s: %w", handler.Name(), err)
	}
	if mayStore {
		return db.InTx(ctx, pool, func(tx pgx.Tx) error {
			return StoreValues(ctx, tx, handler.Name(), handler.Types(), table, nil)
		})
	}
	if !table.Folds() { // Any other row names the event that wrote it, by its version.
		return nil
	}
	return bilingual.Errorf(
		`the accepted values of %s are not stored yet, and this role may not store them: run "reprise migrate" `+
			"with this configuration; no row is written until then",
		`os valores aceitos de %s ainda não foram guardados, e este usuário não pode guardá-los: execute `+
			`"reprise migrate" com esta configuração; até lá nenhuma linha é gravada`, handler.Name())
}
