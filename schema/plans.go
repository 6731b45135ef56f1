package schema

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// After a column's type has changed, the server rejects each prepared statement that returns it, once on each
// connection. At the first such error stalePlans replaces all connections, which avoids the others.
type stalePlans struct{ pool atomic.Pointer[pgxpool.Pool] }

// TraceQueryStart is part of [pgx.QueryTracer].
func (s *stalePlans) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return ctx
}

// TraceQueryEnd is part of [pgx.QueryTracer].
func (s *stalePlans) TraceQueryEnd(_ context.Context, _ *pgx.Conn, data pgx.TraceQueryEndData) {
	s.note(data.Err)
}

// TraceBatchStart is part of [pgx.BatchTracer].
func (s *stalePlans) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	return ctx
}

// TraceBatchQuery is part of [pgx.BatchTracer].
func (s *stalePlans) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}

// TraceBatchEnd is part of [pgx.BatchTracer].
func (s *stalePlans) TraceBatchEnd(_ context.Context, _ *pgx.Conn, data pgx.TraceBatchEndData) {
	s.note(data.Err)
}

// note resets the pool after such an error. Connections in use are closed when they are returned.
func (s *stalePlans) note(err error) {
	if pool := s.pool.Load(); pool != nil && StalePlan(err) {
		pool.Reset()
	}
}

// StalePlan reports whether a statement was rejected, without any effect, because it was prepared for other types. A
// retry succeeds.
func StalePlan(err error) bool {
	var refused *pgconn.PgError
	if !errors.As(err, &refused) {
		return false
	}
	isOfStatement := refused.Code == pgerrcode.FeatureNotSupported && refused.Routine == "RevalidateCachedQuery"
	// A function in PL/pgSQL, such as a trigger, keeps its plans until its connection is replaced.
	isOfFunction := refused.Code == pgerrcode.DatatypeMismatch && strings.HasPrefix(refused.Routine, "plpgsql_param_eval")
	return isOfStatement || isOfFunction
}
