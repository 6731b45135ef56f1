package overview

import (
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// The names of the choices that limit an acceptance. Each is answered with yes or no.
const (
	limitField   = "limit"
	memberPrefix = "member " // followed by the member's path

	yes = "yes"
	no  = "no"
)

// noOrYes returns the options of a choice that is no at first.
func noOrYes(e *screen.Env, noLabel, yesLabel bilingual.Text) []form.Option {
	return []form.Option{{Value: no, Label: e.S(noLabel)}, {Value: yes, Label: e.S(yesLabel)}}
}

// changeDialog accepts a change, trusts it, or puts it off. It is short, because the overview has shown the evidence.
type changeDialog struct {
	env    *screen.Env
	closer ChangeCloser
	change change.Change
	answer answerKind
}

func acceptsSome(values form.Values) bool { return values[limitField] == yes }

// changeWords has the title and the button of each answer's dialog.
var changeWords = map[answerKind][2]bilingual.Text{
	acceptIt: {text.ChangeAcceptTitle, text.KeepButton}, trustIt: {text.ChangeTrustTitle, text.ChangeTrustButton},
	putItOff: {text.ChangeLaterTitle, text.LaterButton},
}

func (d changeDialog) open() tea.Cmd {
	e := d.env
	fields := []form.Field{action.NoteField(e, text.LaterWhy)}
	focus := 0
	if d.answer != putItOff {
		fields = append(d.acceptFields(), action.NoteField(e, text.ChangeWhy), d.signatureField())
		focus = len(fields) - 2
	}
	return e.Form(form.Spec{
		Title:  e.S(changeWords[d.answer][0], text.Clean(d.change.Handler)),
		Body:   d.body,
		Fields: fields,
		Focus:  focus,
		Submit: e.S(changeWords[d.answer][1]),
		Check: func(values form.Values) (field, problem string) {
			// The source would take an empty list for all members.
			if acceptsSome(values) && len(d.chosenPaths(values)) == 0 {
				return limitField, e.S(text.ChangeMembersNone)
			}
			return "", ""
		},
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
				defer cancel()
				outcome, err := d.record(ctx, values)
				if err != nil {
					return nil, err
				}
				return screen.Changed{Toast: screen.Toast{Kind: toast.Good, Text: outcome}}, nil
			}, ""
		},
	})
}

// signatureField has the person type the change's name before a decision that cannot be taken back.
func (d changeDialog) signatureField() form.Field {
	name := d.change.Name()
	return form.Field{
		Name: "signature", Label: d.env.S(text.ApproveType, name),
		Check: func(typed string) string {
			if typed != name {
				return d.env.S(text.ApproveMismatch, name)
			}
			return ""
		},
	}
}

// body says what the answer will do.
func (d changeDialog) body(_ form.Values, w int) layout.Block {
	e := d.env
	body := e.Paragraph(e.Message(d.change.Headline()), e.Theme.Bold, w)
	if d.change.Doubted && d.answer != putItOff {
		doubt := e.S(bilingual.Text{"In doubt: %s.", "Em dúvida: %s."}, e.Message(d.change.Doubt()))
		body = append(body, e.Paragraph(doubt, e.Theme.Warn, w)...)
	}
	switch {
	case d.answer == acceptIt:
		return append(body, e.Paragraph(e.S(text.ChangeAcceptWhat), e.Theme.Text, w)...)
	case d.answer == trustIt:
		return append(body, e.Paragraph(e.S(text.ChangeEndsDoubt), e.Theme.Warn, w)...)
	}
	body = append(body, e.Paragraph(e.S(text.LaterWhat), e.Theme.Text, w)...)
	if d.change.Doubted {
		body = append(body, e.Paragraph(e.S(text.ChangeStaysDoubted), e.Theme.Warn, w)...)
	}
	return body
}

// acceptFields returns the choices that limit an acceptance.
func (d changeDialog) acceptFields() (fields []form.Field) {
	const widestLabel = 28 // A longer label would cut the options in a window of 80 columns.
	e := d.env
	paths := d.paths()
	if d.answer != acceptIt || len(paths) < 2 {
		return nil
	}
	byDefault := text.ChangeMembersAll
	if slices.ContainsFunc(d.change.Differences.Members, change.Member.NeedsNaming) {
		byDefault = text.ChangeMembersLast
	}
	fields = append(fields, form.Field{
		Name: limitField, Label: e.S(text.ChangeMembers),
		Options: noOrYes(e, byDefault, text.ChangeMembersSome),
	})
	for _, path := range paths {
		fields = append(fields, form.Field{
			Name: memberPrefix + path, Label: "  " + text.Ends(text.Clean(path), widestLabel),
			Options: noOrYes(e, text.ChangeMemberOpen, text.ChangeMemberMeant),
			Hidden:  func(values form.Values) bool { return !acceptsSome(values) },
		})
	}
	return fields
}

// paths returns the path of each member once. The members that stand for a whole effect share theirs.
func (d changeDialog) paths() []string {
	var paths []string
	for _, member := range d.change.Differences.Members {
		if !slices.Contains(paths, member.Path()) {
			paths = append(paths, member.Path())
		}
	}
	return paths
}

func (d changeDialog) chosenPaths(values form.Values) []string {
	return slices.DeleteFunc(d.paths(), func(path string) bool { return values[memberPrefix+path] != yes })
}

// record makes the decision, and returns the sentence that reports its success.
func (d changeDialog) record(ctx context.Context, values form.Values) (string, error) {
	e, name, note := d.env, d.change.Name(), values["note"]
	switch {
	case acceptsSome(values):
		paths := d.chosenPaths(values)
		outcome := e.S(text.ChangeAcceptedIn, name, text.Clean(strings.Join(paths, ", ")))
		return outcome, d.closer.AcceptMembers(ctx, d.change, paths, note)
	case d.answer == acceptIt:
		return e.S(text.ChangeAccepted, name), d.closer.AcceptChange(ctx, d.change, note)
	case d.answer == trustIt:
		return e.S(text.ChangeTrusted, name), d.closer.TrustChange(ctx, d.change, note)
	}
	return e.S(text.LaterDone, name), d.closer.AcknowledgeChange(ctx, d.change, note)
}
