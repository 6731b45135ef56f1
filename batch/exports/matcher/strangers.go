package matcher

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

// strangers has the messages whose value no effect has, by their times. Most are other people's. But a list may also
// mask or shorten a reference, or show another id in its place, and the effect would then pass for absent.
type strangers struct {
	judgment *Judgment
	messages []*Message
	values   []reference
	// usualLikeness counts the bytes with which all values of the kind begin and end alike, as keys do.
	usualLikeness int
}

func (j *Judgment) findStrangers() strangers {
	found := strangers{judgment: j}
	var times Span
	var first string
	var likenesses []int
	for _, e := range keep(j.effects, func(e *Effect) bool { return e.OtherKind == "" && e.Values != nil }) {
		if e.Verdict == Absent && e.asksForAttempt() {
			times = times.With(e.claims[0].From).With(e.claims[0].Until)
		}
		body := referenceOf(cell.Text(e.Values[0])).body
		first = cmp.Or(first, body)
		if body != "" && body != first {
			likenesses = append(likenesses, sharedEnds(first, body))
		}
	}
	if likenesses != nil {
		found.usualLikeness = slices.Min(likenesses)
	}
	found.messages = keep(j.Messages, func(m *Message) bool {
		return times.Has(m.At) && !m.isOwn && (j.groups[m.likeness] == nil || !j.isWhole(m.Line()))
	})
	slices.SortFunc(found.messages, ByTime)
	for _, m := range found.messages {
		found.values = append(found.values, referenceOf(m.Line().Text(j.Values[0])))
	}
	return found
}

// like returns one of the time of an effect's attempt that may be its own.
func (s strangers) like(e *Effect) *Message {
	attempt := e.claims[0]
	own := referenceOf(cell.Text(e.Values[0]))
	first := len(s.messages) - len(within(s.messages, Span{attempt.From, Forever}))
	for i, m := range within(s.messages, attempt.Span) {
		written := &s.values[first+i]
		if !written.mayStandFor(&own, s.usualLikeness, true) {
			continue
		}
		if written.mayStandFor(&own, s.usualLikeness, false) || s.judgment.hasAmountOf(e, m) {
			return m
		}
	}
	return nil
}

// reference is a value, taken apart once because it is compared very often.
type reference struct {
	whole, form string
	// body lacks what all of its sort have, such as the prefix of an id or the domain of an address.
	body string
	// start and end stand around an ellipsis.
	start, end            string
	hasEllipsis, isMasked bool
}

func referenceOf(text string) reference {
	found := reference{whole: cell.Loose(text)}
	found.form = formOf(found.whole)
	found.body = strings.ToLower(found.whole[strings.IndexByte(found.whole, '_')+1:])
	if name, _, isAddress := strings.Cut(found.whole, "@"); isAddress {
		found.body = name
	}
	found.start, found.end, found.hasEllipsis = strings.Cut(strings.Replace(found.whole, "...", "…", 1), "…")
	found.isMasked = strings.Contains(found.body, "xxx")
	return found
}

// mayStandFor reports whether a list may have written this in place of a value. With the same amount beside it, little
// likeness is enough.
func (r *reference) mayStandFor(value *reference, usualLikeness int, hasItsAmount bool) bool {
	const (
		tellingBesideAmount = 3
		tellingAlone        = 6
	)
	if r.whole == "" || (r.hasEllipsis && strings.HasPrefix(value.whole, r.start) && strings.HasSuffix(value.whole, r.end)) {
		return true
	}
	shared := sharedEnds(r.body, value.body)
	if hasItsAmount && (r.form != value.form || shared >= usualLikeness+tellingBesideAmount) {
		return true
	}
	isPartOfIt := shared >= max(len(r.body), tellingAlone)
	return isPartOfIt || (shared >= tellingBesideAmount && r.isMasked)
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
	case cell.IsBareNumber(value):
		return "0"
	}
	return value[:strings.IndexByte(value, '_')+1]
}
