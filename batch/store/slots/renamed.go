package slots

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// tasksSQL lists the schedules that have slots, with one index look-up for each.
const tasksSQL = `
	with recursive task as (
		select min(tarefa) as nome from agenda_disparo
		union all
		select (select min(tarefa) from agenda_disparo where tarefa > task.nome) from task where nome is not null)
	select nome from task where nome is not null`

// FormerSchedules names the schedules that may be former names of one without slots.
func (s Scheduler) FormerSchedules(ctx context.Context, task string) (list []message.Message, err error) {
	if s.Meanings == nil {
		return nil, nil
	}
	names, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], tasksSQL)
	if err != nil {
		return nil, fmt.Errorf("earlier schedules: %w", err)
	}
	for _, name := range names {
		if s.Meanings[record.OfSchedule(name)] == nil {
			list = append(list, message.ScheduleGone(task, name))
		}
	}
	return list, nil
}
