package overview

import (
	"context"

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

func acknowledge(e *screen.Env, closer Closer, v record.Verdict) tea.Cmd {
	var fields []form.Field
	if remedy.ForVerdict(v).Offer(remedy.Keep) {
		fields = append(fields, answerField(e, keepField))
	}
	fields = append(fields, action.NoteField(e, text.AcknowledgeWhy))
	return e.Form(form.Spec{
		Title: e.S(text.AcknowledgeTitle, text.Clean(v.Replay)),
		Body: func(values form.Values, w int) layout.Block {
			body := e.Paragraph(e.For(v.Handler).Message(message.Join(v.Left.Counts())), e.Theme.Bold, w)
			for _, way := range remedy.ForVerdict(v) {
				if way.Action == remedy.Keep && values[keepField] == yes {
					return append(body, e.Paragraph(e.S(keepsWhat, e.Message(way.What)), e.Theme.Text, w)...)
				}
			}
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

func recordAcknowledgement(e *screen.Env, closer Closer, v record.Verdict, values form.Values) (tea.Msg, error) {
	ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
	defer cancel()
	acknowledged := e.S(text.AcknowledgeDone, text.Clean(v.Replay))
	if values[keepField] != yes {
		err := closer.Acknowledge(ctx, v.Replay, values["note"], &v.Left)
		return screen.Changed{Toast: screen.Toast{Kind: toast.Good, Text: acknowledged}}, err
	}
	rows, messages := remedy.Keepable(v)
	override, err := closer.AcknowledgeKeeping(ctx, v.Replay, values["note"], &v.Left, rows, messages)
	if err != nil {
		return nil, err
	}
	outcome := action.OverrideToast(e, override)
	outcome.Text = acknowledged + " " + outcome.Text
	return screen.Changed{Toast: outcome}, nil
}

var keepsWhat = bilingual.Text{
	"You tell checks and repairs: %s. That override can be lifted.",
	"Você diz às verificações e aos reparos: %s. Essa exceção pode ser suspensa.",
}
