package statement

import (
	"context"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// The statement of a repair file is judged by what it has written, before its transaction commits. One that writes a
// row or two costs only a savepoint.

const (
	// manyRows are too many for one given row, and for the statements of two rows to share.
	manyRows = 20
	// severalRows are too many to share in a table that the file's query reads.
	severalRows = 3
	// firstTrials is how often a run looks for shared rows. After that it does only if a statement writes far more.
	firstTrials = 3

	beforeStepSQL = "savepoint reprise_step"
	undoStepSQL   = "rollback to reprise_step"
)

// watch is what a run has learnt of its statement. A transaction holds its lock.
type watch struct {
	sync.Mutex
	// stopping spares the effects that wait for their turn the same trial. It holds for the session that has found it.
	stopping  *slips.Finding
	stoppedIn *teamsql.Session
	hasPassed bool
	// hasChanged says that the statement has changed some row, and hasCascaded that a cascade of it was accepted.
	hasChanged, hasCascaded bool
	trials                  int
	// largestCleared is the greatest number of rows after which a trial has found none shared.
	largestCleared int64
	// soleTable is set once the server's reply has proved to count all rows that the statement writes.
	soleTable string
}

// reach has the names of the tables that the statement may write, and of those that the file's query reads.
type reach struct {
	written, read []string
	mayWriteAny   bool
	// assignedNames is the result of [Statement.assignedNames].
	assignedNames []string
	// tableOfID is 0 for an id that the query computes.
	tableOfID  uint32
	originOfID originOfID
	// foreignKeys are those of the written tables.
	foreignKeys []foreignKey
	// formerColumns is the result of [Statement.findFormerColumns].
	formerColumns []string
	// isCountedByTag says that the server's reply tells how many rows the statement itself has written.
	isCountedByTag, onlyInserts bool
}

func (s *Statement) readReach(ctx context.Context, pool *pgxpool.Pool) (found *reach, err error) {
	found = &reach{isCountedByTag: s.isCountedByTag()}
	isUpdate := func(token teamsql.Token) bool { return token.Is("update") }
	found.onlyInserts = s.tokens.At(0).Is("insert") && !slices.ContainsFunc(s.tokens, isUpdate)
	found.written, found.mayWriteAny, err = s.WrittenTables(ctx, pool)
	if err != nil {
		return nil, err
	}
	return found, teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		described, err := teamsql.Describe(ctx, tx, "select id from ("+s.rowsSQL()+") reprise_id")
		if err != nil {
			return err
		}
		found.tableOfID = described.Fields[0].TableOID
		described, err = teamsql.Describe(ctx, tx, s.rowsSQL())
		if err != nil {
			return err
		}
		plan, err := teamsql.Explain(ctx, tx, s.rowsSQL())
		for step := range plan.All() {
			found.read = append(found.read, step.Relation)
		}
		if err == nil {
			found.originOfID, err = readOriginOfID(ctx, tx, described.Fields, plan)
		}
		if err == nil {
			found.formerColumns, err = s.findFormerColumns(ctx, tx, found.originOfID)
		}
		return err
	})
}

// fewestShared returns how many rows of some tables the statements of two rows must share to be at fault.
func (r *reach) fewestShared(tables ...string) int64 {
	if slices.ContainsFunc(tables, func(table string) bool { return slices.Contains(r.read, table) }) {
		return severalRows
	}
	return manyRows
}

// executeWatched returns a [slips.RolledBackError] if what the statement has done must not be committed.
func (s *Statement) executeWatched(ctx context.Context, work transactionWork) ([]Result, error) {
	w := &s.watch
	w.Lock()
	defer w.Unlock()
	if w.stopping != nil && w.stoppedIn == s.environment.session.Load() {
		if err := s.judge(ctx, work.tx, *w.stopping); err != nil {
			return nil, err
		}
	}
	w.stopping = nil

	// The first effect stands in for the canary of a run that has none.
	isCanary := s.ShowChanges != nil || !w.hasPassed
	if isCanary && len(work.attempts) > 1 {
		return nil, errTooManyEffects // A canary takes all that its transaction has written for one effect's doing.
	}
	results, err := s.executeCounted(ctx, work, isCanary)
	if err == nil {
		results, err = s.judgeOverlap(ctx, work, results, isCanary)
	}
	if err == nil {
		err = s.judgeCascades(ctx, work, results)
	}
	if err == nil && isCanary {
		results[0].shown.Others, err = s.readOtherRows(ctx, work.pool, work.tx.Conn().PgConn(), results[0])
	}
	if err == nil && isCanary {
		err = s.judgeCanary(ctx, work, results[0])
	}
	if s.environment.deeds.Load().actsOutside {
		err = refuseAfterActing(err)
	}
	w.hasPassed = w.hasPassed || (err == nil && results[0].Rows > 0)
	return results, err
}

// judgeOverlap looks for rows that the statements for several effects share. A trial takes all work of the transaction
// back, so the results are then those of a second run.
func (s *Statement) judgeOverlap(ctx context.Context, work transactionWork, results []Result, isCanary bool) (
	[]Result, error,
) {
	largest := slices.MaxFunc(results, func(a, b Result) int { return int(a.changedRows - b.changedRows) }).changedRows
	if !s.needsTrial(largest) {
		return results, nil
	}
	at := slices.IndexFunc(results, func(result Result) bool { return result.changedRows == largest })
	isTried := !s.environment.deeds.Load().forbidTrials()
	var err error
	if isTried {
		err = s.judgeSharedRows(ctx, work.tx, work.attempts[at], work.values[at])
	} else {
		err = s.judgeByCounts(ctx, work.tx, work.attempts[at], results[at])
	}
	if err != nil {
		return nil, err
	}
	s.watch.trials++
	s.watch.largestCleared = max(s.watch.largestCleared, largest)
	if isTried {
		return s.executeCounted(ctx, work, isCanary)
	}
	return results, nil
}

func (s *Statement) needsTrial(changedRows int64) bool {
	tables := s.environment.reach.Load()
	fewest := tables.fewestShared(tables.written...)
	if tables.mayWriteAny {
		fewest = severalRows
	}
	isNews := s.watch.trials < firstTrials || changedRows > 2*s.watch.largestCleared
	return changedRows >= fewest && isNews && s.Step.Peers != nil
}

// executeCounted gives each result its numbers of rows. A function or a "with" hides those from the server's reply, so
// they come from the statistics of the transaction, as an average of its effects.
func (s *Statement) executeCounted(ctx context.Context, work transactionWork, isCanary bool) (
	results []Result, err error,
) {
	execute := func() (err error) {
		results, err = s.executeAs(ctx, work, isCanary)
		return err
	}
	tables := s.environment.reach.Load()
	var writes []tableWrites
	if s.watch.soleTable != "" && !isCanary && !s.environment.deeds.Load().forbidTrials() {
		err = execute()
	} else {
		writes, err = s.countWrites(ctx, work.tx, execute)
	}
	if err == nil && len(results) > 0 {
		results[0].keptRows = s.countKeptRows(writes, results)
	}
	for i := range results {
		result := &results[i]
		for _, table := range writes {
			result.writtenRows += table.Inserted + table.Changed
			result.changedRows += table.Changed
			table.Changed /= int64(len(results))
			result.writes = append(result.writes, table)
		}
		result.writtenRows /= int64(len(results))
		result.changedRows /= int64(len(results))
		if tables.isCountedByTag {
			// What a trigger writes is no fault of the file, so it only counts for a doubt.
			result.writtenRows = max(result.writtenRows, result.Rows)
			result.changedRows = result.Rows
		}
		if tables.onlyInserts {
			result.changedRows = 0
		}
	}
	return results, err
}

func (s *Statement) findingAt(name slips.Name, a ledger.Attempt, example string) slips.Finding {
	event, kind, _ := ledger.SplitKey(a.Key)
	return slips.Finding{Name: name, Kind: kind, Count: 1, Row: event, Example: example}
}

// judge reports a finding, and returns an error if it stops the run.
func (s *Statement) judge(ctx context.Context, tx pgx.Tx, found slips.Finding) error {
	record, err := slips.ReadRecord(ctx, tx, found.Kind)
	if err != nil {
		return err
	}
	if s.Step.Report != nil {
		s.Step.Report(found)
	}
	if !found.Name.Stops(record.Accepted) {
		return nil
	}
	s.watch.stopping = &found
	s.watch.stoppedIn = s.environment.session.Load()
	return slips.RolledBackError{Finding: found}
}
