package jq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/itchyny/gojq"

	"reprise.dev/reprise/schema/bilingual"
)

// Program is a compiled program, safe for concurrent use.
type Program struct {
	text string
	code *gojq.Code
	// traced returns the code for [Program.Trace], which few programs need.
	traced func() (*gojq.Code, error)
}

// Compile compiles a program. file names it in errors, which are of type [*SyntaxError]. With members, inputs are
// objects, and the program has each of these members as a variable.
func Compile(file, text string, members ...string) (*Program, error) {
	return compileIn(file, text, func(whole *gojq.Query) *gojq.Query {
		for _, name := range members {
			whole = bind(name, whole)
		}
		return whole
	})
}

// frame puts a program into the query that supplies its variables and functions.
type frame func(*gojq.Query) *gojq.Query

func member(name string) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeIndex, Index: &gojq.Index{Name: name}}}
}

// bind returns ".name as $name | query".
func bind(name string, query *gojq.Query) *gojq.Query {
	return bindTo("$"+name, member(name), query)
}

func compileIn(file, text string, around frame) (*Program, error) {
	code, err := compile(text, around, false)
	if err != nil {
		return nil, locate(file, text, around, err)
	}
	traced := sync.OnceValues(func() (*gojq.Code, error) { return compile(text, around, true) })
	return &Program{text, code, traced}, nil
}

// inputs is the name of the internal function that supplies the inputs.
const inputs = "_inputs"

func compile(text string, around frame, isTraced bool) (*gojq.Code, error) {
	query, err := gojq.Parse(text)
	if err != nil {
		return nil, err
	}
	if len(query.Imports) > 0 || query.Meta != nil {
		return nil, bilingual.Errorf(
			"modules are not allowed: a program is one text",
			"módulos não são permitidos: um programa é um só texto",
		)
	}
	impurity := pure(query) // The rewrites add words, such as "now" for a parameter $now.
	var definitions string
	var options []gojq.CompilerOption
	if isTraced {
		definitions, options = tracing(query)
	}
	guardOperators(query)
	guardFormats(query)
	keepStoredResults(query)
	whole := around(query)
	// One interpreter processes all inputs, because creating one costs as much as an input.
	source := call(inputs)
	own, err := gojq.Parse(definitions + guards + storedSums + dates)
	if err != nil {
		return nil, err
	}
	options = append(options, gojq.WithVariables([]string{traceVariable}),
		gojq.WithFunction("round_half_up", 0, 0, roundHalfUp),
		gojq.WithFunction("hmac_sha256", 1, 2, hmacSHA256),
		gojq.WithFunction("_order", 2, 2, storedOrder),
		gojq.WithFunction("_known_zone", 1, 1, knownZone),
		guard("_fits", fits), guard("_fits_split", fitsSplit), guard("_fits_index", fitsIndex),
		guard("_fits_times", fitsTimes),
		gojq.WithFunction(given, 1, 1, givenValue), gojq.WithFunction(needed, 1, 1, neededValue),
		gojq.WithIterFunction(inputs, 0, 0, func(v any, _ []any) gojq.Iter { return v.(*feed) }))
	root := &gojq.Query{FuncDefs: own.FuncDefs, Left: source, Op: gojq.OpPipe, Right: whole}
	code, err := gojq.Compile(root, options...)
	if err != nil {
		return nil, err
	}
	return code, impurity
}

// Output is the result for one input: values, or the error that ended it.
type Output struct {
	Values []any // valid until the next input
	Err    error
}

// Run processes the inputs that next returns, and passes each output to settle before the next input. Inputs and
// outputs are values in the form of [Decode]. It returns early only with the context's error.
func (p *Program) Run(ctx context.Context, next func() (any, bool), settle func(Output)) error {
	return (&feed{next: next, settle: settle}).runAll(ctx, p.code)
}

// runAll processes all inputs, with a new interpreter after each that fails.
func (f *feed) runAll(ctx context.Context, code *gojq.Code) error {
	f.steps = steps{Context: ctx}
	f.steps.heavy = f.heavy
	for !f.ended {
		if err := f.run(code); err != nil {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			// The interpreter may still hold values of earlier inputs: only a fresh one proves this input guilty.
			if f.again = errors.Is(err, errMemory) && f.served > 1; f.again {
				f.open = false
			}
			f.end(plainError(err))
			f.values = nil
		}
	}
	return nil
}

// feed supplies inputs, and collects their outputs.
type feed struct {
	next   func() (any, bool)
	settle func(Output)
	trace  *Trace // It is nil unless the code reports to one.
	steps  steps
	values []any
	open   bool // an input is being processed
	ended  bool

	interpreter gojq.Iter
	served      int  // inputs that it got
	input       any  // the last of them
	again       bool // that is also the next
}

// run processes inputs up to the first that fails.
func (f *feed) run(code *gojq.Code) error {
	f.steps.begin()
	f.interpreter, f.served = code.RunWithContext(&f.steps, f, f.trace), 0
	for {
		v, ok := f.interpreter.Next()
		if !ok {
			return nil
		}
		if err, failed := v.(error); failed {
			return err
		}
		f.values = append(f.values, v)
	}
}

// Next is called by the interpreter after the last output of the previous input.
func (f *feed) Next() (any, bool) {
	f.end(nil)
	if f.open = f.again; !f.again {
		f.input, f.open = f.next()
	}
	f.ended, f.again = !f.open, false
	f.served++
	f.steps.begin()
	return f.input, f.open
}

func (f *feed) end(err error) {
	if f.open {
		f.open = false
		f.settle(Output{Values: f.values, Err: err})
	}
	f.values = f.values[:0]
}

// plainError returns a program's error with its original text.
func plainError(err error) error {
	var thrown gojq.ValueError
	if errors.As(err, &thrown) {
		if text, ok := thrown.Value().(string); ok {
			return errors.New(text)
		}
		return fmt.Errorf("error: %s", gojq.Preview(thrown.Value()))
	}
	return err
}

// Once processes one input, and returns its outputs.
func (p *Program) Once(ctx context.Context, input any) (values []any, err error) {
	return once(ctx, p.code, input, nil)
}

func once(ctx context.Context, code *gojq.Code, input any, trace *Trace) (values []any, err error) {
	given := false
	next := func() (any, bool) {
		defer func() { given = true }()
		return input, !given
	}
	settle := func(o Output) { values, err = slices.Clone(o.Values), o.Err }
	if ended := (&feed{next: next, settle: settle, trace: trace}).runAll(ctx, code); ended != nil {
		return nil, ended
	}
	return values, err
}
