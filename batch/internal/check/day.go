package check

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

// DayVerdict is the newest verdict of a day.
type DayVerdict struct {
	State     replay.VerdictState
	Remaining replay.Findings
}

const ofDaySQL = `
	select verdict.estado as state, verdict.restante as remaining
	from verificacao verdict
	left join reprocessamento simulation on simulation.id = verdict.execucao_id and verdict.removida_em is null
	where verdict.agenda = any(@schedules) and verdict.dia = @day
		-- If the simulation was removed, the verdict's handler is unknown. Such a verdict matches every handler.
		and coalesce(simulation.manipulador, @handler) = @handler
	order by verdict.numero desc limit 1`

// OfDay reads the newest verdict for a handler and a day, among the given schedules. It returns pgx.ErrNoRows if there
// is none.
func OfDay(ctx context.Context, q db.Querier, handler string, schedules []string, day time.Time) (DayVerdict, error) {
	return db.One[DayVerdict](ctx, q, ofDaySQL, pgx.StrictNamedArgs{"handler": handler, "schedules": schedules, "day": day})
}

// Accounts reports whether the verdict already accounts for the given number of faults, so that the day needs no new
// check. That is true if the verdict lists at least that many faults and has not been replaced. It is also true if the
// verdict is pending, because the unfinished check will find the faults.
func (v DayVerdict) Accounts(faults int64) bool {
	return v.State == "pendente" || (v.State != replay.VerdictReplaced && v.Remaining.Count() >= faults)
}
