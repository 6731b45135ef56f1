package statement

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// An undo must take back only what its step has written. Nothing stores those values, so the step is tried once more
// after the undo, and rolled back. If that does not give a column the value that the undo has replaced, somebody else
// has written that value.
//
// For example, the step has set a price from 100 to 80, and support has set it to 999. The undo would write 100, and
// the step then 80. That is not 999, so the undo is refused.

// errNoEarlierRows puts an undo off until the rows that it would replace can be read.
var errNoEarlierRows = errors.New("the rows could not be read as they were before the undo")

// undoneStep is a step as it has run for one effect.
type undoneStep struct {
	statement *Statement
	values    []gjson.Result
}

// executeUndo is [Statement.executeWatched] for an undo.
func (s *Statement) executeUndo(ctx context.Context, work transactionWork, eventKeys map[string]string) (
	[]Result, error,
) {
	steps, err := s.readUndoneSteps(ctx, work, eventKeys)
	if err != nil {
		return nil, err
	}
	if steps == nil {
		return s.executeWatched(ctx, work)
	}
	tables, err := s.findReturnedRows(ctx, work)
	if err != nil {
		return nil, err
	}
	deleted, err := s.findReturnedDeletions(ctx, work)
	if err != nil {
		return nil, err
	}
	results, err := s.executeWatched(ctx, work)
	if err != nil {
		return nil, err
	}
	others, err := s.findMarkedRows(ctx, work, results[0].writes, tables)
	if err != nil {
		return nil, err
	}
	otherDeleted, err := s.findMarkedDeletions(ctx, work, results[0].writes, deleted)
	if err != nil {
		return nil, err
	}
	var changes []slips.Change
	for _, table := range slices.Concat(deleted, otherDeleted) {
		unrestored, err := s.findUnrestored(ctx, work, steps, table)
		if err != nil {
			return nil, err
		}
		changes = append(changes, unrestored...)
	}
	for _, table := range slices.Concat(tables, others) {
		found, err := s.findOverwritten(ctx, work, steps, table)
		if err != nil {
			return nil, err
		}
		changes = append(changes, found...)
	}
	if len(changes) > 0 && len(work.attempts) > 1 {
		return nil, errTooManyEffects
	}
	return results, refuseOverwriting(ctx, work.pool, work.attempts[0], message.UndoOverwrites, changes)
}

// readUndoneSteps returns the step of each effect, or nil if any of them cannot be tried.
func (s *Statement) readUndoneSteps(ctx context.Context, work transactionWork, eventKeys map[string]string) (
	steps []undoneStep, err error,
) {
	if s.environment.deeds.Load().forbidTrials() {
		return nil, nil
	}
	var keys []string
	for _, attempt := range work.attempts {
		keys = append(keys, attempt.Key)
	}
	undone, err := s.Step.Undone(ctx, keys)
	for at, step := range undone {
		parsed, isStatement := s.parseUndone(step)
		if !isStatement {
			return nil, withoutTrial(work)
		}
		_, err := parsed.Transactions(ctx, work.pool)
		if err != nil && !teamsql.AboutSQL(err) {
			return nil, err
		}
		undoEvent, _, _ := ledger.SplitKey(keys[at])
		event, _, _ := ledger.SplitKey(step.Key)
		values, lacking := parsed.valuesOf(ledger.Attempt{Key: step.Key, Content: step.Content, Context: step.Context},
			map[string]string{event: eventKeys[undoEvent]})
		if err != nil || lacking != nil || parsed.environment.deeds.Load().forbidTrials() {
			return nil, withoutTrial(work)
		}
		steps = append(steps, undoneStep{parsed, values})
	}
	return steps, err
}

// withoutTrial lets an effect go without its trial only if it is alone, so that the others still get theirs.
func withoutTrial(work transactionWork) error {
	if len(work.attempts) > 1 {
		return errTooManyEffects
	}
	return nil
}

func (s *Statement) parseUndone(step slips.UndoneStep) (parsed *Statement, isStatement bool) {
	if known, isKnown := s.undoneSteps.Load(step.Statement); isKnown {
		return known.(*Statement), true
	}
	parsed, err := Parse(step.Statement, step.Quoted...)
	if err != nil {
		return nil, false
	}
	parsed.Step = step.Step
	s.undoneSteps.Store(step.Statement, parsed)
	return parsed, true
}

// updatedRows are the rows of one table that an undo updates.
type updatedRows struct {
	table keyedTable
	// images is a list in JSON, of which only the keys matter.
	images []byte
}

// findReturnedRows tries an update for the rows that it returns, which needs no search however large its table is.
func (s *Statement) findReturnedRows(ctx context.Context, work transactionWork) ([]updatedRows, error) {
	conn := work.tx.Conn().PgConn()
	written := targetOf(s.tokens)
	if written.verb != "update" {
		return nil, nil
	}
	table, err := s.describeTable(ctx, conn, written.table)
	if err != nil || len(table.Key) == 0 {
		return nil, err
	}
	var images []gjson.Result
	err = tryAndRollBack(ctx, conn, func() (err error) {
		images, err = s.executeForImages(ctx, conn, work.values, "After")
		return err
	})
	var texts []string
	for _, image := range images {
		texts = append(texts, image.Raw)
	}
	return []updatedRows{{table, []byte("[" + strings.Join(texts, ",") + "]")}}, err
}

// executeForImages runs the statement, and returns each row that it has written, as of "Before" or of "After".
func (s *Statement) executeForImages(ctx context.Context, conn *pgconn.PgConn, values [][]gjson.Result, asOf string) (
	images []gjson.Result, err error,
) {
	shown, err := s.withImages(ctx, conn, targetOf(s.tokens))
	if err != nil {
		return nil, err
	}
	shown.keepsAllImages = true
	results, err := shown.execute(ctx, conn, values)
	for _, result := range results {
		for _, image := range result.images {
			images = append(images, gjson.GetBytes(image, asOf))
		}
	}
	return images, err
}

// mostMarkedRows is far above what one transaction of steps writes.
const mostMarkedRows = 10_000

// findMarkedRows searches the small tables that the undo has updated in another way, as in a function or a "with".
func (s *Statement) findMarkedRows(ctx context.Context, work transactionWork, writes []tableWrites,
	known []updatedRows,
) (tables []updatedRows, err error) {
	conn := work.tx.Conn().PgConn()
	for _, written := range writes {
		isKnown := len(known) > 0 && known[0].table.RootOID == written.RootOID
		if isKnown || s.environment.reach.Load().isCountedByTag || !written.IsSearchable {
			continue
		}
		found := updatedRows{}
		found.table, err = s.describeTable(ctx, conn, written.Name)
		if err == nil && found.table.IsSmall && len(found.table.Key) > 0 {
			sql := fmt.Sprintf(writtenImagesSQL, found.table.Name, mostMarkedRows)
			found.images, err = s.askIfAllowed(ctx, conn, sql)
			tables = append(tables, found)
		}
		if err != nil {
			return nil, err
		}
	}
	return tables, nil
}

// rowsWithKeysSQL reads the rows that have the keys of the JSON objects in $1, by their places in that list.
func (t keyedTable) rowsWithKeysSQL() string {
	var columns []string
	for _, column := range t.Key {
		columns = append(columns, pgx.Identifier{column}.Sanitize())
	}
	return fmt.Sprintf("select coalesce(json_object_agg(reprise_key.ordinality, to_json(reprise_now.*)), '{}') "+
		"from json_populate_recordset(null::%s, $1::json) with ordinality reprise_key join %[1]s reprise_now using (%s)",
		t.Name, strings.Join(columns, ", "))
}

// clockSQL has the forms in which a column may hold the time of the transaction.
const clockSQL = `
	select json_build_array(now(), now()::timestamptz(3), now()::timestamptz(0), localtimestamp, localtimestamp(3),
		localtimestamp(0), current_date, now() at time zone 'utc')`

// findOverwritten returns the values of a table that the undos have replaced, and that their steps would not restore.
// The transaction holds the locks of those rows, so another connection sees just what was replaced.
func (s *Statement) findOverwritten(ctx context.Context, work transactionWork, steps []undoneStep, rows updatedRows) (
	[]slips.Change, error,
) {
	conn := work.tx.Conn().PgConn()
	readRows := func() ([]byte, error) { return s.askIfAllowed(ctx, conn, rows.table.rowsWithKeysSQL(), rows.images) }
	undone, err := readRows()
	if err != nil || undone == nil {
		return nil, err
	}
	images := trialImages{undone: undone}
	images.before = s.askOutside(ctx, work.pool, rows.table.rowsWithKeysSQL(), rows.images)
	if images.before == nil {
		return nil, errNoEarlierRows
	}
	images.clock, err = s.askAsRole(ctx, conn, clockSQL)
	if err != nil {
		return nil, err
	}
	// A step that the server refuses restores nothing.
	images.redone = undone
	err = tryAndRollBack(ctx, conn, func() (err error) {
		if err := redo(ctx, conn, steps); err != nil {
			return err
		}
		images.redone, err = readRows()
		if err != nil || len(images.overwritten(rows.table, steps[0].statement)) == 0 {
			return err
		}
		if _, err := s.execute(ctx, conn, work.values); err != nil {
			return err
		}
		if err := redo(ctx, conn, steps); err != nil {
			return err
		}
		images.redoneTwice, err = readRows()
		return err
	})
	return images.overwritten(rows.table, steps[0].statement), err
}

// redo runs the steps, those with the same text in one round trip.
func redo(ctx context.Context, conn *pgconn.PgConn, steps []undoneStep) error {
	var values [][]gjson.Result
	for at, step := range steps {
		values = append(values, step.values)
		if at+1 < len(steps) && steps[at+1].statement == step.statement {
			continue
		}
		if _, err := step.statement.execute(ctx, conn, values); err != nil {
			return err
		}
		values = nil
	}
	return nil
}

// trialImages has the results of [keyedTable.rowsWithKeysSQL] at each stage of a trial, and that of [clockSQL].
type trialImages struct{ before, undone, redone, redoneTwice, clock []byte }

// overwritten compares the stages. It leaves out a column that is set by the clock, and one that has another value
// after each round, such as a counter of versions, because no step could restore those.
func (t trialImages) overwritten(table keyedTable, step *Statement) (changes []slips.Change) {
	byPlace := func(images []byte) map[string]gjson.Result { return gjson.ParseBytes(images).Map() }
	before := byPlace(t.before)
	undone := byPlace(t.undone)
	redone := byPlace(t.redone)
	redoneTwice := byPlace(t.redoneTwice)
	clock := gjson.ParseBytes(t.clock).Array()
	assigned := step.assignments()
	for _, place := range slices.Sorted(maps.Keys(undone)) {
		before[place].ForEach(func(column, replaced gjson.Result) bool {
			path := gjson.Escape(column.Str)
			restored := redone[place].Get(path)
			if replaced.Raw == undone[place].Get(path).Raw || isSameValue(replaced, restored) {
				return true
			}
			isNow := slices.ContainsFunc(clock, func(now gjson.Result) bool { return now.Raw == restored.Raw })
			keepsChanging := t.redoneTwice != nil && !isSameValue(redoneTwice[place].Get(path), restored)
			if !isNow && !keepsChanging && !slices.ContainsFunc(assigned[column.Str], isClock) {
				changes = append(changes, slips.Change{
					Row: table.keyOf([]byte(before[place].Raw)), Column: strings.TrimPrefix(table.Name, "public.") + "." + column.Str,
					Expected: json.RawMessage(cmp.Or(restored.Raw, "null")), Found: json.RawMessage(replaced.Raw),
				})
			}
			return true
		})
	}
	return changes
}

func isClock(token teamsql.Token) bool {
	return token.Is("now", "current_timestamp", "current_date", "localtimestamp", "transaction_timestamp")
}

// isSameValue takes 19.9 for 19.90, because arithmetic may change the scale of a number.
func isSameValue(one, other gjson.Result) bool {
	return one.Raw == other.Raw || canonical.Equal([]byte(one.Raw), []byte(other.Raw))
}
