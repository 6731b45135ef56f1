package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// walker evaluates a program as gojq's compiler lays it out, but on values that stand for any input.
type walker struct {
	outline Outline
	// taken has each value that a step has led to, built each object, and assigned each path that was set.
	taken, built values
	assigned     map[string]bool
	// calls counts the calls of functions, whose number can grow exponentially with the length of a program.
	calls int
	// showsErrors says that a "catch" reads the text of an error, which quotes the value at fault.
	showsErrors        bool
	isInText, isTrying bool
}

func walkProgram(program *gojq.Query) *Outline {
	w := &walker{assigned: map[string]bool{}}
	o := &w.outline
	results := w.query(program, values{{path: Path{Root: Input}}}, builtinScope())
	w.use(results)
	for _, v := range w.taken {
		if !v.isFollowed {
			w.note(v, false)
		}
	}
	o.collectWords(program)
	if w.calls > mostCalls {
		w.useEverything()
	}
	o.IsResultOpen = !results.areAll(objectValue)
	if o.IsResultOpen {
		results = w.built
	}
	for _, result := range results {
		o.Results = append(o.Results, result.asObject())
	}
	return o
}

// useEverything is for a program that the walk has given up on.
func (w *walker) useEverything() {
	w.note(&value{path: Path{Root: Input}}, true)
	for _, name := range w.outline.Names {
		w.note(&value{path: Path{Root: name}}, true)
	}
}

func (w *walker) query(q *gojq.Query, input values, names *scope) values {
	if q == nil {
		return input
	}
	names = names.withFunctions(q.FuncDefs)
	if q.Term != nil {
		return w.bounded(w.term(q.Term, input, names))
	}
	return w.bounded(w.operation(q, input, names))
}

func (w *walker) operation(q *gojq.Query, input values, names *scope) values {
	left := w.query(q.Left, input, names)
	switch {
	case q.Op == gojq.OpPipe && len(q.Patterns) > 0:
		return w.query(q.Right, input, w.bind(q.Patterns, left, names))
	case q.Op == gojq.OpPipe:
		return w.query(q.Right, left, names)
	case q.Op == gojq.OpModify:
		w.inspect(left)
		return w.assign(input, left, w.query(q.Right, append(untraced(), left...), names))
	}
	right := w.query(q.Right, input, names)
	switch q.Op {
	case gojq.OpComma:
		return slices.Concat(left, right)
	case gojq.OpAlt:
		left = w.withDefault(left, false)
		w.inspect(left)
		return slices.Concat(left, right)
	case gojq.OpAnd, gojq.OpOr:
		w.inspect(slices.Concat(left, right))
		return untraced()
	case gojq.OpAdd:
		return w.add(left, right)
	case gojq.OpAssign, gojq.OpUpdateAlt:
		return w.assign(input, w.asOwn(left), right)
	case gojq.OpUpdateAdd:
		return w.assign(input, left, w.add(left, right))
	case gojq.OpUpdateSub, gojq.OpUpdateMul, gojq.OpUpdateDiv, gojq.OpUpdateMod:
		return w.assign(input, left, slices.Concat(left, right))
	}
	w.use(slices.Concat(left, right))
	if q.Op == gojq.OpSub && right.areAll(numberValue) {
		return right
	}
	return untraced()
}

// assign returns an input in which some places have new values. Its other parts are still those of the input.
func (w *walker) assign(input, places, assigned values) values {
	w.inspect(places)
	w.use(assigned)
	w.outline.HasComputedKeys = true
	for _, place := range places {
		if steps := place.path.Steps; len(steps) > 0 {
			w.assigned[place.path.Root+place.path.String()] = true
		}
	}
	return append(untraced(), input...)
}

func (w *walker) term(t *gojq.Term, input values, names *scope) values {
	if len(t.SuffixList) > 0 {
		return w.suffix(t, input, names)
	}
	switch t.Type {
	case gojq.TermTypeIdentity:
		return input
	case gojq.TermTypeNull, gojq.TermTypeTrue, gojq.TermTypeFalse:
		return untraced()
	case gojq.TermTypeNumber:
		return values{{kind: numberValue}}
	case gojq.TermTypeUnary:
		w.inspect(w.term(t.Unary.Term, input, names))
		return values{{kind: numberValue}}
	case gojq.TermTypeIndex:
		return w.index(input, t.Index, false, input, names)
	case gojq.TermTypeFunc:
		return w.call(t.Func, input, names)
	case gojq.TermTypeObject:
		return w.object(t.Object, input, names)
	case gojq.TermTypeArray:
		if t.Array.Query == nil {
			return values{{kind: listValue}}
		}
		return values{{kind: listValue, items: w.query(t.Array.Query, input, names)}}
	case gojq.TermTypeString, gojq.TermTypeFormat:
		return w.text(t.Str, input, names)
	case gojq.TermTypeIf:
		return w.branches(t.If, input, names)
	case gojq.TermTypeTry:
		return w.try(t.Try, input, names)
	case gojq.TermTypeReduce:
		loop := t.Reduce
		fold := &gojq.Foreach{Query: loop.Query, Patterns: loop.Patterns, Start: loop.Start, Update: loop.Update}
		return w.loop(fold, input, names)
	case gojq.TermTypeForeach:
		return w.loop(t.Foreach, input, names)
	case gojq.TermTypeLabel:
		return w.query(t.Label.Body, input, names)
	case gojq.TermTypeBreak:
		return nil
	case gojq.TermTypeQuery:
		return w.query(t.Query, input, names)
	}
	w.use(input)
	return untraced()
}

// suffix follows the last suffix of a term.
func (w *walker) suffix(t *gojq.Term, input values, names *scope) values {
	before := *t
	before.SuffixList = t.SuffixList[:len(t.SuffixList)-1]
	last := t.SuffixList[len(before.SuffixList)]
	isChained := before.Type == gojq.TermTypeIndex
	var previous *gojq.Suffix
	if len(before.SuffixList) > 0 {
		previous = before.SuffixList[len(before.SuffixList)-1]
		isChained = !previous.Optional
	}
	switch {
	case last.Iter:
		return w.take(w.term(&before, input, names), Step{IsAny: true, IsDotted: true, IsChained: isChained})
	case last.Index != nil:
		return w.index(w.term(&before, input, names), last.Index, isChained, input, names)
	case previous != nil && previous.Index != nil && !isConstant(previous.Index):
		// In ".a[.b]?", the question mark covers neither a nor b.
		before.SuffixList = before.SuffixList[:len(before.SuffixList)-1]
		holders := w.term(&before, input, names)
		return w.withDefault(w.index(holders, previous.Index, false, input, names), true)
	}
	defer set(&w.isTrying, true)()
	results := w.term(&before, input, names)
	if endsWithStep := previous != nil || before.Type == gojq.TermTypeIndex; endsWithStep {
		return w.withDefault(results, true)
	}
	return results
}

func isConstant(index *gojq.Index) bool { return index.Name != "" || isDigits(index) }

func isDigits(index *gojq.Index) bool {
	return !index.IsSlice && index.Start != nil && strings.Trim(index.Start.String(), "0123456789") == ""
}

// set changes a mode until the returned function is called.
func set(mode *bool, to bool) (restore func()) {
	before := *mode
	*mode = to
	return func() { *mode = before }
}

func (w *walker) index(holders values, index *gojq.Index, isChained bool, input values, names *scope) values {
	switch {
	case isConstant(index):
		return w.take(holders, Step{Name: index.Name, IsAny: index.Name == "", IsDotted: true, IsChained: isChained})
	case index.Str != nil:
		return w.takeByKeys(holders, w.text(index.Str, input, names), false)
	case !index.IsSlice:
		return w.takeByKeys(holders, w.query(index.Start, input, names), false)
	}
	for _, bound := range []*gojq.Query{index.Start, index.End} {
		if bound != nil {
			w.use(w.query(bound, input, names))
		}
	}
	w.inspect(holders)
	return append(untraced(), holders...)
}

func (w *walker) takeByKeys(holders, keys values, isShorthand bool) (found values) {
	w.use(keys)
	for _, key := range keys {
		switch {
		case key.kind == textValue && !strings.Contains(key.text, Computed):
			found = append(found, w.take(holders, Step{Name: key.text, IsShorthand: isShorthand})...)
		case key.kind == textValue || key.kind == numberValue:
			found = append(found, w.take(holders, Step{IsAny: true})...)
		default:
			// A list as a key searches the holder, and an object slices it.
			w.use(holders)
			found = append(found, untraced()...)
		}
	}
	return found
}

// text follows a string. Without one, it follows a format such as "@uri" on the input.
func (w *walker) text(text *gojq.String, input values, names *scope) values {
	if text == nil {
		w.use(input)
		return textOf(Computed)
	}
	defer set(&w.isInText, true)()
	template := text.Str
	for _, part := range text.Queries {
		if part.Term.Str != nil {
			template += part.Term.Str.Str
		} else {
			w.use(w.query(part, input, names))
			template += Computed
		}
	}
	return textOf(template)
}

// keysOf follows the three ways in which an object or a pattern names a member.
func (w *walker) keysOf(word string, text *gojq.String, computed *gojq.Query, input values, names *scope) values {
	switch {
	case text != nil:
		return w.text(text, input, names)
	case computed != nil:
		return w.query(computed, input, names)
	}
	return textOf(strings.TrimPrefix(word, "$"))
}

func (w *walker) object(object *gojq.Object, input values, names *scope) values {
	built := &value{kind: objectValue, members: map[string]values{}}
	w.built = append(w.built, built)
	for _, pair := range object.KeyVals {
		keys := w.keysOf(pair.Key, pair.KeyString, pair.KeyQuery, input, names)
		var member values
		switch isVariable := strings.HasPrefix(pair.Key, "$"); {
		case isVariable && pair.Val == nil:
			member = w.call(&gojq.Func{Name: pair.Key}, input, names)
		case isVariable:
			keys = w.call(&gojq.Func{Name: pair.Key}, input, names)
			member = w.query(pair.Val, input, names)
		case pair.Val == nil:
			member = w.takeByKeys(input, keys, pair.KeyString == nil)
		default:
			member = w.query(pair.Val, input, names)
		}
		w.use(keys)
		if name := keys.template(); strings.Contains(name, Computed) {
			built.items = append(built.items, member...)
			w.outline.HasComputedKeys = true
		} else {
			built.members[name] = member
			w.outline.Keys = append(w.outline.Keys, name)
		}
	}
	return values{built}
}

func (w *walker) branches(choice *gojq.If, input values, names *scope) (results values) {
	for _, branch := range append([]*gojq.IfElif{{Cond: choice.Cond, Then: choice.Then}}, choice.Elif...) {
		w.inspect(w.query(branch.Cond, input, names))
		results = append(results, w.query(branch.Then, input, names)...)
	}
	return append(results, w.query(choice.Else, input, names)...)
}

// try gives no default, because a missing member is null and no error. Only a question mark right behind a member says
// that the program expects to miss it.
func (w *walker) try(attempt *gojq.Try, input values, names *scope) values {
	var caught values
	if attempt.Catch != nil {
		failure := &value{path: Path{Root: Untraced, Steps: []Step{{IsAny: true}}}}
		caught = w.query(attempt.Catch, values{failure}, names)
		w.use(caught)
		defer set(&w.showsErrors, w.showsErrors || failure.isFollowed)()
	}
	return slices.Concat(w.query(attempt.Body, input, names), caught)
}

// loop follows "reduce" and "foreach". It reads each state in full, so that one round stands for all.
func (w *walker) loop(loop *gojq.Foreach, input values, names *scope) values {
	state := append(untraced(), w.query(loop.Start, input, names)...)
	names = w.bind(loop.Patterns, w.query(loop.Query, input, names), names)
	state = append(state, w.query(loop.Update, state, names)...)
	w.use(state)
	return w.query(loop.Extract, state, names)
}

// bind returns a scope with the variables of some patterns, which "?//" separates.
func (w *walker) bind(patterns []*gojq.Pattern, source values, names *scope) *scope {
	inner := names
	for _, pattern := range patterns {
		inner = w.destructure(pattern, source, inner)
	}
	if len(patterns) == 1 {
		return inner
	}
	// A variable has the value that any of the patterns gives it, or null.
	alternatives := map[string]values{}
	for bound := inner; bound != names; bound = bound.outer {
		alternatives[bound.name] = append(alternatives[bound.name], w.withDefault(bound.values, true)...)
	}
	for name, found := range alternatives {
		names = &scope{outer: names, name: name, values: append(untraced(), found...)}
	}
	return names
}

func (w *walker) destructure(pattern *gojq.Pattern, source values, names *scope) *scope {
	if pattern.Name != "" {
		return &scope{outer: names, name: pattern.Name, values: source}
	}
	for _, item := range pattern.Array {
		names = w.destructure(item, w.take(source, Step{IsAny: true}), names)
	}
	for _, pair := range pattern.Object {
		keys := w.keysOf(pair.Key, pair.KeyString, pair.KeyQuery, source, names)
		member := w.takeByKeys(source, keys, pair.Key != "")
		if strings.HasPrefix(pair.Key, "$") {
			names = &scope{outer: names, name: pair.Key, values: member}
		}
		if pair.Val != nil {
			names = w.destructure(pair.Val, member, names)
		}
	}
	return names
}
