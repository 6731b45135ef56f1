package status_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// singleStatements notes the statements that are sent outside of a batch.
type singleStatements []string

func (s *singleStatements) TraceQueryStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceQueryStartData,
) context.Context {
	*s = append(*s, d.SQL)
	return ctx
}

func (*singleStatements) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestCost_StatusIsOneBatch(t *testing.T) {
	t.Parallel()
	var sent singleStatements
	config := pgtest.New(t).Config()
	config.ConnConfig.Tracer = &sent
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	if err := pool.Ping(t.Context()); err != nil {
		t.Fatal(err)
	}
	sent = nil
	if _, err := status.Read(t.Context(), pool, status.Query{}); err != nil {
		t.Fatal(err)
	}
	const most = 5 // begin, the queue's place, the clock, the live consumer's backlog, commit
	if len(sent) > most {
		t.Errorf("%d statements took a round trip of their own, want at most %d: %.60q", len(sent), most, sent)
	}
}
