package check

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// This file deals with rows that have the version of an event without a state. Package teamrows says which of them are
// compared, as raised rows. The verdict names the others.

func (c *endedCheck) hasPlainTable() bool { return c.table != nil && !c.table.Folds() }

// readRaisedKeys returns the keys of the check's raised rows. It also counts the wrong rows that cannot be compared
// any more.
func (c *endedCheck) readRaisedKeys(ctx context.Context, tx pgx.Tx) (keys []string, changedRows int64, err error) {
	if !c.hasPlainTable() || c.Summary.Changed == 0 {
		return nil, 0, nil
	}
	rows := teamrows.Rows{Events: projection.NewReader(c.handler, c.table)}
	return rows.StillWrong(ctx, tx, c.ID)
}

// noteStatelessRowsSQL is a format string for the table's name, its join with an event, and its version column.
const noteStatelessRowsSQL = `
	update verificacao set omitido = coalesce(omitido, '{}') || jsonb_build_object('Stateless', stateless.rows)
	from (
		select count(*) as rows
		from reprocessamento_evento list
		cross join unnest(list.posicoes) listed(posicao)
		cross join lateral (select * from evento_arquivado where posicao = listed.posicao limit 1) event
		cross join lateral (select * from %[1]s stored where %[2]s offset 0) stored
		where list.execucao_id = @check and list.destino = @without_state and stored.%[3]s = event.versao
			-- A row in the diff has been compared.
			and not exists (
				select from reprocessamento_diff where execucao_id = @check and pedido_id = event.pedido_id offset 0)
	) stateless
	where execucao_id = @check and removida_em is null and stateless.rows > 0`

// noteStatelessRows records how many rows the check has left out, because each has the version of one of its events
// that give no state.
func (c *endedCheck) noteStatelessRows(ctx context.Context, tx pgx.Tx) error {
	if !c.hasPlainTable() || !c.isFirstJudgement() || c.Summary.Unchanged == 0 {
		return nil
	}
	sql := fmt.Sprintf(noteStatelessRowsSQL, c.table.Name, c.table.MatchEvent("stored", "event.pedido_id"), c.table.Version)
	if _, err := tx.Exec(ctx, sql, pgx.StrictNamedArgs{"check": c.ID, "without_state": record.Unchanged}); err != nil {
		return fmt.Errorf("rows with the version of an event without a state: %w", err)
	}
	return nil
}
