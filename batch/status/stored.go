package status

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/account"
)

// assumeAccount stands in for the account of a repair that release 0.6.0 has ended, which stored none. Its file may be
// gone, so it goes by what the status goes by, and takes the numbers of rows from those of the steps.
func (r *Repair) assumeAccount(ctx context.Context, tx pgx.Tx) error {
	if !r.account.At.IsZero() {
		return nil
	}
	var assumed account.Account
	err := tx.QueryRow(ctx, restAfterApplySQL, pgx.StrictNamedArgs{"name": r.Name}).Scan(&assumed.At, &assumed.IsTakenBack)
	if db.IsNoRows(err) {
		return nil
	}
	var begun, standing, undone int64
	for _, step := range r.Steps {
		// The steps for groups count only in a file without others, because they are not the rows' own.
		if !step.IsUndo && (step.Per == "") == (r.Steps[0].Per == "") {
			begun = max(begun, step.Done+step.Undone)
			standing = max(standing, step.Done)
			undone = max(undone, step.Undone)
		}
	}
	assumed.Rows = map[account.Standing]int64{account.Done: begun, account.LeftAlone: max(r.Rows-begun, 0)}
	if assumed.IsTakenBack {
		assumed.Rows[account.Done] = begun - undone
		assumed.Rows[account.Undone] = begun - standing
		assumed.Rows[account.PartlyUndone] = standing + undone - begun
	}
	r.account = assumed
	return err
}

// restAfterApplySQL is the opposite of [unprovenSQL], for a repair that has begun.
const restAfterApplySQL = `
	select repousa_desde, coalesce(starts_with(newest.tipos[1], nome || '.undo'), false)
	from reparo, lateral (
		select criado_em, tipos from reprocessamento where manipulador = nome and modo = 'aplicar'
		order by criado_em desc limit 1) newest
	where nome = @name and newest.criado_em <= repousa_desde`
