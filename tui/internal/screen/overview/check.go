package overview

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// Closer closes the finding of a check.
type Closer interface {
	// Acknowledge closes a finding without a repair; it refuses if there is more than was seen.
	Acknowledge(ctx context.Context, id, note string, seen *record.Findings) error
	// AcknowledgeKeeping also declares the rows or the messages of the finding right.
	AcknowledgeKeeping(ctx context.Context, id, note string, seen *record.Findings, rows, messages bool) (
		change.Override, error)
}

// verdictOf returns the verdict behind a finding, or nil.
func verdictOf(s status.Status, f status.Finding) *record.Verdict {
	for _, v := range s.Verdicts {
		if f.Kind == status.Check && v.Replay == f.Subject && !v.Removed {
			return &v
		}
	}
	return nil
}

// faultsScreen returns the screen that lists a check's faults: the diff, unless that would show none of them.
func faultsScreen(v record.Verdict) screen.Go {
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

// putOff closes the finding of a check, and neither repairs nor keeps its faults.
func putOff(e *screen.Env, closer Closer, v record.Verdict) tea.Cmd {
	return e.Form(form.Spec{
		Title:  e.S(text.LaterTitle, text.Clean(v.Replay)),
		Body:   verdictBody(e, v, e.S(text.LaterWhat)),
		Fields: []form.Field{action.NoteField(e, text.LaterWhy)},
		Submit: e.S(text.LaterButton),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
				defer cancel()
				done := screen.Toast{Kind: toast.Good, Text: e.S(text.LaterDone, text.Clean(v.Replay))}
				return screen.Changed{Toast: done}, closer.Acknowledge(ctx, v.Replay, values["note"], &v.Left)
			}, ""
		},
	})
}

// keepFaults closes the finding of a check, and declares its rows or messages right.
func keepFaults(e *screen.Env, closer Closer, v record.Verdict) tea.Cmd {
	ways := remedy.ForVerdict(v)
	way := ways[slices.IndexFunc(ways, func(way remedy.Way) bool { return way.Action == remedy.Keep })]
	return e.Form(form.Spec{
		Title:  e.S(text.KeepTitle, text.Clean(v.Replay)),
		Body:   verdictBody(e, v, e.S(keepsWhat, e.Message(way.What))),
		Fields: []form.Field{action.NoteField(e, text.OverrideWhy)},
		Submit: e.S(text.KeepButton),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
				defer cancel()
				rows, messages := remedy.Keepable(v)
				override, err := closer.AcknowledgeKeeping(ctx, v.Replay, values["note"], &v.Left, rows, messages)
				return screen.Changed{Toast: action.OverrideToast(e, override)}, err
			}, ""
		},
	})
}

// verdictBody repeats what a check has found, and says what the answer does.
func verdictBody(e *screen.Env, v record.Verdict, consequence string) func(form.Values, int) layout.Block {
	return func(_ form.Values, w int) layout.Block {
		found := e.Paragraph(e.For(v.Handler).Message(message.Join(v.Left.Counts())), e.Theme.Bold, w)
		return append(found, e.Paragraph(consequence, e.Theme.Text, w)...)
	}
}

var keepsWhat = bilingual.Text{
	"You tell checks and repairs: %s. That override can be lifted.",
	"Você diz às verificações e aos reparos: %s. Essa exceção pode ser suspensa.",
}
