package sheet

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/text"
)

// EffectSums adds up the numbers in the contents of the listed effects, by their kinds.
type EffectSums map[string]map[string]*memberSum

type memberSum struct {
	total  big.Rat
	places int
	// isAmount is false for a member that only repeats a part of the key, or the id of its event.
	isAmount bool
}

// Add takes the numbers at the top of an effect's content.
func (sums EffectSums) Add(effectKey, eventKey string, content json.RawMessage) {
	event, kind, _ := ledger.SplitKey(effectKey)
	for name, value := range gjson.ParseBytes(content).Map() {
		if value.Type != gjson.Number {
			continue
		}
		number, isExact := new(big.Rat).SetString(value.Raw)
		if !isExact {
			continue
		}
		if sums[kind] == nil {
			sums[kind] = map[string]*memberSum{}
		}
		sum := cmp.Or(sums[kind][name], new(memberSum))
		places, _ := number.FloatPrec()
		sum.total.Add(&sum.total, number)
		sum.places = max(sum.places, places)
		sum.isAmount = sum.isAmount || (value.Raw != event && !slices.Contains(strings.Split(eventKey, "/"), value.Raw))
		sums[kind][name] = sum
	}
}

// PrintSums prints a line for each kind that has amounts. As in a plan, corrections have no sum: their contents are the
// right values, and not what moves.
func (s Sheet) PrintSums(sums EffectSums, rules map[string]replay.Rule) {
	for _, kind := range slices.Sorted(maps.Keys(sums)) {
		totals := map[string]json.Number{}
		for name, sum := range sums[kind] {
			if sum.isAmount {
				totals[name] = json.Number(sum.total.FloatString(sum.places))
			}
		}
		if len(totals) > 0 && replay.Corrections(rules)[kind] == "" {
			s.Line(text.Text{"sum of the listed %s: %s", "soma dos %s listados: %s"}, kind, s.Sums(totals))
		}
	}
}
