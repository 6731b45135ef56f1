package handler

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

const (
	// LargestQueryBatch is the number of events for which a query runs at once. It is large, because each run pays for
	// the joins anew.
	LargestQueryBatch = 16384
	// A query that times out is tried with fewer events, down to smallestTimedBatch. Then it is too slow.
	smallestTimedBatch = 256
	shrinkBy           = 8
)

// readOnlySQL stops functions that write, until the end of the transaction. Its arguments are the [Query.limits].
//
// The planner takes each run for the only one, and would rather read a whole joined table than use its index, again for
// each batch. The costs here are those of tables that the batches before have brought into memory. Partitions already
// run in parallel.
const readOnlySQL = `
	select set_config('transaction_read_only', 'on', true), set_config('jit', 'off', true),
		set_config('statement_timeout', $1, true), set_config('lock_timeout', $2, true),
		set_config('random_page_cost', '1.1', true), set_config('cpu_tuple_cost', '0.05', true),
		set_config('max_parallel_workers_per_gather', '0', true)`

// limits returns the time for a run, and that for a lock. A lock gets less time, so that a table under
// migration makes the query wait for another try, and does not make it look slow.
func (q *Query) limits() []any {
	millis := max(q.timeout.Milliseconds(), 2)
	return []any{strconv.FormatInt(millis, 10), strconv.FormatInt(millis/2, 10)}
}

// Project returns the result of each event. Its error is an [ErrFaultyQuery], or temporary.
func (q *Query) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	pool, err := q.connect(ctx)
	if err != nil {
		return nil, err
	}
	shape, err := q.shapeOn(ctx, pool)
	if err != nil {
		return nil, err
	}
	r := runner{q, pool, shape}
	results := make([]replay.Result, len(events))
	for done := 0; done < len(events); {
		n := min(len(events)-done, int(q.batch.Load()))
		err := r.isolate(ctx, events[done:done+n], results[done:done+n])
		timedOut := teamsql.Reply(err).Code == pgerrcode.QueryCanceled && ctx.Err() == nil
		switch {
		case err == nil:
			done += n
		case !timedOut:
			return nil, blame(err)
		case n <= smallestTimedBatch:
			return nil, faulty(message.QuerySlow(int64(n), q.timeout))
		default:
			q.batch.Store(int64(max(n/shrinkBy, smallestTimedBatch)))
		}
	}
	return results, nil
}

// runner runs a query whose shape is known.
type runner struct {
	*Query
	pool *pgxpool.Pool
	*shape
}

// isolate fills the results of some events. If a value makes the query fail, as in a division by zero, it halves the
// events until it finds those that cause it, which become poison events.
func (r runner) isolate(ctx context.Context, events []replay.Event, results []replay.Result) error {
	err := r.run(ctx, events, results)
	tooMuch := errors.Is(err, errTooMuch)
	// Where events depend on each other, the value may be that of any event.
	ofTheseEvents := tooMuch || r.alone && teamsql.AboutValues(err)
	switch {
	case !ofTheseEvents:
		return err
	case len(events) > 1:
		half := len(events) / 2
		if err := r.isolate(ctx, events[:half], results[:half]); err != nil {
			return err
		}
		return r.isolate(ctx, events[half:], results[half:])
	case tooMuch:
		results[0] = replay.Result{Err: message.NewError(message.RowsTooLarge(mostBytes >> 20))}
	default:
		results[0] = replay.Result{Err: message.NewError(message.QueryFails(teamsql.Reply(err).Message))}
	}
	return nil
}

func (r runner) run(ctx context.Context, events []replay.Event, results []replay.Result) error {
	clear(results)
	found := newCollector(events, results)
	columns := "select event_id::text, kind::text, content::text, null::text from " + rowsOfQuery
	if r.hasPart {
		columns = "select event_id::text, kind::text, content::text, part::text from " + rowsOfQuery
	}
	batch := r.batchOnly(ctx, events)
	if r.alone {
		if err := r.send(ctx, batch.sql, columns, batch.args, found); err != nil {
			return err
		}
	} else if err := r.runOverArchive(ctx, events, columns, found); err != nil {
		return err
	}
	if err := r.refuseUnknown(ctx, found.strangers); err != nil {
		return err
	}
	return found.finish()
}

// runOverArchive runs a query whose events depend on each other. The condition for the batch would hide an unknown
// event, so a second run over the batch alone looks for one.
func (r runner) runOverArchive(ctx context.Context, events []replay.Event, columns string, found *collector) error {
	ids := make([]string, len(events))
	for i := range events {
		ids[i] = events[i].ID
	}
	all, batch := r.wholeArchive(ctx, events), r.batchOnly(ctx, events)
	ofBatch := fmt.Sprintf("%s where event_id::text = any($%d::text[])", columns, len(all.args)+1)
	if err := r.send(ctx, all.sql, ofBatch, append(all.args, ids), found); err != nil {
		return err
	}
	ofOthers := fmt.Sprintf("%s where event_id::text = any($%d::text[]) is not true", columns, len(batch.args)+1)
	err := r.send(ctx, batch.sql, ofOthers, append(batch.args, ids), found)
	if teamsql.AboutValues(err) {
		return nil // the query is not written for a part of the events
	}
	return err
}

// send runs the query over some events, in a transaction that only reads. It is planned each time, because the best
// plan depends on the events.
func (r runner) send(ctx context.Context, events, selected string, args []any, found *collector) error {
	args = append([]any{pgx.QueryExecModeExec}, args...)
	limits := teamsql.SQL{Text: readOnlySQL, Args: r.limits()}
	return teamsql.Read(ctx, r.pool, limits, func(session *teamsql.Session, conn *pgx.Conn) error {
		rows, err := conn.Query(ctx, r.over(inArchive(session, events), selected), args...)
		if err != nil {
			return err
		}
		defer rows.Close()
		bytesBefore := found.bytes
		err = found.read(rows)
		if teamsql.IsConflict(err) && found.bytes > bytesBefore {
			// Its first rows are among the results, so the caller has to start again.
			return errors.New(teamsql.Reply(err).Message)
		}
		return err
	})
}

const unknownSQL = `
	select id from unnest($1::text[]) returned(id)
	where not exists (select from evento_arquivado e where e.id = returned.id) limit 1`

// refuseUnknown checks the events outside the batch for which the query has returned rows. An archived one gets its
// rows with its own batch.
func (r runner) refuseUnknown(ctx context.Context, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	var unknown string
	switch err := r.pool.QueryRow(ctx, unknownSQL, ids).Scan(&unknown); {
	case errors.Is(err, pgx.ErrNoRows):
		return nil
	case teamsql.Reply(err).Code == pgerrcode.UndefinedTable:
		unknown = ids[0]
	case err != nil:
		return err
	}
	return faulty(message.QueryUnknownEvent(unknown))
}
