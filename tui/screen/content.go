package screen

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/text"
)

// readable is the maximum size of contents that are compared in a row.
const readable = 1 << 16

// Changes lists the fields that differ between two objects, with both values. The result may contain unsafe characters.
func (e *Env) Changes(sent, would string) string {
	if len(sent) > readable || len(would) > readable {
		return ""
	}
	arrow := " " + e.Theme.Right + " "
	var a, b map[string]json.RawMessage
	if json.Unmarshal([]byte(sent), &a) != nil || json.Unmarshal([]byte(would), &b) != nil {
		return cmp.Or(sent, text.None) + arrow + cmp.Or(would, text.None)
	}
	names := maps.Clone(a)
	maps.Copy(names, b)
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if x, y := a[name], b[name]; !bytes.Equal(x, y) {
			parts = append(parts, name+" "+cmp.Or(string(x), text.None)+arrow+cmp.Or(string(y), text.None))
		}
	}
	return strings.Join(parts, ", ")
}

// AmountIn returns the number of a measure in a content, in its smallest units; "" if there is none. It ignores how
// words are joined: valor_centavos matches valorCentavos.
func AmountIn(m replay.Measure, content []byte) string {
	var fields map[string]json.RawMessage
	if m.Column == "" || len(content) > readable || json.Unmarshal(content, &fields) != nil {
		return ""
	}
	for name, value := range fields {
		if plainName(name) == plainName(m.Column) && strings.Trim(string(value), "-0123456789") == "" {
			return string(value)
		}
	}
	return ""
}

func plainName(s string) string { return strings.ToLower(strings.ReplaceAll(s, "_", "")) }

// ToldSum says what was told in all, and what is true in its place.
func (e *Env) ToldSum(m replay.Measure, s replay.ToldSum) string {
	told, truth := s.Told, s.True
	if m.Column != "" && plainName(s.Name) == plainName(m.Column) {
		told, truth = e.Measured(m, told), e.Measured(m, truth)
	}
	return e.S(text.ToldSum, text.Clean(s.Path()), told, truth)
}
