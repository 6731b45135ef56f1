package doctor

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema"
)

// jobQueue warns if another program keeps its jobs in Reprise's queue.
func (d *doctor) jobQueue(ctx context.Context, pool *pgxpool.Pool) {
	label := text.Text{"job queue", "fila"}
	warning, err := schema.CheckQueue(ctx, pool)
	if err != nil {
		d.fail(label, err)
	} else if warning != nil {
		d.warn(label, warning)
	}
}
