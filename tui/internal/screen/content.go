package screen

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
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
func AmountIn(m record.Measure, content []byte) string {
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

// CurrencyIn returns the currency of the number that [AmountIn] finds, or "" if the content names none.
func CurrencyIn(m record.Measure, content []byte) string {
	for _, amount := range facts.AmountsIn(content) {
		if plainName(amount.Member) == plainName(m.Column) {
			return amount.Currency
		}
	}
	return ""
}

func plainName(s string) string { return strings.ToLower(strings.ReplaceAll(s, "_", "")) }

// ToldSum says what was told in all, and what is true in its place.
func (e *Env) ToldSum(m record.Measure, s record.ToldSum) string {
	var told, truth []string
	for _, sum := range s.Sums() {
		if m.Column != "" && plainName(s.Name) == plainName(m.Column) {
			told = append(told, e.Measured(m.In(sum.Currency), sum.Before))
			truth = append(truth, e.Measured(m.In(sum.Currency), sum.After))
		} else {
			told = append(told, e.InCurrency(sum.Before, sum.Currency))
			truth = append(truth, e.InCurrency(sum.After, sum.Currency))
		}
	}
	return e.S(text.ToldSum, text.Clean(s.Path()), strings.Join(told, " + "), strings.Join(truth, " + "))
}
