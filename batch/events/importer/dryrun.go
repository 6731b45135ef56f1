package importer

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/archive"
)

// rehearse returns a loader for a dry run, and a function that discards everything.
//
// It needs a new connection: prepared statements of an older one would still refer to the real archive.
func rehearse(ctx context.Context, pool *pgxpool.Pool) (l *loader, end func(), err error) {
	conn, err := pgx.ConnectConfig(ctx, pool.Config().ConnConfig)
	if err != nil {
		return nil, nil, fmt.Errorf("dry run: %w", err)
	}
	end = func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		_ = conn.Close(ctx) // rolls back
	}
	var tx pgx.Tx
	if prepare := pool.Config().AfterConnect; prepare != nil { // which leads it to the schema of the tables
		err = prepare(ctx, conn)
	}
	if err == nil {
		tx, err = conn.Begin(ctx)
	}
	if err == nil {
		err = archive.Rehearse(ctx, tx)
	}
	if err != nil {
		end()
		return nil, nil, fmt.Errorf("dry run: %w", err)
	}
	return &loader{begin: tx, Appender: archive.Appender{Dry: true}}, end, nil
}
