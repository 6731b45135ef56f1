package amounts

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/ledger"
)

// mostCells limits what is kept of a line.
const mostCells = 16

// Line has those cells of a line that may be amounts, or their currencies.
type Line []outcome.Token

// With returns the line with a further cell, if that may be an amount or a currency.
func (l Line) With(column, text string) Line {
	if !looksLikeAmount(text) && (len(text) != len("EUR") || !nameOf(column).isCurrency) {
		return l
	}
	if len(l) >= mostCells && !nameOf(column).isAmount {
		return l
	}
	return append(l, outcome.Token{Column: column, Value: text})
}

// looksLikeAmount is a quick test, because it meets every cell of an export. It allows for a sign and a currency.
func looksLikeAmount(text string) bool {
	const longestAmount = 24
	const mostOtherLetters = 5
	if len(text) > longestAmount || strings.ContainsAny(text, "_:@/") || strings.Count(text, "-") > 1 {
		return false
	}
	beside := strings.Map(func(letter rune) rune {
		if strings.ContainsRune("0123456789., ", letter) {
			return -1
		}
		return letter
	}, text)
	return strings.ContainsAny(text, "0123456789") && len([]rune(beside)) <= mostOtherLetters
}

func (l Line) text(column string) string {
	if at := slices.IndexFunc(l, func(found outcome.Token) bool { return found.Column == column }); at >= 0 {
		return l[at].Value
	}
	return ""
}

// currencyOf returns that of the amount in a column, in upper case, or "".
func (l Line) currencyOf(column string) string {
	var names, currencies []string
	for _, found := range l {
		if name := nameOf(found.Column); name.isCurrency {
			names = append(names, name.snake)
			currencies = append(currencies, found.Value)
		}
	}
	if at := slices.Index(names, money.CurrencyOf(nameOf(column).snake, names)); at >= 0 {
		return strings.ToUpper(currencies[at])
	}
	return ""
}

// columnName is what the name of a column, or of a member, says.
type columnName struct {
	snake                           string
	isAmount, isInCents, isCurrency bool
	// isPrice says that the amount may be what the provider charges for a message.
	isPrice bool
}

var (
	amountName = regexp.MustCompile(ledger.AmountName + `|betrag|(^|_)(gross|net|debit|credit|sum|bruto)$`)
	priceName  = regexp.MustCompile(`price|preco|cost|fee|percent|center|recent`)
	centsName  = regexp.MustCompile(`(^|_)(cents|centavos|minor)(_|$)|[a-z](cents|centavos)$`)
	// knownNames spares each line the patterns.
	knownNames sync.Map
)

func nameOf(column string) columnName {
	if known, isKnown := knownNames.Load(column); isKnown {
		return known.(columnName)
	}
	snake := heading.Snake(column)
	name := columnName{
		snake: snake, isCurrency: money.CurrencyOf("", []string{snake}) != "", isPrice: priceName.MatchString(snake),
		isAmount:  amountName.MatchString(snake) && !money.NamesIdentifier(snake),
		isInCents: centsName.MatchString(snake),
	}
	knownNames.Store(strings.Clone(column), name)
	return name
}

// NamesAmount reports whether a column or a member is named like an amount of money.
func NamesAmount(name string) bool { return nameOf(name).isAmount }

// Owed is an amount of an effect.
type Owed struct {
	Member   string
	currency string
	amount   float64
	// isMoney is false for a number that may count anything. isInCents says that its name tells its unit.
	isMoney, isInCents bool
}

// OwedIn returns the amounts of an effect. sent has the numbers that its request carries, if they are known. They go
// first, because a request may compute its amount, and a row may also have the total of its payment.
func OwedIn(content []byte, sent facts.Sums) (owed []Owed) {
	ofContent := facts.AmountsIn(content)
	numbers := sent
	if len(sent) == 0 {
		numbers = ofContent
	}
	for _, number := range numbers {
		amount, err := number.Total.Float64()
		if err != nil {
			continue
		}
		at := slices.IndexFunc(owed, func(earlier Owed) bool { return earlier.Member == number.Member })
		if at < 0 {
			at = len(owed)
			hasItsCents := func(column facts.Sum) bool {
				return nameOf(column.Member).isInCents && column.Total == number.Total
			}
			owed = append(owed, Owed{
				Member: number.Member, currency: strings.ToUpper(number.Currency),
				isMoney:   nameOf(number.Member).isAmount,
				isInCents: nameOf(number.Member).isInCents || slices.ContainsFunc(ofContent, hasItsCents),
			})
		}
		owed[at].amount += amount
	}
	return owed
}

// fraction matches an amount that is written with its cents.
var fraction = regexp.MustCompile(`\d[.,]\d\d(\D|$)`)

// unitsIn returns the units in which a cell of a line has the amount. Cents are never written with a fraction, and the
// yen and the won have none.
func (o Owed) unitsIn(line Line, column string) []cell.Unit {
	text := line.text(column)
	units := cell.UnitsOf(text, o.amount)
	if !o.isInCents || units == nil || o.amount == 0 {
		return units
	}
	hasNoCents := slices.Contains([]string{"JPY", "KRW"}, cmp.Or(line.currencyOf(column), o.currency))
	return slices.DeleteFunc(units, func(unit cell.Unit) bool {
		if hasNoCents {
			return unit != 1
		}
		return unit > 1 || (unit == 1 && fraction.MatchString(text))
	})
}
