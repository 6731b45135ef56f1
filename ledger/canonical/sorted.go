package canonical

import (
	"bytes"
	"slices"
)

// member is a key without its quotes, and a value in canonical form.
type member struct{ key, value []byte }

// sortedFlat quickly converts the most common contents as the database writes them: an object of plain values, with
// a space after each colon and comma, and shorter keys first. It returns nil for anything else.
func sortedFlat(content []byte) []byte {
	members := make([]member, 0, 8)
	for rest, ok := bytes.CutPrefix(content, []byte("{")); string(rest) != "}" || len(members) == 0; {
		if len(members) > 0 {
			rest, ok = bytes.CutPrefix(rest, []byte(", "))
		}
		var m member
		if ok {
			m.key, rest, ok = plainString(rest)
		}
		if ok {
			rest, ok = bytes.CutPrefix(rest, []byte(": "))
		}
		if ok {
			m.value, rest, ok = plainValue(rest)
		}
		if !ok {
			return nil
		}
		members = append(members, m)
	}
	slices.SortFunc(members, func(a, b member) int { return bytes.Compare(a.key, b.key) })
	sorted := make([]byte, 0, len(content))
	for i, m := range members {
		if i > 0 && bytes.Equal(m.key, members[i-1].key) {
			return nil
		}
		sorted = append(append(append(append(sorted, ',', '"'), m.key...), '"', ':'), m.value...)
	}
	sorted[0] = '{'
	return append(sorted, '}')
}

// plainValue cuts off a text, a number or a literal that is already canonical.
func plainValue(b []byte) (value, rest []byte, ok bool) {
	if _, rest, ok = plainString(b); !ok {
		rest, ok = plainDecimal(b)
	}
	for _, literal := range [...]string{"true", "false", "null"} {
		if !ok {
			rest, ok = bytes.CutPrefix(b, []byte(literal))
		}
	}
	return b[:len(b)-len(rest)], rest, ok
}

func plainDecimal(b []byte) (rest []byte, ok bool) {
	rest, ok = plainInteger(b)
	fraction, hasPoint := bytes.CutPrefix(rest, []byte("."))
	if !hasPoint {
		return rest, ok
	}
	rest = bytes.TrimLeft(fraction, "0123456789")
	return rest, len(rest) < len(fraction)
}
