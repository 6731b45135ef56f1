package statement

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema/bilingual"
)

// sendsSQL tells whether the role may carry out effects at all. An operator, who only simulates, may not.
const sendsSQL = `select coalesce(has_table_privilege(to_regclass('efeito_aplicado'), 'insert'), true)`

// Check plans the statement without running it. It refuses one that is invalid, or that the role would have to run and
// may not.
func (s *Statement) Check(ctx context.Context, pool *pgxpool.Pool) error {
	if s.Step != nil && s.Step.AwaitsReads {
		return nil // It is checked once the plan is stored.
	}
	_, err := s.Writes(ctx, pool)
	if errors.Is(err, errLacksRight) {
		var sends bool
		if failure := pool.QueryRow(ctx, sendsSQL).Scan(&sends); failure != nil || !sends {
			return failure
		}
	}
	return err
}

// Write is one way in which a statement changes a table.
type Write struct {
	Table     string // as SQL names it, with its schema
	Privilege string // insert, update or delete
}

const nameSQL = `select format('%I.%I', $1::text, $2::text)`

// Writes returns what the statement itself changes. What its functions and triggers do, no plan shows.
func (s *Statement) Writes(ctx context.Context, pool *pgxpool.Pool) (writes []Write, err error) {
	sql, err := s.typedSQL(ctx, pool)
	if err != nil {
		return nil, explained(err)
	}
	err = teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		if err := s.refuseTwoMeanings(ctx, tx, sql); err != nil {
			return err
		}
		plan, err := teamsql.Explain(ctx, tx, sql)
		if err != nil {
			return err
		}
		for step := range plan.All() {
			for _, privilege := range s.privilegesOf(step) {
				w := Write{Privilege: privilege}
				row := tx.QueryRow(ctx, nameSQL, pgx.QueryExecModeExec, step.Schema, step.Relation)
				if err := row.Scan(&w.Table); err != nil {
					return err
				}
				writes = append(writes, w)
			}
		}
		return nil
	})
	if teamsql.AboutValues(err) { // it was planned for nulls
		return writes, nil
	}
	return writes, explained(err)
}

func (s *Statement) privilegesOf(step teamsql.Step) []string {
	switch operation := strings.ToLower(step.Operation); {
	case step.Relation == "" || operation == "" || operation == "select":
		return nil
	case step.OnConflict == "UPDATE":
		return []string{"insert", "update"}
	case operation == "merge": // its plan does not list its actions
		var actions []string
		all := teamsql.Lex(s.sql)
		for i, token := range all {
			if token.Is("insert", "update", "delete") && all.At(i-1).Is("then") {
				actions = append(actions, token.Name())
			}
		}
		return actions
	default:
		return []string{operation}
	}
}

// Relations returns the tables, views and sequences that the statement names.
func (s *Statement) Relations(ctx context.Context, pool *pgxpool.Pool) ([]uint32, error) {
	sql, err := s.typedSQL(ctx, pool)
	if err != nil {
		return nil, explained(err)
	}
	named, err := teamsql.Relations(ctx, pool, sql)
	return named, explained(err)
}

var errLacksRight = fmt.Errorf("%w: the role lacks a right", ErrFaulty)

// explained turns the database's refusal of a statement into an [ErrFaulty] with the remedy.
func explained(err error) error {
	if !teamsql.AboutSQL(err) {
		return err
	}
	said := teamsql.Reply(err)
	if hasSeveralCommands := said.Code == pgerrcode.SyntaxError && said.Routine == "exec_parse_message"; hasSeveralCommands {
		return bilingual.Errorf(
			"%s: join them into one, as in: with first as (insert …) update …; or give each a step of its own",
			"%s: junte-os em um só, como em: with primeiro as (insert …) update …; ou dê a cada um o seu passo",
			said.Message).Because(ErrFaulty)
	}
	switch said.Code {
	case pgerrcode.InsufficientPrivilege:
		return message.Refuse(teamsql.LacksRight(err), errLacksRight)
	case pgerrcode.IndeterminateDatatype, pgerrcode.AmbiguousFunction, pgerrcode.DatatypeMismatch:
		return message.Refuse(message.NeedsCast(said.Message), ErrFaulty)
	default:
		return message.Refuse(message.Text(said.Message), ErrFaulty)
	}
}
