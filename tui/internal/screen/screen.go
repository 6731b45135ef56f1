// Package screen defines the interface between the dashboard and its screens, and their common parts. Each screen is a
// package below this one: a model that reads data through its own interface and draws it.
package screen

import (
	"context"
	"maps"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/modal"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/keys"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// ID identifies a screen. The number is the key that opens it.
type ID int

// The screens. The overview is the first.
const (
	Overview ID = iota
	Replays
	Progress
	Diff
	Review
	Schedule
	Failures
	Effects // opened from counts; has no key
	Order   // opened from rows of other screens; has no key
)

// All lists the screens; those with a key come first, in its order.
var All = []ID{Overview, Replays, Progress, Diff, Review, Schedule, Failures, Effects, Order}

// HasKey reports whether a digit opens the screen.
func (id ID) HasKey() bool { return id <= Failures }

// Name returns the title of the screen.
func (id ID) Name() bilingual.Text {
	return map[ID]bilingual.Text{
		Overview: text.ScreenOverview, Replays: text.ScreenReplays, Progress: text.ScreenProgress,
		Diff: text.ScreenDiff, Review: text.ScreenReview, Schedule: text.ScreenSchedule, Failures: text.ScreenFailures,
		Effects: text.SectionEffects, Order: text.ScreenOrder,
	}[id]
}

// Screen is a screen's model. Only the program's event loop uses it.
type Screen interface {
	ID() ID
	// Subject names what the screen shows, such as a replay's id; "" if there is nothing to name.
	Subject() string
	Update(msg tea.Msg) tea.Cmd
	// View draws the body, w columns and h rows.
	View(w, h int) layout.Block
	// Pollers returns the data sources to refresh while the screen is visible.
	Pollers() []feed.Poller
	// Live reports whether the picture changes with time, such as a countdown.
	Live() bool
	// Back closes a detail, a selection or a filter; false if there was none.
	Back() bool
	// Keys returns the keys that work now, most useful first.
	Keys() []key.Binding
}

// Filterer is a screen whose list can be filtered.
type Filterer interface {
	Filter() string
	SetFilter(s string) tea.Cmd
	// Searched says where the filter is looked for.
	Searched() bilingual.Text
}

// Narrower is a screen whose filters can be saved and restored.
type Narrower interface {
	// Filters returns the active filters, by name.
	Filters() map[string]string
	// Narrow replaces all filters.
	Narrow(filters map[string]string) tea.Cmd
}

// Set returns the filters that are not empty.
func Set(filters map[string]string) map[string]string {
	maps.DeleteFunc(filters, func(_, value string) bool { return value == "" })
	return filters
}

// Tabular is a screen with a list whose columns can be hidden, and sort it.
type Tabular interface {
	// Table returns the visible list, or nil.
	Table() *table.Table
	// Sort sorts the list after a change of the table's order.
	Sort() tea.Cmd
}

// Reader is a screen with a text that can be searched.
type Reader interface {
	// Text returns the text with the focus, or nil.
	Text() *pager.Pager
}

// Copier is a screen whose selection has an id.
type Copier interface {
	// Copy returns the id, unchanged; "" without a selection.
	Copy() string
}

// Unable is a key that does not work now, with the condition for using it.
type Unable struct {
	Key key.Binding
	Why bilingual.Text
}

// Explainer is a screen with keys that do not work now.
type Explainer interface {
	Unable() []Unable
}

// Commander is a screen with commands of its own.
type Commander interface {
	// Command executes a command if it knows it.
	Command(name, arg string) (cmd tea.Cmd, known bool)
}

// Env is the common environment of all screens.
type Env struct {
	*text.Printer
	Theme *theme.Theme
	Keys  *keys.Map
	Ctx   context.Context
	// Local returns this machine's time, for polling.
	Local func() time.Time
	// Now returns the database's time, for ages.
	Now func() time.Time
	// After sends a message after a delay.
	After func(d time.Duration, msg tea.Msg) tea.Cmd
	// Open opens a dialog at once, so that the next key goes to it.
	Open func(m modal.Modal)
	// Await runs a command that opens a dialog with [Show]; until then keys are dropped.
	Await func(cmd tea.Cmd) tea.Cmd
	// IsServedByPasses reports whether a pass will take up what is queued, although no runner is up. It may be nil.
	IsServedByPasses func() bool
	// WaitingResends says how many decided resends have not left, or returns "". It may be nil.
	WaitingResends func() string
	// Statements names the providers that are statements in the database, whose outcome is never uncertain.
	Statements []string
	// IsReadOnly is set if the data source refuses every command, so that screens need not offer them.
	IsReadOnly bool
}

// Messages that a screen sends to the dashboard.
type (
	// Go opens a screen, and selects a replay if one is given.
	Go struct {
		Screen  ID
		Replay  string
		Effects query.Effects // query for the screen of effects
		Order   string        // for the screen of an order; also one of its events or effects
		Command string        // executed by the screen, as if typed there
	}
	// Show opens a dialog.
	Show struct{ Modal modal.Modal }
	// Toast shows a short message, made of clean text.
	Toast toast.Message
	// Changed reports the success of a command: dialogs close, and all data is read again.
	Changed struct {
		Toast Toast
		Then  tea.Msg // e.g. a Go; nil: nothing more
	}
)

// Send returns a command with a message.
func Send(msg tea.Msg) tea.Cmd { return func() tea.Msg { return msg } }

// Form opens a form at once.
func (e *Env) Form(spec form.Spec) tea.Cmd {
	e.Open(form.New(spec, e.Theme, e.Printer, e.Keys))
	return nil
}

// Call runs a blocking function and converts its result to a message; an error becomes a toast.
func (e *Env) Call(timeout time.Duration, run func(ctx context.Context) (tea.Msg, error)) tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(e.Ctx, timeout)
		defer cancel()
		msg, err := run(ctx)
		if err != nil {
			return Toast{Kind: toast.Bad, Text: e.Error(err)}
		}
		return msg
	}
}

// Tell shows a message.
func (e *Env) Tell(kind toast.Kind, m bilingual.Text, args ...any) tea.Cmd {
	return Send(Toast{Kind: kind, Text: e.S(m, args...)})
}

// Time limits of commands that a person waits for.
const (
	Quick = 15 * time.Second
	Long  = 2 * time.Minute
)
