package setup

import (
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"
)

// place is a column of a table, or a member of the JSON in one, with its value in each sampled event.
type place struct {
	path   string   // as a mapping writes it
	column string   // the one that it is, or is in
	nested bool     // it is a member
	values []string // "" where an event has none
}

// Limits of the members that are compared. Payloads that use ids as names have no end of them.
const (
	mostMembers   = 400
	deepestMember = 3
)

// placesOf returns the places that have texts or numbers. Booleans are left out, because they identify nothing.
func placesOf(events []sampled) (all []*place) {
	byPath, members := map[string]*place{}, 0
	var walk func(event int, object gjson.Result, column, prefix string, depth int)
	walk = func(event int, object gjson.Result, column, prefix string, depth int) {
		object.ForEach(func(name, v gjson.Result) bool {
			path := prefix + pathOf(name.Str)
			if depth == 0 {
				column = name.Str
			}
			if v = unwrapped(v); v.IsObject() && depth < deepestMember {
				walk(event, v, column, path+".", depth+1)
			}
			text, p := scalar(v), byPath[path]
			hasRoom := depth == 0 || members < mostMembers
			if p == nil && text != "" && hasRoom {
				p = &place{path: path, column: column, nested: depth > 0, values: make([]string, len(events))}
				all, byPath[path], members = append(all, p), p, members+min(depth, 1)
			}
			if p != nil {
				p.values[event] = text
			}
			return true
		})
	}
	for i, e := range events {
		walk(i, gjson.Parse(e.document), "", "", 0)
	}
	return all
}

func pathOf(name string) string { return strings.ReplaceAll(name, ".", `\.`) }

// unwrapped returns the object that a text holds, and any other value as it is.
func unwrapped(v gjson.Result) gjson.Result {
	if v.Type == gjson.String && strings.HasPrefix(strings.TrimSpace(v.Str), "{") && gjson.Valid(v.Str) {
		return gjson.Parse(v.Str)
	}
	return v
}

// scalar returns a text, or a number as it is written; "" for any other value.
func scalar(v gjson.Result) string {
	if v.Type == gjson.Number {
		return v.Raw
	}
	return v.Str
}

// filled returns the events that have a value in the place.
func (p *place) filled() (events []int) {
	for i, v := range p.values {
		if v != "" {
			events = append(events, i)
		}
	}
	return events
}

// distinct counts the different values.
func (p *place) distinct() int {
	seen := map[string]bool{"": true}
	for _, v := range p.values {
		seen[v] = true
	}
	return len(seen) - 1
}

// all reports whether a condition holds for each value that is there.
func (p *place) all(holds func(string) bool) bool {
	return !slices.ContainsFunc(p.values, func(v string) bool { return v != "" && !holds(v) })
}

var dayInFront = lazy.Regexp(`^\d{4}-\d\d-\d\d($|[T ]\d\d:)`)

func (p *place) timed() bool { return p.all(dayInFront().MatchString) }

// numbers returns the values if each event has a whole number; else nil.
func (p *place) numbers() []int64 {
	var numbers []int64
	for _, v := range p.values {
		n, err := strconv.ParseInt(v, 10, 64)
		if err != nil {
			return nil
		}
		numbers = append(numbers, n)
	}
	return numbers
}

func pathsOf(places []*place) (paths []string) {
	for _, p := range places {
		paths = append(paths, p.path)
	}
	return paths
}

// nearlyAll reports whether a part is nine tenths of a whole. A table may have odd rows, and a sample cuts histories.
func nearlyAll(part, whole int) bool { return part*10 >= whole*9 }
