package check

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

const earlierDaysSQL = `
	select distinct on (other.dia) jsonb_build_object(@any_type::text, coalesce(other.eventos, 0)) as events,
		-- The distance is rounded, because a day with a clock change does not have 24 hours.
		round(extract(epoch from verdict.dia - other.dia) / 86400)::int as ago
	from verificacao verdict
	join verificacao other on other.agenda = verdict.agenda
		and other.dia < verdict.dia and other.dia > verdict.dia - interval '36 days'
		-- A day without events is used only if its verdict is clean or acknowledged. Otherwise a long outage would make
		-- empty days look normal.
		and (other.eventos > 0 or (other.estado in ('em-ordem', 'reconhecida') and not other.restante ? 'Unfinished'))
	where verdict.execucao_id = @check and verdict.removida_em is null
	order by other.dia desc, other.numero desc`

// readUsualEvents returns how many events comparable days of the same schedule had, or 0 if that is unknown.
func readUsualEvents(ctx context.Context, tx pgx.Tx, id string) (int64, error) {
	const anyType = "*"
	days, err := db.Collect(ctx, tx, pgx.RowToStructByNameLax[typesOfDay], earlierDaysSQL,
		pgx.StrictNamedArgs{"check": id, "any_type": anyType})
	return usualEvents(days, anyType), err
}

// usualEvents returns how many events of a type to expect. It takes the median of the earlier days with the same
// weekday, because a shop may close on Sundays, for example. If no day has that weekday, it falls back to the median of
// all given days. The fallback needs at least three days, and gives 0 otherwise.
func usualEvents(days []typesOfDay, name string) int64 {
	var sameWeekday, all []int64
	for _, day := range days {
		all = append(all, day.Events[name])
		if day.Ago%7 == 0 {
			sameWeekday = append(sameWeekday, day.Events[name])
		}
	}
	if len(sameWeekday) > 0 {
		all = sameWeekday
	} else if len(all) < 3 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}
