package formats

import (
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/decode"
)

type header struct{ name, value string }

// readHeaders reads headers written as an object, as alternating names and values, or as objects with key and value.
// Of a repeated header the last counts, as for Kafka's own clients: a producer that forwards headers adds its own.
func readHeaders(m *decode.Message, written gjson.Result) {
	var all []header
	repeats := false
	add := func(name string, values gjson.Result) {
		for _, v := range values.Array() {
			h := header{name, v.Str}
			if v.Type == gjson.Number {
				h.value = v.Raw
			}
			if h.value != "" {
				repeats = repeats || slices.ContainsFunc(all, func(o header) bool { return o.name == name && o != h })
				all = append(all, h)
			}
		}
	}
	var name gjson.Result
	written.ForEach(func(key, v gjson.Result) bool {
		switch {
		case written.IsObject():
			add(key.Str, v)
		case name.Exists():
			add(name.Str, v)
			name = gjson.Result{}
		case v.IsObject():
			add(v.Get("key").Str, v.Get("value"))
		default:
			name = v
		}
		return true
	})
	if repeats {
		m.First = firstOf(slices.Clone(all))
		slices.Reverse(all)
	}
	m.Header, m.Headers = firstOf(all), written
}

// firstOf returns a function that finds the value of the first of some names that the list has.
func firstOf(list []header) func(...string) string {
	return func(names ...string) string {
		for _, name := range names {
			for _, h := range list {
				if h.name == name {
					return h.value
				}
			}
		}
		return ""
	}
}
