// Package schedule is the screen of schedules: next firings, processes and past slots.
package schedule

import (
	"context"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// Source provides the data of the screen.
type Source interface {
	// Firings lists slots, newest first (ties by task), after the given one (nil: from the newest).
	Firings(ctx context.Context, limit int, after *record.Firing) ([]record.Firing, error)
	FiringCount(ctx context.Context) (query.Count, error)
	// Verdicts returns the newest verdicts of each schedule, sorted by schedule and day.
	Verdicts(ctx context.Context, newest int) ([]record.Verdict, error)
	action.Scheduler
	Hosts(ctx context.Context) ([]record.Host, error)
}

const page = 60

// Model is the screen.
type Model struct {
	env    *screen.Env
	source Source
	list   *paged.List[record.Firing]
	total  *feed.Feed[query.Count]
	table  table.Table
	hosts  *feed.Feed[[]record.Host]
	next   *feed.Feed[[]record.NextFiring]
	filter string

	verdicts *feed.Feed[[]record.Verdict]
	night    *feed.Feed[status.Status] // may be nil
}

// New makes the screen.
func New(env *screen.Env, source Source) *Model {
	m := &Model{env: env, source: source, verdicts: verdictsOf(env.Ctx, source)}
	m.list = paged.New(env.Ctx, page, func(ctx context.Context, after *record.Firing, _ bool,
		limit int,
	) ([]record.Firing, error) {
		return source.Firings(ctx, limit, after)
	}, false)
	m.total = screen.Total(env.Ctx, source.FiringCount)
	m.hosts = feed.New(env.Ctx, source.Hosts)
	m.next = feed.New(env.Ctx, func(context.Context) ([]record.NextFiring, error) { return source.NextFirings(), nil })
	m.table = env.Table("schedule", table.Order{By: "slot", Desc: true},
		table.Column{Title: env.S(text.ColSlot), Width: 16, By: "slot", Large: true},
		table.Column{Title: env.S(text.ColTask), Width: 10, Grow: 1, Max: 28, By: "task"},
		table.Column{Title: env.S(text.ColState), Width: 12, By: "state"},
		table.Column{Title: env.S(text.ColTook), Width: 8, Right: true, Keep: 1, By: "took"},
		table.Column{Title: env.S(text.ColLate), Width: 8, Right: true, Keep: 3, By: "late"},
		table.Column{Title: env.S(text.ColHost), Width: 12, Grow: 1, Max: 28, Keep: 4, By: "host"},
		table.Column{Title: env.S(text.ColDetail), Width: 20, Grow: 8, Keep: 2},
	)
	m.table.Empty = env.S(text.FiringsEmpty)
	return m
}

// WithStatus gives the screen the dashboard's status, which knows whether passes serve the database.
func (m *Model) WithStatus(night *feed.Feed[status.Status]) *Model {
	m.night = night
	return m
}

func (m *Model) ID() screen.ID { return screen.Schedule }

func (m *Model) Subject() string { return "" }

func (m *Model) Pollers() []feed.Poller {
	return []feed.Poller{m.list.Poller(), m.total, m.hosts, m.next, m.verdicts}
}

func (m *Model) Table() *table.Table { return &m.table }

var orders = screen.Orders[record.Firing]{
	"slot":  func(a, b record.Firing) int { return a.Slot.Compare(b.Slot) },
	"task":  screen.By(func(f record.Firing) string { return f.Task }),
	"state": screen.By(func(f record.Firing) string { return string(f.State) }),
	"took": screen.By(func(f record.Firing) time.Duration {
		if f.FinishedAt == nil {
			return 0
		}
		return f.FinishedAt.Sub(f.ClaimedAt)
	}),
	"late": screen.By(func(f record.Firing) time.Duration { return f.ClaimedAt.Sub(f.Slot) }),
	"host": screen.By(func(f record.Firing) string { return f.Host }),
}

func (m *Model) Sort() tea.Cmd { return screen.Sort(m.env, &m.table, m.list, orders) }

// Live is true while a firing is less than a minute away, and seconds are shown.
func (m *Model) Live() bool {
	for _, n := range m.next.Value {
		if left := n.Next.Sub(m.env.Now()); left > 0 && left < time.Minute {
			return true
		}
	}
	return false
}

// Back clears the filter.
func (m *Model) Back() bool {
	if m.filter == "" {
		return false
	}
	m.narrow("")
	m.list.Ask(nil)
	return true
}

func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	return []key.Binding{k.RunNow, k.Filter, k.Sort, k.Up, k.Down, k.PageDown, k.Top, k.Bottom}
}

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.list.Accept(msg) {
		m.table.Sync(rows{m})
		return nil
	}
	if m.hosts.Accept(msg) || m.next.Accept(msg) || m.total.Accept(msg) || m.verdicts.Accept(msg) {
		return nil
	}
	if msg, ok := msg.(tea.KeyPressMsg); ok {
		if key.Matches(msg, m.env.Keys.RunNow) {
			f, _ := m.selected()
			return action.RunNow(m.env, m.source, f.Task)
		}
		cmd, _ := screen.Scroll(m.env.Keys, msg, &m.table, rows{m}, m.list, m.env.Local())
		return cmd
	}
	return nil
}
