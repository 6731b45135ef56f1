package query

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/internal/incident"
	"reprise.dev/reprise/batch/record"
)

// Night is what a schedule's checks of one day have come to, for all its handlers.
type Night struct {
	Schedule string
	// Day is the start of the checked window.
	Day        time.Time
	Conclusion record.Conclusion
}

// nightsSQL steps from schedule to schedule in the index, so its cost depends only on the days that are asked for. A
// verdict outlasts its simulation, whose id may then be taken again.
const nightsSQL = schedulesSQL + `
	select agenda as schedule, dia as day,
		coalesce(array_agg(execucao_id) filter (where removida_em is null), '{}') as checks,
		coalesce(jsonb_agg(` + objectOfVerdictSQL + ` order by numero desc)
			filter (where removida_em is not null and julgada_em is not null), '[]') as removed,
		array(select id from reprocessamento
			where simulacao_id = any(array_agg(execucao_id) filter (where removida_em is null))) as applies
	from schedules cross join lateral (
		select * from verificacao where agenda = schedules.name and dia between @first_day and @last_day offset 0
	) verdict
	where right(schedules.name, length(@rotation::text)) <> @rotation
	group by agenda, dia, regexp_replace(execucao_id` + withoutNumberSQL + `
	order by agenda, dia`

const objectOfVerdictSQL = `(select` + verdictObject + `from (select verdict.*) v)`

// ReadNights returns the checked days that begin in a closed range of time, sorted by schedule and day. It leaves out
// the checks of the rotation, which belong to no day.
func ReadNights(ctx context.Context, q db.Querier, firstDay, lastDay time.Time) (nights []Night, err error) {
	type nightOfHandler struct {
		Schedule        string
		Day             time.Time
		Checks, Applies []string
		Removed         []record.Verdict
	}
	all, err := db.Collect(ctx, q, pgx.RowToStructByName[nightOfHandler], nightsSQL,
		pgx.StrictNamedArgs{"first_day": firstDay, "last_day": lastDay, "rotation": record.RotationSuffix})
	if err != nil {
		return nil, fmt.Errorf("nights: %w", err)
	}
	if len(all) == 0 {
		return nil, nil
	}
	var ids []string
	for _, one := range all {
		ids = append(append(ids, one.Checks...), one.Applies...)
	}
	byID, err := readByID(ctx, q, ids)
	if err != nil {
		return nil, err
	}
	incidents, err := readIncidentsOfDays(ctx, q, firstDay)
	if err != nil {
		return nil, err
	}
	for _, one := range all {
		var members []record.Replay
		for _, id := range slices.Concat(one.Checks, one.Applies) {
			members = append(members, byID[id])
		}
		for _, verdict := range one.Removed {
			members = append(members, record.Replay{CreatedAt: verdict.JudgedAt, Verdict: &verdict})
		}
		slices.SortStableFunc(members, func(a, b record.Replay) int { return b.CreatedAt.Compare(a.CreatedAt) })
		last := len(nights) - 1
		if last < 0 || nights[last].Schedule != one.Schedule || !nights[last].Day.Equal(one.Day) {
			nights = append(nights, Night{Schedule: one.Schedule, Day: one.Day})
			last++
		}
		nights[last].Conclusion = nights[last].Conclusion.Join(incidents.conclude(one.Day, members))
	}
	return nights, nil
}

// incidentsOfDays has the incidents that may have a say about some days, each beside its fault.
type incidentsOfDays struct {
	faults    []incident.Fault
	incidents []record.Incident
}

func readIncidentsOfDays(ctx context.Context, q db.Querier, firstDay time.Time) (found incidentsOfDays, err error) {
	found.faults, err = readFaults(ctx, q, recentFindings)
	if err != nil {
		return found, err
	}
	found.faults = slices.DeleteFunc(found.faults, func(fault incident.Fault) bool {
		return fault.EndedAt() != nil && fault.EndedAt().Before(firstDay)
	})
	found.incidents, err = readIncidentsOf(ctx, q, found.faults, false)
	return found, err
}

// conclude lets the incident of a day say how it has ended, where the day's own checks do not know. A check agrees with
// a bug that the handler has too, so the fix's comparison may be the first to find the faults of a day.
func (d incidentsOfDays) conclude(day time.Time, members []record.Replay) record.Conclusion {
	night := conclusionOfNight(members)
	knowsItsEnd := night.IsWorseThan(record.Conclusion{Kind: record.ConclusionRepaired}) &&
		night.Kind != record.ConclusionReplaced
	if knowsItsEnd {
		return night
	}
	for i, one := range d.incidents {
		isOwn := slices.ContainsFunc(members, func(r record.Replay) bool { return one.Has(r.ID) })
		// Until a person approves a repair, the new code may be the wrong one.
		wasApproved := slices.ContainsFunc(one.Steps, func(step record.IncidentStep) bool {
			return step.Stage == record.StageApproved
		})
		isOfHandler := slices.ContainsFunc(members, func(r record.Replay) bool { return r.Handler == one.Handler })
		var byDeploys int64
		if wasApproved && isOfHandler {
			byDeploys = d.faults[i].FoundByDeploys(day)
		}
		if !isOwn && byDeploys == 0 {
			continue
		}
		night.Kind = one.Conclusion.Kind
		night.Found = max(night.Found, byDeploys)
		if night.Kind == record.ConclusionOpen {
			night.Faults = night.Found
		}
	}
	return night
}
