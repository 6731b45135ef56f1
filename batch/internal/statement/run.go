package statement

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/internal/giveway"
	"reprise.dev/reprise/batch/internal/teamsql"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// Causes of a [ledger.NotSent] that tell whose failure it is.
var (
	ErrOfEffect = errors.New("the statement cannot run for this effect now")
	ErrFaulty   = errors.New("the statement is faulty")
)

// Result is what a statement did for one effect.
type Result struct {
	Rows    int64           // that it touched
	Row     json.RawMessage // the first that it returned, as an object; nil if it returns none
	Receipt json.RawMessage // the first column of that row
}

// prepareSQL gives the team's SQL the planner's usual choice, and its own time limit. No lock_timeout is set, because a
// trigger could catch its error: see [giveway.Watch]. $2 are the events whose keys are needed, $3 is the time zone.
const prepareSQL = `
	select pg_backend_pid(), set_config('plan_cache_mode', 'auto', true), set_config('lock_timeout', '0', true),
		set_config('statement_timeout', $1, true), set_config('TimeZone', $3, true),
		(select jsonb_object_agg(id, pedido_id) from unnest($2::text[]) wanted(id),
			lateral (select pedido_id from evento_arquivado e where e.id = wanted.id offset 0) event)::text`

// Run is a [ledger.Write], but for the form of its results. The pool lends the connection that looks out for locks.
func (s *Statement) Run(ctx context.Context, pool *pgxpool.Pool, tx pgx.Tx, attempts []ledger.Attempt,
	timeout time.Duration,
) (results []Result, err error) {
	pid, eventKeys, err := s.prepare(ctx, pool, tx, attempts, timeout)
	if err != nil {
		return nil, err
	}
	values := make([][][]byte, len(attempts))
	for i, a := range attempts {
		if values[i], err = s.texts(a, eventKeys); err != nil {
			return nil, ledger.NotSent(message.Refuse(message.Of(err), ErrOfEffect))
		}
	}
	err = giveway.Watch(ctx, pool, tx, pid, len(attempts), func() (err error) {
		results, err = s.execute(ctx, tx.Conn().PgConn(), values)
		return err
	})
	if err != nil {
		return nil, classify(err)
	}
	if slices.ContainsFunc(results, func(r Result) bool { return r.Rows == 0 }) {
		return nil, ledger.RefusedBy(string(message.NoRowTouched), nil)
	}
	return results, nil
}

// prepare sets the transaction up for the team's SQL. It returns its process, and the keys of events by their ids.
func (s *Statement) prepare(ctx context.Context, pool *pgxpool.Pool, tx pgx.Tx, attempts []ledger.Attempt,
	timeout time.Duration,
) (pid int32, eventKeys map[string]string, err error) {
	if s.zone.Load() == nil {
		zone, err := schema.ApplicationZone(ctx, pool)
		if err != nil {
			return 0, nil, err
		}
		s.zone.Store(&zone)
	}
	events := []string{}
	if slices.ContainsFunc(s.parameters, func(p parameter) bool { return p.name == teamsql.EventKey }) {
		for _, a := range attempts {
			event, _, _ := ledger.SplitKey(a.Key)
			events = append(events, event)
		}
	}
	var keys []byte
	var batch pgx.Batch
	batch.Queue(prepareSQL, strconv.FormatInt(timeout.Milliseconds(), 10), events, *s.zone.Load()).
		QueryRow(func(row pgx.Row) error { return row.Scan(&pid, nil, nil, nil, nil, &keys) })
	batch.Queue(schema.ApplicationNamesSQL)
	if err = tx.SendBatch(ctx, &batch).Close(); err == nil && keys != nil {
		err = json.Unmarshal(keys, &eventKeys)
	}
	return pid, eventKeys, err
}

// texts returns the values of $1, $2, … for an effect; nil is null.
func (s *Statement) texts(a ledger.Attempt, eventKeys map[string]string) ([][]byte, error) {
	texts := make([][]byte, len(s.parameters))
	for i, p := range s.parameters {
		if p.name == teamsql.EventKey {
			event, _, _ := ledger.SplitKey(a.Key)
			key, archived := eventKeys[event]
			if !archived {
				return nil, message.NewError(message.LacksMember("@" + p.name))
			}
			texts[i] = []byte(key)
		} else if value, err := p.valueIn(a); err != nil {
			return nil, err
		} else if value.Type != gjson.Null {
			texts[i] = []byte(teamsql.Text(value))
		}
	}
	return texts, nil
}

// execute runs the statement for each effect, in one round trip. It is parsed anew for each transaction, which also
// works behind a pooler, and after a column has changed its type.
func (s *Statement) execute(ctx context.Context, session *pgconn.PgConn, values [][][]byte) ([]Result, error) {
	if _, err := session.Prepare(ctx, "", s.sql, nil); err != nil {
		return nil, err
	}
	var batch pgconn.Batch
	for _, texts := range values {
		batch.ExecPrepared("", texts, nil, nil)
	}
	// A deferred constraint or trigger would otherwise fail the commit, where nobody can tell whose fault it is.
	batch.ExecParams(`set constraints all immediate`, nil, nil, nil, nil)
	batch.ExecParams(schema.OwnNamesSQL+`, set_config('TimeZone', 'UTC', true)`, nil, nil, nil, nil)
	replies := session.ExecBatch(ctx, &batch)
	var results []Result
	for len(results) < len(values) && replies.NextResult() {
		results = append(results, resultOf(replies.ResultReader()))
	}
	err := replies.Close()
	if err == nil && len(results) < len(values) {
		err = fmt.Errorf("%d results for %d statements", len(results), len(values))
	}
	return results, err
}

// resultOf reads the reply to one statement. Its error, if any, is also that of the whole batch.
func resultOf(reply *pgconn.ResultReader) (result Result) {
	if reply.NextRow() {
		row := map[string]json.RawMessage{}
		for i, column := range reply.FieldDescriptions() {
			row[column.Name] = jsonOf(column.DataTypeOID, reply.Values()[i])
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
	case giveway.Met(err), said.Code == pgerrcode.DeadlockDetected:
		return ledger.NotSent(message.Refuse(message.StatementGaveWay(), ErrOfEffect))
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
