package outcome

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"
)

// Others stands for the values that are not listed one by one.
const Others = "*"

const (
	mostValues   = 20 // are remembered of a column, and as many more that look like outcomes
	fewValues    = 5
	longestValue = 60 // in bytes; nobody would type a longer one into a flag
	signLength   = 4  // in bytes; the sign of an amount stands within these, which spares most cells a pattern
)

// Tally counts the values of a column in bounded memory. Its zero value is empty.
type Tally struct {
	Lines   int64
	byClass [classes]int64
	values  map[string]*listed
	// negatives counts the lines with an amount below zero, and others those with any other digit than 0.
	negatives, others int64
}

type listed struct {
	class class
	lines int64
}

// Group is a value, or [Others], and the number of its lines.
type Group struct {
	Value string
	Lines int64
}

// Add counts lines that have a value.
func (t *Tally) Add(value string, lines int64) {
	if lines <= 0 {
		return
	}
	t.Lines += lines
	if strings.ContainsAny(value[:min(len(value), signLength)], "-(−") && negativeAmount().MatchString(value) {
		t.negatives += lines
	} else if strings.ContainsAny(value, "123456789") {
		t.others += lines
	}
	if known := t.values[value]; known != nil {
		known.lines += lines
		t.byClass[known.class] += lines
		return
	}
	c := classOf(value)
	t.byClass[c] += lines
	t.list(value, listed{c, lines})
}

func (t *Tally) list(value string, l listed) {
	room := mostValues
	switch l.class {
	case blank:
		room = len(t.values) + 1
	case instant:
		room = 0
	case number, neutral, other:
	default:
		room *= 2
	}
	if known := t.values[value]; known != nil {
		known.lines += l.lines
	} else if len(t.values) < room && len(value) <= longestValue && value != Others {
		if t.values == nil {
			t.values = map[string]*listed{}
		}
		t.values[strings.Clone(value)] = &listed{l.class, l.lines} // the value may be a part of a long line
	}
}

// Merge adds what another tally has counted.
func (t *Tally) Merge(o *Tally) {
	t.Lines += o.Lines
	t.negatives += o.negatives
	t.others += o.others
	for c, lines := range o.byClass {
		t.byClass[c] += lines
	}
	for _, value := range slices.Sorted(maps.Keys(o.values)) {
		t.list(value, *o.values[value])
	}
}

// Groups returns the values in their order, and then [Others].
func (t *Tally) Groups() []Group { return t.groups(func(class) bool { return true }) }

// Brief is [Tally.Groups] for a question: of many values it lists only those that look like outcomes.
func (t *Tally) Brief() []Group {
	return t.groups(func(c class) bool { return len(t.values) <= fewValues || c < number })
}

func (t *Tally) groups(isListed func(class) bool) (groups []Group) {
	rest := t.Lines
	for _, value := range slices.Sorted(maps.Keys(t.values)) {
		if l := t.values[value]; isListed(l.class) {
			groups, rest = append(groups, Group{value, l.lines}), rest-l.lines
		}
	}
	if rest > 0 {
		groups = append(groups, Group{Others, rest})
	}
	return groups
}

func (t *Tally) count(of ...class) (lines int64) {
	for _, c := range of {
		lines += t.byClass[c]
	}
	return lines
}

// Filled returns the number of lines whose value is not empty.
func (t *Tally) Filled() int64 { return t.Lines - t.byClass[blank] }

// IsUniform reports whether all lines have the same value. Times count as one value.
func (t *Tally) IsUniform() bool {
	return t.byClass[instant] == t.Lines || (len(t.values) == 1 && len(t.Groups()) == 1)
}

// AllSucceeded reports whether each value is a word or a code of success.
func (t *Tally) AllSucceeded() bool { return t.count(goodWord, goodCode) == t.Lines }

// HasFailures reports whether some value is a word or a code of failure. False is none: its column may be "bounced".
func (t *Tally) HasFailures() bool { return t.count(badWord, badCode) > 0 }

// AllFailed reports whether each value is a word of failure.
func (t *Tally) AllFailed() bool { return t.Lines > 0 && t.byClass[badWord] == t.Lines }

// Splits reports whether the values part the lines as an outcome would.
func (t *Tally) Splits() bool {
	var (
		some    = func(of ...class) bool { return t.count(of...) > 0 && t.count(of...) < t.Lines }
		hasFew  = len(t.values) <= fewValues
		nothing = t.count(blank, placeholder)

		partlyFilled = nothing > 0 && nothing+t.count(neutral) < t.Lines
		truths       = some(yes, one) && some(no, zero) && hasFew
		zeroOrNot    = some(zero) && hasFew && t.count(neutral) == 0
		partlyTimed  = some(instant) && hasFew && t.count(number) == 0
		codes        = some(goodCode) && t.count(number, neutral) == 0 && (hasFew || t.count(other) < t.count(goodCode))
		words        = some(badWord) || (some(goodWord) && (hasFew || t.count(other) < t.count(goodWord)))
	)
	return partlyFilled || truths || zeroOrNot || partlyTimed || codes || words
}

var (
	shortPhrase = lazy.Regexp(`^\pL+([ _.-]\pL+){0,3}$`)
	zeroAmount  = lazy.Regexp(`^\D{0,4}0[.,]00?\D{0,4}$`)
	// negativeAmount has a minus, or the parentheses of a ledger, and perhaps the sign of a currency.
	negativeAmount = lazy.Regexp(`^(R?\p{Sc} ?)?[-(−](R?\p{Sc} ?)?\d[\d.,]*( ?\p{Sc}| [A-Z]{3})?\)?$`)
)

// HasFewWords reports whether a few words or short phrases, of which some are repeated, part the lines.
func (t *Tally) HasFewWords() bool {
	groups := t.Groups()
	isNoWord := func(group Group) bool { return !shortPhrase().MatchString(group.Value) }
	hasFew := len(groups) > 1 && len(groups) <= fewValues && int64(len(groups)) < t.Lines
	return hasFew && !slices.ContainsFunc(groups, isNoWord)
}

// HasCompoundFailures reports whether some lines, and not all, have a word such as "PayoutFailed".
func (t *Tally) HasCompoundFailures() bool {
	return slices.ContainsFunc(t.Groups(), func(group Group) bool {
		return IsCompoundFailure(group.Value) && group.Lines < t.Lines
	})
}

// HasSomeZeros reports whether an amount is zero in some lines, and not in all.
func (t *Tally) HasSomeZeros() bool {
	isPartlyZero := func(group Group) bool { return zeroAmount().MatchString(group.Value) && group.Lines < t.Lines }
	return slices.ContainsFunc(t.Groups(), isPartlyZero)
}

// HasBothSigns reports whether an amount is negative in some lines and positive in others, as where a line books
// another back.
func (t *Tally) HasBothSigns() bool { return t.negatives > 0 && t.others > 0 }

// Suspects returns the values that most likely mean "not sent". It is a proposal for a person, and never applied.
func (t *Tally) Suspects() (values []string) {
	of := func(wanted ...class) []string {
		return slices.DeleteFunc(slices.Sorted(maps.Keys(t.values)), func(value string) bool {
			return !slices.Contains(wanted, t.values[value].class)
		})
	}
	switch groups := t.Brief(); {
	case t.HasFailures() && len(of(badWord, badCode)) > 0:
		return of(badWord, badCode)
	case t.count(yes, one) > 0 && t.count(no, zero) > 0:
		return of(no, zero)
	case t.count(instant, yes, one, goodWord, goodCode) > 0 && len(of(blank, placeholder, zero)) > 0:
		return of(blank, placeholder, zero)
	case t.byClass[blank] > 0 && t.Filled() > 0:
		return []string{Others}
	case len(of(other, number)) > 0 && len(t.values) <= fewValues:
		return of(other, number)
	default:
		return []string{groups[len(groups)-1].Value}
	}
}
