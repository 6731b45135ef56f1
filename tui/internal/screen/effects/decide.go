package effects

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

const (
	mostAtOnce = 2000 // decisions of one dialog: some seconds
	sureFrom   = 20   // with this many effects, the user types their number
)

// Decider records a reviewer's decisions.
type Decider interface {
	Decide(ctx context.Context, d ledger.Decision) (ledger.DecisionRecord, error)
}

// WithDecider lets the user send refused and owed effects, and give up those and waiting ones. origin goes into the
// record of each decision.
func (m *Model) WithDecider(d Decider, origin string) *Model {
	m.decider, m.origin = d, origin
	return m
}

func (m *Model) resends() bool { return m.decider != nil && resendOffers[m.by.Outcome] != nil }

func (m *Model) discards() bool {
	givesUpWaiting := m.decider != nil && m.by.Outcome == "waiting"
	return m.resends() || givesUpWaiting
}

// offer is a decision that the screen offers, with its words.
type offer struct {
	verdict                   ledger.Verdict
	title, button, done, left bilingual.Text
	what                      []bilingual.Text
}

var (
	resend = offer{
		ledger.Resend, text.RefusedTitle, text.ResendButton, text.RefusedReleased, text.RefusedLeft,
		[]bilingual.Text{text.RefusedWhat, text.ResendSameKey},
	}
	sendOwed = offer{
		ledger.Resend,
		bilingual.Text{"Send what is owed?", "Enviar o que é devido?"},
		bilingual.Text{"Send", "Enviar"},
		bilingual.Text{"owed effects to be sent: %s", "efeitos devidos a enviar: %s"},
		text.RefusedLeft,
		[]bilingual.Text{{
			"A runner with this configuration sends the content that was approved, whatever the handler returns now. " +
				"Only a new plan sends a correction.",
			"Um executor com esta configuração envia o conteúdo que foi aprovado, seja qual for o resultado do " +
				"manipulador agora. Só um novo plano envia uma correção.",
		}},
	}
	// resendOffers has the outcomes whose effects can be sent.
	resendOffers = map[string]*offer{"refused": &resend, "owed": &sendOwed}

	discard = offer{
		ledger.Discard, text.GiveUpTitle, text.DiscardButton, text.GiveUpDone, text.GiveUpLeft,
		[]bilingual.Text{text.GiveUpWhat},
	}
)

// decide opens the dialog. It reads the list first: the decision covers the rows that were counted, and no later ones.
func (m *Model) decide(c offer, selected query.Effect) tea.Cmd {
	e, fetch := m.env, m.fetch()
	return e.Await(e.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
		all, err := fetch(ctx, nil, false, mostAtOnce)
		if err != nil {
			return nil, err
		}
		// What an approval has left out may have been paid by hand, so it is sent only one effect at a time.
		all = slices.DeleteFunc(slices.Clone(all), func(e query.Effect) bool {
			return e.Reason == message.Withdrawn || (c.verdict == ledger.Resend && e.Reason == message.LeftOutOfRepair)
		})
		return screen.Show{Modal: form.New(m.form(c, selected, all), e.Theme, e.Printer, e.Keys)}, nil
	}))
}

func (m *Model) form(c offer, selected query.Effect, all []query.Effect) form.Spec {
	e := m.env
	var decided atomic.Int64
	return form.Spec{
		Title: e.S(c.title), Submit: e.S(c.button), Fields: m.fields(len(all)), Danger: c.verdict == ledger.Discard,
		Body: func(values form.Values, width int) layout.Block {
			which := screen.Quote(selected.Key)
			if values["which"] == "all" {
				which = m.whole(len(all))
			}
			body := append(e.Facts().Add(text.LabelEffect, which, e.Theme.Bold).Block(width), "")
			for _, what := range c.what {
				body = append(body, e.Paragraph(e.S(what), e.Theme.Text, width)...)
			}
			if c.verdict == ledger.Resend && values["which"] != "all" && selected.Reason == message.Withdrawn {
				body = append(body, e.Paragraph(e.S(text.ResendNotOwed), e.Theme.Warn, width)...)
			}
			if n := decided.Load(); n > 0 {
				body = append(body, e.Paragraph(e.S(c.done, e.Int(n)), e.Theme.Muted, width)...)
			}
			return body
		},
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			list := []query.Effect{selected}
			if values["which"] == "all" {
				list = all
			}
			if n := len(list); n >= sureFrom && values["sure"] != strconv.Itoa(n) {
				return nil, e.S(text.BulkMismatch, n)
			}
			return func() (tea.Msg, error) { return m.record(c, list, values["note"], &decided) }, ""
		},
	}
}

// whole names the n effects that were read of the list.
func (m *Model) whole(n int) string {
	if n == mostAtOnce && m.by.InArchiveOrder() {
		return m.env.S(text.GiveUpFirst, m.env.Int(mostAtOnce))
	}
	if n == mostAtOnce {
		return m.env.S(text.RefusedNewest, m.env.Int(mostAtOnce))
	}
	return m.env.S(text.RefusedAll, m.env.Int(int64(n)))
}

func (m *Model) fields(n int) []form.Field {
	e := m.env
	fields := []form.Field{{Name: "note", Label: e.S(text.DecideNote), Check: func(s string) string {
		if s == "" {
			return e.S(text.DecideNoteMissing)
		}
		return ""
	}}}
	if n > 1 {
		fields = append(fields, form.Field{
			Name: "which", Label: e.S(text.RefusedWhich), Value: "one",
			Options: []form.Option{{Value: "one", Label: e.S(text.RefusedThis)}, {Value: "all", Label: m.whole(n)}},
		})
	}
	if n >= sureFrom {
		fields = append(fields, form.Field{Name: "sure", Label: e.S(text.RefusedSure, n)})
	}
	return fields
}

// record records a decision for each effect. One that is refused does not stop the others; an outage does.
func (m *Model) record(c offer, list []query.Effect, note string, decided *atomic.Int64) (tea.Msg, error) {
	e := m.env
	var requested int64
	var failure error
	var decidedEvents []string
	for i := 0; i < len(list) && (failure == nil || ledger.DecisionRefused(failure)); i++ {
		ctx, cancel := context.WithTimeout(e.Ctx, screen.Quick)
		rec, err := m.decider.Decide(ctx, ledger.Decision{
			Key: list[i].Key, Verdict: c.verdict, Note: note, Seen: list[i].At, Origin: m.origin,
		})
		cancel()
		// The discard of an owed effect gives up those that come after it, which the ledger then does not know.
		wentWithItsChain := c.verdict == ledger.Discard && errors.Is(err, ledger.ErrNotUncertain) &&
			slices.Contains(decidedEvents, eventOf(list[i]))
		switch {
		case wentWithItsChain:
			decided.Add(1)
		case err != nil:
			failure = err
		case rec.Requested:
			requested++
		default:
			decided.Add(1)
			decidedEvents = append(decidedEvents, eventOf(list[i]))
		}
	}
	recorded := decided.Load() + requested
	if recorded == 0 {
		return nil, failure
	}
	said := screen.Toast{Kind: toast.Good, Text: e.S(c.done, e.Int(decided.Load()))}
	if requested > 0 {
		said.Kind = toast.Warn
		said.Text += "; " + e.S(text.RefusedRequested, e.Int(requested))
	}
	if failure != nil {
		said.Kind = toast.Bad
		said.Text += "; " + e.S(c.left, e.Int(int64(len(list))-recorded), e.Error(failure))
	}
	return screen.Changed{Toast: said}, nil
}

func eventOf(effect query.Effect) string {
	event, _, _ := ledger.SplitKey(effect.Key)
	return event
}
