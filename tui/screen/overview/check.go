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
	"reprise.dev/reprise/tui/component/form"
	"reprise.dev/reprise/tui/component/toast"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/screen/action"
)

// Closer is a [Source] that can close the finding of a check. The screen offers that if its source is one.
type Closer interface {
	action.Approver
	// Acknowledge closes a finding without a repair; it refuses if there is more than was seen.
	Acknowledge(ctx context.Context, id, note string, seen *record.Findings) error
}

// RowKeeper is a [Closer] that can declare the wrong states of a verdict right. The dialog offers that if its source is
// one.
type RowKeeper interface {
	// AcknowledgeKeepingRows acknowledges a finding, and overrides the rows that have another state.
	AcknowledgeKeepingRows(ctx context.Context, id, note string, seen *record.Findings) (change.Override, error)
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

// messageKeeper is a [RowKeeper] that can declare the messages of a verdict right too.
type messageKeeper interface {
	AcknowledgeKeeping(ctx context.Context, id, note string, seen *record.Findings, rows, messages bool) (
		change.Override, error)
}

// canKeep reports whether a verdict offers to keep what it has found, and its source can do that.
func canKeep(source any, v record.Verdict) bool {
	_, keepsRows := source.(RowKeeper)
	_, keepsMessages := source.(messageKeeper)
	return remedy.ForVerdict(v).Offer(remedy.Keep) && (keepsMessages || (keepsRows && v.Left.Wrong > 0))
}

func acknowledge(e *screen.Env, closer Closer, v record.Verdict) tea.Cmd {
	var fields []form.Field
	if canKeep(closer, v) {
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
	override, err := keepFound(ctx, closer, v, values["note"])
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

func keepFound(ctx context.Context, closer Closer, v record.Verdict, note string) (change.Override, error) {
	if keeper, keepsMessages := closer.(messageKeeper); keepsMessages {
		rows, messages := remedy.Keepable(v)
		return keeper.AcknowledgeKeeping(ctx, v.Replay, note, &v.Left, rows, messages)
	}
	keeper, _ := closer.(RowKeeper)
	return keeper.AcknowledgeKeepingRows(ctx, v.Replay, note, &v.Left)
}
