package action

import (
	"cmp"
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Stopper works the emergency stop. The kind "" stands for all.
type Stopper interface {
	// Kinds returns the configured kinds of effect.
	Kinds() []string
	// StopSending returns false if that stop is in force already.
	StopSending(ctx context.Context, kind, note string) (bool, error)
	// LiftStop returns false if there is no such stop.
	LiftStop(ctx context.Context, kind, note string) (bool, error)
}

func kindName(e *screen.Env, kind string) string { return cmp.Or(text.Clean(kind), e.S(text.StopAll)) }

// Stop asks whether to stop sending; the given kind is preselected.
func Stop(e *screen.Env, s Stopper, kind string) tea.Cmd {
	kinds := append([]string{""}, s.Kinds()...)
	which := form.Field{Name: "kind", Label: e.S(text.StopWhich), Value: kind}
	for _, k := range kinds {
		which.Options = append(which.Options, form.Option{Value: k, Label: kindName(e, k)})
	}
	if !slices.Contains(kinds, kind) { // another host may know it
		which.Options = append(which.Options, form.Option{Value: kind, Label: e.S(text.StopUnknown, text.Clean(kind))})
	}
	return e.Form(form.Spec{
		Title:  e.S(text.StopTitle),
		Body:   func(_ form.Values, w int) layout.Block { return e.Paragraph(e.S(text.StopWhat), e.Theme.Text, w) },
		Fields: []form.Field{which, {Name: "note", Label: e.S(text.DecideNote), Hint: e.S(text.StopOptional)}},
		Submit: e.S(text.StopButton), Danger: true,
		Do: switchSending(e, s.StopSending, text.StopDone, text.StopAlready),
	})
}

// Lift asks for a note that ends one of the stops; that of the given kind is preselected.
func Lift(e *screen.Env, s Stopper, stops []status.Finding, kind string) tea.Cmd {
	if len(stops) == 0 {
		return e.Tell(toast.Info, text.StopsNone)
	}
	if kind != "" && !slices.ContainsFunc(stops, func(f status.Finding) bool { return f.Subject == kind }) {
		return e.Tell(toast.Warn, text.LiftNone, text.Clean(kind))
	}
	which := form.Field{Name: "kind", Label: e.S(text.StopWhich), Value: kind}
	for _, f := range stops {
		which.Options = append(which.Options, form.Option{Value: f.Subject, Label: kindName(e, f.Subject)})
	}
	note := form.Field{Name: "note", Label: e.S(text.DecideNote), Check: func(s string) string {
		if s == "" {
			return e.S(text.DecideNoteMissing)
		}
		return ""
	}}
	return e.Form(form.Spec{
		Title: e.S(text.LiftTitle),
		Body: func(v form.Values, w int) (body layout.Block) {
			for _, f := range stops {
				if f.Subject == v["kind"] && len(f.Details) > 0 {
					body = append(e.Paragraph(e.Message(f.What)+", "+e.Message(f.Details[0]), e.Theme.Warn, w), "")
				}
			}
			return append(body, e.Paragraph(e.S(text.LiftWhat), e.Theme.Text, w)...)
		},
		Fields: []form.Field{which, note}, Focus: 1, Submit: e.S(text.LiftButton), Danger: true,
		Do: switchSending(e, s.LiftStop, text.LiftDone, text.LiftNone),
	})
}

// switchSending returns the action of a form that stops or lifts.
func switchSending(e *screen.Env, do func(ctx context.Context, kind, note string) (bool, error),
	done, inVain bilingual.Text,
) func(form.Values) (func() (tea.Msg, error), string) {
	return func(v form.Values) (func() (tea.Msg, error), string) {
		return func() (tea.Msg, error) {
			ctx, cancel := context.WithTimeout(e.Ctx, screen.Quick)
			defer cancel()
			changed, err := do(ctx, v["kind"], v["note"])
			if err != nil {
				return nil, err
			}
			said := screen.Toast{Kind: toast.Good, Text: e.S(done, kindName(e, v["kind"]))}
			if !changed {
				said = screen.Toast{Kind: toast.Warn, Text: e.S(inVain, kindName(e, v["kind"]))}
			}
			return screen.Changed{Toast: said}, nil
		}, ""
	}
}
