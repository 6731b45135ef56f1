package statement

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// Literals returns the statement's quoted texts, in which an at sign begins no parameter.
func (s *Statement) Literals() (literals []string) {
	for _, token := range s.tokens {
		if token.Kind == teamsql.String {
			literals = append(literals, token.Text)
		}
	}
	return literals
}

// JSONText returns the name of a JSON parameter for which an effect has a text that holds an object or a list, or "".
// The statement would store that as one string, where psql would parse it.
func (s *Statement) JSONText(ctx context.Context, pool *pgxpool.Pool, a ledger.Attempt) (string, error) {
	for at, p := range s.parameters {
		value, _ := s.valueOf(p, a) // A value that is lacking is no text.
		if strings.IndexAny(strings.TrimSpace(value.Str), "{[") != 0 || !gjson.Valid(value.Str) {
			continue
		}
		isJSON, err := s.jsonParameters(ctx, pool)
		if err != nil || isJSON[at] {
			return "@" + p.name, err
		}
	}
	return "", nil
}

func (s *Statement) jsonParameters(ctx context.Context, pool *pgxpool.Pool) ([]bool, error) {
	if known := s.takesJSON.Load(); known != nil {
		return *known, nil
	}
	sql, err := s.typedSQL(ctx, pool)
	if err != nil {
		return nil, err
	}
	isJSON := make([]bool, len(s.parameters))
	err = teamsql.Rehearse(ctx, pool, func(session *teamsql.Session, tx pgx.Tx) error {
		described, err := teamsql.Describe(ctx, tx, sql)
		binder := teamsql.Binder{Session: session, Conn: tx.Conn().PgConn()}
		for at := 0; err == nil && at < len(described.ParamOIDs); at++ {
			isJSON[at], err = binder.IsJSON(ctx, described.ParamOIDs[at])
		}
		return err
	})
	if err == nil {
		s.takesJSON.Store(&isJSON)
	}
	return isJSON, err
}
