package ledger

import (
	"context"
	"errors"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// After a restore or a fail-over the ledger may have lost rows of effects that were sent. The database stores its
// server and timeline, and every reservation compares them in its own transaction. An older snapshot of the same disk
// has the same identity; only a process that kept running can detect it, by the log position that it saw.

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
