package schema

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// BehindPooler reports whether the pool's URL selects a mode for a pooler in transaction mode. Nothing of a session
// lasts there, so nobody may LISTEN.
func BehindPooler(pool *pgxpool.Pool) bool { return behindPooler(pool.Config().ConnConfig) }

// behindPooler reports whether the URL selects a mode without prepared statements, as a pooler in transaction mode
// needs.
func behindPooler(conn *pgx.ConnConfig) bool {
	return conn.DefaultQueryExecMode == pgx.QueryExecModeExec ||
		conn.DefaultQueryExecMode == pgx.QueryExecModeSimpleProtocol
}

// limit is a setting that bounds the time and the locks of a session.
type limit struct{ name, value string }

func limitsOf(statement time.Duration) []limit {
	return []limit{
		{"statement_timeout", strconv.FormatInt(statement.Milliseconds(), 10)},
		// A process that freezes inside a transaction holds its locks no longer than this.
		{"idle_in_transaction_session_timeout", "60000"},
		// Overrides the role's setting: a lock may take as long as the statement.
		{"lock_timeout", "0"},
		// Compiling a statement costs more than it saves, even for the largest counts.
		{"jit", "off"},
	}
}

// transactionTimeout ends the whole session, and would do so in the middle of an import or a migration. The limits
// above bound a transaction instead.
const transactionTimeout = "transaction_timeout"

// withoutTransactionTimeout returns the statement that overrides the role's setting in a scope, "session" or "local".
// It is empty if the URL names the setting, and before PostgreSQL 17, which refuses it as unknown.
func withoutTransactionTimeout(conn *pgconn.PgConn, named map[string]string, scope string) string {
	const firstVersion = 17
	var major int
	_, _ = fmt.Sscanf(conn.ParameterStatus("server_version"), "%d", &major) // an illegible version counts as old
	if _, given := named[transactionTimeout]; given || major < firstVersion {
		return ""
	}
	return "set " + scope + " " + transactionTimeout + " = 0;"
}

// pooledLimits keeps the limits behind a pooler, which refuses them as parameters of a connection. It sets them in each
// transaction. A statement outside of one is cancelled by this side when its time is over.
type pooledLimits struct {
	*stalePlans
	named     map[string]string // the settings of the URL
	setLocal  string
	statement time.Duration // 0: no limit
}

// newPooledLimits leaves out the settings that the URL names: a pooler that takes them also keeps them.
func newPooledLimits(plans *stalePlans, named map[string]string, statement time.Duration) pooledLimits {
	p := pooledLimits{stalePlans: plans, named: named}
	for _, l := range limitsOf(statement) {
		if _, given := named[l.name]; !given {
			p.setLocal += fmt.Sprintf("set local %s = %s;", l.name, l.value)
		}
	}
	// As on a direct connection, rows that a policy hides are an error.
	p.setLocal += "set local row_security = off;"
	if _, given := named["statement_timeout"]; !given {
		p.statement = statement
	}
	return p
}

// timerKey holds the function that stops the timer of a statement.
type timerKey struct{}

func (p pooledLimits) start(ctx context.Context, conn *pgx.Conn) context.Context {
	const outside = 'I'
	stop := func() {}
	if p.statement > 0 && conn.PgConn().TxStatus() == outside {
		ctx, stop = context.WithTimeout(ctx, p.statement)
	}
	return context.WithValue(ctx, timerKey{}, stop)
}

func stopTimer(ctx context.Context) {
	if stop, ok := ctx.Value(timerKey{}).(func()); ok {
		stop()
	}
}

// TraceQueryStart is part of [pgx.QueryTracer].
func (p pooledLimits) TraceQueryStart(ctx context.Context, conn *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return p.start(ctx, conn)
}

// TraceQueryEnd is part of [pgx.QueryTracer].
func (p pooledLimits) TraceQueryEnd(ctx context.Context, conn *pgx.Conn, data pgx.TraceQueryEndData) {
	defer stopTimer(ctx)
	if data.Err == nil && data.CommandTag.String() == "BEGIN" {
		limits := withoutTransactionTimeout(conn.PgConn(), p.named, "local") + p.setLocal
		if err := execUnlessEmpty(ctx, conn.PgConn(), limits); err != nil {
			_ = conn.Close(ctx) // so that the transaction's first statement fails
		}
	}
	p.stalePlans.TraceQueryEnd(ctx, conn, data)
}

func execUnlessEmpty(ctx context.Context, conn *pgconn.PgConn, statements string) error {
	if statements == "" {
		return nil
	}
	return conn.Exec(ctx, statements).Close()
}

// TraceBatchStart is part of [pgx.BatchTracer].
func (p pooledLimits) TraceBatchStart(ctx context.Context, conn *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	return p.start(ctx, conn)
}

// TraceBatchEnd is part of [pgx.BatchTracer].
func (p pooledLimits) TraceBatchEnd(ctx context.Context, conn *pgx.Conn, data pgx.TraceBatchEndData) {
	defer stopTimer(ctx)
	p.stalePlans.TraceBatchEnd(ctx, conn, data)
}
