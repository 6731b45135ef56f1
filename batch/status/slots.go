package status

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/store/slots"
)

// A successful sweep makes up for all earlier missed or failed ones. A slot at a fraction of a second was run by hand.
// Slots that owe an apply are left to [reader.undoneDays]. $1: since; $2: the schedules that sweep.
const slotsSQL = `
	select tarefa as task, count(*) filter (where estado = 'perdido') as missed,
		count(*) filter (where estado = 'falhou') as failed, min(previsto_para) as oldest, max(previsto_para) as newest,
		coalesce(max(previsto_para) filter (where estado = 'perdido'), 'epoch') as last_missed,
		coalesce(max(a_mao), 'epoch') as by_hand,
		coalesce((array_agg(detalhe order by previsto_para desc) filter (where estado = 'falhou'))[1], '') as why,
		(array_agg(detalhe_msg order by previsto_para desc) filter (where estado = 'falhou'))[1] as code
	from (
		select tarefa, previsto_para, estado, detalhe, detalhe_msg, dia,
			max(previsto_para) filter (where estado = 'concluido') over (partition by tarefa) as sucesso,
			max(previsto_para) filter (where estado = 'concluido' and previsto_para <> date_trunc('second', previsto_para))
				over (partition by tarefa) as a_mao
		from agenda_disparo where previsto_para >= $1 or estado in ('perdido', 'falhou') and terminado_em >= $1) a
	where estado in ('perdido', 'falhou') and dia is null
		and not (tarefa = any($2) and previsto_para < coalesce(sucesso, '-infinity'))
	group by tarefa order by tarefa`

// A slot that queued a replay has the replay's state. $1: since; $2: the schedules that sweep; $3: now.
const latestSQL = `
	select name, at, coalesce(r.estado, a.estado) as state, (
			select janela_de from reprocessamento
			where agenda = a.name and modo = 'simular'
				and criado_em between a.reivindicado_em - interval '1 second' and a.terminado_em
			order by criado_em desc limit 1) as checked_day
	from (
		select distinct on (tarefa) tarefa as name, previsto_para as at, estado, reivindicado_em, terminado_em,
			coalesce(detalhe_msg #>> '{args,replay}', detalhe_msg #>> '{args,o,args,replay}') as replay
		from agenda_disparo where previsto_para between $1 and $3 and not tarefa = any($2)
		order by tarefa, previsto_para desc) a
	left join reprocessamento r on r.id = a.replay
	order by at desc, name`

// makesUp reports whether running a schedule at an instant makes up for an earlier slot. The day that a replay covers
// is counted from the day of its slot, so both have to be on the same day.
func (r *reader) makesUp(task string, at, slot time.Time) bool {
	for _, n := range r.Next {
		if n.Task == task {
			zone := n.Next.Location()
			return n.Sweeps || slot.In(zone).Format(time.DateOnly) == at.In(zone).Format(time.DateOnly)
		}
	}
	return false
}

// slots finds the schedules with missed or failed slots since the given time.
func (r *reader) slots(ctx context.Context) error {
	sweeps := []string{}
	for _, n := range r.Next {
		if n.Sweeps {
			sweeps = append(sweeps, n.Task)
		}
	}
	if err := r.readFired(ctx, sweeps); err != nil {
		return fmt.Errorf("latest slots: %w", err)
	}
	type task struct {
		Task           string
		Missed, Failed int64
		Oldest         time.Time
		Newest         time.Time
		LastMissed     time.Time
		ByHand         time.Time // the last successful run by hand
		Why            string
		Code           []byte
	}
	tasks, err := db.Collect(ctx, r.from, pgx.RowToStructByName[task], slotsSQL, r.Since, sweeps)
	if err != nil {
		return fmt.Errorf("slots: %w", err)
	}
	for _, t := range tasks {
		if t.ByHand.After(t.Newest) && r.makesUp(t.Task, t.ByHand, t.Oldest) {
			continue
		}
		f := Finding{Kind: Slots, Subject: t.Task, Since: &t.Oldest, Command: "reprise schedule list"}
		if t.Missed > 0 {
			f.Count, f.What = t.Missed, message.SlotsMissed(t.Task, t.Missed, t.LastMissed)
			if r.makesUp(t.Task, r.At, t.LastMissed) {
				f.Command = "reprise schedule run " + shellword.Quote(t.Task)
			}
			r.need(f)
			f.Command = "reprise schedule list"
		}
		if t.Failed > 0 {
			f.Count, f.What = t.Failed, message.SlotsFailed(t.Task, t.Failed, message.Read(t.Why, t.Code))
			r.need(f)
		}
	}
	if err := r.undoneDays(ctx); err != nil {
		return err
	}
	return r.unfired(ctx)
}

// unfired finds the schedules that runners pass by, for instance because they read another configuration. No row tells
// of their slots.
func (r *reader) unfired(ctx context.Context) error {
	var started *time.Time // of the oldest daemon
	var by time.Time       // runners have had their chance at the slots before this
	for _, h := range r.Hosts {
		if h.Role == roleRun && started == nil && r.At.Sub(h.StartedAt) > time.Minute {
			started, by = &h.StartedAt, r.At.Add(-time.Hour)
		}
	}
	if r.Passes != nil && !r.served(rolePass) {
		by = r.Passes.Last
	}
	for _, n := range r.Next {
		spec, err := schedule.Parse(n.Spec)
		if err != nil || by.IsZero() {
			continue
		}
		last, _, err := slots.LastSlot(ctx, r.from, n.Task, r.At)
		if err != nil {
			return err
		}
		if last = cmp.Or(last, started); last == nil {
			continue
		}
		if due := schedule.Next(spec, n.Next.Location(), *last); due.Before(by) {
			r.need(Finding{
				Kind: Slots, Subject: n.Task, What: message.NotFired(n.Task, due), Since: &due,
				Command: "reprise schedule list",
			})
		}
	}
	return nil
}
