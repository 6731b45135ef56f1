package planner

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// StoreAccount stores the totals of the account, and what else the run has left open. A complete repair comes to rest.
// A repair at rest stays so if the query only finds new rows, because nobody has begun with those. A named row ends its
// rest.
func (r *Repair) StoreAccount(ctx context.Context, stored account.Account) error {
	_, err := r.Pool.Exec(ctx, `update reparo set conta = $2::jsonb, conta_em = clock_timestamp() where nome = $1`,
		r.File.Name, db.JSON(stored))
	if err != nil {
		return fmt.Errorf("store the account of repair %s: %w", r.File.Name, err)
	}
	hasNamedRows := false
	for standing := range stored.Rows {
		hasNamedRows = hasNamedRows || standing.IsNamed()
	}
	if stored.IsComplete() || hasNamedRows {
		return r.SetAtRest(ctx, stored.IsComplete())
	}
	return nil
}

// restSQL sets or clears the time since which a repair is at rest. It keeps an earlier such time, so that a run which
// only looks does not put off a purge.
const restSQL = `
	update reparo set repousa_desde = case when @is_at_rest then greatest(coalesce(repousa_desde, clock_timestamp()),
		(select max(criado_em) from reprocessamento where manipulador = @name and modo = 'aplicar')) end
	where nome = @name`

const isAtRestSQL = `
	select coalesce(repousa_desde >= all (
		select criado_em from reprocessamento where manipulador = @name and modo = 'aplicar'), false)
	from reparo where nome = @name`

// IsAtRest reports whether a run has found the repair complete, and no apply has come since. One that has never had
// an apply is at rest too.
func (r *Repair) IsAtRest(ctx context.Context) (isAtRest bool, err error) {
	err = r.Pool.QueryRow(ctx, isAtRestSQL, pgx.StrictNamedArgs{"name": r.File.Name}).Scan(&isAtRest)
	if db.IsNoRows(err) {
		return true, nil
	}
	return isAtRest, err
}

// SetAtRest records whether the repair has nothing left to do. A purge by age spares the rows of a repair that is not
// at rest.
func (r *Repair) SetAtRest(ctx context.Context, isAtRest bool) error {
	_, err := r.Pool.Exec(ctx, restSQL, pgx.StrictNamedArgs{"name": r.File.Name, "is_at_rest": isAtRest})
	return err
}

// NoteLeavingSteps stores the sets of steps that have taken rows out of the query.
func (r *Repair) NoteLeavingSteps(ctx context.Context, steps []string) error {
	return r.WithReader(ctx, func(events rowstore.Reader) error {
		return events.NoteOfRows(ctx, map[string]any{"LeavingSteps": steps})
	})
}
