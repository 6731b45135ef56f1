package text

import (
	"encoding/json"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// comparison collects the lines about two replays.
type comparison struct {
	lineWriter
	r compare.Report
}

// Comparison describes a comparison: first the numbers, then the orders and events.
func (p *Printer) Comparison(r compare.Report) []Line {
	a := comparison{Printer: p, r: r}
	head := CompareDiffer
	if r.Same() {
		head = CompareSame
	}
	a.head(p.S(head, a.run(r.A), a.run(r.B)))
	a.counts(CompareOrders, r.Orders.Counts)
	if m := r.Shape.Measure; m.Column != "" && r.Orders.SumA != nil && !r.Orders.Alike() {
		a.say(2, CompareSums, p.Amount(m.In(""), *r.Orders.SumA), p.Amount(m.In("").Brief(), *r.Orders.SumB),
			p.Gained(m.In("").Brief(), money.Minus(*r.Orders.SumB, *r.Orders.SumA)))
	}
	for _, e := range r.Effects {
		a.effects(e)
	}
	a.counts(CompareEffects, r.EffectCounts)
	if len(r.Unkept) > 0 {
		a.say(2, CompareUnkept, CleanLine(strings.Join(r.Unkept, ", ")))
	}
	a.counts(CompareTold, r.Told)
	a.counts(CompareFailures, r.Failures)
	for _, row := range r.Rows {
		a.row(row)
	}
	for _, e := range r.EffectRows {
		a.effect(e)
	}
	for _, f := range r.Failed {
		a.say(2, CompareFailed, CleanLine(f.EventID), CleanLine(f.Order), a.reason(f.A), a.reason(f.B))
	}
	return a.lines
}

func (a *comparison) run(r compare.Run) string {
	return CleanLine(r.ID) + " (" + a.Word(string(r.Mode)) + ", " + a.Word(string(r.State)) + ", " +
		a.S(CompareEvents, a.Int(r.Events)) + ")"
}

// counts describes the counts of both replays; nothing if they are zero.
func (a *comparison) counts(what bilingual.Text, c compare.Counts) {
	if c != (compare.Counts{}) {
		var said []string
		add := func(n int64, phrase bilingual.Text, args ...any) {
			if n > 0 || a.IsVerbose {
				said = append(said, a.S(phrase, append([]any{a.Int(n)}, args...)...))
			}
		}
		onlyIn := bilingual.Text{"%s only in %s", "%s só em %s"}
		add(c.Same, bilingual.Text{"%s equal", "%s {igual|iguais}"})
		add(c.Other, bilingual.Text{"%s {differs|differ}", "%s {difere|diferem}"})
		add(c.OnlyA, onlyIn, CleanLine(a.r.A.ID))
		add(c.OnlyB, onlyIn, CleanLine(a.r.B.ID))
		a.say(2, bilingual.Text{"%s: %s", "%s: %s"}, a.S(what), strings.Join(said, ", "))
	}
}

// effects describes a kind of effect with different counts.
func (a *comparison) effects(e compare.Effects) {
	areSimulations := a.r.A.Mode == record.Simulate && a.r.B.Mode == record.Simulate
	later := facts.OfEffects(e.B, areSimulations)
	var said []string
	for i, first := range facts.OfEffects(e.A, areSimulations) {
		if first.Number != later[i].Number {
			said = append(said, a.S(first.Label)+" "+a.Int(first.Number)+" → "+a.Int(later[i].Number))
		}
	}
	a.say(2, bilingual.Text{"%s: %s", "%s: %s"}, CleanLine(e.Kind), strings.Join(said, ", "))
}

// row describes a differing order: the measure, or the differing values.
func (a *comparison) row(r compare.Row) {
	m := a.r.Shape.Measure
	said := ""
	if m.Column != "" {
		both := record.DiffRow{Before: r.A, BeforeState: r.StateA, AfterState: r.StateB}.WithCurrencies(a.r.Shape)
		said = a.MeasuredBefore(m, both) + " → " + a.MeasuredOr(m.In(both.AfterCurrency), r.B)
		if r.A != nil && r.B != nil && !both.ChangesCurrency() {
			both.After = *r.B
			said += "  " + a.GainOf(m, both)
		}
	}
	for _, c := range (record.DiffRow{BeforeState: r.StateA, AfterState: r.StateB}).Changes(a.r.Shape) {
		if c.Column != m.Column {
			said += "  " + CleanLine(c.Column+" "+valueOrNone(c.Before)+" → "+valueOrNone(c.After))
		}
	}
	a.say(2, bilingual.Text{"%s  %s", "%s  %s"}, CleanLine(r.Order), said)
}

// effect describes an effect that only one replay has, or whose content differs.
func (a *comparison) effect(e compare.Effect) {
	const most = 200 // columns of a content
	said := func(content json.RawMessage, in string) string {
		if len(content) == 0 || (e.In != in && e.In != "both") {
			return None
		}
		return Truncate(CleanLine(string(content)), most)
	}
	a.say(2, CompareEffect, CleanLine(e.Key), CleanLine(e.Order), said(e.A, "a"), said(e.B, "b"))
}

func (a *comparison) reason(m message.Message) string {
	if m.IsZero() {
		return a.S(CompareProcessed)
	}
	return a.Message(m)
}

func valueOrNone(raw string) string {
	if raw == "" || !json.Valid([]byte(raw)) {
		return None
	}
	return raw
}
