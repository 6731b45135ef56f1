package planner

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A row that joins the plan after the repair has written has no earlier values to compare with. Its first reading may
// show the repair's own writes already, as when a person tries a few rows, and then widens the query.

const (
	noteJoinedRowsSQL = `
		update reparo set listas = jsonb_set(listas, array[@list::text, 'JoinedAt'], to_jsonb(clock_timestamp()))
		where nome = @name`
	// hasJoinedRowsSQL is true from the time that such a row joins until the next apply of rows is approved, for which
	// a person has to accept the doubt.
	hasJoinedRowsSQL = `
		select coalesce((listas #>> array[@list::text, 'JoinedAt'])::timestamptz > (
			select max(apply.criado_em) from reprocessamento apply join reparo_plano plan using (simulacao_id)
			where apply.modo = 'aplicar' and starts_with(plan.reparo, @name || '.' || @list)), false)
		from reparo where nome = @name`
)

func (r *Repair) namesOfRows() pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"name": r.File.Name, "list": string(rowstore.Rows)}
}

func (r *Repair) noteJoinedRows(ctx context.Context, w *rowstore.Writer) error {
	if w.Changes.New == 0 || len(r.File.OwnWrites().Used) == 0 {
		return nil
	}
	writes, err := countWrites(ctx, w.Reader)
	if err == nil && writes > 0 {
		_, err = w.Tx.Exec(ctx, noteJoinedRowsSQL, r.namesOfRows())
	}
	return err
}

// HasJoinedRows reports whether rows have joined the plan after the repair's statements had run, and nobody has
// approved the plan since.
func (r *Repair) HasJoinedRows(ctx context.Context) (hasJoined bool, err error) {
	err = r.Pool.QueryRow(ctx, hasJoinedRowsSQL, r.namesOfRows()).Scan(&hasJoined)
	return hasJoined, err
}
