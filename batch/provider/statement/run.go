package statement

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// Causes of a [ledger.NotSent] that tell whose failure it is.
var (
	ErrOfEffect = errors.New("the statement cannot run for this effect now")
	ErrFaulty   = errors.New("the statement is faulty")
)

// ErrNoTurn says that an effect has only waited behind others. It has not failed, so nothing may delay its next try.
var ErrNoTurn = errors.New("the statement has not had its turn")

// Result is what a statement did for one effect.
type Result struct {
	Rows    int64           // that it touched
	Row     json.RawMessage // the first that it returned, as an object; nil if it returns none
	Receipt json.RawMessage // the first column of that row

	images []json.RawMessage // of its first rows, if it has returned an [imageColumn]
	shown  changes           // of a canary
	// writtenRows and changedRows are set in a repair file. The second lacks the rows that are known to be new.
	writtenRows, changedRows int64
	// writes has the tables of a canary, with the average number of rows that an effect has changed in each.
	writes []tableWrites
	// keptRows counts the rows that the whole transaction has inserted or updated, by table. Only its first result has
	// it.
	keptRows map[string]int64
}

// prepareSQL gives the team's SQL the planner's usual choice, and its own time limit. No lock_timeout is set, because a
// trigger could catch its error: see [giveway.Watch]. $2 are the events whose keys are needed.
const prepareSQL = `
	select pg_backend_pid(), set_config('plan_cache_mode', 'auto', true), set_config('lock_timeout', '0', true),
		set_config('statement_timeout', $1, true),
		(select jsonb_object_agg(id, pedido_id) from unnest($2::text[]) wanted(id),
			lateral (select pedido_id from evento_arquivado e where e.id = wanted.id offset 0) event)::text`

// Run is a [ledger.Write], but for the form of its results. The pool lends the connection that looks out for locks.
// The transaction is one as [Statement.Transactions] has described it.
func (s *Statement) Run(ctx context.Context, pool *pgxpool.Pool, tx pgx.Tx, attempts []ledger.Attempt,
	timeout time.Duration,
) (results []Result, err error) {
	pid, eventKeys, err := s.prepare(ctx, tx, attempts, timeout)
	if err != nil {
		return nil, err
	}
	values := make([][]gjson.Result, len(attempts))
	for i, a := range attempts {
		if values[i], err = s.valuesOf(a, eventKeys); err != nil {
			return nil, ledger.NotSent(message.Refuse(message.Of(err), ErrOfEffect))
		}
	}
	if s.environment.mayLeaveTraces.Load() {
		schema.ResetBeforeReuse(tx.Conn())
	}
	work := transactionWork{pool: pool, tx: tx, attempts: attempts, values: values, rows: s.watchedRowsOf(attempts)}
	snapshot, err := s.confirmRows(ctx, work)
	if err != nil {
		return nil, classify(err)
	}
	former, err := s.readFormerValues(ctx, work)
	if err != nil {
		return nil, classify(err)
	}
	err = giveway.Watch(ctx, pool, tx, pid, len(attempts), func() (err error) {
		switch {
		case s.Step == nil:
			results, err = s.executeAs(ctx, work, s.ShowChanges != nil)
		case s.Step.Undone != nil:
			results, err = s.executeUndo(ctx, work, eventKeys)
		default:
			results, err = s.executeWatched(ctx, work)
		}
		return err
	})
	if mayRunAgain := !s.environment.deeds.Load().actsOutside; err == nil && mayRunAgain {
		err = s.confirmFromOutside(ctx, work, snapshot)
	}
	if err != nil {
		return nil, classify(err)
	}
	s.report(attempts, results)
	if slices.ContainsFunc(results, func(r Result) bool { return r.Rows == 0 }) {
		return nil, s.refuseUntouched(ctx, tx.Conn().PgConn())
	}
	return results, s.noteTransaction(ctx, tx, attempts, results, former)
}

// transactionWork is what one transaction is to do.
type transactionWork struct {
	pool     *pgxpool.Pool
	tx       pgx.Tx
	attempts []ledger.Attempt
	values   [][]gjson.Result
	rows     watchedRows
}

func (s *Statement) executeAs(ctx context.Context, work transactionWork, isCanary bool) ([]Result, error) {
	if isCanary {
		return s.executeShown(ctx, work.tx.Conn().PgConn(), work.values)
	}
	return s.executeFor(ctx, work.tx.Conn().PgConn(), work.values, work.rows)
}

// prepare sets the transaction up for the team's SQL. It returns its process, and the keys of events by their ids.
func (s *Statement) prepare(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt, timeout time.Duration) (
	pid int32, eventKeys map[string]string, err error,
) {
	events := []string{}
	// The step that an undo tries may need the key too.
	isUndo := s.Step != nil && s.Step.Undone != nil
	if isUndo || slices.ContainsFunc(s.parameters, func(p parameter) bool { return p.name == teamsql.EventKey }) {
		for _, a := range attempts {
			event, _, _ := ledger.SplitKey(a.Key)
			events = append(events, event)
		}
	}
	var keys []byte
	var batch pgx.Batch
	batch.Queue(prepareSQL, strconv.FormatInt(timeout.Milliseconds(), 10), events).
		QueryRow(func(row pgx.Row) error { return row.Scan(&pid, nil, nil, nil, &keys) })
	if s.Step != nil {
		batch.Queue(beforeStepSQL)
	}
	err = tx.SendBatch(ctx, &batch).Close()
	if err == nil && keys != nil {
		err = json.Unmarshal(keys, &eventKeys)
	}
	return pid, eventKeys, err
}

// valuesOf returns the values of $1, $2, … for an effect.
func (s *Statement) valuesOf(a ledger.Attempt, eventKeys map[string]string) (values []gjson.Result, err error) {
	values = make([]gjson.Result, len(s.parameters))
	for i, p := range s.parameters {
		if s.isEventKey(p, a) {
			event, _, _ := ledger.SplitKey(a.Key)
			key, archived := eventKeys[event]
			if !archived {
				return nil, message.NewError(message.LacksMember("@" + p.name))
			}
			values[i] = teamsql.StringValue(key)
		} else if values[i], err = s.valueOf(p, a); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// execute runs the statement for each effect under the role's settings, and then takes those back. The statement is
// parsed anew for each transaction, which also works behind a pooler, and after a column has changed its type.
func (s *Statement) execute(ctx context.Context, conn *pgconn.PgConn, values [][]gjson.Result) ([]Result, error) {
	return s.executeFor(ctx, conn, values, nil)
}

// executeFor also reads those rows whose readings have to stand between the statements.
func (s *Statement) executeFor(ctx context.Context, conn *pgconn.PgConn, values [][]gjson.Result, rows watchedRows,
) ([]Result, error) {
	session := s.environment.session.Load()
	types, mayRoute, err := s.enter(ctx, conn, session)
	if err != nil {
		return nil, err
	}
	binder := teamsql.Binder{Session: session, Conn: conn}
	texts := make([][][]byte, len(values))
	for i := range values {
		if texts[i], err = binder.Texts(ctx, types, values[i]); err != nil {
			return nil, err
		}
	}
	var results []Result
	var batch pgconn.Batch
	if binder.HasAsked {
		_, err = conn.Prepare(ctx, "", s.runningSQL(), types)
	}
	switch {
	case err != nil:
	case rows.areReadOneByOne() && (mayRoute || s.environment.deeds.Load().takesNumbers):
		err = errTooManyEffects
	case rows.areReadOneByOne():
		results, err = s.executeBetweenReadings(ctx, conn, texts, rows)
	case mayRoute:
		results, err = s.executeRouted(ctx, conn, texts)
	default:
		for _, one := range texts {
			batch.ExecPrepared("", one, nil, nil)
		}
	}
	if err != nil {
		return nil, err
	}
	// A deferred constraint or trigger would otherwise fail the commit, where nobody can tell whose fault it is.
	batch.ExecParams(`set constraints all immediate`, nil, nil, nil, nil)
	batch.ExecParams(session.LeaveSQL(), nil, nil, nil, nil)
	replies := conn.ExecBatch(ctx, &batch)
	for len(results) < len(values) && replies.NextResult() {
		results = append(results, s.resultOf(replies.ResultReader()))
	}
	err = replies.Close()
	if err == nil && len(results) < len(values) {
		err = fmt.Errorf("%d results for %d statements", len(results), len(values))
	}
	return results, err
}

// enter switches to the role's settings, and parses the statement as the unnamed one, in one round trip.
func (s *Statement) enter(ctx context.Context, conn *pgconn.PgConn, session *teamsql.Session) (
	types []uint32, mayRoute bool, err error,
) {
	pipeline := conn.StartPipeline(ctx)
	pipeline.SendQueryParams(session.EnterSQL(), nil, nil, nil, nil)
	if s.insertsInto != "" {
		pipeline.SendQueryParams(mayRouteSQL, [][]byte{[]byte(s.insertsInto)}, nil, nil, nil)
	}
	pipeline.SendPrepare("", s.runningSQL(), nil)
	for err = pipeline.Sync(); err == nil; {
		var reply any
		reply, err = pipeline.GetResults()
		switch reply := reply.(type) {
		case *pgconn.ResultReader:
			result := reply.Read()
			mayRoute = s.insertsInto != "" && len(result.Rows) > 0 // The last such reply is that of mayRouteSQL.
			err = result.Err
		case *pgconn.StatementDescription:
			if err == nil {
				return reply.ParamOIDs, mayRoute, pipeline.Close()
			}
		}
	}
	_ = pipeline.Close() // It repeats the error.
	return nil, false, err
}

// resultOf reads the reply to one statement. Its error, if any, is also that of the whole batch.
func (s *Statement) resultOf(reply *pgconn.ResultReader) (result Result) {
	for read := 0; (s.keepsAllImages || read < mostImages) && reply.NextRow(); read++ {
		columns, values := reply.FieldDescriptions(), reply.Values()
		if last := len(columns) - 1; last >= 0 && columns[last].Name == imageColumn {
			result.images = append(result.images, slices.Clone(values[last]))
			if columns = columns[:last]; last == 0 {
				continue
			}
		}
		if read > 0 {
			continue
		}
		row := map[string]json.RawMessage{}
		for i, column := range columns {
			row[column.Name] = jsonOf(column.DataTypeOID, values[i])
			if i == 0 {
				result.Receipt = row[column.Name]
			}
		}
		result.Row, _ = json.Marshal(row) // each member is JSON
	}
	tag, _ := reply.Close()
	result.Rows = tag.RowsAffected()
	return result
}

// jsonOf converts the text of a value. What JSON has no type for stays text.
func jsonOf(oid uint32, text []byte) json.RawMessage {
	const voidOID = 2278
	if text == nil || oid == voidOID {
		return json.RawMessage("null")
	}
	switch oid {
	case pgtype.BoolOID:
		return strconv.AppendBool(nil, string(text) == "t")
	case pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.NumericOID, pgtype.Float4OID, pgtype.Float8OID,
		pgtype.JSONOID, pgtype.JSONBOID:
		if json.Valid(text) { // NaN is not
			return slices.Clone(text)
		}
	}
	quoted, _ := json.Marshal(string(text)) // strings always have a JSON form
	return quoted
}

// classify tells the ledger what a failure means. In each case the statement has done nothing.
func classify(err error) error {
	switch said := teamsql.Reply(err); {
	case errors.As(err, new(*ledger.RefusedError)):
		return err
	case errors.As(err, new(slips.RolledBackError)), errors.Is(err, ErrRowLeft), errors.Is(err, errTooManyEffects),
		errors.Is(err, errNoEarlierRows):
		return ledger.NotSent(message.Refuse(message.Of(err), errors.Join(ErrOfEffect, err)))
	case giveway.Met(err): // The ledger finds a conflict among the causes, and tries that again at once.
		return ledger.NotSent(message.Refuse(message.StatementGaveWay(), errors.Join(ErrOfEffect, err)))
	case said.SeverityUnlocalized != "ERROR": // the connection is lost
		return err
	case teamsql.AboutValues(err):
		answer, _ := json.Marshal(map[string]string{"sqlstate": said.Code, "mensagem": said.Message})
		return ledger.RefusedBy(string(message.DatabaseRefused), answer)
	case teamsql.AboutSQL(err):
		return ledger.NotSent(explained(err))
	default:
		return ledger.NotSent(errors.New(said.Message))
	}
}
