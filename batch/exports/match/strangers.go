package match

import (
	"cmp"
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

// findUsualLikeness counts the bytes with which all values of the kind begin and end alike, as keys do.
func (j *judge) findUsualLikeness() int {
	var first string
	var likenesses []int
	for _, e := range j.known {
		if body := bodyOf(e.values[j.links[0].member]); e.kind == j.kind && body != "" {
			first = cmp.Or(first, body)
			if body != first {
				likenesses = append(likenesses, sharedEnds(first, body))
			}
		}
	}
	if likenesses == nil {
		return 0
	}
	return slices.Min(likenesses)
}

// strangerLike returns one of the time of an effect's attempt that may be its own.
func (j *judge) strangerLike(e *effect) *line {
	first, _ := slices.BinarySearchFunc(j.strangers, e.from.Add(-skew), func(one *line, from time.Time) int {
		return j.timing.of(one).Compare(from)
	})
	for _, one := range j.strangers[first:] {
		if !j.isInTimeOf(e)(one) {
			break
		}
		hasItsAmount := j.amounts.AreKnown() && !j.hasOtherAmount(e, one)
		if mayStandFor(j.valueOf(one), e.values[j.links[0].member], j.usualLikeness, hasItsAmount) {
			return one
		}
	}
	return nil
}

// mayStandFor reports whether an export may have written something in place of a value. With the same amount beside
// it, little likeness is enough.
func mayStandFor(written, value string, usualLikeness int, hasItsAmount bool) bool {
	const (
		tellingBesideAmount = 3
		tellingAlone        = 6
	)
	start, end, hasEllipsis := strings.Cut(strings.Replace(written, "...", "…", 1), "…")
	if hasEllipsis && strings.HasPrefix(value, start) && strings.HasSuffix(value, end) {
		return true
	}
	own := bodyOf(value)
	other := bodyOf(written)
	shared := sharedEnds(other, own)
	if hasItsAmount && (formOf(written) != formOf(value) || shared >= usualLikeness+tellingBesideAmount) {
		return true
	}
	isPartOfIt := shared >= max(len(other), tellingAlone)
	return isPartOfIt || (shared >= tellingBesideAmount && strings.Contains(other, "xxx"))
}

// bodyOf returns a value without what all of its sort have, such as the prefix of an id or the domain of an address.
func bodyOf(value string) string {
	if name, _, isAddress := strings.Cut(value, "@"); isAddress {
		return name
	}
	return strings.ToLower(value[strings.IndexByte(value, '_')+1:])
}

// sharedEnds counts the bytes with which two texts begin and end alike.
func sharedEnds(one, other string) int {
	var start, end int
	most := min(len(one), len(other))
	for start < most && one[start] == other[start] {
		start++
	}
	for start+end < most && one[len(one)-1-end] == other[len(other)-1-end] {
		end++
	}
	return start + end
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
