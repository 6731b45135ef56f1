package recovery

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store/slots"
)

// LostApply is the scope of an apply that a schedule may have queued in the time that a restore has lost.
type LostApply struct {
	Schedule string
	Scope    record.Scope
}

// lastScheduledSQL returns the newest apply of each schedule that this host lacks, and that has queued one in the five
// weeks before the backup. Later slots cover the same day again, or later days.
const lastScheduledSQL = `
	select distinct on (agenda) agenda as schedule, tipos as types, janela_de as since
	from reprocessamento
	where modo = 'aplicar' and simulacao_id is null and agenda is not null and agenda <> all(@configured::text[])
		and janela_de is not null and criado_em > @backup::timestamptz - interval '35 days'
	order by agenda, criado_em desc`

// LostApplies returns the applies that schedules may have queued since a backup, for [Recovery.Replayed]. For the
// given schedules these are their slots since, also of checks, which a person may have approved. For any other that
// the database knows, it is all events from the day of its last apply on.
func (s Recoverer) LostApplies(ctx context.Context, schedules []timetable.Schedule, backup time.Time) (
	lost []LostApply, err error,
) {
	now, err := s.Now(ctx)
	if err != nil {
		return nil, err
	}
	configured := []string{}
	for _, one := range schedules {
		configured = append(configured, one.Name)
		if one.ScopeOf != nil {
			ofSlots, err := s.lostSlots(ctx, one, backup, now)
			if err != nil {
				return nil, err
			}
			lost = append(lost, ofSlots...)
		}
	}
	type scheduledApply struct {
		Schedule string
		Types    []string
		Since    time.Time
	}
	others, err := db.Collect(ctx, s.Pool, pgx.RowToStructByName[scheduledApply], lastScheduledSQL,
		pgx.StrictNamedArgs{"configured": configured, "backup": backup})
	if err != nil {
		return nil, fmt.Errorf("applies of schedules: %w", err)
	}
	for _, other := range others {
		lost = append(lost, LostApply{other.Schedule, record.Scope{From: &other.Since, To: &now, Types: other.Types}})
	}
	return lost, nil
}

// lostSlots returns the applies of the slots that were still to be fired at the backup, each window once.
func (s Recoverer) lostSlots(ctx context.Context, one timetable.Schedule, backup, now time.Time) (
	lost []LostApply, err error,
) {
	spec, err := schedule.Parse(one.Spec)
	if err != nil {
		return nil, err
	}
	last, _, err := slots.LastSlot(ctx, s.Pool, one.Name, backup)
	if err != nil {
		return nil, err
	}
	// Under cron a slot may wait for a pass that comes once a day.
	since := backup.Add(-cmp.Or(one.Deadline, time.Hour) - 24*time.Hour)
	if last != nil && last.After(since) {
		since = *last
	}
	for slot := range schedule.Due(spec, one.Zone, since, now) {
		scope := one.ScopeOf(slot)
		if !slices.ContainsFunc(lost, func(known LostApply) bool { return known.Scope.From.Equal(*scope.From) }) {
			lost = append(lost, LostApply{one.Name, scope})
		}
	}
	return lost, nil
}
