package statement

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// judgeSharedRows takes back all that the transaction's statements have written.
func (s *Statement) judgeSharedRows(ctx context.Context, tx pgx.Tx, a ledger.Attempt, values []gjson.Result) error {
	if _, err := tx.Exec(ctx, undoStepSQL); err != nil {
		return err
	}
	peers, err := s.choosePeers(ctx, tx, a, values)
	if err != nil || len(peers) == 0 {
		return err
	}
	own, err := s.findChangedRows(ctx, tx, values)
	if err != nil {
		return err
	}
	shared, err := s.findShared(ctx, tx, values, own, peers)
	if err != nil || shared == "" {
		return err
	}
	return s.judge(ctx, tx, s.findingAt(slips.SharedRows, a, shared))
}

// findShared describes the rows that a statement shares with its peers, or returns "".
func (s *Statement) findShared(ctx context.Context, tx pgx.Tx, values []gjson.Result, own []tableWrites,
	peers [][]gjson.Result,
) (found string, err error) {
	tables := s.environment.reach.Load()
	var hasEvidence, goesByValues bool
	for _, peer := range peers {
		other, err := s.rehearse(ctx, tx, peer, own)
		shared, isSame := tables.describeShared(own, other)
		hasEqualValues := areEqual(peer, values)
		isLost := (isSame && !hasEqualValues) || (shared != "" && s.comparesColumnWithItself())
		// Equal values explain the same rows only if other values choose others, as those of an earlier peer have.
		if err == nil && isSame && !isLost && !goesByValues {
			isLost, err = s.ignoresValues(ctx, tx, values, own)
		}
		// Each order of a customer may compute that customer's total anew. The plan has a doubt about that.
		isHarmless := shared != "" && hasEqualValues && !isLost
		if err == nil && isHarmless {
			isHarmless, err = s.isIdempotent(ctx, tx, values, own)
		}
		if err == nil && shared != "" && !isHarmless {
			isHarmless, err = s.takesFromPool(ctx, tx, values, peer, own)
		}
		if err != nil || (shared != "" && !isHarmless) {
			return shared, err
		}
		hasEvidence = hasEvidence || len(other) > 0
		goesByValues = goesByValues || !hasEqualValues
	}
	if hasEvidence || s.Step.Per != "" {
		return "", nil
	}
	// Peers that write nothing clear no statement that changes a whole table, or many rows beside the one it was given.
	for _, table := range own {
		var isWholeTable bool
		if table.Changed >= manyRows && table.IsSearchable {
			err = tx.QueryRow(ctx, fmt.Sprintf(hasAtMostSQL, table.Name), table.Changed).Scan(&isWholeTable)
		}
		if err != nil || isWholeTable || (table.Changed >= manyRows && table.RootOID == tables.tableOfID) {
			return table.describe(table.Changed), err
		}
	}
	return "", nil
}

// comparesColumnWithItself finds "where id = id" beside another condition, which a trial would take for the one that
// was meant.
func (s *Statement) comparesColumnWithItself() bool {
	isInCondition := false
	for at, token := range s.tokens {
		isInCondition = isInCondition || token.Is("where")
		column := s.tokens.At(at + 1).Name()
		isComparison := s.tokens.At(at+2).Is("=") && column != "" && column == s.tokens.At(at+3).Name()
		next := s.tokens.At(at + 4)
		isWhole := token.Is("where", "and", "or", "(") && (next.Kind == teamsql.Word || next.Is("", ")"))
		if isInCondition && isComparison && isWhole && !unicode.IsDigit(rune(column[0])) {
			return true
		}
	}
	return false
}

// ignoresValues is for a statement whose peers have its values, and write its rows. It is tried with made-up values,
// and counts as ignoring its own unless that trial runs and shares no rows.
func (s *Statement) ignoresValues(ctx context.Context, tx pgx.Tx, values []gjson.Result, own []tableWrites) (
	bool, error,
) {
	var madeUp []gjson.Result
	for _, value := range values {
		madeUp = append(madeUp, withOtherCharacter(value))
	}
	// A statement that is refused for such a value writes nothing, which would pass for a condition.
	_, refusal := s.execute(ctx, tx.Conn().PgConn(), [][]gjson.Result{madeUp})
	if refusal != nil && !teamsql.AboutValues(refusal) {
		return false, refusal
	}
	if _, err := tx.Exec(ctx, undoStepSQL); err != nil || refusal != nil {
		return true, err
	}
	other, err := s.rehearse(ctx, tx, madeUp, own)
	shared, _ := s.environment.reach.Load().describeShared(own, other)
	return shared != "", err
}

// takesFromPool reports whether a peer that runs after the statement changes about as many other rows. Statements that
// hand out free seats share theirs only because each was rolled back.
func (s *Statement) takesFromPool(ctx context.Context, tx pgx.Tx, values, peer []gjson.Result, own []tableWrites) (
	bool, error,
) {
	if _, err := s.execute(ctx, tx.Conn().PgConn(), [][]gjson.Result{values}); err != nil {
		return false, err
	}
	written := slices.Clone(own)
	if err := findAddresses(ctx, tx, written, writtenRowsSQL); err != nil {
		return false, err
	}
	later, err := s.executeAndUndo(ctx, tx, peer, written)
	hasRunDry := func(table tableWrites) bool { return 2*writesIn(later, table.Name).Changed <= table.Changed }
	shared, _ := s.environment.reach.Load().describeShared(own, later)
	return !slices.ContainsFunc(own, hasRunDry) && shared == "", err
}

// isIdempotent reports whether a second run of the statement leaves the rows of some tables as the first has.
func (s *Statement) isIdempotent(ctx context.Context, tx pgx.Tx, values []gjson.Result, tables []tableWrites) (
	bool, error,
) {
	if slices.ContainsFunc(tables, func(table tableWrites) bool { return !table.IsSearchable }) {
		return false, nil
	}
	var digests [2][]string
	var err error
	for run := 0; err == nil && run < len(digests); run++ {
		digests[run] = make([]string, len(tables))
		_, err = s.execute(ctx, tx.Conn().PgConn(), [][]gjson.Result{values})
		for i := 0; err == nil && i < len(tables); i++ {
			err = tx.QueryRow(ctx, fmt.Sprintf(ownRowsSQL, tables[i].Name)).Scan(&digests[run][i])
		}
	}
	if err != nil && !teamsql.AboutValues(err) {
		return false, err
	}
	return slices.Equal(digests[0], digests[1]), tx.Conn().PgConn().Exec(ctx, undoStepSQL).Close()
}

func (t tableWrites) describe(rows int64) string {
	return fmt.Sprintf("%d × %s", rows, strings.TrimPrefix(t.Root, "public."))
}

// describeShared returns "" unless two statements share too many rows of a table. isSame says that neither writes any
// other there. In a table that cannot be searched, many rows count as shared if their numbers are equal, or differ only
// by the statement's own row.
func (r *reach) describeShared(own, other []tableWrites) (described string, isSame bool) {
	sharedByRoot := map[string]int64{}
	for _, table := range other {
		ofOwn := writesIn(own, table.Name)
		shared := int64(len(table.addresses))
		hasEqualCount := max(table.Changed-ofOwn.Changed, ofOwn.Changed-table.Changed) <= 1
		if !table.IsSearchable && table.Changed >= manyRows && hasEqualCount {
			shared = table.Changed
		}
		sharedByRoot[table.Root] += shared
		if inRoot := sharedByRoot[table.Root]; inRoot >= r.fewestShared(table.Bare) {
			// A search keeps only the first addresses of a large table, so only those are compared.
			hasAllOfOwn := !table.IsSearchable || shared == int64(len(ofOwn.addresses))
			return table.describe(inRoot), table.Changed == ofOwn.Changed && hasAllOfOwn
		}
	}
	return "", false
}
