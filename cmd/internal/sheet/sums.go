package sheet

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// EffectSums adds up the numbers in the contents of the listed effects, by their kinds.
type EffectSums map[string]*money.Adder

// Add takes the numbers of an effect's content.
func (sums EffectSums) Add(effectKey, eventKey string, content json.RawMessage) {
	event, kind, _ := ledger.SplitKey(effectKey)
	sums[kind] = cmp.Or(sums[kind], new(money.Adder))
	sums[kind].Add(content, append(strings.Split(eventKey, "/"), event)...)
}

// PrintSums prints a line for each kind that has amounts. As in a plan, corrections have no sum: their contents are the
// right values, and not what moves.
func (s Sheet) PrintSums(sums EffectSums, rules map[string]record.Rule) {
	for _, kind := range slices.Sorted(maps.Keys(sums)) {
		if totals := s.SumsByCurrency(facts.SumsOf(sums[kind].Sums())); totals != "" && record.Corrections(rules)[kind] == "" {
			s.Line(bilingual.Text{"sum of the listed %s: %s", "soma dos %s listados: %s"}, kind, totals)
		}
	}
}

// PrintSumTable prints what a person approves.
func (s Sheet) PrintSumTable(table text.SumTable) {
	for _, line := range s.SumTable(table, max(s.Width-len(s.Indent), 0)) {
		fmt.Fprintln(s.Writer, s.Indent+line)
	}
}
