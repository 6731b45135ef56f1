package check

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// DayVerdict is the newest verdict of a day.
type DayVerdict struct {
	State     record.VerdictState
	Remaining record.Findings
	Handler   string
	// Simulation is the id of the check's simulation. It is empty if the simulation was removed.
	Simulation string
}

// IsPending reports whether the check has yet to be judged.
func (v DayVerdict) IsPending() bool { return v.State == "pendente" }

const ofDaySQL = `
	select verdict.estado as state, verdict.restante as remaining, @handler::text as handler,
		coalesce(simulation.id, '') as simulation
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

// countReportedRowsSQL counts how many of the given rows a simulation has reported with the values that they have now.
// The template's value is the handler's state table.
var countReportedRowsSQL = state.ParseSQL(`
	select count(*) from unnest(@positions::bigint[]) given(posicao)
	cross join lateral (select * from evento_arquivado where posicao = given.posicao limit 1) event
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = @check and pedido_id = event.pedido_id limit 1) diff
	left join lateral (
		select * from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored on true
	-- The row differed during the simulation.
	where (diff.antes, diff.antes_estado, diff.antes_versao)
			is distinct from (diff.depois, diff.depois_estado, diff.depois_versao)
		-- Nobody has written or deleted it since, or later events of a fold have carried its fault forward.
		and ({{if .Folds}}
			(diff.antes_versao = diff.depois_versao and stored.{{.Version}} > diff.depois_versao) or{{end}}
			(stored.{{.Version}} is not distinct from diff.antes_versao and (diff.antes_versao is null or
			{{- if .Integer}} {{.Stored "stored"}} is not distinct from diff.antes
			{{- else}} {{.ImageStored "stored"}} = diff.antes_estado{{end}})))`, nil)

// Accounts reports whether the verdict already accounts for some faults, so that the day needs no new check. The caller
// gives the number of those faults, and names the state rows among them by the positions of their events.
//
// A pending verdict accounts for everything, because its check will find the faults. Any other verdict must have at
// least as many faults, and must have reported each of the rows as it is now.
func (v DayVerdict) Accounts(ctx context.Context, q db.Querier, reader *query.Reader, faults int64,
	rows []int64,
) (bool, error) {
	switch {
	case v.IsPending():
		return true, nil
	case v.State == record.VerdictReplaced || v.Remaining.Count() < faults:
		return false, nil
	case len(rows) == 0:
		return true, nil
	}
	handler, err := reader.Handlers().Get(v.Handler)
	if err != nil {
		return false, err
	}
	table, err := reader.Table(ctx, handler)
	if err != nil || table == nil {
		return false, err
	}
	var reported int
	err = q.QueryRow(ctx, countReportedRowsSQL(table), pgx.NamedArgs{"check": v.Simulation, "positions": rows}).Scan(&reported)
	return reported == len(rows), err
}
