package jq

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"reprise.dev/reprise/schema/lazy"

	"github.com/itchyny/gojq"
)

// Stored keys, ids and contents were computed by gojq 0.12.20, which releases up to 0.8.0 had. Where a later gojq only
// spells or compares in another way, this file keeps the earlier result. Where it has mended a wrong one, this file
// tells which programs that concerns.

// storedSums spells the sum of null and 19.90 as 19.9, like any other sum. gojq would keep the digits of the input.
const storedSums = `
	def _as_sum: if type == "number" then . * 1 end;
	def _plain: add; def add: _plain | _as_sum;
	def add(f): [f] | add;`

// keepStoredResults rewrites a program so that it gives what it always has.
func keepStoredResults(query *gojq.Query) {
	for _, q := range nodesOf[gojq.Query](query) {
		switch q.Op {
		case gojq.OpAdd:
			*q = gojq.Query{FuncDefs: q.FuncDefs, Term: sumOf(q.Left, q.Right).Term}
		case gojq.OpEq, gojq.OpNe, gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe:
			q.Left = call("_order", q.Left, q.Right)
			q.Right = &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeNumber, Number: "0"}}
		case gojq.OpUpdateAdd:
			const addend = "$_addend"
			identity := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeIdentity}}
			update := &gojq.Query{Left: q.Left, Op: gojq.OpModify, Right: sumOf(identity, call(addend))}
			*q = gojq.Query{FuncDefs: q.FuncDefs, Term: grouped(bindTo(addend, q.Right, update)).Term}
		}
	}
	// As jq defines it, a parameter $n is also the filter n.
	for _, function := range nodesOf[gojq.FuncDef](query) {
		for i, parameter := range slices.Backward(function.Args) {
			if filter, isValue := strings.CutPrefix(parameter, "$"); isValue {
				function.Args[i] = filter
				function.Body = bindTo(parameter, call(filter), function.Body)
			}
		}
	}
}

// storedOrder compares an integer with a double as two doubles. gojq compares them exactly, so that the usual test for
// a whole number, ". == floor", would fail from 2^53 on.
func storedOrder(_ any, operands []any) any {
	if slices.ContainsFunc(operands, isDouble) {
		left, isLeftNumber := gojq.ToFloat64(operands[0])
		right, isRightNumber := gojq.ToFloat64(operands[1])
		if isLeftNumber && isRightNumber {
			return gojq.Compare(left, right)
		}
	}
	return gojq.Compare(operands[0], operands[1])
}

func isDouble(v any) bool {
	_, isComputed := v.(float64)
	written, _ := v.(json.Number)
	return isComputed || strings.ContainsAny(string(written), ".eE")
}

func sumOf(left, right *gojq.Query) *gojq.Query {
	return grouped(pipe(&gojq.Query{Left: left, Op: gojq.OpAdd, Right: right}, call("_as_sum")))
}

// IsCorrected reports whether a program has a construct for which releases up to 0.8.0 computed wrong results. The same
// text then means something else today, so whatever stores a program's digest has to store this too.
func IsCorrected(program string) bool {
	known, isKnown := corrected.Load(program)
	if !isKnown {
		known = hasCorrectedConstruct(program)
		corrected.Store(program, known)
	}
	return known.(bool)
}

// corrected has the verdict on each text, because a repair asks for every row.
var corrected sync.Map

func hasCorrectedConstruct(program string) bool {
	query, err := gojq.Parse(program)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(nodesOf[gojq.Term](query), hasOptionalLookup) ||
		slices.ContainsFunc(nodesOf[gojq.Query](query), assignsThroughSlice) ||
		slices.ContainsFunc(nodesOf[gojq.FuncDef](query), isOwnFormat) || hasCorrectedText(query)
}

// hasOptionalLookup finds "table[.key]?", whose key was taken from the table instead of the input. In ".[.key]?" the
// question mark also hid an error of the key.
func hasOptionalLookup(term *gojq.Term) bool {
	index := term.Index
	for _, suffix := range term.SuffixList {
		if suffix.Optional && index != nil && dependsOnPlace(index) {
			return true
		}
		index = suffix.Index
	}
	return false
}

// dependsOnPlace reports whether it matters where an index is evaluated. It does if the index reads its input, or has
// several values, whose order would change. So it does not for "$key" or "$row.tier".
func dependsOnPlace(index *gojq.Index) bool {
	keys := []*gojq.Query{index.Start, index.End}
	if index.Str != nil {
		keys = index.Str.Queries
	}
	isOfVariable := func(path Path) bool { return path.IsUntraced() || strings.HasPrefix(path.Root, "$") }
	for _, key := range keys {
		if key == nil {
			continue
		}
		for _, path := range OutlineOf(key.String()).Paths {
			if !isOfVariable(path) {
				return true
			}
		}
	}
	isIteration := func(suffix *gojq.Suffix) bool { return suffix.Iter }
	return hasComma(index) || slices.ContainsFunc(nodesOf[gojq.Suffix](index), isIteration)
}

// assignsThroughSlice finds "(.[0], .[:2][3]) = 0", which overwrote the items behind the slice.
func assignsThroughSlice(q *gojq.Query) bool {
	isSlice := func(index *gojq.Index) bool { return index.IsSlice }
	return q.Op >= gojq.OpAssign && q.Op <= gojq.OpUpdateAlt && hasComma(q.Left) &&
		slices.ContainsFunc(nodesOf[gojq.Index](q.Left), isSlice)
}

func hasComma(tree any) bool {
	return slices.ContainsFunc(nodesOf[gojq.Query](tree), func(q *gojq.Query) bool { return q.Op == gojq.OpComma })
}

var (
	fractionOfSecond = lazy.Regexp(`%[-_^#0-9]*f`)
	namedGroup       = lazy.Regexp(`\(\?P?<(\w+)>`)
)

// hasCorrectedText finds "%f", whose fraction was cut instead of rounded, and a regular expression with two groups of
// one name, of which only the last counted.
func hasCorrectedText(query *gojq.Query) bool {
	formatsTimes := slices.ContainsFunc(nodesOf[gojq.Func](query), func(called *gojq.Func) bool {
		return called.Name == "strftime" || called.Name == "strptime"
	})
	return slices.ContainsFunc(nodesOf[gojq.String](query), func(text *gojq.String) bool {
		var groups []string
		for _, found := range namedGroup().FindAllStringSubmatch(text.Str, -1) {
			groups = append(groups, found[1])
		}
		slices.Sort(groups)
		return len(slices.Compact(groups)) < len(groups) || (formatsTimes && fractionOfSecond().MatchString(text.Str))
	})
}

// isOwnFormat finds a program's own tostring or tojson, which "\(…)", @text and @json called.
func isOwnFormat(function *gojq.FuncDef) bool {
	return len(function.Args) == 0 && (function.Name == "tostring" || function.Name == "tojson")
}
