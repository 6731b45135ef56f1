package ledger

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/schema"
)

// After a restore or a fail-over the ledger may have lost rows of effects that were sent. The database stores its
// server and timeline, and every reservation compares them in its own transaction. An older snapshot of the same disk
// has the same identity; only a process that kept running can detect it, by the log position that it saw. Other
// writers soon take the log beyond that position, so after a restart it also looks for the last effect that it sent.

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

	serverStart time.Time // of the server that passed the last check
	// lastSent is the key of the effect that was reserved last, of those that have succeeded in this turn.
	lastSent       string
	lastAttempt    int
	lastReservedAt time.Time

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
	if turn != p.turn {
		p.lastSent = "" // A person has said what may be lost.
	}
	if turn != p.turn || mark > p.mark {
		p.mark, p.turn = mark, turn
	}
}

// noteSuccess remembers an effect whose row is never deleted.
func (p *place) noteSuccess(r Reservation) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.turn == p.turn && r.since.After(p.lastReservedAt) {
		p.lastSent = r.Key()
		p.lastAttempt = r.Attempt
		p.lastReservedAt = r.since
	}
}

// continuityCall fails after an unconfirmed restore. If a restarted server lacks the reservation of a sent effect, it
// demands a position that no log has. A late answer inserts a row without the time of an attempt, which does not count.
// A reopened effect counts its attempts anew, so its row is taken as it is.
//
// $1 and $2: the last known place, with the position 0 if the server withholds its log; $3: the server's start; $4 and
// $5: the key and the attempt that succeeded last.
const continuityCall = `efeito_continua(case
	when $1::bigint = 0 or $3::timestamptz = pg_postmaster_start_time() or $4::text = '' then $1::bigint
	when exists (select from efeito_aplicado
		where chave = $4::text and (tentativas >= $5 or reaberto) and tentativa_em is not null) then $1::bigint
	else 9223372036854775807 end, $2)`

const continuousSQL = `select marca, vez, pg_postmaster_start_time(), null::text from ` + continuityCall

// arguments returns those of continuityCall.
func (p *place) arguments() []any {
	p.mu.Lock()
	defer p.mu.Unlock()
	return []any{p.mark, p.turn, p.serverStart, p.lastSent, p.lastAttempt}
}

// check queues the check for a restore. It must follow the statement that has the transaction keep its plans, because
// the server plans a statement before it runs any part of it.
func (p *place) check(batch *pgx.Batch) {
	batch.Queue(continuousSQL, p.arguments()...).QueryRow(p.notePassedCheck)
}

func (p *place) notePassedCheck(row pgx.Row) error {
	var mark int64
	var turn int
	var serverStart time.Time
	var witness *string
	if err := row.Scan(&mark, &turn, &serverStart, &witness); err != nil {
		return err
	}
	p.note(mark, turn)
	p.passedWitness.Store(witness)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.serverStart = serverStart
	return nil
}

// continuousIfChangedSQL is continuousSQL that calls the function only if its answer may have changed, because that
// call takes a tenth of a group commit. The function judges the server, its timeline, the database, the stored row and
// the place. A primary keeps its identity and timeline until it is started again, the path of a table has the id of its
// database, and a changed row has a new transaction id. So these three are the witness of a check that has passed.
const continuousIfChangedSQL = `
	select case when witness = $6 and flushed >= $1::bigint then flushed else (` + continuityCall + `).marca end,
		vez, pg_postmaster_start_time(), witness from (` + witnessSQL + `) present`

// witnessSQL returns a row even if the table has none, so that the function is then asked.
const witnessSQL = `
	select concat_ws(' ', pg_postmaster_start_time(), pg_relation_filepath(stored.tableoid), stored.xmin) as witness,
		(pg_current_wal_flush_lsn() - '0/0')::bigint as flushed, stored.vez
	from (select) always left join efeito_continuidade stored on true`

// checkIfChanged is [place.check] for a caller that falls back on that one after any error.
func (p *place) checkIfChanged(batch *pgx.Batch) {
	mark, _ := p.last()
	if mayWithholdLog := mark == 0; mayWithholdLog || p.witnessIsWithheld.Load() {
		p.check(batch)
		return
	}
	batch.Queue(continuousIfChangedSQL, append(p.arguments(), p.passedWitness.Load())...).QueryRow(p.notePassedCheck)
}

// noteFailure does without a witness from now on if the server may withhold one of its functions. Every group would
// otherwise fail once.
func (p *place) noteFailure(err error) {
	if schema.StalePlan(err) {
		return // It has the code of an unsupported function, but does not last.
	}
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

// WatchRestore stops the sending of all processes if the database has lost what this one has sent. Every reservation
// checks that too, but another process may send first. So a process that may stay idle calls this every few seconds.
// A restore is no error here: the next reservation fails with [ErrInterrupted].
func (l *Ledger) WatchRestore(ctx context.Context) error {
	if mark, _ := l.place.last(); mark == 0 {
		return nil // This process knows no more than any other.
	}
	ctx, cancel := l.bounded(ctx)
	defer cancel()
	err := l.place.notePassedCheck(l.pool.QueryRow(ctx, continuousSQL, l.place.arguments()...))
	if !interrupted(err) {
		return l.explained(err)
	}
	l.interrupt()
	return nil
}

// interrupt stores a restore for all processes: only this one may have noticed it.
func (l *Ledger) interrupt() {
	ctx, cancel := l.bounded(context.Background())
	defer cancel()
	if _, err := l.pool.Exec(ctx, `select efeito_interrompe()`); err != nil {
		l.Logger.Warn("say that the ledger is interrupted", "error", err)
	}
}
