package config

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/bilingual"
)

// OpenSchedules returns the runner's schedules.
func (c *Config) OpenSchedules(st *store.Store) []timetable.Schedule {
	schedules := make([]timetable.Schedule, len(c.Schedules))
	for i, s := range c.Schedules {
		schedules[i] = timetable.Schedule{Name: s.Name, Spec: s.Spec, Zone: c.zoneOf(s), Deadline: s.Deadline}
		switch s.Task {
		case "sweep":
			schedules[i].Sweeps = true
			schedules[i].Task = st.SweepSchedule(s.Name)
		case "report":
			schedules[i].Reports = true
			schedules[i].Task = st.ReportSchedule(c.targets())
		default:
			schedules[i].Queues, schedules[i].Applies = true, record.Mode(s.Mode) == record.Apply
			schedules[i].Handler, _ = c.handlerOf(s) // Without one, each slot fails and says why.
			schedules[i].ScopeOf = func(slot time.Time) record.Scope { return c.request(s, slot).Scope }
			schedules[i].Watches, schedules[i].Tolerance = c.watches(s), new(s.tolerance())
			schedules[i].Task = st.CheckEach(c.checksOf(s),
				func(slot time.Time) []record.Request { return c.forEach(s, c.request(s, slot)) })
			schedules[i].CheckDay = st.CheckDay(c.checksOf(s), func(day schedule.Day) []record.Request {
				q := c.requestFor(s, day, time.Now())
				if names := c.checked(s); len(names) == 1 {
					q.Handler = names[0]
				}
				return c.forEach(s, q)
			})
		}
	}
	return schedules
}

// handlerOf returns the one handler that a schedule names, or that takes its types.
func (c *Config) handlerOf(s Schedule) (name string, err error) {
	if s.Handler == "" {
		return c.Handlers().For(s.Types)
	}
	h, err := c.Handlers().Get(s.Handler)
	if err != nil {
		return "", err
	}
	return h.Name(), nil
}

func (c *Config) checksOf(s Schedule) timetable.Checks {
	return timetable.Checks{Schedule: s.Name, Tolerance: s.tolerance(), Omits: c.omissions(s, time.Now()), Keep: s.Keep}
}

// forEach returns a schedule's request once for each handler that it checks. Where there are several, their names end
// the ids.
func (c *Config) forEach(s Schedule, q record.Request) (list []record.Request) {
	names := c.checked(s)
	if len(names) < 2 {
		return []record.Request{q}
	}
	for _, name := range names {
		one := q
		one.ID, one.Handler = q.ID+"-"+notInID().ReplaceAllString(name, "_"), name
		list = append(list, one)
	}
	return list
}

var notInID = lazy.Regexp(`[^A-Za-z0-9._:-]`)

// RunDay queues a schedule's replay of one date: a check also if that day was checked before, and an apply only if the
// schedule has left that day undone.
func (c *Config) RunDay(ctx context.Context, st *store.Store, name, date string) (schedule.Outcome, error) {
	i := slices.IndexFunc(c.Schedules, func(s Schedule) bool { return s.Name == c.StoredName("schedule", name) })
	if i < 0 || c.Schedules[i].Task != "queue" {
		return schedule.Outcome{}, bilingual.Errorf("%q is no schedule that queues replays: %w",
			"%q não é um agendamento que põe replays na fila: %w", name, record.ErrUsage)
	}
	s := c.Schedules[i]
	now, err := st.Now(ctx)
	if err != nil {
		return schedule.Outcome{}, err
	}
	noon, err := time.ParseInLocation(time.DateTime, date+" 12:00:00", c.zoneOf(s))
	day := schedule.DayOf(noon, c.zoneOf(s))
	if err != nil || day.Start().After(now) {
		return schedule.Outcome{}, bilingual.Errorf("%q is no date up to today, such as 2026-10-14: %w",
			"%q não é uma data até hoje, como 2026-10-14: %w", date, record.ErrUsage)
	}
	if !s.checks() {
		return st.ApplyDay(ctx, c.checksOf(s), day.String(), c.requestFor(s, day, now))
	}
	return st.CheckAgain(ctx, c.checksOf(s), c.forEach(s, c.requestFor(s, day, now)))
}

func (c *Config) zoneOf(s Schedule) *time.Location {
	if s.Zone == "" {
		return c.Location()
	}
	return location(s.Zone)
}

// Placeholders of a queue schedule's id.
const (
	placeDay  = "{day}"  // the day that is replayed
	placeSlot = "{slot}" // the slot, in UTC
)

// request returns the replay of a slot: one whole local day, some days before the day of the slot.
func (c *Config) request(s Schedule, slot time.Time) record.Request {
	zone := c.zoneOf(s)
	day := schedule.DayOf(slot, zone)
	if spec, err := schedule.Parse(s.Spec); err == nil {
		day = schedule.DayOfSlot(spec, zone, slot)
	}
	return c.requestFor(s, day.Add(-s.DaysAgo), slot)
}

func (c *Config) requestFor(s Schedule, day schedule.Day, slot time.Time) record.Request {
	from, to := day.Window()
	id := strings.NewReplacer(placeDay, day.String(), placeSlot, slot.UTC().Format("20060102T150405Z"))
	return record.Request{
		ID: id.Replace(s.replayID()), Handler: s.Handler, Mode: record.Mode(s.Mode),
		Scope: record.Scope{From: &from, To: &to, Zone: c.zoneOf(s).String(), Types: s.Types},
	}
}

// replayID returns the id pattern of a queue schedule's replays.
func (s Schedule) replayID() string {
	if s.ID == "" {
		return s.Name + "-" + placeDay
	}
	return s.ID
}

// CheckSchedules refuses schedules that could not queue a replay, because they name no handler, or an unknown one.
func (c *Config) CheckSchedules() error {
	var bad problems
	for i, s := range c.Schedules {
		if s.Task != "queue" || len(c.checked(s)) > 0 {
			continue
		}
		_, err := c.handlerOf(s)
		bad.at(fmt.Sprintf("schedule %d (%s): handler", i+1, s.Name), err)
	}
	return errors.Join(bad...)
}

// NextFirings returns the next firing of each schedule.
func (c *Config) NextFirings(now time.Time) []record.NextFiring {
	next := make([]record.NextFiring, 0, len(c.Schedules))
	for _, s := range c.Schedules {
		spec, err := schedule.Parse(s.Spec)
		if err != nil {
			continue
		}
		next = append(next, record.NextFiring{
			Task: s.Name, Spec: s.Spec, Next: schedule.Next(spec, c.zoneOf(s), now), Sweeps: s.Task == "sweep",
		})
	}
	return next
}

func (c *Config) validateSchedule(p *problems, i int, s Schedule) {
	where := fmt.Sprintf("schedule %d (%s)", i+1, s.Name)
	p.say(s.Name == "", "%s: needs a name", "%s: precisa de um nome", where)
	for _, other := range c.Schedules[:i] {
		p.say(other.Name == s.Name,
			"%s: the name is taken by another schedule",
			"%s: o nome já é de outro agendamento",
			where,
		)
	}
	_, err := schedule.Parse(s.Spec)
	p.at(where, err)
	p.zone(where+": zone", s.Zone)
	p.oneOf(where+": task", s.Task, "sweep", "queue", "report")
	p.say(s.Task == "report" && len(c.targets()) == 0,
		"%s: task = \"report\", and no report is sent: set report.folder, mail.host or webhook.url",
		"%s: task = \"report\", e nenhum relatório é enviado: defina report.folder, mail.host ou webhook.url",
		where,
	)
	p.oneOf(where+": mode", s.Mode, string(record.Simulate), string(record.Apply))
	p.value(s.DaysAgo < 0, where+": days_ago", s.DaysAgo, "not negative", "não pode ser negativo")
	s.validateCheck(p, where)
}

// checkReplayID reports an id that two slots would share: the second slot could not queue its replay.
func (c *Config) checkReplayID(p *problems, i int, s Schedule) {
	id, where := s.replayID(), fmt.Sprintf("schedule %d (%s)", i+1, s.Name)
	for j, other := range c.Schedules[:i] {
		p.say(other.Task == "queue" && other.replayID() == id,
			"%s: id = %q is the id of schedule %d (%s) too: only one of them would queue a replay",
			"%s: id = %q é também o id do agendamento %d (%s): só uma delas poria um replay na fila",
			where, id, j+1,
			other.Name,
		)
	}
	if strings.Contains(id, placeSlot) {
		return
	}
	if !strings.Contains(id, placeDay) {
		p.say(true,
			"%s: id = %q is the same at every slot: only the first would queue a replay. "+
				"Put %s (the day that is replayed) or %s in it",
			"%s: id = %q é o mesmo em todos os disparos: só o primeiro poria um replay na fila. Inclua nele %s (o dia reprocessado) ou %s",
			where, id, placeDay, placeSlot,
		)
		return
	}
	if spec, err := schedule.Parse(s.Spec); err == nil {
		p.say(!schedule.OnceADay(spec),
			"%s: spec = %q can have several slots a day and id = %q names one replay a day: "+
				"only the first slot would queue it. Put %s in the id",
			"%s: spec = %q pode disparar várias vezes por dia, e id = %q dá nome a um replay por dia: só o primeiro disparo o poria na fila. Inclua %s no id",
			where, s.Spec, id, placeSlot,
		)
	}
}
