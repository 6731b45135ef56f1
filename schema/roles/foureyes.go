package roles

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Rule says whether an action needs two people. Only the owner of the tables can set it, and the change is recorded in
// the chain of decisions.
type Rule struct {
	Action string    `json:"action"` // as stored
	SetBy  string    `json:"set_by"`
	SetAt  time.Time `json:"set_at"`
}

// Actions maps the command line's names to the actions that may need two people.
var Actions = map[string]string{"apply": "aplicar", "resend": "reenviar", "force": "forcar", "repair": "reparar"}

// Rules returns the current rules.
func Rules(ctx context.Context, pool *pgxpool.Pool) ([]Rule, error) {
	rows, err := pool.Query(ctx, `select acao, definida_por, definida_em from quatro_olhos order by acao`)
	if err != nil {
		return nil, fmt.Errorf("read the rules: %w", err)
	}
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[Rule])
	if err != nil {
		return nil, fmt.Errorf("read the rules: %w", err)
	}
	return list, nil
}

// SetRule sets or removes a rule. origin is the caller's host, for the record.
func SetRule(ctx context.Context, pool *pgxpool.Pool, action string, on bool, origin string) error {
	change := `insert into quatro_olhos (acao) select $1 where not exists (select from quatro_olhos where acao = $1)`
	if !on {
		change = `delete from quatro_olhos where acao = $1`
	}
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `select set_config('reprise.origem', $1, true)`, origin); err != nil {
			return fmt.Errorf("set the rule: %w", err)
		}
		if _, err := tx.Exec(ctx, change, action); err != nil {
			return fmt.Errorf("set the rule: %w", err)
		}
		return nil
	})
}
