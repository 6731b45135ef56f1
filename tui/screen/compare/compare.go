// Package compare shows the differences between two replays, in a dialog and on the command line.
package compare

import (
	"context"
	"encoding/json"
	"math/big"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/screen"
)

// Source provides the data of the dialog.
type Source interface {
	// Compare compares two ended replays, and lists at most that many orders.
	Compare(ctx context.Context, a, b string, most int) (compare.Report, error)
}

// Open compares two replays and shows how they differ.
func Open(env *screen.Env, source Source, a, b string) tea.Cmd {
	return env.Await(env.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
		const most = 100 // orders
		r, err := source.Compare(ctx, a, b, most)
		if err != nil {
			return nil, err
		}
		title := text.CleanLine(a) + " · " + text.CleanLine(b)
		return screen.Show{Modal: env.Read(title, Lines(env.Printer, r))}, nil
	}))
}

// account collects lines.
type account struct {
	*text.Printer
	r     compare.Report
	lines []screen.Line
}

func (a *account) say(indent int, m bilingual.Text, args ...any) {
	a.lines = append(a.lines, screen.Line{Indent: indent, Text: a.S(m, args...)})
}

// Lines describes a comparison: first the numbers, then the orders and events.
func Lines(p *text.Printer, r compare.Report) []screen.Line {
	a := account{Printer: p, r: r}
	head := text.CompareDiffer
	if r.Same() {
		head = text.CompareSame
	}
	a.lines = append(a.lines, screen.Line{Head: true, Text: p.S(head, a.run(r.A), a.run(r.B))})
	a.counts(text.CompareOrders, r.Orders.Counts)
	// The report has one sum for each replay, which says nothing if the rows have currencies of their own.
	if m := r.Shape.Measure; m.Column != "" && r.Shape.Currency == "" && !r.Orders.Alike() {
		a.say(2, text.CompareSums, p.Measured(m, r.Orders.SumA), p.Measured(m, r.Orders.SumB),
			p.Gained(m, less(r.Orders.SumB, r.Orders.SumA)))
	}
	for _, e := range r.Effects {
		a.effects(e)
	}
	a.counts(text.CompareEffects, r.EffectCounts)
	if len(r.Unkept) > 0 {
		a.say(2, text.CompareUnkept, text.CleanLine(strings.Join(r.Unkept, ", ")))
	}
	a.counts(text.CompareTold, r.Told)
	a.counts(text.CompareFailures, r.Failures)
	for _, row := range r.Rows {
		a.row(row)
	}
	for _, e := range r.EffectRows {
		a.effect(e)
	}
	for _, f := range r.Failed {
		a.say(2, text.CompareFailed, text.CleanLine(f.EventID), text.CleanLine(f.Order), a.reason(f.A), a.reason(f.B))
	}
	return a.lines
}

func (a *account) run(r compare.Run) string {
	return text.CleanLine(r.ID) + " (" + a.Word(string(r.Mode)) + ", " + a.Word(string(r.State)) + ", " +
		a.S(text.CompareEvents, a.Int(r.Events)) + ")"
}

// counts describes the counts of both replays; nothing if they are zero.
func (a *account) counts(what bilingual.Text, c compare.Counts) {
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
		add(c.OnlyA, onlyIn, text.CleanLine(a.r.A.ID))
		add(c.OnlyB, onlyIn, text.CleanLine(a.r.B.ID))
		a.say(2, bilingual.Text{"%s: %s", "%s: %s"}, a.S(what), strings.Join(said, ", "))
	}
}

// effects describes a kind of effect with different counts.
func (a *account) effects(e compare.Effects) {
	areSimulations := a.r.A.Mode == record.Simulate && a.r.B.Mode == record.Simulate
	later := facts.OfEffects(e.B, areSimulations)
	var said []string
	for i, first := range facts.OfEffects(e.A, areSimulations) {
		if first.Number != later[i].Number {
			said = append(said, a.S(first.Label)+" "+a.Int(first.Number)+" → "+a.Int(later[i].Number))
		}
	}
	a.say(2, bilingual.Text{"%s: %s", "%s: %s"}, text.CleanLine(e.Kind), strings.Join(said, ", "))
}

// row describes a differing order: the measure, or the differing values.
func (a *account) row(r compare.Row) {
	m, said := a.r.Shape.Measure, ""
	if m.Column != "" {
		both := record.DiffRow{Before: r.A, BeforeState: r.StateA, AfterState: r.StateB}.WithCurrencies(a.r.Shape)
		said = a.MeasuredBefore(m, both) + " → " + a.MeasuredOr(m.In(both.AfterCurrency), r.B)
		if r.A != nil && r.B != nil && !both.ChangesCurrency() {
			said += "  " + a.Gained(m.In(both.AfterCurrency), less(strconv.FormatInt(*r.B, 10), strconv.FormatInt(*r.A, 10)))
		}
	}
	for _, c := range (record.DiffRow{BeforeState: r.StateA, AfterState: r.StateB}).Changes(a.r.Shape) {
		if c.Column != m.Column {
			said += "  " + text.CleanLine(c.Column+" "+value(c.Before)+" → "+value(c.After))
		}
	}
	a.say(2, bilingual.Text{"%s  %s", "%s  %s"}, text.CleanLine(r.Order), said)
}

// effect describes an effect that only one replay has, or whose content differs.
func (a *account) effect(e compare.Effect) {
	const most = 200 // columns of a content
	said := func(content json.RawMessage, in string) string {
		if len(content) == 0 || e.In != in && e.In != "both" {
			return text.None
		}
		return text.Truncate(text.CleanLine(string(content)), most)
	}
	a.say(2, text.CompareEffect, text.CleanLine(e.Key), text.CleanLine(e.Order), said(e.A, "a"), said(e.B, "b"))
}

func (a *account) reason(m message.Message) string {
	if m.IsZero() {
		return a.S(text.CompareProcessed)
	}
	return a.Message(m)
}

func value(raw string) string {
	if raw == "" || !json.Valid([]byte(raw)) {
		return text.None
	}
	return raw
}

// less returns a minus b, exactly.
func less(a, b string) string {
	x, _ := new(big.Int).SetString(a, 10)
	y, _ := new(big.Int).SetString(b, 10)
	if x == nil || y == nil {
		return ""
	}
	return x.Sub(x, y).String()
}
