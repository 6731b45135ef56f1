// Package failures is the screen of the events that a replay could not process, and of those that it left as they were.
package failures

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/detail"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Source provides the data of the screen.
type Source interface {
	// Failures lists them in order of position, after the given one.
	Failures(ctx context.Context, id string, after *record.Failure, limit int) ([]record.Failure, error)
	FailureCount(ctx context.Context, id string) (query.Count, error)
	// Events lists those that changed no state.
	Events(ctx context.Context, q query.Events) ([]query.Event, error)
	Progress(ctx context.Context, id string) (record.Progress, error)
	// Event reads an archived event by its id; record.ErrNotFound if there is none.
	Event(ctx context.Context, id string) (replay.Event, error)
}

const page = 60

// Model is the screen.
type Model struct {
	env    *screen.Env
	source Source
	id     string
	by     record.Outcome // "": those that could not be processed
	list   *paged.List[event]
	total  *feed.Feed[query.Count]
	table  table.Table
	event  *detail.Feed[found]
	filter string
	pane   detail.Pane
}

// event is a row of the list.
type event struct {
	record.Failure
	query.Event
}

type found struct {
	replay.Event
	missing bool
}

// New makes the screen of a replay.
func New(env *screen.Env, source Source, id string) *Model {
	m := &Model{env: env, source: source, id: id}
	m.list = paged.New(env.Ctx, page, m.fetch(), false)
	m.total = screen.Total(env.Ctx, m.count())
	m.event = detail.NewFeed(env, time.Minute, func(id string) func(context.Context) (found, error) {
		return func(ctx context.Context) (found, error) {
			ev, err := source.Event(ctx, id)
			if errors.Is(err, record.ErrNotFound) {
				return found{Event: replay.Event{ID: id}, missing: true}, nil
			}
			return found{Event: ev}, err
		}
	})
	m.table = env.Table("failures", table.Order{By: "position"})
	m.columns()
	return m
}

func (m *Model) columns() {
	e, why := m.env, text.ColReason
	m.table.Empty = e.S(text.FailuresEmpty)
	if m.by != "" {
		m.table.Empty, why = e.S(text.EventsEmpty), text.ColType
	}
	if m.filter != "" {
		m.table.Empty = e.S(text.NothingMatches)
	}
	m.table.Columns = []table.Column{
		{Title: e.S(text.ColPosition), Width: 12, Right: true, By: "position"},
		{Title: e.S(text.ColEvent), Width: 14, Grow: 1, Max: 40, By: "event"},
		{Title: e.S(text.ColOrder), Width: 12, Grow: 1, Max: 40, Keep: 1, By: "order"},
		{Title: e.S(why), Width: 44, Grow: 8, Both: true, By: "why"},
		{Title: e.S(text.ColAge), Width: 6, Right: true, Keep: 2, By: "age"},
	}
}

func (m *Model) fetch() paged.Fetch[event] {
	source, id, by := m.source, m.id, m.by
	return func(ctx context.Context, after *event, _ bool, limit int) (list []event, err error) {
		if by != "" {
			q := query.Events{Execution: id, Outcome: by, Limit: limit}
			if after != nil {
				q.After = &after.Event
			}
			page, err := source.Events(ctx, q)
			for _, e := range page {
				list = append(list, event{Event: e, Failure: record.Failure{
					Execution: id, Position: e.Position, EventID: e.ID, OrderID: e.OrderID, At: e.OccurredAt,
				}})
			}
			return list, err
		}
		var last *record.Failure
		if after != nil {
			last = &after.Failure
		}
		page, err := source.Failures(ctx, id, last, limit)
		for _, f := range page {
			list = append(list, event{Failure: f})
		}
		return list, err
	}
}

func (m *Model) count() func(context.Context) (query.Count, error) {
	source, id, by := m.source, m.id, m.by
	return func(ctx context.Context) (query.Count, error) {
		if by == "" {
			return source.FailureCount(ctx, id)
		}
		p, err := source.Progress(ctx, id)
		return query.Count{Rows: by.Of(p.Counted())}, err
	}
}

// outcomes are those that can be chosen.
var outcomes = append([]record.Outcome{""}, record.Outcomes...)

// Command shows the events of an outcome.
func (m *Model) Command(name, _ string) (cmd tea.Cmd, known bool) {
	by := record.Outcome(name)
	if name == "failures" {
		by = ""
	}
	if !slices.Contains(outcomes, by) {
		return nil, false
	}
	return m.show(by), true
}

func (m *Model) show(by record.Outcome) tea.Cmd {
	m.by = by
	m.columns()
	m.table.Jump(table.First)
	m.total.Value = query.Count{}
	m.total.Ask(m.count())
	return m.list.Reset(m.fetch(), m.env.Local())
}

func (m *Model) ID() screen.ID { return screen.Failures }

func (m *Model) Subject() string { return m.id }

func (m *Model) Pollers() []feed.Poller {
	if m.id == "" {
		return nil
	}
	return m.event.Beside(m.list.Poller(), m.total)
}

func (m *Model) Table() *table.Table {
	if m.pane.Open {
		return nil
	}
	return &m.table
}

func (m *Model) Sort() tea.Cmd {
	return screen.Sort(m.env, &m.table, m.list, screen.Orders[event]{
		"position": screen.By(func(e event) int64 { return e.Failure.Position }),
		"event":    screen.By(func(e event) string { return e.EventID }),
		"order":    screen.By(func(e event) string { return e.Failure.OrderID }),
		"why":      screen.By(m.why),
		"age":      screen.ByAge(func(e event) time.Time { return e.At }),
	})
}

func (m *Model) Live() bool { return false }

// Back closes the payload, then clears the filter.
func (m *Model) Back() bool {
	switch {
	case m.pane.Open:
		m.pane.Open = false
	case m.filter != "":
		m.narrow("")
		m.list.Ask(nil)
	default:
		return false
	}
	return true
}

func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	if m.pane.Open {
		return []key.Binding{k.Up, k.Down, k.PageDown, k.Pager, k.Back}
	}
	return []key.Binding{k.Outcome, k.Open, k.Filter, k.Sort, k.Pager, k.Up, k.Down}
}

func (m *Model) Text() *pager.Pager { return m.pane.Text() }

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.list.Accept(msg) {
		m.table.Sync(rows{m})
		return m.ask()
	}
	if m.total.Accept(msg) {
		return nil
	}
	if msg, ok := msg.(tea.KeyPressMsg); ok {
		return tea.Batch(m.key(msg), m.ask())
	}
	return m.event.Update(msg)
}

func (m *Model) ask() tea.Cmd {
	e, _ := m.selected()
	return m.event.Select(e.EventID)
}

func (m *Model) key(msg tea.KeyPressMsg) tea.Cmd {
	k := m.env.Keys
	selected, ok := m.selected()
	switch {
	case key.Matches(msg, k.Pager) && ok && m.event.Value.ID == selected.EventID:
		return m.env.Pager(m.event.Value.Payload)
	case m.pane.Key(k, msg, ok), m.pane.Open:
	case key.Matches(msg, k.Outcome):
		by := 1
		if key.Matches(msg, k.Left) {
			by = len(outcomes) - 1
		}
		return m.show(outcomes[(slices.Index(outcomes, m.by)+by)%len(outcomes)])
	default:
		cmd, _ := screen.Scroll(k, msg, &m.table, rows{m}, m.list, m.env.Local())
		return cmd
	}
	return nil
}

func (m *Model) selected() (event, bool) {
	if i := m.table.Index(); i < len(m.list.Rows()) {
		return m.list.Rows()[i], true
	}
	return event{}, false
}

// why returns the reason of a failure, or the type of an unchanged event.
func (m *Model) why(e event) string {
	if e.Reason.IsZero() {
		return e.Type
	}
	return m.env.Voice().Say(e.Reason)
}

type rows struct{ *Model }

func (r rows) Len() int { return len(r.list.Rows()) }
func (r rows) ID(i int) string {
	f := r.list.Rows()[i].Failure
	return f.Execution + "/" + strconv.FormatInt(f.Position, 10)
}

func (r rows) Row(i int) table.Row {
	t, f, why := r.env.Theme, r.list.Rows()[i].Failure, r.why(r.list.Rows()[i])
	return table.Row{Cells: []table.Cell{
		{Text: r.env.Int(f.Position), Style: t.Muted},
		{Text: f.EventID, Style: t.Text},
		{Text: f.OrderID, Style: t.Text},
		{Text: why, Style: t.Text},
		{Text: r.env.Ago(f.At), Style: t.Muted},
	}}
}

var titles = map[record.Outcome]bilingual.Text{
	"": text.FailuresTitle, record.Unchanged: text.UnchangedTitle, record.Newer: text.NewerTitle,
	record.OtherType: text.OtherTypeTitle,
}

// View draws the list and the selected event.
func (m *Model) View(w, h int) layout.Block {
	e := m.env
	t := e.Theme
	if m.id == "" {
		return layout.Fit(layout.Block{"", "  " + t.Muted.Render(e.S(text.NoReplayChosen))}, w, h)
	}
	if m.pane.Open {
		return m.detail(w, h)
	}
	title := e.S(titles[m.by], text.Clean(m.id))
	if m.filter != "" {
		title += " /" + text.Clean(m.filter)
	}
	out := layout.Block{e.Section(title,
		screen.Place(e, m.table.Index(), rows{m}.Len(), m.total.Value, m.list), w)}
	if !m.list.Loaded() {
		return layout.Fit(append(out, "", "  "+t.Muted.Render(e.S(text.Loading))), w, h)
	}
	return detail.Below(out, &m.table, rows{m}, m.detail, w, h)
}

func (m *Model) detail(w, h int) layout.Block {
	e := m.env
	t := e.Theme
	row, ok := m.selected()
	if !ok {
		return layout.Fit(nil, w, h)
	}
	f := row.Failure
	ev := m.event.Value
	known := ev.ID == f.EventID && ev.ID != ""
	size := ""
	if known && !ev.missing {
		size = e.Bytes(len(ev.Payload))
	}
	out := layout.Block{e.Section(screen.Quote(f.EventID), size, w)}
	var lines layout.Block
	if m.by == "" {
		lines = append(lines, e.Paragraph(t.Failed+" "+e.Message(f.Reason), t.Bad, w-2)...)
	}
	for _, warning := range e.Warnings(f.EventID, f.OrderID) {
		lines = append(lines, e.Paragraph(t.Warning+" "+warning, t.Warn, w-2)...)
	}
	switch {
	case !known:
		lines = append(lines, t.Muted.Render(e.S(text.Loading)))
	case ev.missing:
		lines = append(lines, t.Warn.Render(e.S(text.EventMissing)))
	default:
		lines = append(lines, e.Facts().
			Add(text.ColOrder, screen.Quote(ev.OrderID)+", "+e.S(text.VersionOf, e.Int(ev.Version))).
			Add(text.ColType, text.Clean(ev.Type)).
			Add(text.ColOccurred, e.Time(ev.OccurredAt)).Block(w-2)...)
		lines = append(lines, e.JSON(ev.Payload, w-2)...)
	}
	return m.pane.View(e, out, f.EventID, lines, w, h)
}

func (m *Model) Copy() string {
	f, _ := m.selected()
	return f.EventID
}
