package review

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

const (
	sureFrom = 20 // with this many rows, the user types their number
	perStep  = 20 // decisions between two checks of the keyboard
)

// bulk is a running decision on many rows.
type bulk struct {
	isUndo    bool
	isOfList  bool // the decisions come from a provider's list, so the reviewer has not seen their rows
	todo      []step
	total     int
	done      int
	overtaken []overtaken
	refused   int
	lastErr   string
	stopped   bool
	made      []ledger.DecisionRecord
}

// step is one decision of many. With the verdict [ledger.Undo], it takes back the decision with the number undoes.
type step struct {
	ledger.Decision
	undoes int64
	// quarantineEnd keeps a decision from being recorded as forced if its turn comes later than that.
	quarantineEnd time.Time
}

// overtaken is an effect that was not decided here, because something else happened to it first.
type overtaken struct{ key, how string }

// bulkStep is the result of one step.
type bulkStep struct {
	done      []string
	overtaken []overtaken
	refused   int
	err       error // the last one, except for rows that others settled
	made      []ledger.DecisionRecord
}

// decideMany returns the form for the marked rows, with a summary.
func (m *Model) decideMany(v ledger.Verdict) tea.Cmd {
	e, w := m.env, words[v]
	all := m.marks.all()
	n := len(all)
	hasRefused := slices.ContainsFunc(all, func(mk mark) bool { return mk.IsRefused })
	if hasRefused && v == ledger.Confirm {
		// After "mark all" nobody has looked at them, and a confirmed one is never sent.
		return e.Tell(toast.Warn, bilingual.Text{
			"Some marked effects were refused, so they have not happened. Unmark them, or confirm them one by one.",
			"Alguns efeitos marcados foram recusados, e não aconteceram. Desmarque-os, ou confirme um por um.",
		})
	}
	what := e.S(w.whatMany)
	if hasRefused && v == ledger.Resend {
		what = e.S(text.RefusedWhat)
	}
	var counts countsOfMarks
	sums := m.sumsOfMarks(all)
	receiptFields := m.receiptFieldsOfMarks(v, all)
	spec := form.Spec{
		Title: e.N(w.titleMany, int64(n)),
		Body: func(_ form.Values, width int) layout.Block {
			body := slices.Concat(m.breakdown(all, width), e.Paragraph(sums, e.Theme.Bold, width), layout.Block{""})
			for _, warning := range m.warningsOfMarks(v, all, &counts) {
				body = append(body, e.Paragraph(warning, e.Theme.Warn, width)...)
			}
			body = append(body, e.Paragraph(what, e.Theme.Text, width)...)
			if len(receiptFields) > 0 {
				body = append(body, e.Paragraph(e.S(receiptsHaveUse), e.Theme.Warn, width)...)
			}
			if waiting, last := until(all, e.Now()); waiting > 0 {
				body = append(body, "")
				body = append(body, e.Paragraph(e.Theme.Warning+" "+
					e.N(text.BulkQuarantine, waiting, e.Duration(last.Sub(e.Now()))), e.Theme.Warn, width)...)
			}
			return slices.Concat(body, layout.Block{""}, m.listMarks(all, width))
		},
		Fields: append([]form.Field{noteField(e)}, receiptFields...),
		Submit: e.S(w.button),
		Danger: true,
		Check:  func(values form.Values) (field, problem string) { return m.findRepeatedReceipt(all, values) },
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			b := &bulk{total: n}
			for _, mk := range all {
				b.todo = append(b.todo, step{quarantineEnd: mk.Until, Decision: ledger.Decision{
					Key: mk.Key, Verdict: v, Note: values["note"], Seen: mk.Version, Force: values["force"] == "yes",
					Origin: m.origin, Receipt: values[receiptFieldName(mk.Key)],
				}})
			}
			return func() (tea.Msg, error) {
				if err := m.refuseLostWrites(v, all); err != nil {
					return nil, err
				}
				return screen.Changed{Then: startBulk{b}}, nil
			}, ""
		},
	}
	if waiting, _ := until(all, e.Now()); waiting > 0 {
		spec.Fields = append(spec.Fields, forceField(e))
	}
	spec.Fields = append(spec.Fields, numberField(e, n)...)
	return tea.Batch(e.Form(spec), m.countMarks(all, &counts))
}

// numberField makes the reviewer type the number of effects, if they are many.
func numberField(e *screen.Env, n int) []form.Field {
	if n < sureFrom {
		return nil
	}
	return []form.Field{{Name: "sure", Label: e.S(text.BulkType, n), Check: func(s string) string {
		if s != strconv.Itoa(n) {
			return e.S(text.BulkMismatch, n)
		}
		return ""
	}}}
}

// startBulk starts a decision on many rows.
type startBulk struct{ bulk *bulk }

// breakdown counts the marked rows by kind and reason.
func (m *Model) breakdown(all []mark, w int) layout.Block {
	type group struct{ kind, reason string }
	counts := map[group]int64{}
	for _, mk := range all {
		counts[group{mk.Kind, shortReason(m.env, knownReason(mk.Reason, mk.Answer), mk.IsRefused)}]++
	}
	groups := make([]group, 0, len(counts))
	for g := range counts {
		groups = append(groups, g)
	}
	slices.SortFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a.kind, b.kind), cmp.Compare(a.reason, b.reason))
	})
	const most = 6
	wide := text.Width(m.env.Int(int64(len(all))))
	var out layout.Block
	for i, g := range groups {
		if i == most {
			rest := int64(0)
			for _, g := range groups[i:] {
				rest += counts[g]
			}
			out = append(out, m.env.Theme.Muted.Render(text.PadLeft(m.env.Int(rest), wide)+"  …"))
			break
		}
		t := m.env.Theme
		out = append(out, text.Truncate(t.Bold.Render(text.PadLeft(m.env.Int(counts[g]), wide))+"  "+
			t.Text.Render(text.Clean(g.kind))+"  "+t.Warn.Render(g.reason), w))
	}
	return out
}

// step decides the next few rows.
func (m *Model) step() tea.Cmd {
	b := m.bulk
	chunk := b.todo[:min(perStep, len(b.todo))]
	for _, mk := range chunk {
		m.begin(mk.Key)
	}
	now := m.env.Now
	return func() tea.Msg {
		var out bulkStep
		for _, mk := range chunk {
			var made ledger.DecisionRecord
			var other string
			var err error
			if mk.Verdict == ledger.Undo {
				err = m.takeBack(mk.undoes, mk.Note)
			} else {
				mk.Force = mk.Force && mk.quarantineEnd.After(now())
				made, other, err = m.record(mk.Decision)
			}
			switch {
			case err != nil:
				out.refused++
				out.err = err
			case other != "":
				out.overtaken = append(out.overtaken, overtaken{mk.Key, other})
			default:
				out.done = append(out.done, mk.Key)
				out.made = append(out.made, made)
			}
			if m.env.Ctx.Err() != nil {
				break
			}
		}
		return out
	}
}

// bulkStep handles the result of a step and continues, unless it was stopped or everything fails.
func (m *Model) bulkStep(msg bulkStep) tea.Cmd {
	b := m.bulk
	if b == nil {
		return nil
	}
	n := min(perStep, len(b.todo))
	b.todo = b.todo[n:]
	b.done += len(msg.done)
	b.overtaken = append(b.overtaken, msg.overtaken...)
	for _, effect := range msg.overtaken {
		// Its row stays as the ledger has it, because it may be uncertain again.
		delete(m.asking, effect.key)
		m.marks.drop(effect.key)
	}
	b.refused += msg.refused
	b.made = append(b.made, msg.made...)
	if msg.err != nil {
		b.lastErr = m.env.Error(msg.err)
	}
	left := m.leave(msg.done)
	if len(b.todo) > 0 && !b.stopped && msg.refused < n {
		return tea.Batch(left, m.step())
	}
	m.bulk, m.last = nil, b.made
	if b.isUndo {
		m.last = nil
	}
	if b.isOfList && len(b.overtaken) > 0 {
		m.env.Form(m.overtakenNotice(b.overtaken))
	}
	return tea.Batch(left, m.ask(), m.report(b))
}

// report shows the result. Undecided rows stay marked.
func (m *Model) report(b *bulk) tea.Cmd {
	e := m.env
	line := e.N(text.BulkDone, int64(b.done))
	if b.isUndo {
		line = e.N(text.BulkUndone, int64(b.done))
	}
	kind := toast.Good
	if len(b.overtaken) > 0 {
		line += "; " + e.N(text.BulkOthers, int64(len(b.overtaken)))
		kind = toast.Warn
	}
	if b.refused > 0 {
		line += "; " + e.N(text.BulkRefused, int64(b.refused)) + ": " + b.lastErr
		kind = toast.Bad
	}
	if len(b.todo) > 0 {
		line += "; " + e.N(text.BulkLeft, int64(len(b.todo)))
		kind = toast.Warn
	}
	return screen.Send(screen.Toast{Kind: kind, Text: line})
}
