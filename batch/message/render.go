package message

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// reader holds the formats of a text.
type reader struct {
	language Language
	zone     *time.Location
	stored   bool                // for the column beside the code and for logs: numbers as Go writes them, times in UTC
	clean    func(string) string // fits foreign text into a line; nil: unchanged
	key      bilingual.Text      // see [Voice]
	isBrief  bool
}

var stored = reader{zone: time.UTC, stored: true}

// deepest limits nested messages, because stored ones may come from any program.
const deepest = 8

func (m Message) render(r reader) string {
	if text, ok := m.written(r, deepest); ok {
		return text
	}
	if m.text != "" {
		return r.foreign(m.text)
	}
	return r.foreign(m.raw())
}

// foreign returns a foreign text.
func (r reader) foreign(text string) string {
	if r.clean == nil {
		return text
	}
	return r.clean(text)
}

// plain renders a message without a code.
func (m Message) plain(r reader, depth int) string {
	if m.both == nil || r.stored || depth == 0 {
		return r.foreign(m.text)
	}
	return m.both.In(int(r.language), func(arg any) any {
		switch arg := arg.(type) {
		case error:
			inner, _ := of(arg, depth-1)
			return inner.render(r)
		case Message:
			return arg.render(r)
		case time.Duration:
			return Duration(arg)
		case time.Time:
			return r.time(arg, "")
		case []byte:
			return r.foreign(string(arg))
		case fmt.Stringer:
			return r.foreign(arg.String())
		}
		if v := reflect.ValueOf(arg); v.CanInt() || v.CanUint() || v.CanFloat() {
			return arg
		}
		return r.foreign(fmt.Sprint(arg))
	})
}

// written renders the message, if the catalogue knows it and everything in it.
func (m Message) written(r reader, depth int) (string, bool) {
	if m.code == "" {
		return m.plain(r, depth), true
	}
	if m.code == amount {
		return m.writtenAmount(r)
	}
	s, ok := all[m.code]
	if !ok || depth == 0 {
		return "", false
	}
	words := s.more
	if isOne(m.args["n"]) {
		words = s.one
	}
	if r.isBrief {
		words = m.briefly(words)
	}
	template := withKeyNoun(words, r.language, r.key)
	if r.stored && s.stored != "" {
		template = s.stored
	}
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(template, "{")
		b.WriteString(before)
		if !found {
			return b.String(), true
		}
		var place string
		if place, template, found = strings.Cut(rest, "}"); !found {
			return "", false
		}
		name, separator, ok := strings.Cut(place, "|")
		if !ok {
			separator = ", "
		}
		value, ok := m.args[name]
		if !ok {
			return "", false
		}
		text, ok := r.value(value, separator, depth-1)
		if !ok {
			return "", false
		}
		b.WriteString(text)
	}
}

func isOne(n any) bool {
	switch n := n.(type) {
	case int64:
		return n == 1
	case int:
		return n == 1
	case float64:
		return n == 1
	}
	return false
}

func (r reader) value(v any, separator string, depth int) (string, bool) {
	switch v := v.(type) {
	case string:
		return r.foreign(v), true
	case int:
		return r.integer(int64(v)), true
	case int64:
		return r.integer(v), true
	case float64:
		return r.decimal(v), true
	case Word:
		return v.in(r.language), true
	case time.Duration:
		if r.stored {
			return inHours(v), true
		}
		return durationInWords(v, r.language), true
	case time.Time:
		return r.time(v, separator), true
	case Message:
		return v.written(r, depth)
	case []Message:
		if r.isBrief {
			v = WithoutImplied(v)
		}
		items := make([]string, len(v))
		for i, item := range v {
			var ok bool
			if items[i], ok = item.written(r, depth); !ok {
				return "", false
			}
		}
		return strings.Join(items, separator), true
	}
	return "", false
}

// clockOnly is a place's format for an instant of the last day, as in {at|15:04}.
const clockOnly = "15:04"

func (r reader) integer(n int64) string {
	text := strconv.FormatInt(n, 10)
	if r.stored {
		return text
	}
	return Group(text, r.language)
}

func (r reader) decimal(f float64) string {
	text := strconv.FormatFloat(f, 'g', -1, 64)
	if r.stored || strings.Contains(text, "e") {
		return text
	}
	whole, fraction, broken := strings.Cut(text, ".")
	if !broken {
		return Group(whole, r.language)
	}
	_, point := Separators(r.language)
	return Group(whole, r.language) + point + fraction
}

// time writes an instant; layout may be clockOnly.
func (r reader) time(t time.Time, layout string) string {
	switch {
	case r.stored:
		return t.UTC().Format(time.RFC3339)
	case layout == clockOnly:
		return BareMinute.Format(t, r.language, r.zone)
	}
	return DateSecond.Format(t, r.language, r.zone)
}

// raw renders a message that is not in the catalogue: its code and arguments.
func (m Message) raw() string {
	return fmt.Sprintf("%s %s", m.code, m.Stored())
}
