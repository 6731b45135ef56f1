package match

import (
	"slices"
	"strings"
	"time"
)

// A stranger is a line whose value no effect has. Most are other people's. But an export may also shorten a reference,
// or show another id in its place, and the effect would then pass for absent.

// findStrangers returns them by their time.
func (j *judge) findStrangers() []*line {
	strangers := slices.DeleteFunc(slices.Clone(j.list.lines), func(one *line) bool {
		return len(j.effectsByValue[j.valueOf(one)]) > 0
	})
	slices.SortStableFunc(strangers, func(a, b *line) int { return j.timing.of(a).Compare(j.timing.of(b)) })
	return strangers
}

// strangerLike returns one of the time of an effect's attempt that has its amount under another sort of id, or a
// shortened form of its value.
func (j *judge) strangerLike(e *effect) *line {
	first, _ := slices.BinarySearchFunc(j.strangers, e.from.Add(-skew), func(one *line, from time.Time) int {
		return j.timing.of(one).Compare(from)
	})
	for _, one := range j.strangers[first:] {
		if !j.isInTimeOf(e)(one) {
			break
		}
		hasOtherAmount := slices.ContainsFunc(j.amountLinks, func(l amountLink) bool { return l.differs(e, one) })
		hasItsAmount := len(j.amountLinks) > 0 && !hasOtherAmount
		value := e.values[j.links[0].member]
		if (hasItsAmount && formOf(j.valueOf(one)) != formOf(value)) || isShortened(j.valueOf(one), value) {
			return one
		}
	}
	return nil
}

func isShortened(written, whole string) bool {
	const fewestTelling = 8
	start, end, hasEllipsis := strings.Cut(strings.Replace(written, "...", "…", 1), "…")
	isTelling := hasEllipsis || len(start) >= fewestTelling
	return isTelling && strings.HasPrefix(whole, start) && strings.HasSuffix(whole, end)
}

// formOf returns what the ids of one sort have in common, such as "ch_".
func formOf(value string) string {
	switch {
	case strings.Contains(value, "@"):
		return "@"
	case isBareNumber(value):
		return "0"
	}
	return value[:strings.IndexByte(value, '_')+1]
}
