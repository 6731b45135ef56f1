// Package effects is the screen of the effects behind a count: refused, uncertain or reserved ones, of one replay or of
// all, with content, reason and order of each; for one replay also those that it sent or did not send.
package effects

import (
	"context"
	"slices"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/detail"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/screen"
)

// Source provides the data of the screen.
type Source interface {
	Effects(ctx context.Context, q query.Effects) ([]query.Effect, error)
	// Occurrences are the effect's, oldest first.
	Occurrences(ctx context.Context, key string) ([]ledger.Occurrence, error)
	// Progress returns the replay with its counts.
	Progress(ctx context.Context, id string) (record.Progress, error)
}

const page = 60

// Model is the screen.
type Model struct {
	env    *screen.Env
	source Source
	by     query.Effects // filters
	came   query.Effects // filters from the link that opened the screen
	list   *paged.List[query.Effect]
	table  table.Table
	about  string                      // the replay or live consumer; "": all
	of     *feed.Feed[record.Progress] // nil: effects of all replays
	log    *detail.Feed[log]
	pane   detail.Pane

	decider Decider // nil: nothing can be decided
	origin  string
}

// log is the log of one effect.
type log struct {
	key         string
	occurrences []ledger.Occurrence
}

// New returns the screen for a query; the default outcome is "refused".
func New(env *screen.Env, source Source, by query.Effects) *Model {
	if by.Outcome == "" {
		by.Outcome = query.Outcomes[0]
	}
	m := &Model{env: env, source: source, by: by, came: by}
	m.table = env.Table("effects", table.Order{})
	m.list = paged.New(env.Ctx, page, m.fetch(), false)
	m.narrowed()
	m.list.Ask(m.fetch())
	m.log = detail.NewFeed(env, time.Minute, func(key string) func(context.Context) (log, error) {
		return func(ctx context.Context) (log, error) {
			all, err := source.Occurrences(ctx, key)
			return log{key, all}, err
		}
	})
	return m
}

// outcomes returns the outcomes to choose from; a replay has more.
func (m *Model) outcomes() []string {
	if m.by.Execution == "" || m.by.Execution == ledger.Live {
		return query.Outcomes
	}
	return slices.Concat(query.OfReplay[:2], query.Outcomes, query.OfReplay[2:])
}

// narrowed adapts the screen to its filters.
func (m *Model) narrowed() {
	if !slices.Contains(m.outcomes(), m.by.Outcome) {
		m.by.Outcome = query.Outcomes[0]
	}
	if id := m.by.Execution; id != m.about {
		m.about, m.of = id, nil
	}
	if source, id := m.source, m.about; m.of == nil && id != "" && id != ledger.Live {
		m.of = feed.New(m.env.Ctx, func(ctx context.Context) (record.Progress, error) {
			return source.Progress(ctx, id)
		}).Every(time.Minute)
	}
	m.columns()
}

// columns hides replay and kind if there is only one. Effects without a reason show their content.
func (m *Model) columns() {
	e := m.env
	why := table.Column{Title: e.S(text.ColReason), Width: 12, Grow: 1, Max: 32, By: "reason"}
	if slices.Contains(query.OfReplay, m.by.Outcome) {
		why = table.Column{Title: e.S(text.ColContent), Width: 12, Grow: 3, By: "content"}
	}
	own := table.Order{By: "age"}
	if m.by.InArchiveOrder() {
		own = table.Order{}
	}
	if own != m.table.Own {
		m.table.Order, m.table.Own = own, own
		m.list.Sort(nil)
	}
	columns := []table.Column{
		{Title: e.S(text.ColEvent), Width: 10, Grow: 2, Max: 40, By: "key"},
		{Title: e.S(text.ColOrder), Width: 10, Grow: 1, Max: 40, By: "order"},
		why,
		{Title: e.S(text.ColAge), Width: 6, Right: true, Keep: 1, By: "age"},
	}
	if m.by.Execution == "" {
		run := table.Column{Title: e.S(text.ColRun), Width: 14, Grow: 1, Max: 40, Keep: 2, Both: true, By: "run"}
		columns = append(columns, run)
	}
	if m.by.Kind == "" {
		kind := table.Column{Title: e.S(text.ColKind), Width: 18, Grow: 1, Max: 32, Both: true, By: "kind"}
		columns = slices.Insert(columns, 1, kind)
	}
	m.table.Columns = columns
}

func (m *Model) fetch() paged.Fetch[query.Effect] {
	by, source := m.by, m.source
	return func(ctx context.Context, after *query.Effect, _ bool, limit int) ([]query.Effect, error) {
		q := by
		q.After, q.Limit, q.Reasons = after, limit, message.Reasons(by.Text)
		return source.Effects(ctx, q)
	}
}

func (m *Model) ID() screen.ID { return screen.Effects }

func (m *Model) Subject() string { return m.env.S(m.name(m.by.Outcome)) }

func (m *Model) Pollers() []feed.Poller {
	all := []feed.Poller{m.list.Poller()}
	if m.of != nil {
		all = append(all, m.of)
	}
	return m.log.Beside(all...)
}

func (m *Model) Table() *table.Table {
	if m.pane.Open {
		return nil
	}
	return &m.table
}

var orders = screen.Orders[query.Effect]{
	"key":     screen.By(func(e query.Effect) string { return e.Key }),
	"kind":    screen.By(kindOf),
	"order":   screen.By(func(e query.Effect) string { return e.Order }),
	"reason":  screen.By(func(e query.Effect) string { return string(e.Reason) }),
	"content": screen.By(func(e query.Effect) string { return string(e.Content) }),
	"age":     screen.ByAge(func(e query.Effect) time.Time { return e.At }),
	"run":     screen.By(func(e query.Effect) string { return e.Execution }),
}

func (m *Model) Sort() tea.Cmd { return screen.Sort(m.env, &m.table, m.list, orders) }

func (m *Model) Live() bool { return false }

// Back closes the detail, then clears filters that were set here.
func (m *Model) Back() bool {
	switch {
	case m.pane.Open:
		m.pane.Open = false
	case m.by.Kind != m.came.Kind || m.by.Reason != m.came.Reason || m.by.Text != m.came.Text:
		m.by.Kind, m.by.Reason, m.by.Text = m.came.Kind, m.came.Reason, m.came.Text
		m.again()
	default:
		return false
	}
	return true
}

// Filter returns the text of the filter.
func (m *Model) Filter() string { return m.by.Text }

// Searched says where the filter is looked for.
func (m *Model) Searched() bilingual.Text { return text.SearchedEffects }

func (m *Model) SetFilter(s string) tea.Cmd {
	m.by.Text = s
	m.again()
	return nil
}

func (m *Model) Filters() map[string]string {
	return screen.Set(map[string]string{
		"outcome": m.by.Outcome, "kind": m.by.Kind, "reason": m.by.Reason, "run": m.by.Execution, "text": m.by.Text,
	})
}

func (m *Model) Narrow(f map[string]string) tea.Cmd {
	m.by = query.Effects{
		Outcome: f["outcome"], Kind: f["kind"], Reason: f["reason"], Execution: f["run"], Text: f["text"],
	}
	m.again()
	return nil
}

func (m *Model) again() {
	m.narrowed()
	m.table.Jump(table.First)
	m.list.Ask(m.fetch())
}

func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	keys := []key.Binding{k.Outcome, k.Open, k.ToRun, k.Kind, k.Reason, k.OnlyRun, k.Filter, k.Sort, k.Pager}
	if m.pane.Open {
		keys = []key.Binding{k.Up, k.Down, k.PageDown, k.ToRun, k.Pager, k.Back}
	}
	if m.discards() {
		keys = slices.Insert(keys, 2, k.Discard)
	}
	if m.resends() {
		keys = slices.Insert(keys, 2, k.Resend)
	}
	return keys
}

func (m *Model) Text() *pager.Pager { return m.pane.Text() }

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.list.Accept(msg) {
		m.table.Sync(rows{m})
		return m.ask()
	}
	if m.of != nil && m.of.Accept(msg) {
		return nil
	}
	if msg, ok := msg.(tea.KeyPressMsg); ok {
		return tea.Batch(m.key(msg), m.ask())
	}
	return m.log.Update(msg)
}

func (m *Model) ask() tea.Cmd {
	e, _ := m.selected()
	return m.log.Select(e.Key)
}

func (m *Model) key(msg tea.KeyPressMsg) tea.Cmd {
	k := m.env.Keys
	selected, ok := m.selected()
	switch {
	case key.Matches(msg, k.ToRun):
		return m.toRun(selected, ok)
	case key.Matches(msg, k.Resend) && ok && m.resends() && !m.list.Moving(): // else rows of another outcome
		return m.decide(*resendOffers[m.by.Outcome], selected)
	case key.Matches(msg, k.Discard) && ok && m.discards() && !m.list.Moving():
		return m.decide(discard, selected)
	case key.Matches(msg, k.Pager) && ok:
		return m.env.Pager(selected.Content)
	case m.pane.Key(k, msg, ok), m.pane.Open:
	case key.Matches(msg, k.Outcome):
		all, by := m.outcomes(), 1
		if key.Matches(msg, k.Left) {
			by = len(all) - 1
		}
		m.by.Outcome, m.by.Reason = all[(slices.Index(all, m.by.Outcome)+by)%len(all)], ""
		m.again()
	case key.Matches(msg, k.Kind):
		m.toggle(&m.by.Kind, kindOf(selected))
	case key.Matches(msg, k.Reason):
		m.toggle(&m.by.Reason, string(selected.Reason))
	case key.Matches(msg, k.OnlyRun):
		m.toggle(&m.by.Execution, selected.Execution)
	default:
		cmd, _ := screen.Scroll(k, msg, &m.table, rows{m}, m.list, m.env.Local())
		return cmd
	}
	return nil
}

// toggle filters by the selected row's value, or removes that filter.
func (m *Model) toggle(filter *string, selected string) {
	if *filter != "" {
		selected = ""
	}
	if *filter != selected {
		*filter = selected
		m.again()
	}
}

// toRun opens the replay of the selected effect.
func (m *Model) toRun(selected query.Effect, ok bool) tea.Cmd {
	switch {
	case !ok:
		return nil
	case selected.Execution == ledger.Live:
		return m.env.Tell(toast.Info, text.EffectOfLive)
	}
	return screen.Send(screen.Go{Screen: screen.Progress, Replay: selected.Execution})
}

func (m *Model) selected() (query.Effect, bool) {
	if i := m.table.Index(); i < len(m.list.Rows()) {
		return m.list.Rows()[i], true
	}
	return query.Effect{}, false
}

func kindOf(e query.Effect) string {
	_, kind, _ := ledger.SplitKey(e.Key)
	return kind
}

func (m *Model) Copy() string {
	e, _ := m.selected()
	return e.Key
}
