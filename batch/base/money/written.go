package money

import (
	"math"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Written is an amount as people and spreadsheets write it, such as $1,234.50, 1 201,10 kr. or (1'201.10).
type Written struct {
	// Digits is the number without its separators, and Decimals counts the digits after the last point or comma.
	Digits   float64
	Decimals int
	// IsNegative says that it has a minus, or the parentheses of a ledger.
	IsNegative bool

	isAmount bool
}

// Read is the one reader of the amounts in a provider's list. It meets every cell, so it uses no pattern.
func Read(text string) (written Written, isAmount bool) {
	const longestAmount = 32
	const longestAffix = 5
	isDigit := func(letter rune) bool { return letter >= '0' && letter <= '9' }
	first := strings.IndexFunc(text, isDigit)
	if first < 0 || len(text) > longestAmount || strings.ContainsAny(text, "_:@/+") {
		return written, false
	}
	end := strings.LastIndexFunc(text, isDigit) + 1
	before := text[:first]
	after := text[end:]
	if !mayPrecedeAmount(before) || max(utf8.RuneCountInString(before), utf8.RuneCountInString(after)) > longestAffix {
		return written, false
	}
	hasFraction := false
	for _, letter := range text[first:end] {
		switch {
		case isDigit(letter):
			written.Digits = 10*written.Digits + float64(letter-'0')
			written.Decimals++
		case letter == '.' || letter == ',':
			hasFraction = true
			written.Decimals = 0
		case letter != '\'' && letter != '’' && !unicode.Is(unicode.Zs, letter):
			return Written{}, false
		}
	}
	if !hasFraction {
		written.Decimals = 0
	}
	written.IsNegative = strings.ContainsAny(before, "-−(") || strings.HasPrefix(after, "-")
	written.isAmount = true
	return written, true
}

// mayPrecedeAmount tells a currency from the beginning of an id, as in "ch1".
func mayPrecedeAmount(before string) bool {
	last, _ := utf8.DecodeLastRuneInString(before)
	code := strings.TrimLeft(before, "-−(")
	return !unicode.IsLetter(last) || (len(code) == len("USD") && code == strings.ToUpper(code))
}

// Readings returns what it may be without its sign. Three digits may be a fraction, or follow a mark of thousands.
func (w Written) Readings() []float64 {
	switch {
	case !w.isAmount:
		return nil
	case w.Decimals == 3:
		return []float64{w.Digits, w.Digits / 1000}
	}
	return []float64{w.Digits / math.Pow10(w.Decimals)}
}

// Value returns the likeliest of its readings, with its sign.
func (w Written) Value() float64 {
	value := w.Digits
	if w.Decimals != 3 {
		value /= math.Pow10(w.Decimals)
	}
	if w.IsNegative {
		return -value
	}
	return value
}
