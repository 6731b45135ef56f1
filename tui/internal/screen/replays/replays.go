// Package replays is the screen of the queue and the history of replays.
package replays

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/detail"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/repair"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// Source provides the data and commands of the screen.
type Source interface {
	// Replays lists replays, newest first.
	Replays(ctx context.Context, q query.Replays) ([]record.Replay, error)
	ReplayCount(ctx context.Context, q query.Replays) (query.Count, error)
	// Progress is read for the few running replays only.
	Progress(ctx context.Context, id string) (record.Progress, error)
	Hosts(ctx context.Context) ([]record.Host, error)
	action.Controller
	action.Queuer
	action.Approver
	action.Commander
	repair.Source
}

const (
	page    = 60
	maxRuns = 4 // running or paused replays with visible progress
)

// Model is the screen.
type Model struct {
	env    *screen.Env
	source Source
	table  table.Table
	list   *paged.List[record.Replay]
	lines  []line
	// unfolded has the series whose replays stand beneath them, by the id of their line.
	unfolded map[string]bool
	total    *feed.Feed[query.Count]
	runs     *feed.Feed[map[string]run]
	runIDs   []string
	hosts    *feed.Feed[[]record.Host]
	ended    settled
	// reading is set while ended is being extended.
	reading bool
	filter  string
	pane    detail.Pane

	repairs     *feed.Feed[[]status.Repair]
	repairNames []string
	summed      *feed.Feed[status.Repair]
	summedName  string
}

// run is the progress of a running or paused replay.
type run struct {
	record.Progress
	owned bool // a process works on a partition
}

// New makes the screen.
func New(env *screen.Env, source Source) *Model {
	m := &Model{env: env, source: source, ended: settled{}, unfolded: map[string]bool{}}
	m.table = env.Table("replays", table.Order{By: "age"})
	m.list = paged.New(env.Ctx, page, m.fetch(), false).Every(5 * time.Second)
	m.columns()
	m.total = screen.Total(env.Ctx, m.count())
	m.runs = feed.New(env.Ctx, func(context.Context) (map[string]run, error) { return nil, nil })
	m.repairs = feed.New[[]status.Repair](env.Ctx, nil).Every(5 * time.Second)
	m.summed = feed.New[status.Repair](env.Ctx, nil).Every(5 * time.Second)
	m.hosts = feed.New(env.Ctx, source.Hosts).Every(20 * time.Second) // heartbeats come every five seconds
	return m
}

// columns gives the space that numbers and short ids do not need to the others.
func (m *Model) columns() {
	env, state, events, id := m.env, 13, text.Width(m.env.S(text.ColEvents)), 10
	for _, l := range m.lines {
		id = min(max(id, text.Width(m.name(l))), 22)
		if conclusion := l.conclusion(); conclusion.Kind != "" {
			state = max(state, text.Width(env.Conclusion(conclusion))+2)
		}
		if l.replay.Events != nil {
			events = max(events, text.Width(env.Int(*l.replay.Events)))
		}
	}
	m.table.Columns = []table.Column{
		{Title: env.S(text.ColState), Width: state, By: "state"},
		{Title: env.S(text.ColReplay), Width: id, Grow: 1, Max: 44, Both: true, By: "id"},
		{Title: env.S(text.ColMode), Width: max(8, text.Width(env.S(text.HistoryIncident))), By: "mode"},
		{Title: env.S(text.ColScope), Width: 20, Keep: 4, Grow: 4, Max: 64, By: "scope"},
		{Title: env.S(text.ColEvents), Width: events, Right: true, Keep: 1, By: "events"},
		{Title: env.S(text.ColProgress), Width: 8, Right: true}, // 2/3 100%
		{Title: env.S(text.ColRequestedBy), Width: 14, Keep: 3, Grow: 1, Max: 24, By: "requester"},
		{Title: env.S(text.ColAge), Width: 6, Right: true, Keep: 2, By: "age"},
	}
}

func (m *Model) fetch() paged.Fetch[record.Replay] {
	query, source := m.query(), m.source
	return func(ctx context.Context, after *record.Replay, _ bool, limit int) ([]record.Replay, error) {
		q := query
		q.Limit = limit
		if after != nil {
			q.Before = after.CreatedAt
		}
		return source.Replays(ctx, q)
	}
}

func (m *Model) count() func(context.Context) (query.Count, error) {
	q, source := m.query(), m.source
	return func(ctx context.Context) (query.Count, error) { return source.ReplayCount(ctx, q) }
}

func (m *Model) ID() screen.ID { return screen.Replays }

func (m *Model) Subject() string { return "" }

// Pollers returns the list, its length, and, while a replay may move, progress and processes.
func (m *Model) Pollers() []feed.Poller {
	out := []feed.Poller{m.list.Poller(), m.total}
	if len(m.repairNames) > 0 {
		out = append(out, m.repairs)
	}
	if m.summedName != "" {
		out = append(out, m.summed)
	}
	if len(m.runIDs) > 0 {
		out = append(out, m.runs)
	}
	if slices.ContainsFunc(m.inMemory(),
		func(r record.Replay) bool { return r.State == record.Running || r.State == record.Queued }) {
		out = append(out, m.hosts)
	}
	return out
}

func (m *Model) Table() *table.Table { return &m.table }

// orders compare replays. Their progress is read for the visible ones only, so nothing sorts by it.
var orders = screen.Orders[record.Replay]{
	"state":     screen.By(stateToSortBy),
	"id":        screen.By(idToSortBy),
	"mode":      screen.By(modeToSortBy),
	"scope":     compareScopes,
	"events":    screen.By(func(r record.Replay) int64 { return deref(r.Events) }),
	"requester": screen.By(func(r record.Replay) string { return r.RequestedBy }),
	"age":       screen.ByAge(func(r record.Replay) time.Time { return r.CreatedAt }),
}

func stateToSortBy(listed record.Replay) string {
	head := headOf(listed)
	return cmp.Or(string(head.conclusion().Kind), string(head.replay.State))
}

func idToSortBy(listed record.Replay) string {
	if listed.Series != nil {
		return listed.Series.Name
	}
	return listed.ID
}

func modeToSortBy(listed record.Replay) string {
	if listed.Series != nil {
		return "series " + strconv.FormatBool(listed.Series.IsDeploy)
	}
	return string(listed.Mode)
}

// compareScopes compares by the start: first windows of time, then positions.
func compareScopes(a, b record.Replay) int {
	from := func(r record.Replay) time.Time { return deref(r.Scope.From) }
	return cmp.Or(from(a).Compare(from(b)), cmp.Compare(deref(a.Scope.FirstPos), deref(b.Scope.FirstPos)))
}

func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

func (m *Model) Sort() tea.Cmd { return screen.Sort(m.env, &m.table, m.list, orders) }

func (m *Model) Live() bool { return false }

func (m *Model) Back() bool {
	if m.pane.Open {
		m.pane.Open = false
		return true
	}
	if m.filter == "" {
		return false
	}
	m.filter = ""
	m.list.Keep(nil)
	m.list.Ask(m.fetch())
	m.ask()
	return true
}

func (m *Model) Filter() string { return m.filter }

// Searched says where the filter is looked for.
func (m *Model) Searched() bilingual.Text { return text.SearchedReplays }

func (m *Model) SetFilter(s string) tea.Cmd {
	m.filter = s
	m.list.Keep(m.conclusionFilter())
	m.table.Jump(table.First)
	m.ask()
	return m.list.Reset(m.fetch(), m.env.Local())
}

func (m *Model) Filters() map[string]string { return screen.Set(map[string]string{"text": m.filter}) }

func (m *Model) Narrow(f map[string]string) tea.Cmd { return m.SetFilter(f["text"]) }

// ask counts the rows of the new list.
func (m *Model) ask() {
	m.total.Ask(m.count())
	m.total.Value = query.Count{}
}

// Selected returns the replay under the cursor. On the line of a night or a deploy, it is the one that matters now.
func (m *Model) Selected() (record.Replay, bool) {
	selected, isThere := m.selectedLine()
	return selected.replay, isThere
}

func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	keys := []key.Binding{k.Open}
	if folding, canFold := m.foldingKey(); canFold {
		keys = append(keys, folding)
	}
	keys = append(keys, k.New)
	if selected, isRepair := m.selectedRepair(); isRepair {
		return slices.Concat(keys, repair.Keys(m.env, selected), []key.Binding{k.ToDiff, k.Focus, k.Filter, k.Sort})
	}
	if r, ok := m.Selected(); ok {
		able, _ := action.Keys(k, r)
		keys = append(keys, able...)
	}
	return append(keys, k.ToDiff, k.ToFailures, k.ToEffects, k.Focus, k.Filter, k.Sort)
}

func (m *Model) Unable() []screen.Unable {
	r, _ := m.Selected()
	if _, isRepair := m.repairOf(r); isRepair {
		return nil
	}
	_, unable := action.Keys(m.env.Keys, r)
	return unable
}

func (m *Model) Text() *pager.Pager { return m.pane.Text() }

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.list.Accept(msg) {
		m.layOut()
		m.followRunning()
		m.followRepairs()
		return m.readEnded()
	}
	if found, ok := msg.(settled); ok {
		m.takeEnded(found)
		return nil
	}
	if m.runs.Accept(msg) || m.total.Accept(msg) || m.hosts.Accept(msg) || m.repairs.Accept(msg) ||
		m.summed.Accept(msg) {
		return nil
	}
	if msg, ok := msg.(tea.KeyPressMsg); ok {
		return m.key(msg)
	}
	return nil
}

// followRunning reads the progress of running replays, and drops that of ended ones.
func (m *Model) followRunning() {
	var ids []string
	for _, r := range m.inMemory() {
		if (r.State == record.Running || r.State == record.Paused) && len(ids) < maxRuns {
			ids = append(ids, r.ID)
		}
	}
	if slices.Equal(ids, m.runIDs) {
		return
	}
	m.runIDs = ids
	kept := map[string]run{} // a new map: the old one may be in use for a comparison
	for _, id := range ids {
		if r, ok := m.runs.Value[id]; ok {
			kept[id] = r
		}
	}
	m.runs.Value = kept
	source := m.source
	m.runs.Ask(func(ctx context.Context) (map[string]run, error) {
		out := make(map[string]run, len(ids))
		for _, id := range ids {
			p, err := source.Progress(ctx, id)
			if err != nil {
				return nil, err
			}
			r := run{p, p.Signs().Owned}
			r.Partitions, r.Hosts, r.Samples, r.At = nil, nil, nil, time.Time{} // only the totals are shown
			out[id] = r
		}
		return out, nil
	})
}

// snapshot returns a row's replay, with its progress if it runs, both from the same read.
func (m *Model) snapshot(i int) (record.Replay, *run) {
	r := m.lines[i].replay
	if r.State != record.Running && r.State != record.Paused {
		return r, nil
	}
	found, ok := m.runs.Value[r.ID]
	if !ok || found.Replay.Generation < r.Generation {
		return r, nil
	}
	if found.Replay.UpdatedAt != nil && r.UpdatedAt != nil && found.Replay.UpdatedAt.After(*r.UpdatedAt) {
		r = found.Replay
	}
	return r, &found
}

func (m *Model) key(msg tea.KeyPressMsg) tea.Cmd {
	k := m.env.Keys
	r, ok := m.Selected()
	if !key.Matches(msg, k.Open) && m.pane.Key(k, msg, ok) { // Open leads to the progress
		return nil
	}
	if m.toggleFolding(msg) {
		return nil
	}
	if cmd, moved := screen.Scroll(k, msg, &m.table, rows{m}, linesWindow{m.list, m.lines}, m.env.Local()); moved {
		m.followRepairs()
		return cmd
	}
	if key.Matches(msg, k.New) {
		return action.Queue(m.env, m.source)
	}
	if !ok {
		return nil
	}
	if selected, isRepair := m.repairOf(r); isRepair {
		if cmd, isAction := repair.Press(m.env, m.source, selected, msg); isAction {
			return cmd
		}
	}
	switch {
	case key.Matches(msg, k.Open), key.Matches(msg, k.ToProgress):
		return screen.Send(screen.Go{Screen: screen.Progress, Replay: r.ID})
	case key.Matches(msg, k.ToDiff):
		return screen.Send(screen.Go{Screen: screen.Diff, Replay: r.ID})
	case key.Matches(msg, k.ToFailures):
		return screen.Send(screen.Go{Screen: screen.Failures, Replay: r.ID, Command: "failures"})
	case key.Matches(msg, k.ToEffects):
		return screen.ToEffects(r, m.runs.Value[r.ID].Total.Effects)
	case key.Matches(msg, k.Pause):
		return action.Pause(m.env, m.source, r)
	case key.Matches(msg, k.Resume):
		return action.Resume(m.env, m.source, r)
	case key.Matches(msg, k.Cancel):
		return action.Cancel(m.env, m.source, r)
	case key.Matches(msg, k.Approve):
		return action.Approve(m.env, m.source, r, "")
	case key.Matches(msg, k.Revert):
		return action.Revert(m.env, m.source, r)
	}
	return nil
}

// Find returns a replay in memory, or one with only the id.
func (m *Model) Find(id string) record.Replay {
	for _, r := range m.inMemory() {
		if r.ID == id {
			return r
		}
	}
	return record.Replay{ID: id}
}

// IDs returns the ids in memory, for completion.
func (m *Model) IDs() []string {
	var ids []string
	for _, r := range m.inMemory() {
		ids = append(ids, r.ID)
	}
	return ids
}

func (m *Model) Copy() string {
	r, _ := m.Selected()
	return r.ID
}
