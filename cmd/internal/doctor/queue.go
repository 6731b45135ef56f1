package doctor

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// jobQueue warns if another program keeps its jobs in Reprise's queue.
func (d *doctor) jobQueue(ctx context.Context, pool *pgxpool.Pool) {
	label := bilingual.Text{"job queue", "fila"}
	warning, err := schema.CheckQueue(ctx, pool)
	if err != nil {
		d.fail(label, err)
	} else if warning != nil {
		d.warn(label, warning)
	}
}
