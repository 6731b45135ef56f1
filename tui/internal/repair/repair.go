// Package repair shows a repair file as one job: its account, its rows, and, as a detail, the replays that do its work.
// The screens Replays and Progress use it in the place of those replays.
package repair

import (
	"context"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/screen"
)

// Source reads repair files.
type Source interface {
	// Repairs returns the named ones, without their sums.
	Repairs(ctx context.Context, names ...string) ([]status.Repair, error)
	// Repair returns [record.ErrNotFound] for an unknown name.
	Repair(ctx context.Context, name string) (status.Repair, error)
	RepairRows(ctx context.Context, name string, after *status.RepairRow, most int) ([]status.RepairRow, error)
}

// part is what the screen shows below its head.
type part int

const (
	accountPart part = iota
	rowsPart
	replaysPart
	parts
)

// Model is the screen of one repair. Its owner reads the repair, and sets it.
type Model struct {
	env     *screen.Env
	actions Actions
	repair  status.Repair
	shown   part

	account    pager.Pager
	rows       *paged.List[status.RepairRow]
	rowTable   table.Table
	innerTable table.Table
}

// New returns the screen of the repair with this name.
func New(env *screen.Env, source Source, actions Actions, name string) *Model {
	const page = 60
	fetch := func(ctx context.Context, after *status.RepairRow, _ bool, limit int) ([]status.RepairRow, error) {
		return source.RepairRows(ctx, name, after, limit)
	}
	return &Model{
		env: env, actions: actions, rows: paged.New(env.Ctx, page, fetch, false), rowTable: env.Table("progress", table.Order{}),
		innerTable: env.Table("progress", table.Order{},
			table.Column{Title: env.S(text.ColState), Width: 13},
			table.Column{Title: env.S(text.ColReplay), Width: 24, Grow: 1, Max: 60, Both: true},
			table.Column{Title: env.S(text.ColMode), Width: 9},
			table.Column{Title: env.S(text.ColAge), Width: 6, Right: true},
		),
	}
}

// Set takes a newer reading of the repair.
func (m *Model) Set(repair status.Repair) {
	m.repair = repair
	m.fitRowColumns()
	m.innerTable.Sync(innerRows{m})
}

// Pollers returns what the screen reads beside the repair itself.
func (m *Model) Pollers() []feed.Poller {
	if m.shown == rowsPart {
		return []feed.Poller{m.rows.Poller()}
	}
	return nil
}

// Back returns to the account.
func (m *Model) Back() bool {
	was := m.shown
	m.shown = accountPart
	return was != accountPart
}

// Keys returns the keys that work now.
func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	next := k.View
	next.SetHelp(next.Help().Key, m.env.S(partNames[(m.shown+1)%parts]))
	return append(Keys(m.env, m.repair), next, k.Up, k.Down)
}

// Update handles a key, or a page of rows.
func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.rows.Accept(msg) {
		m.fitRowColumns()
		m.rowTable.Sync(plannedRows{m})
		return nil
	}
	pressed, isKey := msg.(tea.KeyPressMsg)
	if !isKey {
		return nil
	}
	k := m.env.Keys
	if cmd, isAction := Press(m.env, m.actions, m.repair, pressed); isAction {
		return cmd
	}
	var cmd tea.Cmd
	switch rows := m.rows.Rows(); {
	case key.Matches(pressed, k.View), m.shown == accountPart && key.Matches(pressed, k.Counts):
		m.shown = (m.shown + 1) % parts
	case m.shown == accountPart:
		screen.ScrollText(k, pressed, &m.account)
	case m.shown == replaysPart:
		cmd, _ = screen.Scroll(k, pressed, &m.innerTable, innerRows{m}, screen.Whole{}, m.env.Local())
	case key.Matches(pressed, k.Counts) && m.rowTable.Index() < len(rows):
		cmd = screen.Send(screen.Go{Screen: screen.Order, Order: rows[m.rowTable.Index()].Key})
	default:
		cmd, _ = screen.Scroll(k, pressed, &m.rowTable, plannedRows{m}, m.rows, m.env.Local())
	}
	return cmd
}

// Command executes an action on the repair.
func (m *Model) Command(name string) (tea.Cmd, bool) { return Act(m.env, m.actions, m.repair, name) }

// Copy returns the selected inner replay's id, or else the repair's name.
func (m *Model) Copy() string {
	if at := m.innerTable.Index(); m.shown == replaysPart && at < len(m.repair.Replays) {
		return m.repair.Replays[at].ID
	}
	return m.repair.Name
}
