package jq

import (
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/nesting"
	"reprise.dev/reprise/schema/bilingual"
)

// Decode converts JSON to a program's value, in linear time. Numbers keep their digits. It refuses more than 10,000
// levels.
func Decode(text []byte) (any, error) {
	if nesting.IsTooDeep(text) { // first, because the validator would only call it invalid
		return nil, bilingual.Errorf("JSON of more than %d levels", "JSON com mais de %d níveis", nesting.MostLevels)
	}
	if !gjson.ValidBytes(text) {
		return nil, errors.New("not JSON")
	}
	d := decoder{rest: string(text)}
	return d.value(), nil
}

// decoder reads valid JSON in one pass. gjson would scan a value again for each level around it.
type decoder struct{ rest string }

// next skips what stands between values, and returns the first byte of the next token.
func (d *decoder) next() byte {
	for d.rest[0] <= ' ' || d.rest[0] == ',' || d.rest[0] == ':' {
		d.rest = d.rest[1:]
	}
	return d.rest[0]
}

func (d *decoder) take(n int) (token string) {
	token, d.rest = d.rest[:n], d.rest[n:]
	return token
}

func (d *decoder) value() any {
	switch d.next() {
	case '[':
		items := []any{}
		for d.take(1); d.next() != ']'; {
			items = append(items, d.value())
		}
		d.take(1)
		return items
	case '{':
		members := map[string]any{}
		for d.take(1); d.next() != '}'; {
			name := d.text()
			members[name] = d.value()
		}
		d.take(1)
		return members
	case '"':
		return d.text()
	case 'n':
		d.take(len("null"))
		return nil
	case 't':
		d.take(len("true"))
		return true
	case 'f':
		d.take(len("false"))
		return false
	}
	return d.number()
}

func (d *decoder) text() string {
	end, escaped := 1, false
	for ; d.rest[end] != '"'; end++ {
		if d.rest[end] == '\\' {
			end, escaped = end+1, true
		}
	}
	quoted := d.take(end + 1)
	if escaped {
		return gjson.Parse(quoted).Str
	}
	return quoted[1:end]
}

func (d *decoder) number() any {
	const digits = 15 // exact in an int on every platform, and in a double
	end := strings.IndexAny(d.rest, ",]} \t\r\n")
	if end < 0 {
		end = len(d.rest)
	}
	raw := d.take(end)
	if n, err := strconv.Atoi(raw); err == nil && len(raw) <= digits && raw != "-0" {
		return n
	}
	return json.Number(raw)
}
