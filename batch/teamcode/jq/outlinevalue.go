package jq

import (
	"maps"
	"slices"
	"strings"
)

type valueKind int

const (
	pathValue valueKind = iota // It is a part of the input, of a given value, or of an untraced one.
	objectValue
	listValue
	textValue
	numberValue
)

// value stands for what an expression may give. To pass a value on does not read it, so that `{content} | .content.id`
// reads the id alone.
type value struct {
	kind valueKind
	path Path
	// members are those of an object. items are those of a list, or the members that have a computed name.
	members map[string]values
	items   values
	text    string
	// isFollowed says that a path in the outline says all that its own would. isUsed says that it was read in full.
	isFollowed, isUsed bool
}

// values are alternatives.
type values []*value

func untraced() values { return values{{path: Path{Root: Untraced}}} }

func textOf(text string) values {
	const longestText = 2000
	if len(text) > longestText {
		text = Computed
	}
	return values{{kind: textValue, text: text}}
}

// template returns the one text that the values may be, or else [Computed].
func (all values) template() string {
	differs := func(v *value) bool { return v.kind != textValue || v.text != all[0].text }
	if len(all) == 0 || slices.ContainsFunc(all, differs) {
		return Computed
	}
	return all[0].text
}

func (all values) areAll(kind valueKind) bool {
	return !slices.ContainsFunc(all, func(v *value) bool { return v.kind != kind })
}

// parts returns all that stands directly in an object or a list.
func (v *value) parts() values {
	parts := slices.Clone(v.items)
	for _, name := range slices.Sorted(maps.Keys(v.members)) {
		parts = append(parts, v.members[name]...)
	}
	return parts
}

func (v *value) asObject() Object {
	object := Object{}
	for name, member := range v.members {
		object[name] = member.template()
	}
	return object
}

// use notes that all of some values matters.
func (w *walker) use(all values) {
	for _, v := range all {
		if !v.isUsed {
			v.isUsed = true
			w.note(v, true)
			w.use(v.parts())
		}
	}
}

// inspect notes that the surface of some values matters, as it does to a condition.
func (w *walker) inspect(all values) {
	if w.showsErrors {
		w.use(all)
	}
	for _, v := range all {
		w.note(v, false)
	}
}

func (w *walker) note(v *value, isWhole bool) {
	isTraced := v.path.Root != Untraced || len(v.path.Steps) > 0
	if v.kind == pathValue && isTraced {
		v.isFollowed = true
		path := v.path
		path.IsWhole = isWhole
		w.outline.Paths = append(w.outline.Paths, path)
	}
}

// follow returns the value at other steps from the same root. Taking it may fail, so it counts even if it is dropped.
func (w *walker) follow(from *value, steps []Step) *value {
	from.isFollowed = true
	next := &value{path: Path{Root: from.path.Root, Steps: steps, IsTried: from.path.IsTried || w.isTrying}}
	w.taken = append(w.taken, next)
	return next
}

// take returns a member or the items of some values.
func (w *walker) take(from values, step Step) (found values) {
	if w.showsErrors {
		w.use(from)
	}
	if !step.IsAny {
		w.outline.Names = append(w.outline.Names, step.Name)
	}
	for _, v := range from {
		member, isMember := v.members[step.Name]
		switch {
		case v.kind == pathValue:
			found = append(found, w.takeFromPath(v, step))
		case step.IsAny:
			// The item may be missing, and a null then takes its place.
			found = slices.Concat(found, v.parts(), untraced())
		case isMember:
			found = slices.Concat(found, member, v.items)
		default:
			found = slices.Concat(found, v.items, untraced())
		}
	}
	return found
}

func (w *walker) takeFromPath(from *value, step Step) *value {
	steps := from.path.Steps
	step.IsChained = step.IsChained && len(steps) > 0 && steps[len(steps)-1].IsDotted
	isOfInput := from.path.Root == Input && len(steps) == 0
	if w.isInText && !step.IsChained && !isOfInput {
		step.IsDotted = false
	}
	next := w.follow(from, append(slices.Clip(steps), step))
	if len(w.assigned) > 0 && w.assigned[next.path.Root+next.path.String()] {
		return w.asOwn(values{next})[0]
	}
	return next
}

// withDefault returns the same values as ones that the program expects to miss.
func (w *walker) withDefault(all values, isOptional bool) (marked values) {
	for _, v := range all {
		if steps := slices.Clone(v.path.Steps); len(steps) > 0 {
			last := &steps[len(steps)-1]
			last.HasDefault = true
			last.IsOptional = last.IsOptional || isOptional
			v = w.follow(v, steps)
		}
		marked = append(marked, v)
	}
	return marked
}

// asOwn returns the same values as members that the program puts there itself, and that its input may lack.
func (w *walker) asOwn(all values) values {
	all = w.withDefault(all, false)
	for _, v := range all {
		if steps := v.path.Steps; len(steps) > 0 {
			steps[len(steps)-1].IsChained = false
		}
	}
	return all
}

// add follows the plus sign, which also joins texts, objects and lists.
func (w *walker) add(left, right values) (sums values) {
	both := slices.Concat(left, right)
	w.inspect(both)
	switch {
	case both.areAll(objectValue):
		for _, first := range left {
			for _, second := range right {
				members := maps.Clone(first.members)
				maps.Copy(members, second.members)
				items := w.bounded(slices.Concat(first.items, second.items))
				sums = append(sums, &value{kind: objectValue, members: members, items: items})
			}
		}
		return sums
	case left.areAll(textValue) || right.areAll(textValue):
		return textOf(strings.ReplaceAll(left.template()+right.template(), Computed+Computed, Computed))
	case both.areAll(numberValue):
		sums = values{{kind: numberValue}}
	default:
		// Each part of the sum is a part of an operand.
		sums = append(both, untraced()...)
	}
	return sums
}

// bounded stops following values that have become too many or too deep. Untraced ones say the same, so one stays.
func (w *walker) bounded(all values) (distinct values) {
	const mostValues = 64
	const mostSteps = 64
	isBlank := func(v *value) bool { return v.path.Root == Untraced && len(v.path.Steps) == 0 }
	for _, v := range all {
		if len(distinct) > mostValues || len(v.path.Steps) > mostSteps {
			w.use(all)
			return untraced()
		}
		isSame := func(other *value) bool { return other == v || (isBlank(other) && isBlank(v)) }
		if !slices.ContainsFunc(distinct, isSame) {
			distinct = append(distinct, v)
		}
	}
	return distinct
}
