package jq

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"strings"

	"github.com/itchyny/gojq"

	"reprise.dev/reprise/batch/base/nesting"
)

// guards replaces the functions of gojq that can allocate gigabytes in one step, before the interpreter is weighed.
// Most of them write out a value whose parts may be shared.
var guards = func() string {
	var defs strings.Builder
	for name := range strings.FieldsSeq("tostring tojson add flatten") {
		fmt.Fprintf(&defs, "def _plain: %s; def %[1]s: _fits | _plain;\n", name)
	}
	return defs.String() + `
		def _plain: explode; def explode: _fits_split("") | _plain;
		def _plain(f): flatten(f); def flatten(f): _fits | _plain(f);
		def _plain(f): join(f); def join($s): _fits($s) | _plain($s);
		def _plain(f): split(f); def split($s): _fits_split($s) | _plain($s);
		def _plain(p; v): setpath(p; v); def setpath(p; v): _plain(p | _fits_index; v);
		def _plain(f): format(f); def format(f): _fits | _plain(f);
		def _multiply(l; r): r as $r | (l | _fits_times($r)) * $r;`
}()

// guardOperators does the same for "x" * 1e9 and .[1e8] = 1, which are no calls.
func guardOperators(query *gojq.Query) {
	EachNode(query, func(node any) {
		q, ok := node.(*gojq.Query)
		if !ok {
			return
		}
		switch q.Op {
		case gojq.OpMul:
			*q = gojq.Query{FuncDefs: q.FuncDefs, Term: call("_multiply", q.Left, q.Right).Term}
		case gojq.OpAssign, gojq.OpModify, gojq.OpUpdateAdd, gojq.OpUpdateAlt: // the others fail on null
			EachNode(q.Left, func(node any) {
				if i, ok := node.(*gojq.Index); ok && i.Start != nil && !i.IsSlice {
					i.Start = &gojq.Query{Left: i.Start, Op: gojq.OpPipe, Right: call("_fits_index")}
				}
			})
		}
	})
}

// guardFormats does the same for "\(.)" and @csv, which call gojq's own functions whatever a program defines.
func guardFormats(query *gojq.Query) {
	for _, term := range nodesOf[gojq.Term](query) {
		if term.Type == gojq.TermTypeFormat {
			format := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFormat, Format: term.Format}}
			*term = gojq.Term{Type: gojq.TermTypeQuery, Query: pipe(call("_fits"), format), SuffixList: term.SuffixList}
		}
	}
	for _, text := range nodesOf[gojq.String](query) {
		for _, part := range text.Queries {
			if part.Term.Str == nil {
				part.Term = grouped(pipe(&gojq.Query{Term: part.Term}, call("_fits"))).Term
			}
		}
	}
}

// guard returns a function that passes its input on, or stops the program in a way that "try" does not catch.
func guard(name string, check func(v, arg any) error) gojq.CompilerOption {
	return gojq.WithFunction(name, 0, 1, func(v any, args []any) any {
		var arg any
		if len(args) > 0 {
			arg = args[0]
		}
		if err := check(v, arg); err != nil {
			v, _ = call("halt_error").Run(err.Error()).Next()
		}
		return v
	})
}

func within(bytes float64) error {
	if bytes > maxMemory {
		return errMemory
	}
	return nil
}

func fits(v, separator any) error {
	items, _ := v.([]any)
	text, _ := separator.(string)
	e := extent{bytes: int64(len(items)) * int64(len(text))}
	return e.add(v, 0)
}

func fitsSplit(v, separator any) error {
	text, _ := v.(string)
	by, _ := separator.(string)
	return within(float64(strings.Count(text, by)) * itemBytes)
}

// fitsIndex takes an index or a path: an assignment fills the list up to it.
func fitsIndex(v, _ any) error {
	path, ok := v.([]any)
	if !ok {
		path = []any{v}
	}
	var items float64
	for _, index := range path {
		n, _ := gojq.ToFloat64(index)
		items += max(n, 0)
	}
	return within(items * itemBytes)
}

// maxDigits keeps one multiplication well below the time limit.
const maxDigits = 1_000_000

func fitsTimes(l, r any) error {
	for range 2 {
		switch l := l.(type) {
		case string:
			times, _ := gojq.ToFloat64(r)
			return within(float64(len(l)) * times)
		case *big.Int:
			if float64(l.BitLen())*math.Ln2/math.Ln10 > maxDigits {
				return fmt.Errorf("stopped at the limit of %d digits", maxDigits)
			}
		}
		l, r = r, l
	}
	return nil
}

// extent estimates a value as it is written out: what is shared counts each time.
type extent struct {
	bytes    int64
	infinite bool // it has a number that JSON lacks
}

func (e *extent) add(v any, depth int) error {
	if depth > nesting.MostLevels {
		return fmt.Errorf("stopped at the limit of %d levels", nesting.MostLevels)
	}
	e.bytes += itemBytes / 2
	switch v := v.(type) {
	case float64:
		e.infinite = e.infinite || math.IsNaN(v) || math.IsInf(v, 0)
	case string:
		e.bytes += int64(len(v))
	case json.Number:
		e.bytes += int64(len(v))
	case *big.Int:
		e.bytes += int64(v.BitLen() / 3)
	case []any:
		for _, item := range v {
			if err := e.add(item, depth+1); err != nil {
				return err
			}
		}
	case map[string]any:
		for name, member := range v {
			e.bytes += int64(len(name))
			if err := e.add(member, depth+1); err != nil {
				return err
			}
		}
	}
	return within(float64(e.bytes))
}
