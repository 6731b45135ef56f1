// Package explain shows the history of an order, on a screen and on the command line.
package explain

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query/explain"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/screen"
)

// Source provides the data of the screen.
type Source interface {
	// Explain returns the history of an order; record.ErrNotFound if it is unknown.
	Explain(ctx context.Context, order string) (explain.Order, error)
}

// account collects lines.
type account struct {
	*text.Printer
	order explain.Order
	lines []screen.Line
}

func (a *account) head(s string) { a.lines = append(a.lines, screen.Line{Head: true, Text: s}) }

func (a *account) say(indent int, m bilingual.Text, args ...any) {
	a.lines = append(a.lines, screen.Line{Indent: indent, Text: a.S(m, args...)})
}

// Lines describes an order: the cause of its state, and then each event with its results.
func Lines(p *text.Printer, o explain.Order) []screen.Line {
	a := account{Printer: p, order: o}
	why := make([]string, len(o.Why))
	for i, m := range o.Why {
		why[i] = p.Message(m)
	}
	a.head(strings.Join(why, "; ") + ".")
	for _, s := range o.States {
		a.say(2, text.ExplainState, text.Clean(s.Table), a.short(s.Values))
	}
	switch t := o.Told; {
	case t != nil && len(t.Content) > 0:
		a.say(2, text.ExplainToldLast, a.short(t.Content))
	case t != nil && t.Corrections > 0:
		a.say(2, text.ExplainInVain)
	}
	if o.Earlier > 0 {
		a.say(0, text.ExplainEarlier, p.Int(o.Earlier))
	}
	for _, e := range o.Events {
		a.event(e)
	}
	return a.lines
}

func (a *account) event(e explain.Event) {
	a.lines = append(a.lines, screen.Line{})
	a.head(a.S(text.ExplainEvent, strconv.FormatInt(e.Version, 10), text.CleanLine(e.ID), text.CleanLine(e.Type),
		a.Time(e.OccurredAt)))
	a.lines[len(a.lines)-1].Event = e.Payload
	for _, o := range e.Outcomes {
		a.outcome(o, canonical.IsPurged(e.Payload))
	}
	for _, f := range e.Effects {
		a.effect(f)
	}
	if len(e.Outcomes)+len(e.Effects) == 0 {
		a.say(2, text.ExplainNothing)
	}
}

func (a *account) outcome(o explain.Outcome, purged bool) {
	i := slices.IndexFunc(a.order.Runs, func(r explain.Run) bool { return r.ID == o.Run })
	if i < 0 { // the live consumer
		a.say(2, text.ExplainFailed, a.Word(o.Run), a.Message(o.Reason))
		return
	}
	defer func() { a.lines[len(a.lines)-1].Replay = o.Run }()
	run := a.order.Runs[i]
	who := text.CleanLine(run.ID) + " (" + a.Word(string(run.Mode)) + ", " + a.Time(run.At) + ", " + text.CleanLine(run.RequestedBy)
	if run.ApprovedBy != "" {
		who += a.S(text.ExplainApproved, text.CleanLine(run.ApprovedBy))
	}
	if run.Reverted != nil {
		who += a.S(text.ExplainReverted, a.Time(*run.Reverted))
	}
	who += ")"
	switch o.Did {
	case explain.Failed:
		a.say(2, text.ExplainFailed, who, a.Message(o.Reason))
	case explain.Newer:
		a.say(2, text.ExplainNewer, who, strconv.FormatInt(*run.Diff.AfterVersion, 10))
	case explain.NoState:
		said := text.ExplainNoState
		if purged { // an erasure takes the diff too
			said = text.ExplainNoRecord
		}
		a.say(2, said, who)
	case explain.Stood:
		if d := run.Diff; d.BeforeVersion != nil && d.AfterVersion != nil && *d.BeforeVersion == *d.AfterVersion &&
			!d.Deleted() && d.Delta() == "0" && len(d.Changes(run.Shape)) == 0 {
			a.say(2, text.ExplainWasRight, who)
			return
		}
		said := text.ExplainWrote
		if run.Mode == record.Simulate {
			said = text.ExplainWouldWrite
		}
		a.say(2, said, who, a.change(run))
	}
}

// change describes a replay's change of the order's state.
func (a *account) change(r explain.Run) string {
	if r.Shape.Measure.Column != "" && len(r.Shape.Columns) < 2 {
		row := r.Diff.WithCurrencies(r.Shape)
		return a.MeasuredBefore(r.Shape.Measure, row) + " → " + a.MeasuredAfter(r.Shape.Measure, row)
	}
	if r.Diff.Deleted() {
		return a.S(text.DiffDeleted)
	}
	var said []string
	for _, c := range r.Diff.Changes(r.Shape) {
		before := c.Before
		if before == "" {
			before = text.None
		}
		said = append(said, text.CleanLine(c.Column+" "+before+" → "+c.After))
	}
	if said == nil {
		return a.S(text.ExplainSame)
	}
	return strings.Join(said, ", ")
}

func (a *account) effect(f explain.Effect) {
	state := a.Word(string(f.State))
	switch {
	case f.Result != "":
		state = a.Word(string(f.Result))
	case f.Reason != "":
		state += ", " + a.Word(f.Reason)
	}
	what := text.CleanLine(f.Key[len(f.EventID)+1:])
	if f.Corrects != "" {
		what = a.S(text.ExplainCorrection, what, text.CleanLine(f.Corrects[len(f.EventID)+1:]))
	}
	a.say(2, text.ExplainEffect, what, state, a.Word(f.Execution), a.Time(f.At))
	if f.Execution != ledger.Live {
		a.lines[len(a.lines)-1].Replay = f.Execution
	}
	if len(f.Content) > 0 {
		a.say(4, bilingual.Text{"%s", "%s"}, a.short(f.Content))
	}
	if len(f.Answer) > 0 {
		a.say(4, text.AnswerWas, a.short(f.Answer))
	}
	switch w := f.Would; {
	case w != nil && len(w.Content) == 0:
		a.say(4, text.ExplainWouldNot, text.CleanLine(w.Run))
	case w != nil:
		a.say(4, text.ExplainWouldSend, a.short(w.Content), text.CleanLine(w.Run))
	}
	for _, l := range f.Log {
		said := a.Word(l.What)
		if l.By != "" {
			said += ", " + text.CleanLine(l.By)
		}
		if reason, _, _ := strings.Cut(l.Note, ": "); l.By == "" && message.Word(reason).Known() {
			l.Note = a.Word(reason) + strings.TrimPrefix(l.Note, reason)
		}
		if l.Note != "" {
			said += ": " + text.CleanLine(l.Note)
		}
		a.say(4, bilingual.Text{"%s  %s", "%s  %s"}, a.Time(l.At), said)
	}
}

// short returns JSON on one line, cut if it is long.
func (a *account) short(raw json.RawMessage) string {
	const most = 300 // columns
	said, _ := a.Stored(raw)
	return text.Truncate(said, most)
}
