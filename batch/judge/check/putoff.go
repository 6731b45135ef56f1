package check

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
)

// A finding that was put off stays in the status until its faults are gone. So it is counted again once an hour, and
// after each apply. That count never opens it: a person has answered, and a later check reports what is new.

// PutOffSQL is true for a "verdict" that was acknowledged with faults that a repair could mend. It has an index.
const PutOffSQL = `verdict.estado = 'reconhecida' and verdict.removida_em is null
	and jsonb_path_exists(verdict.restante,
		'$ ? (@.Missing > 0 || @.OtherValue > 0 || @.Unwanted > 0 || @.Wrong > 0 || @.Absent > 0)')`

const storeRecountSQL = `
	update verificacao set revista_em = clock_timestamp(),
		restante = case when @has_shrunk then @remaining else restante end
	where execucao_id = @check and removida_em is null and estado = 'reconhecida'`

func recountPutOff(ctx context.Context, tx pgx.Tx, reader *query.Reader, id string) error {
	check, err := lockEndedCheck(ctx, tx, reader, id)
	if err != nil || check == nil || !check.isComplete() {
		return err
	}
	if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
		return err
	}
	now, err := check.compareWithRecord(ctx, tx)
	if err != nil {
		return fmt.Errorf("count what is left of %s: %w", id, err)
	}
	left := check.verdict.Left
	now.Vanished = left.Vanished // Its acknowledgement says that the type was meant to vanish.
	_, err = tx.Exec(ctx, storeRecountSQL, pgx.StrictNamedArgs{
		"check": id, "has_shrunk": now.Count() < left.Count() && !now.Beyond(left), "remaining": db.JSON(now.Findings),
	})
	return err
}

const putOffUnderApplySQL = `
	select verdict.execucao_id from verificacao verdict
	where ` + PutOffSQL + ` and exists (
		select from reprocessamento simulation, reprocessamento apply
		where simulation.id = verdict.execucao_id and apply.id = @apply
			and apply.manipulador = simulation.manipulador offset 0)
	order by verdict.numero desc`

func recountUnderApply(ctx context.Context, tx pgx.Tx, reader *query.Reader, apply string) error {
	checks, err := db.Collect(ctx, tx, pgx.RowTo[string], putOffUnderApplySQL, pgx.StrictNamedArgs{"apply": apply})
	for i := 0; err == nil && i < len(checks); i++ {
		err = recountPutOff(ctx, tx, reader, checks[i])
	}
	return err
}
