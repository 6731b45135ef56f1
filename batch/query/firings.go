package query

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

const firingsSQL = `
	select tarefa as task, previsto_para as slot, estado as state, executor as host, reivindicado_em as claimed_at,
		terminado_em as finished_at, coalesce(detalhe, '') as text, detalhe_msg as code
	from agenda_disparo where previsto_para <= $1 and (previsto_para < $1 or tarefa > $2)
	order by previsto_para desc, tarefa limit $3`

type firingRow struct {
	record.Firing
	Text string
	Code []byte
}

// Firings lists slots, newest first, after the given one (nil: from the newest).
func (s *Reader) Firings(ctx context.Context, limit int, after *record.Firing) ([]record.Firing, error) {
	if after == nil {
		after = &record.Firing{Slot: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
	}
	rows, err := s.pool.Query(ctx, firingsSQL, after.Slot, after.Task, limit)
	if err != nil {
		return nil, fmt.Errorf("firings: %w", err)
	}
	firings, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (record.Firing, error) {
		w, err := pgx.RowToStructByNameLax[firingRow](row)
		w.Detail = message.Read(w.Text, w.Code)
		return w.Firing, err
	})
	if err != nil {
		return nil, fmt.Errorf("firings: %w", err)
	}
	return firings, nil
}
