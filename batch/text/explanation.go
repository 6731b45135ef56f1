package text

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query/explain"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// explanation collects the lines about an order.
type explanation struct {
	lineWriter
	order explain.Order
}

// Explanation describes an order: the cause of its state, and then each event with its results.
func (p *Printer) Explanation(o explain.Order) []Line {
	a := explanation{Printer: p, order: o}
	why := make([]string, len(o.Why))
	for i, m := range o.Why {
		why[i] = p.Message(m)
	}
	a.head(strings.Join(why, "; ") + ".")
	for _, s := range o.States {
		a.say(2, ExplainState, Clean(s.Table), a.short(s.Values))
	}
	switch t := o.Told; {
	case t != nil && len(t.Content) > 0:
		a.say(2, ExplainToldLast, a.short(t.Content))
	case t != nil && t.Corrections > 0:
		a.say(2, ExplainInVain)
	}
	if o.Earlier > 0 {
		a.say(0, ExplainEarlier, p.Int(o.Earlier))
	}
	for _, e := range o.Events {
		a.event(e)
	}
	return a.lines
}

func (a *explanation) event(e explain.Event) {
	a.lines = append(a.lines, Line{})
	a.head(a.S(ExplainEvent, strconv.FormatInt(e.Version, 10), CleanLine(e.ID), CleanLine(e.Type),
		a.Time(e.OccurredAt)))
	a.lines[len(a.lines)-1].Event = e.Payload
	for _, o := range e.Outcomes {
		a.outcome(o, canonical.IsPurged(e.Payload))
	}
	for _, f := range e.Effects {
		a.effect(f)
	}
	if len(e.Outcomes)+len(e.Effects) == 0 {
		a.say(2, ExplainNothing)
	}
}

func (a *explanation) outcome(o explain.Outcome, purged bool) {
	i := slices.IndexFunc(a.order.Runs, func(r explain.Run) bool { return r.ID == o.Run })
	if i < 0 { // the live consumer
		a.say(2, ExplainFailed, a.Word(o.Run), a.Message(o.Reason))
		return
	}
	defer func() { a.lines[len(a.lines)-1].Replay = o.Run }()
	run := a.order.Runs[i]
	who := CleanLine(run.ID) + " (" + a.Word(string(run.Mode)) + ", " + a.Time(run.At) + ", " + CleanLine(run.RequestedBy)
	if run.ApprovedBy != "" {
		who += a.S(ExplainApproved, CleanLine(run.ApprovedBy))
	}
	if run.Reverted != nil {
		who += a.S(ExplainReverted, a.Time(*run.Reverted))
	}
	who += ")"
	switch o.Did {
	case explain.Failed:
		a.say(2, ExplainFailed, who, a.Message(o.Reason))
	case explain.Newer:
		a.say(2, ExplainNewer, who, strconv.FormatInt(*run.Diff.AfterVersion, 10))
	case explain.NoState:
		said := ExplainNoState
		if purged { // an erasure takes the diff too
			said = ExplainNoRecord
		}
		a.say(2, said, who)
	case explain.Stood:
		if d := run.Diff; d.BeforeVersion != nil && d.AfterVersion != nil && *d.BeforeVersion == *d.AfterVersion &&
			!d.Deleted() && d.Delta() == "0" && len(d.Changes(run.Shape)) == 0 {
			a.say(2, ExplainWasRight, who)
			return
		}
		said := ExplainWrote
		if run.Mode == record.Simulate {
			said = ExplainWouldWrite
		}
		a.say(2, said, who, a.change(run))
	}
}

// change describes a replay's change of the order's state.
func (a *explanation) change(r explain.Run) string {
	if r.Shape.Measure.Column != "" && len(r.Shape.Columns) < 2 {
		row := r.Diff.WithCurrencies(r.Shape)
		return a.MeasuredBefore(r.Shape.Measure, row) + " → " + a.MeasuredAfter(r.Shape.Measure, row)
	}
	if r.Diff.Deleted() {
		return a.S(DiffDeleted)
	}
	var said []string
	for _, c := range r.Diff.Changes(r.Shape) {
		before := c.Before
		if before == "" {
			before = None
		}
		said = append(said, CleanLine(c.Column+" "+before+" → "+c.After))
	}
	if said == nil {
		return a.S(ExplainSame)
	}
	return strings.Join(said, ", ")
}

func (a *explanation) effect(f explain.Effect) {
	state := a.Word(string(f.State))
	switch {
	case f.Result != "":
		state = a.Word(string(f.Result))
	case f.Reason != "":
		state += ", " + a.Word(f.Reason)
	}
	what := CleanLine(f.Key[len(f.EventID)+1:])
	if f.Corrects != "" {
		what = a.S(ExplainCorrection, what, CleanLine(f.Corrects[len(f.EventID)+1:]))
	}
	a.say(2, ExplainEffect, what, state, a.Word(f.Execution), a.Time(f.At))
	if f.Execution != ledger.Live {
		a.lines[len(a.lines)-1].Replay = f.Execution
	}
	if len(f.Content) > 0 {
		a.say(4, bilingual.Text{"%s", "%s"}, a.short(f.Content))
	}
	if len(f.Answer) > 0 {
		a.say(4, AnswerWas, a.short(f.Answer))
	}
	switch w := f.Would; {
	case w != nil && len(w.Content) == 0:
		a.say(4, ExplainWouldNot, CleanLine(w.Run))
	case w != nil:
		a.say(4, ExplainWouldSend, a.short(w.Content), CleanLine(w.Run))
	}
	for _, l := range f.Log {
		said := a.Word(l.What)
		if l.By != "" {
			said += ", " + CleanLine(l.By)
		}
		if reason, _, _ := strings.Cut(l.Note, ": "); l.By == "" && message.Word(reason).Known() {
			l.Note = a.Word(reason) + strings.TrimPrefix(l.Note, reason)
		}
		if l.Note != "" {
			said += ": " + CleanLine(l.Note)
		}
		a.say(4, bilingual.Text{"%s  %s", "%s  %s"}, a.Time(l.At), said)
	}
}

// short returns JSON on one line, cut if it is long.
func (a *explanation) short(raw json.RawMessage) string {
	const most = 300 // columns
	said, _ := a.Stored(raw)
	return Truncate(said, most)
}
