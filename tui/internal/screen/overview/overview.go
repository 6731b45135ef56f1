// Package overview is the first screen: a table of what needs a person, each line with its next step, and below it the
// running replays and the last nights. It has the same data as "reprise status".
package overview

import (
	"context"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/detail"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// Source provides the data and commands of the screen.
type Source interface {
	Status(ctx context.Context) (status.Status, error)
	// OverrideRepairedRows overrides the rows of a simulation that repair files have written, and no others.
	OverrideRepairedRows(ctx context.Context, simulation, note string) (change.Override, error)
	action.Queuer
	action.Approver
	action.Commander
	Closer
	ChangeCloser
}

// Model is the screen.
type Model struct {
	env      *screen.Env
	source   Source
	night    *feed.Feed[status.Status]
	width    int
	selected string       // identity of the selected entry
	index    int          // its index among the selectable ones
	offset   int          // first visible line
	pane     *detail.Pane // the evidence of the selected entry
	// unfolded has the incidents whose findings have a line each, by name.
	unfolded map[string]bool
}

// New returns the screen. The dashboard's frame shows the same status, and owns the feed.
func New(env *screen.Env, source Source, night *feed.Feed[status.Status]) *Model {
	return &Model{
		env: env, source: source, night: night, width: 80, pane: new(detail.Pane), unfolded: map[string]bool{},
	}
}

func (m *Model) ID() screen.ID { return screen.Overview }

func (m *Model) Subject() string { return "" }

func (m *Model) Pollers() []feed.Poller { return []feed.Poller{m.night} }

func (m *Model) Live() bool { return false }

// Back takes the focus from the evidence.
func (m *Model) Back() bool {
	hadFocus := m.pane.Open
	m.pane.Open = false
	return hadFocus
}

// Text returns the evidence while it has the focus, so that it can be searched.
func (m *Model) Text() *pager.Pager { return m.pane.Text() }

func (m *Model) Keys() []key.Binding {
	k := m.env.Keys
	selected, _ := m.current()
	var keys []key.Binding
	if selected.leads {
		keys = append(keys, k.Open)
	}
	for _, offered := range m.answersTo(selected) {
		keys = append(keys, offered.key)
	}
	if _, hasStoppedApply := selected.stoppedApply(); hasStoppedApply {
		keys = append(keys, k.ToProgress)
	}
	if folding, canFold := m.foldingKey(selected); canFold {
		keys = append(keys, folding)
	}
	if selected.hasEvidence() {
		keys = append(keys, k.Focus)
	}
	return append(keys, k.New, k.Up, k.Down)
}

// Update handles keys; the dashboard reads the status.
func (m *Model) Update(msg tea.Msg) tea.Cmd {
	pressed, ok := msg.(tea.KeyPressMsg)
	if !ok {
		return nil
	}
	k := m.env.Keys
	selected, _ := m.current()
	// Here enter leads to another screen, so only the key of the focus opens the pane.
	if !key.Matches(pressed, k.Open) && m.pane.Key(k, pressed, selected.hasEvidence()) {
		return nil
	}
	for _, offered := range m.answersTo(selected) {
		if key.Matches(pressed, offered.key) {
			return m.openDialog(selected, offered.kind)
		}
	}
	apply, hasStoppedApply := selected.stoppedApply()
	folding, canFold := m.foldingKey(selected)
	switch {
	case hasStoppedApply && key.Matches(pressed, k.ToProgress):
		return screen.Send(screen.Go{Screen: screen.Progress, Replay: apply})
	case canFold && key.Matches(pressed, folding):
		m.unfolded[selected.further[0].Incident] = !m.unfolded[selected.further[0].Incident]
	case key.Matches(pressed, k.Up):
		m.move(-1)
	case key.Matches(pressed, k.Down):
		m.move(1)
	case key.Matches(pressed, k.PageUp):
		m.move(-5)
	case key.Matches(pressed, k.PageDown):
		m.move(5)
	case key.Matches(pressed, k.Top):
		m.move(-m.index)
	case key.Matches(pressed, k.Bottom):
		m.move(len(m.entries(m.width)))
	case key.Matches(pressed, k.New):
		return action.Queue(m.env, m.source)
	case key.Matches(pressed, k.Open) && selected.leads:
		return screen.Send(selected.to)
	}
	return nil
}

// foldingKey returns the key that shows or hides the further findings of an entry's incident.
func (m *Model) foldingKey(selected entry) (folding key.Binding, canFold bool) {
	if len(selected.further) == 0 {
		return folding, false
	}
	folding, help := m.env.Keys.Right, text.KeyItsFindings
	if m.unfolded[selected.further[0].Incident] {
		folding, help = m.env.Keys.Left, text.HistoryFold
	}
	folding.SetHelp(folding.Help().Key, m.env.S(help))
	return folding, true
}

// Copy returns the command for the details of the selected entry.
func (m *Model) Copy() string {
	e, _ := m.current()
	return e.command
}

func selectable(e entry) bool { return e.id != "" }

// current returns the selected entry; if it is gone, the one in its place.
func (m *Model) current() (entry, bool) {
	all := slices.DeleteFunc(m.entries(m.width), func(e entry) bool { return !selectable(e) })
	if len(all) == 0 {
		m.pane.Open = false
		return entry{}, false
	}
	if i := slices.IndexFunc(all, func(e entry) bool { return e.id == m.selected }); i >= 0 {
		m.index = i
	}
	m.index = max(0, min(m.index, len(all)-1))
	if all[m.index].id != m.selected { // The focus must not stay on the evidence of a finding that has closed.
		m.pane.Open = false
	}
	m.selected = all[m.index].id
	return all[m.index], true
}

func (m *Model) move(by int) {
	m.current()
	m.index += by
	m.selected = ""
	m.current()
}

// behind returns the screen with the details of a finding.
func behind(f status.Finding) (to screen.Go, leads bool) {
	switch f.Kind {
	case status.Uncertain:
		return screen.Go{Screen: screen.Review}, true
	case status.Refused:
		return screen.Go{Screen: screen.Effects, Effects: query.Effects{Outcome: "refused"}}, true
	case status.Owed:
		return screen.Go{Screen: screen.Effects, Effects: query.Effects{Outcome: "owed"}}, true
	case status.Abandoned, status.Resend:
		return screen.Go{Screen: screen.Effects, Effects: query.Effects{Outcome: "reserved"}}, true
	case status.LivePoison:
		return screen.Go{Screen: screen.Failures, Replay: ledger.Live, Command: "failures"}, true
	case status.Replay, status.Paused, status.Waits, status.Stalled, status.Gaps:
		if f.Subject == "" {
			return screen.Go{Screen: screen.Replays}, true
		}
		if f.Poison {
			return screen.Go{Screen: screen.Failures, Replay: f.Subject, Command: "failures"}, true
		}
		return screen.Go{Screen: screen.Progress, Replay: f.Subject}, true
	case status.NoRunner, status.ProcessGone, status.Versions, status.Settings, status.Slots, status.Check, status.Pass:
		return screen.Go{Screen: screen.Schedule}, true
	case status.Interrupted, status.Clock, status.Reports, status.Source, status.Archive, status.LiveLag,
		status.Stopped, status.Change, status.Override, status.Rotation, status.PutOff:
	}
	return screen.Go{}, false
}

// showSchedules shows schedules and processes.
const showSchedules = "reprise schedule list"

// remedies describe the commands that settle a finding instead of showing it.
var remedies = map[status.Kind]bilingual.Text{
	status.Interrupted: text.DoesRecover, status.NoRunner: text.DoesStart, status.ProcessGone: text.DoesLive,
	status.Abandoned: text.DoesSweep, status.Paused: text.DoesResume, status.Slots: text.DoesRun,
	status.Reports: text.DoesSend, status.Pass: text.DoesPass, status.Stopped: text.DoesLift,
}

// words are short names of findings.
var words = map[status.Kind]bilingual.Text{
	status.Interrupted: text.ShortInterrupted, status.NoRunner: text.ShortNoRunner,
	status.ProcessGone: text.ShortProcessGone, status.Versions: text.ShortVersions, status.Settings: text.ShortSettings,
	status.Clock: text.ShortClock, status.Gaps: text.ShortGaps,
	status.Uncertain: text.ShortUncertain, status.Refused: text.ShortRefused, status.Abandoned: text.ShortAbandoned,
	status.LivePoison: text.ShortLivePoison, status.Replay: text.ShortReplay, status.Paused: text.ShortPaused,
	status.Waits: text.ShortWaits, status.Stalled: text.ShortStalled, status.Slots: text.ShortSlots,
	status.Reports: text.ShortReports, status.Check: text.ShortCheck, status.Source: text.ShortSource,
	status.Pass: text.ShortPass, status.Archive: text.ShortArchive, status.LiveLag: text.ShortLiveLag,
	status.Stopped: text.ShortStopped, status.Change: text.ShortChange, status.Override: text.ShortOverride,
	status.Owed: {"owed effects", "efeitos devidos"}, status.Rotation: {"old rows not compared", "linhas antigas não comparadas"},
	status.PutOff: {"findings put off", "achados adiados"}, status.Resend: {"resends", "reenvios"},
}

// Words returns the short names of the findings that need a person, most urgent first.
func Words(p *text.Printer, s status.Status) []string {
	var out []string
	for _, f := range s.Needs {
		if said := p.S(words[f.Kind]); !slices.Contains(out, said) {
			out = append(out, said)
		}
	}
	return out
}
