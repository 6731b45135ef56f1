// Package progress is the screen of one replay.
package progress

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/heatmap"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/repair"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// Source provides the data and commands of the screen.
type Source interface {
	Progress(ctx context.Context, id string) (record.Progress, error)
	action.Controller
	action.Approver
	action.Queuer
	action.Commander
	repair.Source
}

// Model is the screen.
type Model struct {
	env    *screen.Env
	source Source
	id     string
	feed   *feed.Feed[snapshot]
	cursor int  // selected partition
	led    bool // the user moved the cursor; until then it follows the work
	bars   bool
	table  table.Table
	parts  []record.Partition // in the table's order
	grid   heatmap.Grid       // as last drawn
	// ofRepair takes the place of everything else if the replay is one of a repair file.
	ofRepair *repair.Model
}

// snapshot is the progress of a replay, or the fact that it does not exist.
type snapshot struct {
	record.Progress
	missing bool
	repair  *status.Repair
}

// readRepair returns the repair file that has this name, or nil. Its sums take much longer than its counts, so the
// screen opens without them.
func readRepair(ctx context.Context, source Source, name string, isOpen *atomic.Bool) (*status.Repair, error) {
	if !isOpen.Swap(true) {
		found, err := source.Repairs(ctx, name)
		if err != nil || len(found) == 0 {
			return nil, err
		}
		return &found[0], nil
	}
	found, err := source.Repair(ctx, name)
	if errors.Is(err, record.ErrNotFound) {
		return nil, nil
	}
	return &found, err
}

// New makes the screen of a replay.
func New(env *screen.Env, source Source, id string) *Model {
	m := &Model{env: env, source: source, id: id}
	var isOpen atomic.Bool
	m.feed = feed.New(env.Ctx, func(ctx context.Context) (snapshot, error) {
		p, err := source.Progress(ctx, id)
		if errors.Is(err, record.ErrNotFound) {
			named, err := readRepair(ctx, source, id, &isOpen)
			return snapshot{missing: named == nil, repair: named}, err
		}
		if err == nil && !p.Replay.Abilities().StandsAlone {
			if of, err := readRepair(ctx, source, p.Replay.Handler, &isOpen); of != nil || err != nil {
				return snapshot{repair: of}, err
			}
		}
		if !active(p.Replay.State) {
			p.At = time.Time{} // without activity equal snapshots must be equal pictures
		}
		return snapshot{Progress: p}, err
	})
	m.table = env.Table("progress", table.Order{By: "index"},
		table.Column{Title: "#", Width: 5, Right: true, By: "index"},
		table.Column{Title: "", Width: 1},
		table.Column{Title: env.S(text.ColProgress), Width: 7, Right: true, By: "done"},
		table.Column{Title: "", Width: 16, Grow: 2, Max: 60},
		table.Column{Title: env.S(text.ColRead), Width: 10, Right: true, By: "read"},
		table.Column{Title: env.S(text.ColEvents), Width: 10, Right: true, Keep: 1, By: "events"},
		table.Column{Title: env.S(text.ColPositions), Width: 24, Keep: 3},
		table.Column{Title: env.S(text.ColCheckpoint), Width: 12, Right: true, Keep: 4},
		table.Column{Title: env.S(text.ColPoison), Width: 8, Right: true, Keep: 2, By: "poison"},
		table.Column{Title: env.S(text.ColOwner), Width: 12, Grow: 1, Max: 36, Keep: 5, By: "owner"},
	)
	m.table.Empty = env.S(text.ProgressNoPartitions)
	return m
}

// active reports whether a replay in this state may make progress.
func active(s record.State) bool { return s == record.Running || s == record.Queued }

func (m *Model) ID() screen.ID { return screen.Progress }

func (m *Model) Subject() string {
	if of := m.feed.Value.repair; of != nil {
		return of.Name
	}
	return m.id
}

func (m *Model) Pollers() []feed.Poller {
	if m.ofRepair != nil {
		return append(m.ofRepair.Pollers(), m.feed)
	}
	return []feed.Poller{m.feed}
}

// Live is true while the running time is shown.
func (m *Model) Live() bool {
	r := m.feed.Value.Replay
	return r.StartedAt != nil && (active(r.State) || r.State == record.Paused)
}

// does returns what the replay does.
func (m *Model) does() record.Activity {
	s := m.feed.Value.Signs()
	s.Now = m.env.Now()
	return record.ActivityOf(m.feed.Value.Replay, s)
}

func (m *Model) Back() bool {
	if m.ofRepair != nil {
		return m.ofRepair.Back()
	}
	was := m.bars
	m.bars = false
	return was
}

func (m *Model) Keys() []key.Binding {
	if m.ofRepair != nil {
		return m.ofRepair.Keys()
	}
	k := m.env.Keys
	r := m.feed.Value.Replay
	able, _ := action.Keys(k, r)
	if action.CanThrottle(r) && k.Throttle.Enabled() {
		able = append(able, k.Throttle)
	}
	keys := append(able, k.Counts, k.ToDiff, k.ToFailures, k.View, k.ToEffects, k.New)
	if m.bars {
		keys = append(keys, k.Sort)
	}
	if action.CanRevert(r) {
		keys = append(keys, k.Revert)
	}
	return keys
}

func (m *Model) Unable() []screen.Unable {
	_, unable := action.Keys(m.env.Keys, m.feed.Value.Replay)
	return unable
}

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	if m.feed.Accept(msg) {
		p := m.feed.Value
		m.takeRepair(p.repair)
		m.cursor = max(0, min(m.cursor, len(p.Partitions)-1))
		m.follow()
		m.arrange()
		return nil
	}
	if m.ofRepair != nil {
		return m.ofRepair.Update(msg)
	}
	if msg, ok := msg.(tea.KeyPressMsg); ok {
		return m.key(msg)
	}
	return nil
}

func (m *Model) takeRepair(read *status.Repair) {
	if read == nil {
		return
	}
	if m.ofRepair == nil {
		m.ofRepair = repair.New(m.env, m.source, m.source, read.Name)
		m.feed.Hurry() // The next reading has the sums.
	}
	m.ofRepair.Set(*read)
}

// Command executes "throttle", and the actions on a repair. The dashboard itself does those on other replays.
func (m *Model) Command(name, arg string) (tea.Cmd, bool) {
	switch {
	case m.ofRepair != nil && (arg == "" || name == "throttle"):
		return m.ofRepair.Command(name)
	case name == "throttle":
		return action.Throttle(m.env, m.source, m.feed.Value.Replay), true
	}
	return nil, false
}

func (m *Model) key(msg tea.KeyPressMsg) tea.Cmd {
	k, r := m.env.Keys, m.feed.Value.Replay
	switch {
	case key.Matches(msg, k.New):
		return action.Queue(m.env, m.source)
	case !m.feed.Loaded || m.feed.Value.missing:
		return nil
	case key.Matches(msg, k.Pause):
		return action.Pause(m.env, m.source, r)
	case key.Matches(msg, k.Resume):
		return action.Resume(m.env, m.source, r)
	case key.Matches(msg, k.Cancel):
		return action.Cancel(m.env, m.source, r)
	case key.Matches(msg, k.Approve):
		return action.Approve(m.env, m.source, r, "")
	case key.Matches(msg, k.Throttle):
		return action.Throttle(m.env, m.source, r)
	case key.Matches(msg, k.Revert):
		return action.Revert(m.env, m.source, r)
	case key.Matches(msg, k.ToDiff):
		return screen.Send(screen.Go{Screen: screen.Diff, Replay: m.id})
	case key.Matches(msg, k.ToFailures):
		return screen.Send(screen.Go{Screen: screen.Failures, Replay: m.id, Command: "failures"})
	case key.Matches(msg, k.ToEffects):
		return screen.ToEffects(r, m.feed.Value.Total.Effects)
	case key.Matches(msg, k.Counts):
		openCounts(m.env, m.feed.Value.Progress)
	case key.Matches(msg, k.View):
		m.bars = !m.bars
		m.point()
	case m.bars:
		m.moveInTable(msg)
	default:
		m.moveInMap(msg)
	}
	return nil
}

// follow selects the first partition that is being worked, unless the user moved the cursor.
func (m *Model) follow() {
	if m.led {
		return
	}
	for i, p := range m.feed.Value.Partitions {
		if _, done := m.inHand(p); p.Owner != "" && !done {
			m.cursor = i
			return
		}
	}
}

func (m *Model) moveInTable(msg tea.KeyPressMsg) {
	screen.Scroll(m.env.Keys, msg, &m.table, rows{m}, screen.Whole{}, m.env.Local())
	m.led = true
	m.cursor = max(0, slices.IndexFunc(m.feed.Value.Partitions, func(p record.Partition) bool {
		return id(p) == m.table.Selected()
	}))
}

// worker returns the name of the process that works a partition, or its identity if it sends no heartbeats.
func (m *Model) worker(owner string) string {
	for _, h := range m.feed.Value.Hosts {
		if h.ID == owner {
			return h.Machine + " " + strconv.Itoa(h.PID)
		}
	}
	return owner
}

func (m *Model) moveInMap(msg tea.KeyPressMsg) {
	k, cells := m.env.Keys, m.cells()
	before := m.cursor
	defer func() { m.led = m.led || m.cursor != before }()
	switch {
	case key.Matches(msg, k.Left):
		m.cursor = cells.Move(m.grid, -1, 0)
	case key.Matches(msg, k.Right):
		m.cursor = cells.Move(m.grid, 1, 0)
	case key.Matches(msg, k.Up):
		m.cursor = cells.Move(m.grid, 0, -1)
	case key.Matches(msg, k.Down):
		m.cursor = cells.Move(m.grid, 0, 1)
	case key.Matches(msg, k.Top):
		m.cursor = 0
	case key.Matches(msg, k.Bottom):
		m.cursor = max(0, len(m.feed.Value.Partitions)-1)
	}
}

// cells converts the partitions to a map.
func (m *Model) cells() heatmap.Map {
	parts := m.feed.Value.Partitions
	items := make([]heatmap.Item, len(parts))
	for i, p := range parts {
		items[i] = m.item(p)
	}
	return heatmap.Map{Items: items, Cursor: m.cursor}
}

func (m *Model) item(p record.Partition) heatmap.Item {
	c, done := m.inHand(p)
	i := heatmap.Item{Share: 1, Active: p.Owner != "" && !done}
	if !done && p.Events > 0 {
		i.Share = float64(m.doneOf(p)) / float64(p.Events+1) // never complete before it is done
	}
	if c.Read > 0 {
		i.Failed = float64(c.Poison) / float64(c.Read)
	}
	return i
}

func (m *Model) Copy() string {
	if m.ofRepair != nil {
		return m.ofRepair.Copy()
	}
	return m.id
}
