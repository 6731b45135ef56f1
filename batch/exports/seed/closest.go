package seed

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/matcher"

	"github.com/agnivade/levenshtein"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

// Pair is an effect beside a line of a log, for a person to compare.
type Pair struct {
	Key string    `json:"key"`
	At  time.Time `json:"at"` // This is the time of the effect's event.
	// Values has the effect's matched and told members, by the columns of the line.
	Values map[string]string `json:"values"`
	Line   Line              `json:"line"`
}

// closestPairs returns the most similar leftovers, with each effect and each message once. It compares some effects
// without a message with the stray messages around their events, and with the next one to their recipients.
func (m *logSeed) closestPairs(lacking []*candidate, strays []*matcher.Message) (closest []Pair) {
	const mostPairs = 3
	const mostEffects = 500
	const mostFollowing = 10
	type scoredPair struct {
		Pair
		distance float64
	}
	lacksMessage := func(c *candidate) bool { return c.Message == nil }
	lacking = slices.Concat(slices.DeleteFunc(slices.Clone(lacking), lacksMessage),
		slices.DeleteFunc(slices.Clone(lacking), func(c *candidate) bool { return !lacksMessage(c) }))
	var neighbours []scoredPair
	for _, c := range lacking[:min(len(lacking), mostEffects)] {
		next, _ := slices.BinarySearchFunc(strays, c.Event, func(stray *matcher.Message, at matcher.Instant) int {
			return cmp.Compare(stray.At, at)
		})
		for _, stray := range append([]*matcher.Message{c.Message},
			strays[max(0, next-1):min(len(strays), next+mostFollowing)]...) {
			if stray != nil && stray.Fate == matcher.Stray {
				shown := m.sideBySide(c, stray)
				neighbours = append(neighbours, scoredPair{*shown, m.distance(shown)})
			}
		}
	}
	slices.SortStableFunc(neighbours, func(a, b scoredPair) int { return cmp.Compare(a.distance, b.distance) })
	for _, next := range neighbours {
		overlaps := func(taken Pair) bool {
			return taken.Key == next.Key || (taken.Line.File == next.Line.File && taken.Line.Line == next.Line.Line)
		}
		if len(closest) < mostPairs && !slices.ContainsFunc(closest, overlaps) {
			closest = append(closest, next.Pair)
		}
	}
	return closest
}

func (m *logSeed) sideBySide(c *candidate, message *matcher.Message) *Pair {
	shown := &Pair{Key: c.Key, At: c.Event.Time(), Values: map[string]string{}, Line: m.shown(message.Line())}
	columns := m.log.columns(m.kind)
	wanted := slices.Concat(c.Values, c.Told)
	for i, column := range slices.Concat(columns.Match, columns.Told) {
		shown.Values[column] = cell.Text(wanted[i])
	}
	return shown
}

// distance is the share of characters that differ, times a measure of the time between the two. So it is small for a
// message to the same recipient at any time, and for one to another address in the second of the event.
func (m *logSeed) distance(compared *Pair) float64 {
	const longestCompared = 200
	beginning := func(text string) string { return strings.ToLower(text[:min(len(text), longestCompared)]) }
	var differing, all int
	for column, wanted := range compared.Values {
		ours := beginning(wanted)
		theirs := beginning(compared.Line.Values[column])
		differing += levenshtein.ComputeDistance(ours, theirs)
		all += max(len(ours), len(theirs), 1)
	}
	apart := min(compared.Line.At.Sub(compared.At).Abs(), m.timing.Within) + matcher.Skew
	return float64(differing) / float64(all) * apart.Seconds()
}
