package check

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// uncomparedSQL finds the check's events whose versions their rows have, and whose keys the diff lacks. The simulation
// of a fold does not list its events without a state.
var uncomparedSQL = state.ParseSQL(`
	select event.posicao from (
		select * from (
		{{- if .Folds}}
			select * from evento_arquivado event where event.tipo = any(@types::text[]) and`+scopesql.HasEvent+`
		{{- else}}
			select event.* from reprocessamento_evento list
			cross join unnest(list.posicoes) listed(posicao)
			cross join lateral (select * from evento_arquivado where posicao = listed.posicao limit 1) event
			where list.execucao_id = @check and list.destino = @without_state
		{{- end}}) event
		where not exists (select from reprocessamento_diff where execucao_id = @check and pedido_id = event.pedido_id)
			and not exists (select from reprocessamento_falha where execucao_id = @check and posicao = event.posicao)
		offset 0) event
	cross join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "event.pedido_id"}} offset 0) stored
	where stored.{{.Version}} = event.versao`, nil)

// mayHaveSkippedRows spares most comparisons the search. The rotation finds a row that is written after them.
func (c *endedCheck) mayHaveSkippedRows() bool {
	if c.table == nil {
		return false
	}
	lacksKeys := c.Summary.Unchanged > 0 || (c.table.Folds() && c.Summary.Orders < c.Summary.Written)
	return lacksKeys && (c.isFirstJudgement() || c.verdict.Left.Skipped != nil || c.verdict.Left.Lag > 0)
}

// addSkippedRows counts as wrong the rows that "verify" lists because they keep the values of a skipped event.
func (c *endedCheck) addSkippedRows(ctx context.Context, tx pgx.Tx, now *checkComparison) error {
	if !c.mayHaveSkippedRows() {
		return nil
	}
	positions, err := db.Collect(ctx, tx, pgx.RowTo[int64], uncomparedSQL(c.table),
		pgx.NamedArgs(scopesql.Args(c.Scope, pgx.StrictNamedArgs{
			"check": c.ID, "without_state": record.Unchanged, "types": c.handler.Types(),
		})))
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
	now.Skipped = &record.SkippedRows{Count: int64(len(keys)), Keys: keys[:min(len(keys), mostNamedKeys)]}
	now.Wrong += now.Skipped.Count
	return nil
}

// addAmount adds what a row is off by to the sums of a comparison.
func (now *checkComparison) addAmount(row record.DiffRow) {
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
