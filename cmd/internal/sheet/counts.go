package sheet

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// Count is a number with the text that says what it counts.
type Count struct {
	number int64
	said   bilingual.Text
}

// CountOf returns a count. Its texts take the number as their only argument.
func CountOf(number int64, english, portuguese string) Count {
	return Count{number, bilingual.Text{english, portuguese}}
}

// Shows reports whether a count is worth printing.
func (s Sheet) Shows(count int64) bool { return count != 0 || s.IsVerbose }

// Counted lists the counts that are not zero. It returns "" if all are.
func (s Sheet) Counted(counts ...Count) string { return s.joinCounts(counts, ", ") }

// addends writes the counts that make up a whole. It leaves zeros out, but never returns an empty sum.
func (s Sheet) addends(counts []Count) string {
	return cmp.Or(s.joinCounts(counts, " + "), s.Say(counts[0].said, 0))
}

func (s Sheet) joinCounts(counts []Count, separator string) string {
	var said []string
	for _, count := range counts {
		if s.Shows(count.number) {
			said = append(said, s.Say(count.said, count.number))
		}
	}
	return strings.Join(said, separator)
}

// inSentences words the counts of a report.
func inSentences(counts []facts.Count) (worded []Count) {
	for _, count := range counts {
		worded = append(worded, Count{count.Number, count.Phrase})
	}
	return worded
}

// effectOutcomes lists what became of the effects of one kind.
func (s Sheet) effectOutcomes(r record.Replay, c record.EffectCounters) string {
	var parts, subsets []facts.Count
	for _, count := range facts.OfEffects(c, r.Mode == record.Simulate) {
		if count.IsSubset {
			subsets = append(subsets, count)
		} else {
			parts = append(parts, count)
		}
	}
	return strings.Trim(s.Counted(inSentences(parts)...)+"; "+s.Counted(inSentences(subsets)...), "; ")
}
