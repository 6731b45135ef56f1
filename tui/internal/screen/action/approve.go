package action

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
)

// Approver turns a simulation into an apply.
type Approver interface {
	// PreviewOf describes the apply that an approval would start; without a NewID the program chooses its id.
	PreviewOf(ctx context.Context, a record.Approval) (record.ApprovalPreview, error)
	// ApproveAs queues the apply.
	ApproveAs(ctx context.Context, a record.Approval) (record.Replay, error)
	// ApproveForPresentCode approves a simulation for code that was deployed since, if that gives the same results.
	ApproveForPresentCode(ctx context.Context, a record.Approval) (record.Replay, error)
}

// CanApprove reports whether a replay is a finished simulation with a diff.
func CanApprove(r record.Replay) bool {
	return r.Mode == record.Simulate && (r.State == record.Done || r.State == record.Partial)
}

// Approve shows the sheet of an approval, and has the approver type the number of its effects. newID is the id of the
// apply; "": the program chooses one.
func Approve(e *screen.Env, a Approver, r record.Replay, newID string) tea.Cmd {
	return ApproveWithout(e, a, r, newID, nil)
}

// ApproveWithout is [Approve] for an apply that leaves some keys out.
func ApproveWithout(e *screen.Env, a Approver, r record.Replay, newID string, keys []string) tea.Cmd {
	id := text.Clean(r.ID)
	if r.Mode == record.Apply {
		return e.Tell(toast.Warn, text.ApproveNotSimulation, id)
	}
	if r.State != "" && r.State != record.Done && r.State != record.Partial {
		_, word, _ := e.StateOf(r.State)
		return e.Tell(toast.Warn, text.ActionNotNow, id, word)
	}
	if newID == "" && r.ID != "" {
		newID = record.NameOfApply(r.ID, e.Mode(record.Apply))
	}
	asked := record.Approval{Simulation: r.ID, NewID: newID, LeftOut: record.Exclusion{Orders: keys}}
	return tea.Batch(
		e.Tell(toast.Info, text.ApproveLooking, id),
		e.Await(e.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) { return showSheet(ctx, e, a, asked) })))
}

// showSheet reads the preview of an approval, and returns the message that opens its dialog.
func showSheet(ctx context.Context, e *screen.Env, a Approver, asked record.Approval) (msg tea.Msg, err error) {
	dialog := approvalDialog{approver: a, asked: asked}
	dialog.preview, err = a.PreviewOf(ctx, asked)
	if err != nil {
		return nil, err
	}
	// The source describes a newer simulation of the finding if reviewers have outdated this one.
	if shown := dialog.preview.Simulation.ID; shown != asked.Simulation {
		dialog.asked.Simulation, dialog.asked.NewID = shown, ""
	}
	own := *e
	own.Printer = e.For(dialog.preview.Simulation.Handler)
	dialog.env = &own
	dialog.sheet = dialog.preview.AsSheet()
	return screen.Show{Modal: dialog.form()}, nil
}

// Rule describes the policy of a kind of effect in a few words.
func Rule(e *screen.Env, r record.Rule) string {
	if r.Mode == record.ModeSuppress {
		return e.S(text.RuleSuppress)
	}
	after := text.Clean(string(r.OnFailure))
	switch r.OnFailure {
	case ledger.Release:
		after = e.S(text.RuleRelease)
	case ledger.Keep:
		after = e.S(text.RuleKeep)
	case ledger.LookUp:
		after = e.S(text.RuleLookUp)
	}
	if slices.Contains(e.Statements, r.Provider) {
		after = e.S(bilingual.Text{"a statement: it runs exactly once", "um comando: é executado exatamente uma vez"})
	}
	when := ""
	if r.When == record.WhenWritten {
		when = e.S(text.RuleWhenWritten)
	}
	if r.Provider == "" {
		return e.S(text.RuleApply) + when + "; " + after
	}
	return e.S(text.RuleApplyTo, text.Clean(r.Provider)) + when + "; " + after
}
