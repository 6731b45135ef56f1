package review

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// matchList reads a list, and shows what would follow from it. An error gets a dialog too, because its advice is
// longer than a toast.
func (m *Model) matchList(arguments string) tea.Cmd {
	e := m.env
	source := m.source
	if m.bulk != nil {
		return e.Tell(toast.Warn, text.BulkBusy)
	}
	m.log = nil
	m.groups.shown = false
	m.pane.Open = false
	return tea.Batch(
		e.Tell(toast.Info, bilingual.Text{"Reading the list…", "Lendo a lista…"}),
		e.Await(e.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
			return m.matchDialog(ctx, source, arguments), nil
		})))
}

// matchDialog reads a list, and returns the message that shows the outcome.
func (m *Model) matchDialog(ctx context.Context, source Source, arguments string) tea.Msg {
	e := m.env
	preview, err := source.MatchList(ctx, arguments)
	var spec form.Spec
	var several *match.SeveralKindsError
	switch {
	case errors.As(err, &several):
		spec = m.kindForm(arguments, several.Kinds)
	case err != nil:
		spec = m.notice(func(w int) layout.Block { return e.Paragraph(e.Error(err), e.Theme.Warn, w) })
	default:
		spec = m.matchForm(preview)
	}
	return screen.Show{Modal: form.New(spec, e.Theme, e.Printer, e.Keys)}
}

// matchAgain asks for another reading of a list.
type matchAgain struct{ arguments string }

// kindForm asks which of some kinds a list is about. None is chosen at first, because with the wrong one the list would
// confirm effects that it knows nothing of.
func (m *Model) kindForm(arguments string, kinds []string) form.Spec {
	e := m.env
	options := []form.Option{{Label: text.None}}
	for _, kind := range kinds {
		options = append(options, form.Option{Value: kind, Label: text.CleanLine(kind)})
	}
	checkChosen := func(kind string) string {
		if kind == "" {
			return e.S(bilingual.Text{"Choose a kind with the arrow keys.", "Escolha um tipo com as setas."})
		}
		return ""
	}
	return form.Spec{
		Title: e.S(bilingual.Text{"Which effects does the list have?", "Quais efeitos a lista tem?"}),
		Body: func(_ form.Values, w int) layout.Block {
			return e.Paragraph(e.S(bilingual.Text{
				"Its lines fit more than one kind. Choose the one that this provider has received. Nothing is decided yet.",
				"As linhas dela servem a mais de um tipo. Escolha o que este provedor recebeu. Nada é decidido ainda.",
			}), e.Theme.Text, w)
		},
		Fields: []form.Field{{Name: "kind", Label: e.S(text.KeyKind), Options: options, Check: checkChosen}},
		Submit: e.S(bilingual.Text{"Compare", "Comparar"}),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			again := matchAgain{arguments + ` --kind "` + values["kind"] + `"`}
			return func() (tea.Msg, error) { return screen.Changed{Then: again}, nil }, ""
		},
	}
}

// notice is a dialog that decides nothing.
func (m *Model) notice(body func(w int) layout.Block) form.Spec {
	return form.Spec{
		Title: m.env.S(bilingual.Text{"The list decides nothing", "A lista não decide nada"}), Submit: "OK",
		Body: func(_ form.Values, w int) layout.Block { return body(w) },
		Do: func(form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) { return screen.Changed{}, nil }, ""
		},
	}
}

// overtakenNotice names the effects of a list that somebody else decided first. A colleague's resend of an effect that
// the list has would pay twice, and can still be undone.
func (m *Model) overtakenNotice(effects []overtaken) form.Spec {
	e := m.env
	spec := m.notice(func(w int) layout.Block {
		body := append(e.Paragraph(e.S(bilingual.Text{
			"The list was not applied to these effects. Match it again: it names each resend that should be undone.",
			"A lista não foi aplicada a estes efeitos. Compare-a de novo: ela aponta cada reenvio que deve ser desfeito.",
		}), e.Theme.Warn, w), "")
		for _, effect := range effects {
			body = append(body, e.Paragraph(text.Clean(effect.key)+": "+effect.how, e.Theme.Text, w)...)
		}
		return body
	})
	spec.Title = e.S(bilingual.Text{"Others were first", "Outros chegaram antes"})
	return spec
}

func (m *Model) matchForm(preview match.Preview) form.Spec {
	e := m.env
	ready, _, _ := preview.Decidable()
	body := func(w int) layout.Block { return m.describeMatch(preview, w) }
	if len(ready) == 0 {
		return m.notice(body)
	}
	return form.Spec{
		Title:  e.S(bilingual.Text{"Decide %s {effect|effects} by %s?", "Decidir %s {efeito|efeitos} por %s?"}, e.Int(int64(len(ready))), text.Clean(filepath.Base(preview.File))),
		Body:   func(_ form.Values, w int) layout.Block { return body(w) },
		Fields: append([]form.Field{noteField(e)}, numberField(e, len(ready))...),
		Submit: e.S(bilingual.Text{"Decide", "Decidir"}),
		Danger: true,
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			b := &bulk{total: len(ready), isOfList: true}
			for _, effect := range ready {
				b.todo = append(b.todo, step{Decision: effect.Decision(preview.File, values["note"], m.origin)})
			}
			return func() (tea.Msg, error) { return screen.Changed{Then: startBulk{b}}, nil }, ""
		},
	}
}

func (m *Model) describeMatch(preview match.Preview, w int) layout.Block {
	const labelWidth = 10
	e := m.env
	var out layout.Block
	add := func(label, said string) {
		for _, line := range e.Paragraph(said, e.Theme.Text, max(w-labelWidth, 1)) {
			out = append(out, e.Theme.Bold.Render(text.Pad(label, labelWidth))+line)
			label = ""
		}
	}
	for _, line := range e.Match(preview) {
		add(e.S(line.Label), line.Said)
	}
	out = append(out, "")
	for _, group := range e.MatchGroups(preview) {
		for _, effect := range group.Effects[:min(len(group.Effects), mostListedMarks)] {
			add(e.S(group.Label), text.CleanLine(strings.Join([]string{effect.Key, effect.Value, effect.Receipt + string(effect.Cause)}, "  ")))
		}
		if unlisted := len(group.Effects) - mostListedMarks; unlisted > 0 {
			add(e.S(group.Label), e.S(andMore, e.Int(int64(unlisted))))
		}
	}
	return out
}
