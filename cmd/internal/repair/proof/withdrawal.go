package proof

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// A redo is stored at the first yes, and any later plan has its rows. This file lets a person take that yes back for a
// row whose redo has not begun.

// withdrawRedoSQL gives rows the mark and the verdict of a dismissed row, which keep every plan from taking them. It
// changes nothing while an apply has not ended, because that could be sending them at this moment.
const withdrawRedoSQL = `
	with marked as (
		update reparo_linha set refaz = false, ausencia = 'suspeita'
		where posicao = any(@positions::bigint[]) and not exists (
			select from reprocessamento where manipulador = @repair and modo = 'aplicar' and terminado_em is null)
		returning posicao)
	insert into reparo_aceite (posicao, resumo) select posicao, @dismissal from marked on conflict do nothing`

// WithdrawRedo calls those of some rows right that wait for a redo, and returns their ids.
func WithdrawRedo(ctx context.Context, r *planner.Repair, ids []string) (withdrawn []string, err error) {
	err = r.WithReader(ctx, func(events rowstore.Reader) error {
		rows, err := findUnbegunRedos(ctx, r, events, ids)
		if err != nil || len(rows) == 0 {
			return err
		}
		var positions []int64
		for _, row := range rows {
			positions = append(positions, row.Position)
		}
		marked, err := events.Tx.Exec(ctx, withdrawRedoSQL, pgx.StrictNamedArgs{
			"positions": positions, "repair": r.File.Name, "dismissal": rowstore.Dismissal(rows[0]).Digest,
		})
		if err != nil {
			return bilingual.Errorf("take back a redo of %s: %w", "retirar um redo de %s: %w", r.File.Name, err)
		}
		if marked.RowsAffected() == 0 {
			return errOpenApply(ctx, events, r.File.Name)
		}
		for _, row := range rows {
			withdrawn = append(withdrawn, row.Label())
		}
		return nil
	})
	return withdrawn, err
}

const openApplySQL = `
	select coalesce(min(id), 'ID') from reprocessamento where manipulador = $1 and modo = 'aplicar' and terminado_em is null`

func errOpenApply(ctx context.Context, events rowstore.Reader, name string) error {
	var apply string
	if err := events.Tx.QueryRow(ctx, openApplySQL, name).Scan(&apply); err != nil {
		return err
	}
	return bilingual.Errorf(
		"nothing was recorded, because an approved plan is unfinished and may send those rows; end it with "+
			`"reprise replay cancel %s", and run this command again`,
		"nada foi registrado, pois um plano aprovado está inacabado e pode enviar essas linhas; encerre-o com "+
			`"reprise replay cancel %s", e repita este comando`, apply).Because(record.ErrState)
}

// findUnbegunRedos returns the rows with some ids whose redo has not begun. It leaves out a row whose former round
// still waits for its group, because the group can now be told of that row only through the redo.
func findUnbegunRedos(ctx context.Context, r *planner.Repair, events rowstore.Reader, ids []string) (
	found []*rowstore.Event, err error,
) {
	told, err := events.ToldRows(ctx)
	if err != nil {
		return nil, err
	}
	hasGroups := len(r.File.GroupColumns()) > 0
	formerRounds := map[string]*rowstore.Event{}
	err = events.Each(ctx, rowstore.Rows, nil, func(rows []*rowstore.Event) error {
		for _, row := range rows {
			if !slices.Contains(ids, row.Label()) {
				continue
			}
			former := formerRounds[row.Key]
			if row.Marks.IsRedone {
				formerRounds[row.Key] = row
				continue
			}
			isOfRedo := row.Marks.IsOfRedo || former != nil
			awaitsGroup := hasGroups && former != nil && former.HasBegun() && !told.Has(former.Position)
			isUnbegun := row.Values != nil && len(row.Entries) == 0 && !row.IsHidden()
			if isOfRedo && isUnbegun && !told.Has(row.Position) && !awaitsGroup {
				found = append(found, row)
			}
		}
		return nil
	})
	return found, err
}
