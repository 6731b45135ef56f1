package archive

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger/sleep"
)

// lockSQL takes a lock of the transaction, not of the session, so it works behind a pooler. It may have to wait for a
// whole import.
const lockSQL = `
	set local statement_timeout = '6h';
	select pg_advisory_xact_lock('evento_arquivado'::regclass::oid::int, 1)`

// Hold keeps other appenders out across several transactions, for an import that has numbered its events in advance.
// If its connection is lost, the archive's key still keeps two events from sharing a position.
func Hold(ctx context.Context, pool *pgxpool.Pool) (release func(), err error) {
	taken, err := pool.Acquire(ctx)
	if err != nil {
		return nil, fmt.Errorf("lock the archive: %w", err)
	}
	conn := taken.Hijack()
	holding, stop := context.WithCancel(ctx)
	var pings sync.WaitGroup
	release = func() {
		stop()
		pings.Wait()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		_ = conn.Close(ctx)
		select { // an interrupted ping is cancelled, and PgBouncer 1.18 crashes if the process ends meanwhile
		case <-conn.PgConn().CleanupDone():
		case <-ctx.Done():
		}
	}
	_, err = conn.Begin(ctx)
	if err == nil {
		_, err = conn.Exec(ctx, lockSQL)
	}
	if err != nil {
		release()
		return nil, fmt.Errorf("lock the archive: %w", err)
	}
	pings.Go(func() { // the server ends a transaction that is idle for a minute
		for alive := true; alive; {
			alive = sleep.For(holding, 10*time.Second) && conn.Ping(holding) == nil
		}
	})
	return release, nil
}
