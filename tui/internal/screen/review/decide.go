package review

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// wording holds the texts of a decision, for one effect and for many.
type wording struct {
	title, button, done bilingual.Text
	titleMany           text.Plural
	whatMany            bilingual.Text
}

var words = map[ledger.Verdict]wording{
	ledger.Confirm: {
		text.ConfirmTitle, text.ConfirmButton, text.ConfirmDone, text.ConfirmMany,
		text.ConfirmAll,
	},
	ledger.Resend: {
		text.ResendTitle, text.ResendButton, text.ResendDone, text.ResendMany,
		text.ResendAll,
	},
	ledger.Discard: {
		text.DiscardTitle, text.DiscardButton, text.DiscardDone, text.DiscardMany,
		text.DiscardAll,
	},
}

// followsForRefused is [text.Consequence] for an effect that has not happened, so that a resend has today's content.
func followsForRefused(v ledger.Verdict) (what, warning bilingual.Text) {
	switch v {
	case ledger.Resend:
		return text.RefusedWhat, bilingual.Text{}
	case ledger.Confirm:
		return text.ConfirmWhat, bilingual.Text{
			"The provider has refused it. Confirm it only if somebody has done it in another way.",
			"O provedor o recusou. Confirme-o só se alguém o fez de outra maneira.",
		}
	default:
		return text.GiveUpWhat, bilingual.Text{}
	}
}

// decide asks for a decision on the marked rows, or on the selected one.
func (m *Model) decide(v ledger.Verdict) tea.Cmd {
	if m.covered() { // only visible rows can be decided
		return nil
	}
	if m.bulk != nil {
		return m.env.Tell(toast.Warn, text.BulkBusy)
	}
	if m.actsOnMarks() {
		return m.decideMany(v)
	}
	it, ok := m.Selected()
	switch {
	case !ok:
		return nil
	case it.Gone != "":
		return screen.Send(screen.Toast{Kind: toast.Warn, Text: text.Clean(it.Key) + ": " + it.Gone})
	}
	mk := m.markOf(it)
	if ev := m.evidence.Value; ev.Found && ev.Effect.Key == it.Key { // it is fully visible
		mk.Version, mk.Until = ev.Effect.Version, ev.Until
	}
	return m.env.Form(m.decision(v, mk))
}

func noteField(e *screen.Env) form.Field {
	return form.Field{
		Name: "note", Label: e.S(text.DecideNote), Hint: e.S(text.DecideNoteHint),
		Check: func(s string) string {
			if s == "" {
				return e.S(text.DecideNoteMissing)
			}
			return ""
		},
	}
}

func forceField(e *screen.Env) form.Field {
	return form.Field{Name: "force", Label: e.S(text.DecideForce), Value: "no", Options: []form.Option{
		{Value: "no", Label: e.S(text.ForceNo)}, {Value: "yes", Label: e.S(text.ForceYes)},
	}}
}

// decision returns the form for one row. It keeps the version of the row, regardless of later changes.
func (m *Model) decision(v ledger.Verdict, mk mark) form.Spec {
	e, w := m.env, words[v]
	waiting := func() bool { return mk.Until.After(e.Now()) }
	spec := form.Spec{
		Title: e.S(w.title),
		Body: func(_ form.Values, width int) layout.Block {
			facts, now := e.Facts().Add(text.LabelEffect, screen.Quote(mk.Key), e.Theme.Bold).
				Add(text.ColReason, m.longReason(knownReason(mk.Reason, mk.Answer), mk.IsRefused)), m.instead(mk.Key)
			if now == nil {
				facts.Add(text.LabelContent, m.content(mk.Key))
			}
			body := facts.Block(width)
			if now != nil {
				body = append(body, m.beside(now, width, m.excerpt)...)
			}
			for _, warning := range e.Warnings(mk.Key) {
				body = append(body, e.Paragraph(e.Theme.Warning+" "+warning, e.Theme.Warn, width)...)
			}
			body = append(body, m.restoreWarning(mk.Key, width)...)
			body = append(body, "")
			what, warning := text.Consequence(v, now, m.evidence.Value.Thread.Corrects(mk.Key))
			if v == ledger.Resend {
				warning = cmp.Or(text.Unwanted(message.Word(mk.Reason)), warning)
			}
			if mk.IsRefused {
				what, warning = followsForRefused(v)
			}
			if v == ledger.Resend && mk.Reason == string(message.WithdrawnEnded) {
				what = bilingual.Text{what[0] + " " + text.ResendOwnCall[0], what[1] + " " + text.ResendOwnCall[1]}
			}
			body = append(body, e.Paragraph(e.S(what), e.Theme.Text, width)...)
			if warning != (bilingual.Text{}) {
				body = append(body, e.Paragraph(e.Theme.Warning+" "+e.S(warning), e.Theme.Warn, width)...)
			}
			if shown := m.evidence.Value.Effect; v == ledger.Resend && shown.Key == mk.Key &&
				shown.OnFailure == ledger.Release {
				body = append(body, e.Paragraph(e.S(text.ResendSameKey), e.Theme.Warn, width)...)
			}
			if waiting() {
				body = append(body, "")
				body = append(body, e.Paragraph(e.Theme.Warning+" "+
					e.S(text.DecideQuarantine, e.Duration(mk.Until.Sub(e.Now()))), e.Theme.Warn, width)...)
			}
			return body
		},
		Fields: append([]form.Field{noteField(e)}, m.receiptField(v, mk.Key)...),
		Submit: e.S(w.button),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			force := values["force"] == "yes"
			if waiting() && !force {
				return nil, e.S(text.DecideQuarantineStill, e.Duration(mk.Until.Sub(e.Now())))
			}
			d := ledger.Decision{Key: mk.Key, Verdict: v, Note: values["note"], Seen: mk.Version, Force: force &&
				waiting(), Origin: m.origin, Receipt: values["receipt"]}
			m.begin(d.Key)
			return func() (tea.Msg, error) {
				made, other, err := m.record(d)
				if err != nil {
					return nil, err
				}
				if other != "" {
					return screen.Changed{
						Toast: screen.Toast{Kind: toast.Warn, Text: text.Clean(d.Key) + ": " + other},
						Then:  decided{others: []string{d.Key}},
					}, nil
				}
				return screen.Changed{
					Toast: screen.Toast{Kind: toast.Good, Text: e.S(w.done, text.Clean(d.Key))},
					Then:  decided{keys: []string{d.Key}, made: []ledger.DecisionRecord{made}},
				}, nil
			}, ""
		},
	}
	if waiting() {
		spec.Fields = append(spec.Fields, forceField(e))
	}
	return spec
}

// content returns an excerpt of the content that may have been sent; "" while unknown.
func (m *Model) content(key string) string {
	if m.evidence.Value.Effect.Key != key {
		return ""
	}
	return m.excerptOf(m.evidence.Value.Effect.Content)
}

// excerptOf returns a content in a few lines.
func (m *Model) excerptOf(content []byte) string {
	const most = 240
	short := text.CleanLine(string(content[:min(len(content), most)]))
	if len(content) > most {
		short += "… (" + m.env.Bytes(len(content)) + ")"
	}
	return short
}

// record makes a decision. After a failure it reads the row again, because the decision may be recorded although its
// reply was lost. other describes how the row was settled instead; an error means that it still waits, or that its
// state is unknown.
func (m *Model) record(d ledger.Decision) (made ledger.DecisionRecord, other string, err error) {
	ctx, cancel := context.WithTimeout(m.env.Ctx, screen.Quick)
	defer cancel()
	made, err = m.source.Decide(ctx, d)
	switch {
	case err == nil && made.Requested: // it still waits
		return made, "", errors.New(m.env.S(text.SecondNeeded))
	case err == nil:
		return made, "", nil
	}
	again, stop := context.WithTimeout(m.env.Ctx, screen.Quick)
	defer stop()
	row, found, readErr := m.source.UncertainByKey(again, d.Key)
	if readErr != nil {
		return made, "", fmt.Errorf("%s: %w", m.env.S(text.DecideUnknown), err)
	}
	if found && row.Version.Equal(d.Seen) {
		return made, "", err
	}
	records, readErr := m.source.Decisions(again, d.Key)
	if readErr != nil {
		return made, "", fmt.Errorf("%s: %w", m.env.S(text.DecideUnknown), err)
	}
	e := m.env
	if len(records) > 0 && !records[len(records)-1].At.Before(d.Seen) {
		last := records[len(records)-1]
		if last.Verdict == d.Verdict && last.Note == d.Note && last.Origin == d.Origin {
			return last, "", nil // our decision: only the reply was lost
		}
		return made, e.S(text.GoneDecided, e.Verdict(last.Verdict), text.Clean(last.Reviewer), e.Clock(last.At)), nil
	}
	if found {
		return made, e.S(text.GoneChanged), nil
	}
	return made, e.S(text.GoneSettled), nil
}

// until returns the latest end of a quarantine among marks, and the number of marks in quarantine.
func until(all []mark, now time.Time) (waiting int64, last time.Time) {
	for _, mk := range all {
		if mk.Until.After(now) {
			waiting++
			if mk.Until.After(last) {
				last = mk.Until
			}
		}
	}
	return waiting, last
}
