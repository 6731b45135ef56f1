package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
)

const stopLogSQL = `
	select id, chave as key, decisao as verdict, revisor as reviewer, origem as origin, nota as note, criado_em as at,
		hash_anterior as prev_hash, hash
	from efeito_revisao where decisao in ('parar', 'suspender-parada', 'esquecer') order by id desc limit $1`

// StopLog lists the records of emergency stops, of their ends and of forgotten live consumers, newest first.
func (s *Reader) StopLog(ctx context.Context, limit int) ([]ledger.DecisionRecord, error) {
	list, err := db.Collect(ctx, s.pool, pgx.RowToStructByNameLax[ledger.DecisionRecord], stopLogSQL, limit)
	if err != nil {
		return nil, fmt.Errorf("records of stops: %w", err)
	}
	return list, nil
}
