package cell

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/money"

	"github.com/cespare/xxhash/v2"
	"github.com/nyaruka/phonenumbers/v2"
	"github.com/tidwall/gjson"
)

// A message could be an effect's if the two share a clue. Clues are numbers, so that an index finds such pairs among
// millions. They prove nothing: a shared clue leads to a review, and so does a collision.

// forms are the things for which one value may stand.
type forms struct {
	// whole has the value itself, and each recipient in it.
	whole []string
	// parts remain without a prefix or a country code. A part is compared only with a whole form of the other side,
	// because two values with different prefixes are different.
	parts []string
}

const (
	// National numbers differ from international ones in more than a prefix, as in Argentina and Brazil, but never in
	// their last digits.
	phoneEnding        = 8
	shortestPhone      = 7
	longestPhone       = 17
	longestCountryCode = 3
	// mostClues bounds the combinations of several cells that are long lists.
	mostClues = 4000
)

var (
	addressForm = lazy.Regexp(`[^\s<>,;:|"'()\[\]]+@[\pL\pN.-]+`)
	prefixForm  = lazy.Regexp(`^(?:\pL+ ?[:_#-]+ ?(\S+|[+(\d][\d ().-]+)|\pL+ ?(\d{3,}))$`)
)

func formsOf(value gjson.Result) forms {
	text := Text(value)
	found := forms{whole: []string{likenessOf(text)}}
	for _, item := range itemsOf(text) {
		found.add(standardSpelling(item))
	}
	return found
}

// itemsOf returns the recipients or references in a cell. A sentence with commas is one item.
func itemsOf(text string) []string {
	if strings.Contains(text, "@") {
		return addressForm().FindAllString(strings.ReplaceAll(text, "'", ""), -1)
	}
	separated := strings.ReplaceAll(text, " +", ",+")
	items := strings.FieldsFunc(separated, func(r rune) bool { return strings.ContainsRune(",;|\n[]{}<>\"", r) })
	if len(items) == 1 {
		return items
	}
	items = slices.DeleteFunc(items, func(item string) bool {
		item = strings.TrimSpace(item)
		isReference := !strings.Contains(item, " ") && onlyDigits(item) != "" && len(item) >= shortestPhone
		return !isReference && !isPhone(item)
	})
	return append(items, text)
}

func isPhone(text string) bool {
	digits := len(onlyDigits(text))
	return digits >= shortestPhone && digits <= longestPhone && phoneForm().MatchString(text)
}

func (f *forms) add(item string) {
	f.whole = append(f.whole, likenessOf(item))
	if rest := prefixForm().FindStringSubmatch(item); rest != nil {
		item = standardSpelling(rest[1] + rest[2])
		f.parts = append(f.parts, likenessOf(item))
		if !looksDialled(item) {
			return
		}
	}
	item = strings.TrimSuffix(item, ".0") // A data frame has taken the number for a quantity.
	if !isPhone(item) && looksDialled(item) {
		item = withoutExtension(item)
	}
	if isPhone(item) {
		f.addPhone(item)
	}
}

func looksDialled(text string) bool { return strings.IndexAny(text, "+(") == 0 }

// withoutExtension leaves the number of a text such as "(415) 555-0104 ext. 2". Any region would do, because only the
// last digits are used.
func withoutExtension(text string) string {
	parsed, err := phonenumbers.Parse(text, "US")
	if err != nil {
		return text
	}
	return phonenumbers.GetNationalSignificantNumber(parsed)
}

func (f *forms) addPhone(number string) {
	digits := strings.TrimLeft(onlyDigits(number), "0")
	ending := func(length int) string { return "ends with " + digits[max(0, len(digits)-length):] }
	f.whole = append(f.whole, digits)
	if strings.Contains(number, "+") {
		f.parts = append(f.parts, ending(phoneEnding), ending(shortestPhone))
		// Mexico, Argentina and Brazil write a mobile number with or without one more digit.
		if country := digits[:min(2, len(digits))]; slices.Contains([]string{"52", "54", "55"}, country) {
			f.whole = append(f.whole, country+" "+ending(phoneEnding))
		}
		// Some people keep the zero of the national form behind the country code.
		if zero := strings.IndexByte(digits, '0'); zero > 0 && zero <= longestCountryCode {
			f.parts = append(f.parts, digits[:zero]+digits[zero+1:])
		}
		return
	}
	f.whole = append(f.whole, ending(phoneEnding))
	// A spreadsheet drops the plus sign, so the first digits may be a country code.
	for length := 1; length <= longestCountryCode && len(digits)-length >= phoneEnding; length++ {
		f.parts = append(f.parts, digits[length:])
	}
}

// amountsIn returns what a cell may be as a sum of money.
func amountsIn(text string) []float64 {
	written, _ := money.Read(text)
	return written.Readings()
}

// inOtherUnits returns a member's amount in the major unit of a currency with two or three decimals, and in cents.
func inOtherUnits(member gjson.Result) []float64 {
	if number(Text(member)) == "" {
		return nil
	}
	amount := math.Abs(member.Float())
	return []float64{amount / 100, amount / 1000, amount * 100}
}

func amountForms(amounts []float64) (spelled []string) {
	const exactDigits = 15
	for _, amount := range amounts {
		spelled = append(spelled, "amount "+strconv.FormatFloat(amount, 'g', exactDigits, 64))
	}
	return spelled
}

// The side of a comparison whose values are taken whole.
const (
	messageSide int64 = iota + 1
	effectSide
)

// cluesOf combines one form of each value in every way.
func cluesOf(values []forms, ownSide int64) (clues []int64) {
	for _, wholeSide := range []int64{messageSide, effectSide} {
		combined := []int64{wholeSide}
		for _, value := range values {
			choices := slices.Clone(value.whole)
			if wholeSide != ownSide {
				choices = append(choices, value.parts...)
			}
			slices.Sort(choices)
			combined = extended(combined, slices.Compact(choices)...)
		}
		clues = append(clues, combined...)
	}
	return clues
}

func extended(clues []int64, choices ...string) (longer []int64) {
	for _, choice := range choices {
		for _, clue := range clues[:min(len(clues), mostClues-len(longer))] {
			longer = append(longer, clue*oddMultiplier+int64(xxhash.Sum64String(choice)))
		}
	}
	return longer
}

// Wording returns what some told values say, apart from their spaces. It is "" if there is none, or one is empty.
func Wording(told []gjson.Result) (wording string) {
	for _, value := range told {
		text := withoutSpaces(Text(value))
		if text == "" {
			return ""
		}
		wording += text + " "
	}
	return wording
}

// MessageClues returns the clues of a message's matched and told cells.
func MessageClues(matched, told []gjson.Result) []int64 {
	values := make([]forms, len(matched))
	for i, cell := range matched {
		values[i] = formsOf(cell)
		if IsRounded(Text(cell)) {
			values[i].whole = append(values[i].whole, roundedForm)
		}
		if len(matched) > 1 && !isRecipient(cell) {
			values[i].whole = append(values[i].whole, amountForms(amountsIn(Text(cell)))...)
		}
	}
	clues := cluesOf(values, messageSide)
	if wording := Wording(told); wording != "" {
		return append(clues, extended(clues, wording)...)
	}
	return clues
}

// EffectClues returns the clues of an effect's matched and told members. The near ones count for the messages of about
// its time, and the lasting ones for any later message. A recipient gets other messages later on, so it is a lasting
// clue only together with what was told.
func EffectClues(matched, told []gjson.Result) (near, lasting []int64) {
	values := make([]forms, len(matched))
	for i, member := range matched {
		values[i] = formsOf(member)
	}
	near = cluesOf(values, effectSide)
	if !HasReference(matched) {
		return near, extended(near, Wording(told))
	}
	lasting = slices.Clone(near)
	// A cut id may be the true one of a neighbour, so it is no near clue: those also count for a line that matches.
	if cut, hasLongID := withCutForms(values, matched); hasLongID {
		values = cut
		lasting = cluesOf(values, effectSide)
	}
	// Only one member at a time may have another unit, so that the others still identify the effect.
	for i, member := range matched {
		if amounts := inOtherUnits(member); amounts != nil && len(matched) > 1 {
			converted := slices.Clone(values)
			converted[i] = forms{whole: amountForms(append(amounts, math.Abs(member.Float())))}
			lasting = append(lasting, cluesOf(converted, effectSide)...)
		}
	}
	return near, lasting
}

// roundedForm is what a long id shares with any number that a spreadsheet has rounded.
const roundedForm = "a rounded number"

// withCutForms adds to the forms of some members what a spreadsheet makes of the long ids among them.
func withCutForms(values []forms, matched []gjson.Result) (cut []forms, hasLongID bool) {
	cut = slices.Clone(values)
	for i, member := range matched {
		ids := CutForms(Text(member))
		if MayBeRounded(Text(member)) {
			ids = append(ids, roundedForm)
		}
		cut[i].whole = slices.Concat(cut[i].whole, ids)
		hasLongID = hasLongID || ids != nil
	}
	return cut, hasLongID
}

// HasReference reports whether some matched values name more than a recipient, such as a charge.
func HasReference(matched []gjson.Result) bool {
	return slices.ContainsFunc(matched, func(member gjson.Result) bool {
		isMereName := len(matched) == 1 && onlyDigits(Text(member)) == ""
		return Text(member) != "" && !isMereName && !isRecipient(member)
	})
}

// isRecipient takes bare digits for a reference, which errs on the side of a review.
func isRecipient(value gjson.Result) bool {
	text := Text(value)
	_, afterChannel, _ := strings.Cut(text, ":")
	isSpacedNumber := strings.Contains(text, " ") && isPhone(text)
	return strings.Contains(text, "@") || looksDialled(text) || looksDialled(afterChannel) || isSpacedNumber
}
