package check

import (
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/jackc/pgx/v5"

	"cmp"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/tablesql"
	"reprise.dev/reprise/batch/internal/rows/teamrows"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// statelessAtRowsSQL finds the check's events that give no state, and whose versions their rows have.
var statelessAtRowsSQL = tablesql.Parse(`
	select event.posicao from reprocessamento_evento list
	cross join unnest(list.posicoes) listed(posicao)
	cross join lateral (select * from evento_arquivado where posicao = listed.posicao limit 1) event
	cross join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "event.pedido_id"}} offset 0) stored
	where list.execucao_id = @check and list.destino = @without_state and stored.{{.Version}} = event.versao
		-- A row in the diff has been compared.
		and not exists (
			select from reprocessamento_diff where execucao_id = @check and pedido_id = event.pedido_id offset 0)`, nil)

// addSkippedRows counts as wrong the rows that "verify" lists because they keep the values of a skipped event.
func (c *endedCheck) addSkippedRows(ctx context.Context, tx pgx.Tx, now *checkComparison) error {
	if c.table == nil || c.Summary.Unchanged == 0 {
		return nil
	}
	positions, err := db.Collect(ctx, tx, pgx.RowTo[int64], statelessAtRowsSQL(c.table),
		pgx.StrictNamedArgs{"check": c.ID, "without_state": replay.Unchanged})
	if err != nil {
		return fmt.Errorf("rows with the version of an event without a state: %w", err)
	}
	rows := teamrows.Rows{Events: projection.NewReader(c.handler, c.table)}
	wrong, err := rows.SkippedAt(ctx, tx, positions)
	if err != nil || len(wrong) == 0 {
		return err
	}
	now.skippedRows = map[string]int64{}
	for _, row := range wrong {
		now.skippedRows[row.OrderID] = *row.BeforeVersion
		now.addAmount(row.DiffRow)
	}
	keys := slices.Sorted(maps.Keys(now.skippedRows))
	now.Skipped = &replay.SkippedRows{Count: int64(len(keys)), Keys: keys[:min(len(keys), mostNamedKeys)]}
	now.Wrong += now.Skipped.Count
	return nil
}

// addAmount adds what a row is off by to the sums of a comparison.
func (now *checkComparison) addAmount(row replay.DiffRow) {
	off := big.NewInt(row.After)
	if row.Before != nil {
		off.Sub(off, big.NewInt(*row.Before))
	}
	plus := func(sum string, term *big.Int) string {
		total, _ := new(big.Int).SetString(cmp.Or(sum, "0"), 10) // The database has written it as an integer.
		return total.Add(total, term).String()
	}
	now.Amount = plus(now.Amount, off)
	now.Absolute = plus(now.Absolute, new(big.Int).Abs(off))
}
