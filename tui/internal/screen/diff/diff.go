// Package diff is the screen of the changes that a replay makes, or would make: by order, with each order's history,
// and the effects that were sent with another value.
package diff

import (
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// Source provides the data and commands of the screen.
type Source interface {
	// Diff returns a page. Descending reverses the whole order, ties and absent values included, so that reading
	// backwards equals reading with Descending flipped.
	Diff(ctx context.Context, q record.DiffQuery) ([]record.DiffRow, error)
	DiffTotals(ctx context.Context, id string) (record.DiffTotals, error)
	// Divergences lists the effects that were sent with another value, by key, after the given one.
	Divergences(ctx context.Context, id, after string, limit int) ([]record.Divergence, error)
	// Progress returns the replay.
	Progress(ctx context.Context, id string) (record.Progress, error)
	// ExportDiff writes all selected rows; format is "csv" or "json".
	ExportDiff(ctx context.Context, q record.DiffQuery, format string, w io.Writer) error
	// ExportDivergences writes all that Divergences lists.
	ExportDivergences(ctx context.Context, id, format string, w io.Writer) error
	// Timeline says when the events of a simulation's differences occurred.
	Timeline(ctx context.Context, r record.Replay) (change.Timeline, error)
	// RowHolders says which of the rows a repair file or an override holds.
	RowHolders(ctx context.Context, id string, keys []string) (map[string]record.RowHolder, error)
	action.Approver
	action.Overrider
}

const page = 60

// what selects the visible rows.
type what int

const (
	faults what = iota // changed and new orders; the default
	all
	fresh // new orders
	changed
)

// Model is the screen.
type Model struct {
	env    *screen.Env
	source Source
	id     string

	table  table.Table
	list   *paged.List[listedRow]
	wide   [4]int // widths of before, after, delta and percentage so far
	totals *feed.Feed[record.DiffTotals]
	of     *feed.Feed[record.Progress]
	when   *feed.Feed[change.Timeline]
	show   what
	chosen bool // a person has chosen what to show
	prefix string
	marked map[string]bool // keys that an approval leaves out

	holderWidth int // of the longest holder so far; 0: the column is not shown

	differing *differing // shown instead of the list, or nil
}

// New makes the screen of a replay.
func New(env *screen.Env, source Source, id string) *Model {
	m := &Model{env: env, source: source, id: id, marked: map[string]bool{}}
	m.table = env.Table("diff", table.Order{By: string(record.ByChange), Desc: true})
	m.list = paged.New(env.Ctx, page, m.fetch(), true)
	m.totals = feed.New(env.Ctx, func(ctx context.Context) (record.DiffTotals,
		error,
	) {
		return source.DiffTotals(ctx, id)
	}).
		Every(30 * time.Second)
	m.of = feed.New(env.Ctx, func(ctx context.Context) (record.Progress, error) {
		p, err := source.Progress(ctx, id)
		if errors.Is(err, record.ErrNotFound) {
			return record.Progress{Replay: record.Replay{ID: id}}, nil
		}
		return p, err
	})
	m.when = feed.New(env.Ctx, func(ctx context.Context) (change.Timeline, error) {
		p, err := source.Progress(ctx, id)
		if err != nil {
			return change.Timeline{}, nil //nolint:nilerr // the feed of the replay reports it
		}
		return source.Timeline(ctx, p.Replay)
	}).Every(30 * time.Second)
	m.columns()
	return m
}

// shape returns the columns of the diff, if known.
func (m *Model) shape() record.Shape {
	if m.totals.Loaded {
		return m.totals.Value.Shape
	}
	return m.of.Value.Shape
}

func (m *Model) columns() {
	e, shape := m.env, m.shape()
	size, delta := "", record.ByDelta // the size is written between bars
	if m.table.By == string(record.ByChange) {
		size, delta = "|", record.ByChange
	}
	columns := []table.Column{{Title: keyTitle(e, shape), Width: 16, Grow: 1, Max: 40, By: string(record.ByOrder)}}
	if shape.Measure.Column != "" {
		percent := numberColumn("%", m.wide[3], record.ByPercent)
		percent.Keep = 2
		columns = append(columns, numberColumn(e.S(text.ColBefore), m.wide[0], record.ByBefore),
			numberColumn(e.S(text.ColAfter), m.wide[1], record.ByAfter),
			numberColumn(size+e.S(text.ColDelta)+size, m.wide[2], delta), percent)
	}
	if len(shape.Columns) > 0 {
		columns = append(columns, table.Column{Title: e.S(text.ColChanges), Width: 30, Grow: 4})
	}
	if m.holderWidth > 0 {
		title := e.S(holderTitle)
		columns = append(columns, table.Column{Title: title, Width: max(text.Width(title), min(m.holderWidth, 24))})
	}
	m.table.Columns = append(columns, table.Column{
		Title: e.S(text.ColVersion), Width: 8, Right: true, Keep: 1,
		By: string(record.ByVersion),
	})
}

// numberColumn insists only on the room of its longest number, so that a narrow screen has the rest for the changes.
func numberColumn(title string, longest int, by record.DiffSort) table.Column {
	width := max(text.Width(title)+1, longest) // The title may get the arrow of the order.
	return table.Column{Title: title, Width: width, Max: max(20, width), Grow: 1, Right: true, By: string(by)}
}

// keyTitle returns the handler's name for its keys.
func keyTitle(e *screen.Env, s record.Shape) string {
	if s.Word == "" {
		return e.S(text.ColOrder)
	}
	return strings.ToUpper(text.Clean(s.Word))
}

// measure widens the columns for the amounts: a truncated number would be wrong.
func (m *Model) measure() {
	for _, row := range m.list.Rows() {
		m.holderWidth = max(m.holderWidth, text.Width(describeHolder(m.env, row.holder)))
	}
	if m.shape().Measure.Column == "" {
		m.columns()
		return
	}
	for i := range m.list.Rows() {
		cells := rows{m}.Row(i).Cells
		for j := range m.wide {
			m.wide[j] = max(m.wide[j], text.Width(cells[j+1].Text))
		}
	}
	m.columns()
}

func (m *Model) query() record.DiffQuery {
	return record.DiffQuery{
		Execution: m.id, Sort: record.DiffSort(m.table.By), Descending: m.table.Desc, Prefix: m.prefix,
		NewOnly: m.show == fresh, ChangedOnly: m.show == changed, DifferingOnly: m.show == faults,
	}
}

func (m *Model) fetch() paged.Fetch[listedRow] {
	q, source := m.query(), m.source
	return func(ctx context.Context, after *listedRow, back bool, limit int) ([]listedRow, error) {
		q := q
		q.Limit = limit
		if after != nil {
			q.After = &after.DiffRow
		}
		if back {
			q.Descending = !q.Descending
		}
		return readPage(ctx, source, q)
	}
}

func (m *Model) ID() screen.ID { return screen.Diff }

func (m *Model) Subject() string { return m.id }

func (m *Model) Pollers() []feed.Poller {
	switch {
	case m.id == "":
		return nil
	case m.differing != nil:
		return []feed.Poller{m.differing.list.Poller()}
	case m.when.Value.Counts == nil: // that of an ended simulation does not change
		return []feed.Poller{m.list.Poller(), m.totals, m.of, m.when}
	}
	return []feed.Poller{m.list.Poller(), m.totals, m.of}
}

// Table returns the visible list.
func (m *Model) Table() *table.Table {
	if m.differing != nil {
		return &m.differing.table
	}
	return &m.table
}

// Sort sorts by the size of a change, then by the change, largest increase first, then largest decrease first.
func (m *Model) Sort() tea.Cmd {
	if m.differing != nil {
		return m.differing.sort()
	}
	size, change := string(record.ByChange), string(record.ByDelta)
	switch t := &m.table; t.Order {
	case table.Order{By: size}:
		t.Order = table.Order{By: change, Desc: true}
	case table.Order{By: change, Desc: true}:
		t.Order = table.Order{By: size, Desc: true}
	}
	return m.again()
}

func (m *Model) Live() bool { return false }

// Back closes the list of effects, then clears filters.
func (m *Model) Back() bool {
	switch {
	case m.differing != nil:
		m.differing, m.chosen = nil, true
	case m.prefix != "" || m.show != faults:
		m.prefix, m.show = "", faults
		m.table.Jump(table.First)
		m.list.Ask(m.fetch())
	default:
		return false
	}
	return true
}

func (m *Model) again() tea.Cmd {
	m.columns()
	m.table.Jump(table.First)
	return m.list.Reset(m.fetch(), m.env.Local())
}

func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	if m.differing != nil {
		return []key.Binding{k.History, k.Export, k.Sort, k.Up, k.Down, k.Back}
	}
	out := []key.Binding{k.History}
	if m.of.Loaded && action.CanApprove(m.of.Value.Replay) {
		out = append(out, k.Approve)
	}
	if m.canOverride() {
		out = append(out, k.Override)
	}
	out = append(out, k.Sort, k.Show, k.Differs)
	if m.canMark() {
		leaveOut := k.Mark
		leaveOut.SetHelp(k.Mark.Help().Key, m.env.S(text.KeyLeaveOut))
		out = append(out, leaveOut)
	}
	return append(out, k.Export, k.Filter)
}

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.list.Accept(msg) {
		m.measure()
		m.table.Sync(rows{m})
		return nil
	}
	if m.totals.Accept(msg) {
		m.measure()
		m.showFindings()
		return nil
	}
	if m.of.Accept(msg) {
		m.measure()
		return nil
	}
	if m.when.Accept(msg) || m.differing != nil && m.differing.accept(msg) {
		return nil
	}
	if msg, ok := msg.(tea.KeyPressMsg); ok && m.id != "" {
		return m.key(msg)
	}
	return nil
}

func (m *Model) key(msg tea.KeyPressMsg) tea.Cmd {
	k := m.env.Keys
	switch {
	case key.Matches(msg, k.Export):
		return m.export()
	case key.Matches(msg, k.History):
		if id := m.Copy(); id != "" {
			return screen.Send(screen.Go{Screen: screen.Order, Order: id})
		}
		return nil
	case m.differing != nil:
		return m.differing.key(msg)
	}
	if cmd, moved := screen.Scroll(k, msg, &m.table, rows{m}, m.list, m.env.Local()); moved {
		return cmd
	}
	switch {
	case key.Matches(msg, k.Show):
		m.show, m.chosen = (m.show+1)%(changed+1), true
		return m.again()
	case key.Matches(msg, k.Differs):
		m.differing = openDiffering(m.env, m.source, m.id)
	case key.Matches(msg, k.Override):
		return m.override()
	case key.Matches(msg, k.Approve):
		return m.approve()
	case key.Matches(msg, k.Mark): // it comes last, because a configuration may have given its key to another action
		m.toggleMark()
	}
	return nil
}

func (m *Model) selected() (record.DiffRow, bool) {
	for _, r := range m.list.Rows() {
		if r.OrderID == m.table.Selected() {
			return r.DiffRow, true
		}
	}
	return record.DiffRow{}, false
}

// Command executes "export FORMAT FILE", and "told", which lists the effects that were sent with another value.
func (m *Model) Command(name, arg string) (tea.Cmd, bool) {
	switch name {
	case "export":
		format, file, _ := strings.Cut(arg, " ")
		if file == "" {
			return m.export(), true
		}
		return m.write(format, strings.TrimSpace(file)), true
	case "told":
		m.differing = openDiffering(m.env, m.source, m.id)
		return nil, true
	}
	return nil, false
}

// Copy returns the selected order's id, or the selected effect's key.
func (m *Model) Copy() string {
	if m.differing != nil {
		v, _ := m.differing.selected()
		return v.Key
	}
	row, _ := m.selected()
	return row.OrderID
}
