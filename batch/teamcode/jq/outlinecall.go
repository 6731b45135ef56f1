package jq

import (
	"slices"
	"strings"
	"sync"

	"github.com/itchyny/gojq"
)

// scope is a chain of the variables and functions that an expression can name, the innermost first.
type scope struct {
	outer *scope
	name  string
	// values are those of a variable.
	values values
	// function is a definition, or an argument as a function without parameters. home is the scope of its body.
	function *gojq.FuncDef
	home     *scope
	// callers has the functions that are under way, in the entry with which a call begins.
	callers []*gojq.FuncDef
}

func (s *scope) withFunctions(functions []*gojq.FuncDef) *scope {
	for _, function := range functions {
		s = &scope{outer: s, name: function.Name, function: function}
		s.home = s
	}
	return s
}

func (s *scope) find(name string, arguments int) *scope {
	for ; s != nil; s = s.outer {
		if s.name == name && (s.function == nil || len(s.function.Args) == arguments) {
			return s
		}
	}
	return nil
}

func (s *scope) callersSoFar() []*gojq.FuncDef {
	for ; s != nil; s = s.outer {
		if s.callers != nil {
			return s.callers
		}
	}
	return nil
}

// builtinModels read no less than the builtins of their names, and give no other parts of their input. Any builtin that
// is not here reads all of its input. [walker.builtin] has the two functions of the module "model".
const builtinModels = `
	def map(f): [.[] | f];
	def select(f): if f then . else empty end;
	def not: if . then false else true end;
	def error(f): f | error;
	def values: select(model::surface); def nulls: values; def objects: values; def arrays: values;
	def strings: values; def numbers: values; def booleans: values; def scalars: values; def iterables: values;
	def length: model::surface | 0;
	def type: model::surface;
	def keys: [model::surface];
	def has(f): model::surface, (f | model::whole);
	def in(f): model::whole, (f | model::surface);
	def tostring: @text; def tojson: @text;
	def first: .[0]; def last: .[0];
	def first(f): f; def last(f): f, null;
	def limit(n; f): select(n | model::whole) | f;
	def isempty(f): f | true;
	def any(f; g): f | g | not; def any(g): any(.[]; g); def any: any(.);
	def all(f; g): any(f; g); def all(g): any(g); def all: any;
	def IN(f; g): f == g;
	def add(f): [f] | add;
	def range(a): a | model::whole | 0; def range(a; b): range(a, b); def range(a; b; c): range(a, b, c);
	def pow(a; b): range(a, b); def fmin(a; b): range(a, b); def fmax(a; b): range(a, b);
	def reverse: model::surface, [.[]];
	def sort_by(f): map(select(f | model::whole)); def unique_by(f): sort_by(f);
	def group_by(f): [sort_by(f)]; def min_by(f): sort_by(f)[0]; def max_by(f): min_by(f);
	def to_entries: [{key: model::surface, value: .[]}];
	def with_entries(f): to_entries | map(f) | from_entries;
	def map_values(f): .[] |= f;
	def del(f): f |= empty;
	.`

var builtinScope = sync.OnceValue(func() *scope {
	models, _ := gojq.Parse(builtinModels) // Each test depends on it.
	return (*scope)(nil).withFunctions(models.FuncDefs)
})

// plainBuiltins has the builtins without arguments. Any other such name is a value that the program is given.
var plainBuiltins = sync.OnceValue(func() map[string]bool {
	isBuiltin := map[string]bool{"round_half_up": true}
	query, _ := gojq.Parse(`builtins[] | select(endswith("/0")) | rtrimstr("/0")`)
	for names := query.Run(nil); ; {
		name, hasName := names.Next()
		if !hasName {
			return isBuiltin
		}
		isBuiltin[name.(string)] = true
	}
})

// repeatingBuiltins apply an argument to other values than their input.
var repeatingBuiltins = strings.Fields("recurse walk paths while until repeat sub gsub INDEX JOIN truncate_stream")

// keyingBuiltins make the names of members from values.
var keyingBuiltins = strings.Fields("from_entries setpath pick")

const mostCalls = 20_000

func (w *walker) call(call *gojq.Func, input values, names *scope) values {
	found := names.find(call.Name, len(call.Args))
	switch {
	case found == nil:
		return w.builtin(call, input, names)
	case found.function == nil:
		return found.values
	}
	w.calls++
	callers := names.callersSoFar()
	first := slices.Index(callers, found.function)
	isRecursive := first >= 0
	if isRecursive || w.calls > mostCalls {
		// One more round, on values that stand for any, shows what all further rounds read.
		input = w.apply(call.Args, input, untraced(), names)
		if w.calls > mostCalls || slices.Contains(callers[first+1:], found.function) {
			return input
		}
	}
	inner := found.home
	if isArgument := found.home != found; !isArgument {
		inner = &scope{outer: inner, callers: append(slices.Clip(callers), found.function)}
	}
	for i, parameter := range found.function.Args {
		argument := &gojq.FuncDef{Body: call.Args[i]}
		if isRecursive {
			argument.Body = &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeRecurse}}
		}
		inner = &scope{outer: inner, name: strings.TrimPrefix(parameter, "$"), function: argument, home: names}
		if strings.HasPrefix(parameter, "$") {
			inner = &scope{outer: inner, name: parameter, values: w.query(argument.Body, input, names)}
		}
	}
	results := w.query(found.function.Body, input, inner)
	if isRecursive {
		w.use(results)
		return untraced()
	}
	return results
}

func (w *walker) builtin(call *gojq.Func, input values, names *scope) values {
	isGiven := len(call.Args) == 0 && !plainBuiltins()[call.Name] && !strings.HasPrefix(call.Name, "_")
	switch {
	case call.Name == "empty":
		return nil
	case call.Name == "error":
		w.use(input)
		return nil
	case call.Name == "model::surface":
		w.inspect(input)
		return untraced()
	case isGiven && call.Name != "model::whole":
		return values{w.follow(&value{path: Path{Root: call.Name}}, nil)}
	case slices.Contains(repeatingBuiltins, call.Name):
		return w.apply(call.Args, input, untraced(), names)
	}
	w.outline.HasComputedKeys = w.outline.HasComputedKeys || slices.Contains(keyingBuiltins, call.Name)
	return w.apply(call.Args, input, input, names)
}

// apply follows a function of which nothing is known: it reads all of its input, and all that its arguments give.
func (w *walker) apply(arguments []*gojq.Query, input, inputOfArguments values, names *scope) values {
	w.use(input)
	for _, argument := range arguments {
		w.use(w.query(argument, inputOfArguments, names))
	}
	return untraced()
}
