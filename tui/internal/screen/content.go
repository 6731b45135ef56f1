package screen

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/money"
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
			told, isToldMoney := e.asMoney(sent, name, x)
			right, isRightMoney := e.asMoney(would, name, y)
			if isToldMoney && isRightMoney {
				parts = append(parts, told+arrow+right)
			} else {
				parts = append(parts, name+" "+cmp.Or(string(x), text.None)+arrow+cmp.Or(string(y), text.None))
			}
		}
	}
	return strings.Join(parts, ", ")
}

// asMoney writes the value of a member, and reports whether that is an amount whose scale the content tells.
func (e *Env) asMoney(content, name string, value json.RawMessage) (said string, isMoney bool) {
	number := string(value)
	notation := money.NotationOf(name, "", money.CurrencyIn([]byte(content), name), number)
	return e.Amount(notation, number), notation.Unit != "" && money.IsDecimal(number)
}
