package amounts

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/money"
	"reprise.dev/reprise/batch/internal/seeding/heading"
	"reprise.dev/reprise/batch/internal/seeding/outcome"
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
	snake                string
	isAmount, isCurrency bool
	// isPrice says that the amount may be what the provider charges for a message.
	isPrice bool
}

var (
	amountName = regexp.MustCompile(ledger.AmountName + `|betrag|(^|_)(gross|net|debit|credit|sum|bruto)(_|$)`)
	priceName  = regexp.MustCompile(`price|preco|cost|fee|percent|center|recent`)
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
		isAmount: amountName.MatchString(snake) && !money.NamesIdentifier(snake),
	}
	knownNames.Store(strings.Clone(column), name)
	return name
}

// Owed is an amount in an effect's content.
type Owed struct {
	member, currency string
	amount           float64
	// isMoney is false for a number that may count anything.
	isMoney bool
}

// Member returns the amount's path in the content.
func (o Owed) Member() string { return o.member }

// IsMoneyIn reports whether the amount is one of some members, and is named like money. A number that a log matches on
// may as well be that of an order.
func (o Owed) IsMoneyIn(members []string) bool {
	return nameOf(o.member).isAmount && slices.Contains(members, o.member)
}

// Kind says which numbers in the contents of one kind of effect are amounts.
type Kind struct {
	// IsStep says that the kind is a step of a repair file. Its content has all columns of its row, and Unsent has the
	// numbers among them that its request does not use.
	IsStep bool
	Unsent []string
}

const kindSQL = `
	select step is not null, array(select jsonb_array_elements_text(step -> 'Unsummed'))
	from (select (select passos -> $1::text from reparo where nome = split_part($1::text, '.', 1)) as step) recorded`

// ReadKind goes by what the newest plan has recorded, so it needs no file.
func ReadKind(ctx context.Context, q db.Querier, name string) (kind Kind, err error) {
	err = q.QueryRow(ctx, kindSQL, name).Scan(&kind.IsStep, &kind.Unsent)
	return kind, err
}

// OwedIn returns the amounts of a content. Those of a group's rows are added up.
func (k Kind) OwedIn(content []byte) (owed []Owed) {
	for _, sum := range money.AmountsIn(content) {
		amount, err := sum.Total.Float64()
		if err != nil || slices.Contains(k.Unsent, strings.TrimPrefix(sum.Member, "rows.")) {
			continue
		}
		at := slices.IndexFunc(owed, func(earlier Owed) bool { return earlier.member == sum.Member })
		if at < 0 {
			at = len(owed)
			owed = append(owed, Owed{
				member: sum.Member, currency: strings.ToUpper(sum.Currency), isMoney: k.IsStep || nameOf(sum.Member).isAmount,
			})
		}
		owed[at].amount += amount
	}
	return owed
}
