package ledger

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// After a restore or a fail-over the ledger may have lost rows of effects that were sent. The database stores its
// server and timeline, and every reservation compares them in its own transaction. An older snapshot of the same disk
// has the same identity; only a process that kept running can detect it, by the log position that it saw, and
// only until other writers have taken the log beyond that position.

// interruptedCode is the database's error for a reservation after an unconfirmed restore.
const interruptedCode = "RP002"

// stoppedCode is its error for a reservation under an emergency stop.
const stoppedCode = "RP012"

func interrupted(err error) bool {
	var said *pgconn.PgError
	return errors.As(err, &said) && said.Code == interruptedCode
}

// place is a position in the database's write-ahead log.
type place struct {
	mu   sync.Mutex
	mark int64 // bytes of the log that are on disk
	turn int   // how often a person has confirmed a recovery

	passedWitness     atomic.Pointer[string] // see continuousIfChangedSQL
	witnessIsWithheld atomic.Bool
}

func (p *place) last() (mark int64, turn int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.mark, p.turn
}

func (p *place) note(mark int64, turn int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if turn != p.turn || mark > p.mark {
		p.mark, p.turn = mark, turn
	}
}

// continuousSQL fails after an unconfirmed restore. $1 and $2: the last known place.
const continuousSQL = `select marca, vez from efeito_continua($1, $2)`

// check queues the check for a restore. It must follow the statement that has the transaction keep its plans, because
// the server plans a statement before it runs any part of it.
func (p *place) check(batch *pgx.Batch) {
	mark, turn := p.last()
	batch.Queue(continuousSQL, mark, turn).QueryRow(func(row pgx.Row) error {
		if err := row.Scan(&mark, &turn); err != nil {
			return err
		}
		p.note(mark, turn)
		return nil
	})
}

// continuousIfChangedSQL is continuousSQL that calls the function only if its answer may have changed, because that
// call takes a tenth of a group commit. The function judges the server, its timeline, the database, the stored row and
// the place. A primary keeps its identity and timeline until it is started again, the path of a table has the id of its
// database, and a changed row has a new transaction id. So these three are the witness of a check that has passed.
const continuousIfChangedSQL = `
	select case when witness = $3 and flushed >= $1::bigint then flushed else (efeito_continua($1, $2)).marca end,
		vez, witness from (` + witnessSQL + `) present`

// witnessSQL returns a row even if the table has none, so that the function is then asked.
const witnessSQL = `
	select concat_ws(' ', pg_postmaster_start_time(), pg_relation_filepath(stored.tableoid), stored.xmin) as witness,
		(pg_current_wal_flush_lsn() - '0/0')::bigint as flushed, stored.vez
	from (select) always left join efeito_continuidade stored on true`

// checkIfChanged is [place.check] for a caller that falls back on that one after any error.
func (p *place) checkIfChanged(batch *pgx.Batch) {
	mark, turn := p.last()
	if mayWithholdLog := mark == 0; mayWithholdLog || p.witnessIsWithheld.Load() {
		p.check(batch)
		return
	}
	batch.Queue(continuousIfChangedSQL, mark, turn, p.passedWitness.Load()).QueryRow(func(row pgx.Row) error {
		var witness string
		if err := row.Scan(&mark, &turn, &witness); err != nil {
			return err
		}
		p.note(mark, turn)
		p.passedWitness.Store(&witness)
		return nil
	})
}

// noteFailure does without a witness from now on if the server may withhold one of its functions. Every group would
// otherwise fail once.
func (p *place) noteFailure(err error) {
	withheld := []string{pgerrcode.InsufficientPrivilege, pgerrcode.UndefinedFunction, pgerrcode.FeatureNotSupported}
	if said, isAnswer := errors.AsType[*pgconn.PgError](err); isAnswer && slices.Contains(withheld, said.Code) {
		p.witnessIsWithheld.Store(true)
	}
}

// upsertIfContinuous is upsert for statements that lead to a call.
func (l *Ledger) upsertIfContinuous(sql string, args []any, read func(pgx.Rows) error) error {
	batch := &pgx.Batch{}
	batch.Queue(upsertingSQL)
	l.place.check(batch)
	batch.Queue(sql, args...).Query(read)
	return l.send(batch)
}

// interrupt stores a restore for all processes: only this one may have noticed it.
func (l *Ledger) interrupt() {
	ctx, cancel := l.bounded(context.Background())
	defer cancel()
	if _, err := l.pool.Exec(ctx, `select efeito_interrompe()`); err != nil {
		l.Logger.Warn("say that the ledger is interrupted", "error", err)
	}
}
