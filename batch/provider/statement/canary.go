package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

// judgeCanary doubts a statement that has written too many rows for the transaction's one effect, a row that has
// nothing to do with it, or nothing at all.
func (s *Statement) judgeCanary(ctx context.Context, work transactionWork, result Result) error {
	attempt := work.attempts[0]
	excess, err := s.describeExcess(ctx, work, result)
	if err != nil {
		return err
	}
	if excess != "" {
		return s.judge(ctx, work.tx, s.findingAt(slips.ManyRows, attempt, excess))
	}
	if result.Rows > 0 && !s.watch.hasChanged {
		s.watch.hasChanged, err = s.changesAnyRow(ctx, work, result)
		if err != nil {
			return err
		}
		if !s.watch.hasChanged {
			example := strings.TrimSpace(s.tokens.At(0).Name() + " " + result.shown.tableNames())
			return s.judge(ctx, work.tx, s.findingAt(slips.NoChange, attempt, example))
		}
	}
	stranger, err := s.findStranger(ctx, work, result)
	if err != nil || stranger == "" {
		return err
	}
	return s.judge(ctx, work.tx, s.findingAt(slips.ManyRows, attempt, stranger))
}

func (c changes) tableNames() string {
	return strings.Trim(c.Table+", "+strings.Join(c.Written, ", "), ", ")
}

// plannedRows returns the rows that an effect's content stands for.
func (s *Statement) plannedRows(content json.RawMessage) []gjson.Result {
	if s.Step.Per != "" {
		return gjson.GetBytes(content, "rows").Array()
	}
	return []gjson.Result{gjson.ParseBytes(content)}
}

// describeExcess returns "" unless the statement has written far more rows than it was given. Rows that a foreign key
// ties to a planned row do not count.
func (s *Statement) describeExcess(ctx context.Context, work transactionWork, result Result) (string, error) {
	givenRows := int64(len(s.plannedRows(work.attempts[0].Content)))
	for _, value := range work.values[0] {
		givenRows = max(givenRows, int64(len(value.Array())))
	}
	if result.writtenRows < severalRows*givenRows {
		return "", nil
	}
	tiedByTable, err := s.countTiedRows(ctx, work, result)
	if err != nil {
		return "", err
	}
	untied := result.writtenRows
	for _, rows := range tiedByTable {
		untied -= rows
	}
	if untied >= manyRows*givenRows {
		return fmt.Sprintf("%d × %s", result.writtenRows, result.shown.tableNames()), nil
	}
	// A small table cannot show many rows, but a lost condition changes all that it has.
	for _, table := range result.writes {
		var isWholeTable bool
		if table.IsSearchable && table.Changed-tiedByTable[table.RootOID] >= severalRows*givenRows {
			err = work.tx.QueryRow(ctx, fmt.Sprintf(hasAllOrNoneSQL, table.Name), table.Changed).Scan(&isWholeTable)
		}
		if err != nil || isWholeTable {
			return table.describe(table.Changed), err
		}
	}
	return "", nil
}

// hasPassedCanarySQL finds a step that an ended apply of today's file has done, and that was therefore judged.
const hasPassedCanarySQL = `
	select exists (
		select from reparo join reprocessamento apply on apply.manipulador = reparo.nome
		where reparo.nome = @repair and apply.significado = reparo.significado and apply.terminado_em is not null
			and exists (
				select from efeito_aplicado
				where starts_with(estado, 'concluido') and tipo_efeito = @kind and desfecho = 'aplicado'
					and execucao_id = apply.id))`

// changesAnyRow reports whether the statement changes the effect's row, or any other that is planned. The first rows
// may well have the right values already, whereas "set cents = cents" changes none.
func (s *Statement) changesAnyRow(ctx context.Context, work transactionWork, result Result) (changes bool, err error) {
	if !s.hasChangedNothing(result) {
		return true, nil
	}
	attempt := work.attempts[0]
	_, kind, _ := ledger.SplitKey(attempt.Key)
	names := pgx.StrictNamedArgs{"repair": s.Step.Repair, "kind": kind}
	err = work.tx.QueryRow(ctx, hasPassedCanarySQL, names).Scan(&changes)
	if err != nil || changes || s.Step.Peers == nil || s.environment.deeds.Load().forbidTrials() {
		return changes, err
	}
	contents, err := s.Step.Peers(ctx, work.tx, attempt.Key)
	const mostTrials = 50
	conn := work.tx.Conn().PgConn()
	for at := 0; err == nil && !changes && at < len(contents); at += 1 + len(contents)/mostTrials {
		values, isWhole := s.valuesOfPeer(attempt, work.values[0], contents[at])
		if !isWhole {
			continue
		}
		err = tryAndRollBack(ctx, conn, func() error {
			tried, err := s.executeShown(ctx, conn, [][]gjson.Result{values})
			changes = err == nil && tried[0].Rows > 0 && !s.hasChangedNothing(tried[0])
			return err
		})
	}
	return changes, err
}

func (s *Statement) hasChangedNothing(result Result) bool {
	if result.shown.Table == "" {
		return len(result.shown.Written) == 0
	}
	isChanged := func(image json.RawMessage) bool {
		return gjson.GetBytes(image, "Before").Raw != gjson.GetBytes(image, "After").Raw
	}
	hasOnlyItsRows := s.environment.reach.Load().isCountedByTag || result.writtenRows <= result.Rows
	return hasOnlyItsRows && result.shown.MoreRows == 0 && !slices.ContainsFunc(result.images, isChanged)
}
