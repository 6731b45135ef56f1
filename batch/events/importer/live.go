package importer

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"
)

// Live describes how live consumers treat the imported events.
type Live struct {
	Fed      bool   // they process them, see [Options.FeedLive]; else they skip them
	Position *int64 // lowest checkpoint of the live consumers before the import; nil: none
	Ahead    int64  // events, new or known, after that position
}

// Each handler has its own live consumer; the lowest checkpoint is behind all of them.
const livePositionSQL = `
	select min(ultima_posicao) from reprocessamento_checkpoint where execucao_id = 'ao-vivo' or starts_with(execucao_id, 'ao-vivo/')`

func readLive(ctx context.Context, pool *pgxpool.Pool, feed bool) (l Live, err error) {
	l.Fed = feed
	if err := pool.QueryRow(ctx, livePositionSQL).Scan(&l.Position); err != nil {
		return l, fmt.Errorf("read the live consumer's position: %w", err)
	}
	return l, nil
}

func (l *Live) accept(position int64) {
	if l.Position != nil && position > *l.Position {
		l.Ahead++
	}
}
