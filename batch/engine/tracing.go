package engine

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/trace"
)

const replayOriginSQL = `
	select replay.criado_em as created, coalesce(replay.agenda, '') as schedule, coalesce((
		select max(slot.previsto_para) from agenda_disparo slot
		-- The replay belongs to the schedule's last slot at or before the time when the replay was queued.
		where slot.tarefa = replay.agenda and slot.previsto_para <= replay.criado_em), replay.criado_em) as slot
	from reprocessamento replay where replay.id = @execution`

// tracePlanned emits the trace spans of a planned replay and of its slot. A failure is only logged.
func (e *Engine) tracePlanned(ctx context.Context, execution string) {
	if !trace.On() {
		return
	}
	type replayOrigin struct {
		Created, Slot time.Time
		Schedule      string
	}
	origin, err := db.One[replayOrigin](ctx, e.pool, replayOriginSQL, pgx.StrictNamedArgs{"execution": execution})
	if err != nil {
		e.log.Warn("trace the plan", "replay", execution, "error", err)
		return
	}
	trace.Replay{ID: execution, Created: origin.Created}.Planned(ctx, origin.Schedule, origin.Slot)
}

// spanStatus says only whether there was an error, because an error's text may quote the team's data.
func spanStatus(err error) string {
	if err != nil {
		return "failed"
	}
	return ""
}
