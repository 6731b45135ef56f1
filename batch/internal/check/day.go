package check

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

// DayVerdict is the newest verdict of a day.
type DayVerdict struct {
	State replay.VerdictState
	Left  replay.Findings
}

// The handler of a verdict whose simulation was removed is unknown, so such a one counts for every handler.
const ofDaySQL = `
	select verdict.estado as state, verdict.restante as left
	from verificacao verdict
	left join reprocessamento simulation on simulation.id = verdict.execucao_id and verdict.removida_em is null
	where verdict.agenda = any($2) and verdict.dia = $3 and coalesce(simulation.manipulador, $1) = $1
	order by verdict.numero desc limit 1`

// OfDay reads the newest verdict that some schedules have of a handler's day. It fails with no rows if there is none.
func OfDay(ctx context.Context, q db.Querier, handler string, schedules []string, day time.Time) (DayVerdict, error) {
	return db.One[DayVerdict](ctx, q, ofDaySQL, handler, schedules, day)
}

// Accounts reports whether the verdict has so many faults, or has yet to be made. A replaced one has none.
func (v DayVerdict) Accounts(faults int64) bool {
	return v.State == "pendente" || (v.State != replay.VerdictReplaced && v.Left.Count() >= faults)
}
