package teamsql

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Rehearse lends a transaction with the role's settings, and rolls it back.
func Rehearse(ctx context.Context, pool *pgxpool.Pool, rehearse func(*Session, pgx.Tx) error) error {
	session, err := SessionOf(ctx, pool)
	if err != nil {
		return err
	}
	tx, err := pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback(ctx) }()
	// Plans are read as text, in which names must have their usual quotes.
	if _, err := tx.Exec(ctx, session.EnterSQL()+"; set local quote_all_identifiers = off"); err != nil {
		return err
	}
	// pgx sends nothing as plain text while standard_conforming_strings is off, not even the rollback.
	defer func() { _ = tx.Conn().PgConn().Exec(ctx, session.LeaveSQL()).Close() }()
	return rehearse(session, tx)
}

// Describe returns the parameters and the columns of SQL without running it. It refuses several statements.
func Describe(ctx context.Context, tx pgx.Tx, sql string) (*pgconn.StatementDescription, error) {
	return tx.Conn().PgConn().Prepare(ctx, "", sql, nil)
}

// Step is a node of the database's plan for SQL.
type Step struct {
	Type      string `json:"Node Type"`
	CTE       string `json:"CTE Name"`
	Operation string // of a step that writes: Insert, Update, Delete or Merge
	Schema    string
	Relation  string `json:"Relation Name"`
	Alias     string
	// OnConflict is UPDATE for an insert that may update.
	OnConflict string `json:"Conflict Resolution"`

	Output    []string
	Filter    string
	IndexCond string `json:"Index Cond"`
	Recheck   string `json:"Recheck Cond"`

	Plans []Step
}

// All yields the step and all below it.
func (s Step) All() iter.Seq[Step] {
	return func(yield func(Step) bool) { s.walk(yield) }
}

func (s Step) walk(yield func(Step) bool) bool {
	if !yield(s) {
		return false
	}
	for _, below := range s.Plans {
		if !below.walk(yield) {
			return false
		}
	}
	return true
}

// Explain plans SQL without running it, with null for each parameter. That also checks the rights of the role.
func Explain(ctx context.Context, tx pgx.Tx, sql string) (Step, error) {
	described, err := Describe(ctx, tx, sql)
	if err != nil {
		return Step{}, err
	}
	nulls := make([][]byte, len(described.ParamOIDs))
	result := tx.Conn().PgConn().
		ExecParams(ctx, "explain (verbose, format json) "+sql, nulls, described.ParamOIDs, nil, nil).Read()
	if result.Err != nil {
		return Step{}, result.Err
	}
	// Each action of a rule has a plan of its own. One that notifies, or does nothing, is only a word in the list.
	var plans []json.RawMessage
	if err := json.Unmarshal(result.Rows[0][0], &plans); err != nil {
		return Step{}, fmt.Errorf("read the plan: %w", err)
	}
	var all Step
	for _, plan := range plans {
		if plan[0] != '{' {
			continue
		}
		var one struct{ Plan Step }
		if err := json.Unmarshal(plan, &one); err != nil {
			return Step{}, fmt.Errorf("read the plan: %w", err)
		}
		all.Plans = append(all.Plans, one.Plan)
	}
	return all, nil
}
