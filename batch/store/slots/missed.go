package slots

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/timetable"
)

// lastSlotSQL finds the newest slot of a task ($1) that is due at an instant ($2), and the newest one after it.
const lastSlotSQL = `
	select (select max(previsto_para) from agenda_disparo where tarefa = $1 and previsto_para <= $2),
		(select max(previsto_para) from agenda_disparo where tarefa = $1 and previsto_para > $2)`

// LastSlot returns the newest recorded slot that is due, or nil if there is none. ahead is the newest recorded slot
// that is not due yet, which was written while the database's clock was ahead. Such a slot is ignored until its time.
func LastSlot(ctx context.Context, db db.Querier, task string, now time.Time) (last, ahead *time.Time, err error) {
	if err := db.QueryRow(ctx, lastSlotSQL, task, now).Scan(&last, &ahead); err != nil {
		return nil, nil, fmt.Errorf("slots of %s: %w", task, err)
	}
	return last, ahead, nil
}

const (
	missSlotsSQL = `
	insert into agenda_disparo
		(tarefa, previsto_para, executor, estado, detalhe, detalhe_msg, terminado_em, dia, janela, manipulador, tipos)
	select @task, slot, @host, 'perdido', @text::text, @coded::jsonb, clock_timestamp(), day, period, handler, types
	from ` + owedSlotsSQL + `
	on conflict (tarefa, previsto_para) do nothing`

	// Slots that were marked missed at a time still in the future were not due then. Slots older than an hour are not
	// caught up.
	unmissSlotsSQL = `
	delete from agenda_disparo
	where tarefa = $1 and previsto_para > $2::timestamptz - interval '1 hour' and estado = 'perdido' and reivindicado_em > $2`
)

// Execer is a pool or a transaction.
type Execer interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}

// missedAtOnce is the number of missed slots per statement: months of slots must not be in memory at once.
const missedAtOnce = 1000

// NewestDue marks all due slots but the newest as missed, each with a row, and returns the newest (zero if none is due)
// and the number of missed ones.
func NewestDue(
	ctx context.Context, db Execer, entry timetable.Schedule, due iter.Seq[time.Time], host string,
) (newest time.Time, missed int64, err error) {
	var page []time.Time
	write := func() error {
		n, err := MissSlots(ctx, db, entry, page, host)
		page = page[:0]
		missed = missed + n
		return err
	}
	for slot := range due {
		if !newest.IsZero() {
			page = append(page, newest)
		}
		newest = slot
		if len(page) == missedAtOnce {
			if err := write(); err != nil {
				return newest, missed, err
			}
		}
	}
	return newest, missed, write()
}

// MissSlots marks slots that no host claimed as missed, and returns their number.
func MissSlots(ctx context.Context, q Execer, entry timetable.Schedule, slots []time.Time, host string) (int64, error) {
	if len(slots) == 0 {
		return 0, nil
	}
	text, coded := message.Missed().Columns()
	tag, err := q.Exec(ctx, missSlotsSQL, pgx.StrictNamedArgs{
		"task": entry.Name, "slots": db.JSON(owedSlots(entry, slots...)), "host": host, "text": text, "coded": coded,
	})
	if err != nil {
		return 0, fmt.Errorf("missed slots of %s: %w", entry.Name, err)
	}
	return tag.RowsAffected(), nil
}

// UnmissSlots deletes the marks of slots that were marked missed while the database's clock was ahead.
func UnmissSlots(ctx context.Context, db Execer, s timetable.Schedule, now time.Time) error {
	if _, err := db.Exec(ctx, unmissSlotsSQL, s.Name, now); err != nil {
		return fmt.Errorf("slots of %s in the future: %w", s.Name, err)
	}
	return nil
}
