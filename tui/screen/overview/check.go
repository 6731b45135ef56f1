package overview

import (
	"context"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/component/form"
	"reprise.dev/reprise/tui/component/toast"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/screen/action"
	"reprise.dev/reprise/tui/text"
)

// Closer is a [Source] that can close the finding of a check. The screen offers that if its source is one.
type Closer interface {
	action.Approver
	// Acknowledge closes a finding without a repair; it refuses if there is more than was seen.
	Acknowledge(ctx context.Context, id, note string, seen *replay.Findings) error
}

// RowKeeper is a [Closer] that can declare the wrong states of a verdict right. The dialog offers that if its source is
// one.
type RowKeeper interface {
	// AcknowledgeKeepingRows acknowledges a finding, and overrides the rows that have another state.
	AcknowledgeKeepingRows(ctx context.Context, id, note string, seen *replay.Findings) (change.Override, error)
}

// verdictOf returns the verdict behind a finding, or nil.
func verdictOf(s status.Status, f status.Finding) *replay.Verdict {
	for _, v := range s.Verdicts {
		if f.Kind == status.Check && v.Replay == f.Subject && !v.Removed {
			return &v
		}
	}
	return nil
}

// faultsScreen returns the screen that lists a check's faults: the diff, unless that would show none of them.
func faultsScreen(v replay.Verdict) screen.Go {
	switch f := v.Left; {
	case f.Wrong+f.Absent+f.OtherValue+f.Unwanted > 0:
		return screen.Go{Screen: screen.Diff, Replay: v.Replay}
	case f.Missing > 0:
		return screen.Go{Screen: screen.Effects, Effects: query.Effects{Execution: v.Replay, Outcome: "applied"}}
	case f.Failures > 0:
		return screen.Go{Screen: screen.Failures, Replay: v.Replay, Command: "failures"}
	}
	return screen.Go{Screen: screen.Progress, Replay: v.Replay}
}

// closingKeys returns the keys that close the finding of an entry. Acknowledging takes the key of "cancel", so it
// clashes with no configured key.
func (m *Model) closingKeys(e entry) []key.Binding {
	if e.change != nil {
		return m.changeKeys(*e.change)
	}
	if _, ok := m.source.(Closer); !ok || !e.verdict.Open() {
		return nil
	}
	acknowledge := m.env.Keys.Cancel
	acknowledge.SetHelp(acknowledge.Help().Key, m.env.S(text.KeyAcknowledge))
	if e.verdict.Left.Unfinished {
		return []key.Binding{acknowledge}
	}
	return []key.Binding{m.env.Keys.Approve, acknowledge}
}

// closeFinding opens the dialog that a key asks for on the selected entry.
func (m *Model) closeFinding(pressed tea.KeyMsg) tea.Cmd {
	e, _ := m.current()
	closer, _ := m.source.(Closer)
	switch {
	case !key.Matches(pressed, m.closingKeys(e)...):
		return nil
	case e.change != nil:
		return m.closeChange(pressed, *e.change)
	case key.Matches(pressed, m.env.Keys.Approve):
		return action.Approve(m.env, closer, replay.Replay{ID: e.verdict.Replay}, "")
	}
	return acknowledge(m.env, closer, *e.verdict)
}

// canKeepRows reports whether a verdict has wrong states, and its source can declare them right.
func canKeepRows(source any, v replay.Verdict) bool {
	_, keepsRows := source.(RowKeeper)
	return keepsRows && v.Left.Wrong > 0
}

func acknowledge(e *screen.Env, closer Closer, v replay.Verdict) tea.Cmd {
	var fields []form.Field
	if canKeepRows(closer, v) {
		fields = append(fields, form.Field{
			Name: keepField, Label: e.S(text.KeepRowsField), Options: noOrYes(e, text.KeepRowsNo, text.KeepRowsYes),
		})
	}
	fields = append(fields, action.NoteField(e, text.AcknowledgeWhy))
	return e.Form(form.Spec{
		Title: e.S(text.AcknowledgeTitle, text.Clean(v.Replay)),
		Body: func(_ form.Values, w int) layout.Block {
			body := e.Paragraph(e.Message(message.Join(v.Left.Counts())), e.Theme.Bold, w)
			return append(body, e.Paragraph(e.S(text.AcknowledgeWhat), e.Theme.Text, w)...)
		},
		Fields: fields,
		Focus:  len(fields) - 1,
		Submit: e.S(text.AcknowledgeButton),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) { return recordAcknowledgement(e, closer, v, values) }, ""
		},
	})
}

func recordAcknowledgement(e *screen.Env, closer Closer, v replay.Verdict, values form.Values) (tea.Msg, error) {
	ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
	defer cancel()
	acknowledged := e.S(text.AcknowledgeDone, text.Clean(v.Replay))
	if values[keepField] != yes {
		err := closer.Acknowledge(ctx, v.Replay, values["note"], &v.Left)
		return screen.Changed{Toast: screen.Toast{Kind: toast.Good, Text: acknowledged}}, err
	}
	keeper, _ := closer.(RowKeeper)
	override, err := keeper.AcknowledgeKeepingRows(ctx, v.Replay, values["note"], &v.Left)
	if err != nil {
		return nil, err
	}
	outcome := action.OverrideToast(e, override)
	outcome.Text = acknowledged + " " + outcome.Text
	return screen.Changed{Toast: outcome}, nil
}
