package cell

import (
	"math/big"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"
)

// keptDigits is how many digits of a number a spreadsheet keeps. It saves zeros in place of the others.
const keptDigits = 15

// longNumber returns an id that a spreadsheet cannot hold as a number, without its leading zeros, or else "".
// The id may be JSON.
func longNumber(id string) string {
	digits := strings.TrimLeft(strings.Trim(id, `"`), "0")
	if len(digits) <= keptDigits || !IsBareNumber(digits) {
		return ""
	}
	return digits
}

// MayBeCut reports whether an id is a long number that has only zeros after the digits that a spreadsheet keeps.
func MayBeCut(id string) bool {
	digits := longNumber(id)
	return digits != "" && strings.Trim(digits[keptDigits:], "0") == ""
}

// IsUncut reports whether an id has more digits than a spreadsheet would have left of it.
func IsUncut(id string) bool { return longNumber(id) != "" && !MayBeCut(id) }

// CutForms returns the other ids that a spreadsheet may make of one. Excel drops digits, and others round.
func CutForms(id string) []string {
	if !IsUncut(id) {
		return nil
	}
	digits := longNumber(id)
	zeros := strings.Repeat("0", len(digits)-keptDigits)
	forms := []string{digits[:keptDigits] + zeros}
	if digits[keptDigits] >= '5' {
		kept, _ := new(big.Int).SetString(digits[:keptDigits], 10) // These are digits.
		forms = append(forms, kept.Add(kept, big.NewInt(1)).String()+zeros)
	}
	return forms
}

var roundedNumber = lazy.Regexp(`^\d([.,]\d+)?[Ee]\+\d+$`)

// IsRounded recognises a number as a spreadsheet shows a long one, such as 8.81618E+15.
func IsRounded(written string) bool {
	return strings.IndexByte(written, '+') > 0 && roundedNumber().MatchString(written)
}

// MayBeRounded reports whether a spreadsheet would show an id so.
func MayBeRounded(id string) bool {
	const shortestRounded = 12
	return len(id) >= shortestRounded && IsBareNumber(id)
}

// IsCutFrom reports whether a cell is what a spreadsheet makes of another id.
func IsCutFrom(written, id string) bool {
	return slices.Contains(CutForms(id), longNumber(written)) || (IsRounded(written) && MayBeRounded(id))
}
