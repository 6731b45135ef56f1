package input

import (
	"bytes"
	"math"
	"regexp"
	"strconv"

	"reprise.dev/reprise/ledger"
)

// totals recognises the row that sums up a table. A real line that passed for it would have its effect sent again. So
// it is not enough that a row lacks a time and an id: it must call itself a total, or have the sums of the lines above.
type totals struct {
	columns []columnSum
	lines   int
	// line is the number of the row that was skipped, or 0.
	line int64
}

type columnSum struct {
	sum float64
	// summands counts the numbers other than zero.
	summands int
	// hasLabel says that real lines have a word such as "Total" here, as for a refund that is not partial.
	hasLabel bool
}

var (
	// totalsLabel may quote a number, as "Total (35 refunds)" does.
	totalsLabel = regexp.MustCompile(`^(?i:grand |sub-?|valor )?(?i:totals?|totais|totale|sum|soma|summe|gesamt\pL*)` +
		`(?:[ :(][\pL\p{Sc} :(]*(\d[\d.,]*)?[\pL\p{Sc} ):]*)?$`)
	currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)
	writtenSum   = regexp.MustCompile(`^[-(]?(?:[A-Z]{3}|[A-Z]{0,2}\p{Sc})?[\pZ-]*(\d[\d.,'\pZ]*?)\pZ?(?:[A-Z]{3}|\p{Sc})?\)?$`)
	fraction     = regexp.MustCompile(`[.,](\d\d?)$`)
	amountName   = regexp.MustCompile(`(?i)` + ledger.AmountName)
)

// longestTotal is the length in bytes beyond which a cell is neither a label nor a sum.
const longestTotal = 48

// writtenNumber is a cell that may be a sum.
type writtenNumber struct {
	value    float64
	decimals int
}

func numberIn(cell []byte) (number writtenNumber, isNumber bool) {
	// Words, ids and times fail this quick test, which spares most cells the patterns.
	if len(cell) > longestTotal || bytes.ContainsAny(cell, "_:@/") || !bytes.ContainsAny(cell, "0123456789") {
		return number, false
	}
	found := writtenSum.FindSubmatch(cell)
	if found == nil {
		return number, false
	}
	if decimals := fraction.FindSubmatch(found[1]); decimals != nil {
		number.decimals = len(decimals[1])
	}
	for _, digit := range found[1] {
		if digit >= '0' && digit <= '9' {
			number.value = 10*number.value + float64(digit-'0')
		}
	}
	number.value /= math.Pow10(number.decimals)
	if bytes.ContainsAny(cell, "-(") {
		number.value = -number.value
	}
	return number, true
}

func (t *totals) add(fields [][]byte) {
	t.lines++
	t.columns = append(t.columns, make([]columnSum, max(0, len(fields)-len(t.columns)))...)
	for i, field := range fields {
		column := &t.columns[i]
		field = bytes.TrimSpace(field)
		if number, isNumber := numberIn(field); isNumber && number.value != 0 {
			column.sum += number.value
			column.summands++
		} else if len(field) <= longestTotal && totalsLabel.Match(field) {
			column.hasLabel = true
		}
	}
}

// areIn reports whether a record has nothing but totals.
func (t *totals) areIn(read tableRecord, names []string) bool {
	isCutOff := read.line.Unfinished && len(read.fields) < len(names)
	if isCutOff || len(read.fields) > min(len(names), len(t.columns)) {
		return false
	}
	var hasLabel, hasSum, needsLabel bool
	for i, field := range read.fields {
		field = bytes.TrimSpace(field)
		number, isNumber := numberIn(field)
		switch column := t.columns[i]; {
		case len(field) == 0, currencyCode.Match(field):
		case isNumber:
			isAmount := number.decimals == 2 || amountName.MatchString(names[i])
			isSum := column.summands > 1 && math.Abs(column.sum-number.value) < 0.005
			if !isAmount && !isSum && number.value != float64(t.lines) {
				return false // It may be an id.
			}
			// The ids 1 and 2 add up to the id 3, so only an amount proves anything.
			hasSum = hasSum || (isAmount && isSum)
			needsLabel = needsLabel || !isAmount || !isSum
		case !column.hasLabel && t.isLabel(field):
			hasLabel = true
		default:
			return false
		}
	}
	return hasLabel || (hasSum && !needsLabel)
}

func (t *totals) isLabel(cell []byte) bool {
	found := totalsLabel.FindSubmatch(cell)
	if found == nil {
		return false
	}
	quoted := found[1]
	return len(quoted) == 0 || fraction.Match(quoted) || string(quoted) == strconv.Itoa(t.lines)
}
