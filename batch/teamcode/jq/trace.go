package jq

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/itchyny/gojq"
)

// Trace is what a program has done with one input.
type Trace struct {
	// NearEdge is the first rounding that [IsNearMiss] doubts, as in "1998.9999999999998 | floor". It may be empty.
	NearEdge string

	text string
	// hasRun has the branches that the run has entered, by their places in [branchesOf].
	hasRun map[int]bool
}

// Trace is [Program.Once] that also tells what the program has done, up to any error. It serves Reprise's own commands.
func (p *Program) Trace(ctx context.Context, input any) (values []any, trace *Trace, err error) {
	trace = &Trace{text: p.text, hasRun: map[int]bool{}}
	code, err := p.traced()
	if err != nil {
		return nil, trace, err
	}
	values, err = once(ctx, code, input, trace)
	return values, trace, err
}

// Ran returns the program with "empty" in the place of each branch that the run has not entered.
func (t *Trace) Ran() string {
	query, _ := gojq.Parse(t.text) // It was compiled.
	for place, branch := range branchesOf(query) {
		if !t.hasRun[place] {
			*branch = *call("empty")
		}
	}
	return query.String()
}

// branchesOf returns the parts of a program that may be passed over.
func branchesOf(query *gojq.Query) (branches []*gojq.Query) {
	add := func(parts ...*gojq.Query) {
		for _, part := range parts {
			if part != nil {
				branches = append(branches, part)
			}
		}
	}
	for _, q := range nodesOf[gojq.Query](query) {
		if q.Op == gojq.OpPipe || q.Op == gojq.OpAnd || q.Op == gojq.OpOr || q.Op == gojq.OpAlt {
			add(q.Right)
		}
	}
	for _, choice := range nodesOf[gojq.If](query) {
		add(choice.Then, choice.Else)
		for _, other := range choice.Elif {
			add(other.Cond, other.Then)
		}
	}
	for _, attempt := range nodesOf[gojq.Try](query) {
		add(attempt.Catch)
	}
	return branches
}

// traceVariable has the [Trace] of the run, so that goroutines can share the code.
const traceVariable = "$_trace"

// edges has the functions that round, with the fraction at which their result jumps.
var edges = map[string]float64{
	"floor": 0, "ceil": 0, "trunc": 0, "round": 0.5, "round_half_up": 0.5, "rint": 0.5, "nearbyint": 0.5,
}

// tracing makes a program report to its trace, and returns the definitions and the options that it then needs.
func tracing(query *gojq.Query) (definitions string, options []gojq.CompilerOption) {
	for place, branch := range branchesOf(query) {
		number := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeNumber, Number: strconv.Itoa(place)}}
		*branch = *pipe(call("_entered", call(traceVariable), number), new(*branch))
	}
	var rounders strings.Builder
	for name := range edges {
		fmt.Fprintf(&rounders, "def _plain: %s; def %[1]s: _rounding(%s; %[1]q) | _plain;\n", name, traceVariable)
	}
	return rounders.String(), []gojq.CompilerOption{
		gojq.WithFunction("_entered", 2, 2, noteBranch), gojq.WithFunction("_rounding", 2, 2, noteRounding),
	}
}

func noteBranch(v any, args []any) any {
	trace, isTrace := args[0].(*Trace)
	if place, isPlace := args[1].(int); isTrace && isPlace {
		trace.hasRun[place] = true
	}
	return v
}

func noteRounding(v any, args []any) any {
	trace, isTrace := args[0].(*Trace)
	name, _ := args[1].(string)
	if x, isNumber := gojq.ToFloat64(v); isTrace && isNumber && IsNearMiss(x, nearestEdge(x, edges[name])) {
		trace.NearEdge = cmp.Or(trace.NearEdge, gojq.Preview(x)+" | "+name)
	}
	return v
}

func nearestEdge(x, fraction float64) float64 { return math.Round(x-fraction) + fraction }

// IsNearMiss reports whether a number differs from another by no more than floating point may have moved it. That is
// 1e-9, or a few of the steps between doubles where those are larger, as they are from some millions on.
func IsNearMiss(x, exact float64) bool {
	const steps = 4
	const widest = 0.01 // Beyond 1e15, a few steps lead from a whole number to the next half.
	size := math.Abs(x)
	step := math.Nextafter(size, math.Inf(1)) - size
	return x != exact && math.Abs(x-exact) <= min(max(1e-9, steps*step), widest)
}
