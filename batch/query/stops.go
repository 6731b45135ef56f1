package query

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// Stop is an emergency stop that is in force.
type Stop struct {
	Kind     string // "": all kinds
	By, Note string
	Since    time.Time
}

const stopsSQL = `select tipo_efeito as kind, por as by, nota as note, desde as since from efeito_parada order by 1`

// ReadStops lists the emergency stops, that of all kinds first.
func ReadStops(ctx context.Context, q db.Querier) ([]Stop, error) {
	stops, err := db.Collect(ctx, q, pgx.RowToStructByName[Stop], stopsSQL)
	if err != nil {
		return nil, fmt.Errorf("emergency stops: %w", err)
	}
	return stops, nil
}

// Stops is [ReadStops] on the reader's database.
func (s *Reader) Stops(ctx context.Context) ([]Stop, error) { return ReadStops(ctx, s.pool) }
