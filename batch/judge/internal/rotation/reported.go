package rotation

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

const reportingVerdictsSQL = `
	select verdict.estado as state, verdict.restante as remaining, simulation.manipulador as handler,
		simulation.id as simulation
	from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
	where verdict.estado in ('aberta', 'reconhecida') and verdict.agenda = @schedule and verdict.removida_em is null
		and simulation.manipulador = @handler
	order by verdict.dia desc limit 20`

// HasReported reports whether an open or acknowledged check of the rotation has some wrong rows as they are now, so
// that their day needs no check for them. The rows are named by the positions of their events.
func HasReported(ctx context.Context, q db.Querier, reader *query.Reader, handler, schedule string, rows []int64,
) (bool, error) {
	verdicts, err := db.Collect(ctx, q, pgx.RowToStructByName[check.DayVerdict], reportingVerdictsSQL,
		pgx.StrictNamedArgs{"handler": handler, "schedule": schedule + record.RotationSuffix})
	for _, verdict := range verdicts {
		if hasAll, err := verdict.Accounts(ctx, q, reader, int64(len(rows)), rows); err != nil || hasAll {
			return hasAll, err
		}
	}
	return false, err
}
