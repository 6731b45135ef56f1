package input

import (
	"bytes"
	"math"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/money"

	"reprise.dev/reprise/ledger"
)

// totals recognises the row that sums up a table. A real line that passed for it would have its effect sent again. So
// it is not enough that a row lacks a time and an id: it must call itself a total, or have the sums of the lines above.
type totals struct {
	columns []columnSum
	lines   int
	// skipped has the numbers of the last lines that were left out.
	skipped []int64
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
	totalsLabel = lazy.Regexp(`^(?i:grand |sub-?|valor )?(?i:totals?|totais|totale|sum|soma|summe|gesamt\pL*)` +
		`(?:[ :(][\pL\p{Sc} :(]*(\d[\d.,]*)?[\pL\p{Sc} ):]*)?$`)
	currencyCode = lazy.Regexp(`^([A-Z]{3}|[a-z]{3})$`)
	// remark matches a line such as "(12 rows)" or "Report generated on 8 January". The first cell of a line that was cut
	// off has fewer words.
	remark     = lazy.Regexp(`^\(\d+ \pL+\)$|^\W*\pL+:? \pL+:? \S+`)
	amountName = lazy.Regexp(`(?i)` + ledger.AmountName)
)

// longestTotal is the length in bytes beyond which a cell is neither a label nor a sum.
const longestTotal = 48

func (t *totals) add(fields [][]byte) {
	t.lines++
	t.columns = append(t.columns, make([]columnSum, max(0, len(fields)-len(t.columns)))...)
	for i, field := range fields {
		column := &t.columns[i]
		field = bytes.TrimSpace(field)
		if written, _ := money.Read(string(field)); written.Digits != 0 {
			column.sum += written.Value()
			column.summands++
		} else if mayBeLabel(field) && totalsLabel().Match(field) {
			column.hasLabel = true
		}
	}
}

// mayBeLabel spares most cells the pattern.
func mayBeLabel(cell []byte) bool {
	return len(cell) > 0 && len(cell) <= longestTotal && strings.IndexByte("gstv", cell[0]|0x20) >= 0 && !bytes.Contains(cell, []byte("_"))
}

// areIn reports whether a record has nothing but totals, or a remark. A list may have a total for each currency, so
// after a row that calls itself one, amounts beside a currency are enough.
func (t *totals) areIn(read tableRecord, names []string, followsFooter bool) bool {
	if filled := trimmed(read.fields, 0); len(names) > 1 && len(filled) == 1 &&
		remark().Match(bytes.TrimSpace(filled[0])) {
		return true
	}
	isCutOff := read.line.Unfinished && len(read.fields) < len(names)
	if isCutOff || len(read.fields) > min(len(names), len(t.columns)) {
		return false
	}
	var hasSum, needsLabel bool
	hasLabel := followsFooter
	for i, field := range read.fields {
		field = bytes.TrimSpace(field)
		number, isNumber := money.Read(string(field))
		switch column := t.columns[i]; {
		case len(field) == 0, currencyCode().Match(field):
		case isNumber:
			isAmount := number.Decimals == 2 || amountName().MatchString(names[i])
			isSum := column.summands > 1 && math.Abs(column.sum-number.Value()) < 0.005
			if !isAmount && !isSum && number.Value() != float64(t.lines) {
				return false // It may be an id.
			}
			// The ids 1 and 2 add up to the id 3, so only an amount proves anything.
			hasSum = hasSum || (isAmount && isSum)
			needsLabel = needsLabel || !isAmount || !isSum
		case !column.hasLabel && mayBeLabel(field) && t.isLabel(field):
			hasLabel = true
		default:
			return false
		}
	}
	return hasLabel || (hasSum && !needsLabel)
}

func (t *totals) isLabel(cell []byte) bool {
	found := totalsLabel().FindSubmatch(cell)
	if found == nil {
		return false
	}
	quoted := found[1]
	return len(quoted) == 0 || bytes.ContainsAny(quoted, ".,") || string(quoted) == strconv.Itoa(t.lines)
}
