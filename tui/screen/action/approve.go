package action

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/component/form"
	"reprise.dev/reprise/tui/component/toast"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/text"
)

// Approver turns a simulation into an apply.
type Approver interface {
	// ApprovePreview describes the apply that an approval would start; with newID "" the program chooses its id.
	ApprovePreview(ctx context.Context, id, newID string) (replay.ApprovalPreview, error)
	// Approve queues the apply; accepted are the accepted configuration keys that changed since the simulation.
	Approve(ctx context.Context, id, newID string, accepted ...string) (replay.Replay, error)
}

// LimitApprover is an [Approver] that lets the approver choose the limits of the apply.
type LimitApprover interface {
	ApproveLimited(ctx context.Context, id, newID string, limits *replay.Limits,
		accepted ...string) (replay.Replay, error)
}

// CanApprove reports whether a replay is a finished simulation with a diff.
func CanApprove(r replay.Replay) bool {
	return r.Mode == replay.Simulate && (r.State == replay.Done || r.State == replay.Partial)
}

// Approve shows what an approval would start, and asks for the new replay's id as a confirmation. newID is its id; "":
// the program chooses one.
func Approve(e *screen.Env, a Approver, r replay.Replay, newID string) tea.Cmd {
	return ApproveWithout(e, a, r, newID, nil)
}

// ApproveWithout is [Approve] for an apply that leaves some keys out. With keys, a must be a [PartApprover].
func ApproveWithout(e *screen.Env, a Approver, r replay.Replay, newID string, keys []string) tea.Cmd {
	id := text.Clean(r.ID)
	if r.Mode == replay.Apply {
		return e.Tell(toast.Warn, text.ApproveNotSimulation, id)
	}
	if r.State != "" && r.State != replay.Done && r.State != replay.Partial {
		_, word, _ := e.StateOf(r.State)
		return e.Tell(toast.Warn, text.ActionNotNow, id, word)
	}
	if newID == "" && r.ID != "" {
		newID = replay.NameOfApply(r.ID, e.Mode(replay.Apply))
	}
	return tea.Batch(
		e.Tell(toast.Info, text.ApproveLooking, id),
		e.Await(e.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
			p, err := previewApproval(ctx, a, replay.Approval{
				Simulation: r.ID, NewID: newID, LeftOut: replay.Exclusion{Orders: keys},
			})
			if err != nil {
				return nil, err
			}
			return screen.Show{Modal: approval(e, a, r.ID, p)}, nil
		})))
}

func previewApproval(ctx context.Context, a Approver, asked replay.Approval) (replay.ApprovalPreview, error) {
	if inPart, leavesOut := a.(PartApprover); leavesOut && !asked.LeftOut.IsZero() {
		return inPart.PreviewOf(ctx, asked)
	}
	return a.ApprovePreview(ctx, asked.Simulation, asked.NewID)
}

func approval(e *screen.Env, a Approver, id string, p replay.ApprovalPreview) *form.Form {
	newID := p.NewID
	fields := []form.Field{signature(e, newID)}
	moved := make([]string, len(p.Moved))
	for i, d := range p.Moved {
		moved[i] = d.Key
	}
	if len(moved) > 0 {
		fields = append(fields, form.Field{
			Name: "moved", Label: e.S(text.ApproveMovedField), Value: "no",
			Options: []form.Option{
				{Value: "no", Label: e.S(text.ApproveMovedNo)}, {Value: "yes", Label: e.S(text.ApproveMovedYes)},
			},
		})
	}
	accepted := moved
	if p.Doubted {
		accepted = append(slices.Clone(moved), change.Key)
		fields = append(fields, form.Field{
			Name: "code", Label: e.S(text.ChangeDoubtField), Value: "no",
			Options: []form.Option{
				{Value: "no", Label: e.S(text.ChangeDoubtNo)}, {Value: "yes", Label: e.S(text.ChangeDoubtYes)},
			},
		})
	}
	limited, mayLimit := a.(LimitApprover)
	focus := 0
	if mayLimit { // above the signature: an approval without a limit need not pass it
		fields, focus = slices.Insert(fields, 0, limitField(e, p.Simulation.Limits)), 1
	}
	inPart, leavesOut := a.(PartApprover)
	if leavesOut && len(p.Sends) > 0 {
		fields, focus = slices.Insert(fields, 0, kindsField(e, p.Sends)), focus+1
	}
	approve := func(ctx context.Context, v form.Values) (replay.Replay, error) {
		limits, _ := parseLimit(v["limit"])
		leftOut := replay.Exclusion{Orders: p.LeftOut.Orders, Kinds: kindsOf(v[leftOutField])}
		switch {
		case !leftOut.IsZero():
			return inPart.ApproveAs(ctx, replay.Approval{
				Simulation: id, NewID: newID, Limits: limits, Accepted: accepted, LeftOut: leftOut,
			})
		case limits != nil:
			return limited.ApproveLimited(ctx, id, newID, limits, accepted...)
		}
		return a.Approve(ctx, id, newID, accepted...)
	}
	return form.New(form.Spec{
		Title: e.S(text.ApproveTitle, text.Clean(id)),
		Body: func(v form.Values, w int) layout.Block {
			limits, _ := parseLimit(v["limit"])
			return approvalBody(e, withoutKinds(p, kindsOf(v[leftOutField])), *cmp.Or(limits, &p.Simulation.Limits), w)
		},
		Fields: fields,
		Focus:  focus,
		Submit: e.S(text.ApproveButton),
		Danger: true,
		Do: func(v form.Values) (func() (tea.Msg, error), string) {
			if len(moved) > 0 && v["moved"] != "yes" {
				return nil, e.S(text.ApproveMovedStill)
			}
			if p.Doubted && v["code"] != "yes" {
				return nil, e.S(text.ChangeDoubtRemain)
			}
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Quick)
				defer cancel()
				made, err := approve(ctx, v)
				if err != nil {
					return nil, err
				}
				said := screen.Toast{Kind: toast.Good, Text: e.S(text.ApproveDone, text.Clean(made.ID))}
				if made.FinishedAt != nil {
					_, state, _ := e.StateOf(made.State)
					before := text.Text{"%s was approved before, and has ended: %s.", "%s já foi aprovado antes, e terminou: %s."}
					said = screen.Toast{Kind: toast.Warn, Text: e.S(before, text.Clean(made.ID), state)}
				}
				return screen.Changed{
					Toast: said,
					Then:  screen.Go{Screen: screen.Progress, Replay: made.ID},
				}, nil
			}, ""
		},
	}, e.Theme, e.Printer, e.Keys)
}

// approvalBody starts with the effects, their recipients and times: on a small screen the rest is a page away.
func approvalBody(e *screen.Env, p replay.ApprovalPreview, limits replay.Limits, w int) layout.Block {
	s := p.Simulation
	body := e.Paragraph(e.S(text.ApproveWhat, text.Clean(p.NewID)), e.Theme.Text, w)
	if limits.Effects > 0 || s.Limits.Effects > 0 {
		body = append(body, e.Paragraph(e.Theme.Partial+" "+e.Limit(limits, s), e.Theme.Bold, w)...)
	}
	body = append(body, screen.Attention(e, s, w)...)
	if s.Summary != nil && s.Summary.GapCount > 0 {
		body = append(body, e.Paragraph(e.Theme.Warning+" "+e.Gaps(s.Summary), e.Theme.Warn, w)...)
	}
	if s.Summary != nil && s.Summary.GapsFrom != nil {
		body = append(body, e.Paragraph(e.S(text.AccountGapsFrom, e.Int(*s.Summary.GapsFrom)), e.Theme.Muted, w)...)
	}
	if keys := p.LeftOut.Orders; len(keys) > 0 {
		leftOut := e.S(text.LabelLeftOut) + ", " + e.S(text.LeftOutOrders, text.Truncate(text.Clean(strings.Join(keys, ", ")), 300))
		body = append(body, e.Paragraph(e.Theme.Mark+" "+leftOut, e.Theme.Bold, w)...)
	}
	for _, d := range slices.Concat(p.Warnings, p.Drift) {
		body = append(body, e.Paragraph(e.Theme.Warning+" "+e.Message(d), e.Theme.Warn, w)...)
	}
	if len(p.Moved) > 0 {
		body = append(body, e.Paragraph(e.S(text.ApproveMoved), e.Theme.Warn, w)...)
	}
	body = append(body, e.Section(e.S(text.SectionEffects), "", w))
	body = append(body, e.Effects(p.Effects, true, w)...)
	if p.Totals.Told > 0 {
		body = append(body, e.Paragraph(e.S(text.ApproveTold, e.Int(p.Totals.Told), e.Int(p.Totals.Corrected)),
			e.Theme.Warn, w)...)
		for _, sum := range p.Told {
			body = append(body, e.Paragraph(e.ToldSum(p.Totals.Shape.Measure, sum), e.Theme.Muted, w)...)
		}
	}
	body = append(body, rules(e, p.Rules, w)...)
	when := e.S(text.ApproveAtOnce)
	if p.Hours != "" {
		when = e.S(text.ApproveHours, text.Clean(p.Hours))
	}
	f := e.Facts()
	for _, k := range p.Sends {
		if sums := e.Sums(p.Sums[k.Kind]); sums != "" {
			f = f.Add(text.Text{"sums", "somas"}, text.Clean(k.Kind)+": "+sums)
		}
		f = f.Add(text.LabelOldest, e.S(text.OldestOfKind, text.Clean(k.Kind), e.Time(k.Oldest), e.AgeInWords(k.Age)))
	}
	f = f.Add(text.LabelSending, when).
		Add(text.LabelChanges, changes(e, p.Totals)).
		Add(text.LabelScope, e.Scope(s.Scope)).
		Add(text.LabelUTC, e.ScopeUTC(s.Scope)).
		Add(text.LabelRequestedBy, text.Clean(p.RequestedBy))
	return append(append(body, ""), f.Block(w)...)
}

// changes sums up the changes of states.
func changes(e *screen.Env, t replay.DiffTotals) string {
	m := t.Shape.Measure
	if m.Column == "" {
		return e.S(text.ApproveCounts, e.ChangedRows(t), e.Int(t.New))
	}
	return e.S(text.ApproveTotals, e.ChangedRows(t), e.Measured(m, t.ChangedBefore), e.Measured(m, t.ChangedAfter),
		e.Int(t.New), e.Measured(m, t.NewAfter))
}

// rules describes the policy of each kind of effect, with its provider.
func rules(e *screen.Env, all map[string]replay.Rule, w int) layout.Block {
	var out layout.Block
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		out = append(out, e.Paragraph(text.Clean(kind)+": "+Rule(e, all[kind]), e.Theme.Muted, w)...)
	}
	return out
}

// Rule describes the policy of a kind of effect in a few words.
func Rule(e *screen.Env, r replay.Rule) string {
	if r.Mode == replay.ModeSuppress {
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
		after = e.S(text.Text{"a statement: it runs exactly once", "um comando: é executado exatamente uma vez"})
	}
	when := ""
	if r.When == replay.WhenWritten {
		when = e.S(text.RuleWhenWritten)
	}
	if r.Provider == "" {
		return e.S(text.RuleApply) + when + "; " + after
	}
	return e.S(text.RuleApplyTo, text.Clean(r.Provider)) + when + "; " + after
}
