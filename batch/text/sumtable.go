package text

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// SumLine is a line of a [SumTable]: one amount of one kind of rows or requests, in one currency. Its texts are clean.
type SumLine struct {
	// What names the kind. It is empty in the further lines of a kind.
	What string
	// Count is the number of rows or requests that have this amount in this currency, or 0 if that is not known.
	Count    int64
	Notation money.Notation
	// Before is empty for what did not exist before. Both are empty in a line without an amount.
	Before, After string
	Remark        string

	// count is what the line shows. It is empty where a line above has counted the same rows or requests.
	count string
}

// SumTable is what a person approves: the approval of a simulation and the plan of a repair file both print it.
type SumTable []SumLine

// LinesOfKind gives the lines of one kind its name and its total count. If they begin with one amount in several
// currencies, and so divide the total among them, each of these lines has its own count.
func (p *Printer) LinesOfKind(what string, total int64, lines SumTable) SumTable {
	if len(lines) == 0 {
		lines = SumTable{{}}
	}
	lines[0].What = what
	lines[0].count = None
	if total > 0 {
		lines[0].count = p.Int(total)
	}
	var counted int64
	for i, line := range lines {
		counted += line.Count
		if line.Count == 0 || counted > total {
			break
		}
		if counted == total {
			for j := range lines[:i+1] {
				lines[j].count = p.Int(lines[j].Count)
			}
		}
	}
	return lines
}

// sumTitles has the title of each column below.
var sumTitles = []bilingual.Text{
	{}, {"count", "qtde"}, {"amount", "valor"}, {"before", "antes"}, {"after", "depois"}, {"difference", "diferença"}, {},
}

const (
	whatColumn = iota
	countColumn
	unitColumn
	beforeColumn
	afterColumn
	differenceColumn
	remarkColumn
)

// SumTable lays out a table with its titles, in at most width columns unless that is 0. Names are shortened to fit, and
// remarks move to lines of their own. A number is never cut, so its line may stay wider.
func (p *Printer) SumTable(table SumTable, width int) (lines []string) {
	const gap = "  "
	const shortestName = 12
	if len(table) == 0 {
		return nil
	}
	cells := p.sumCells(table)
	widths := make([]int, len(sumTitles))
	for _, row := range cells {
		for column, cell := range row {
			widths[column] = max(widths[column], Width(cell))
		}
	}
	beyondWidth := func() int {
		excess := -width - len(gap)
		for _, used := range widths[:remarkColumn] {
			excess += used + min(used, 1)*len(gap)
		}
		return excess
	}
	for width > 0 && beyondWidth() > 0 && max(widths[whatColumn], widths[unitColumn]) > shortestName {
		if widths[whatColumn] > widths[unitColumn] {
			widths[whatColumn]--
		} else {
			widths[unitColumn]--
		}
	}
	for _, row := range cells {
		var parts []string
		for column, cell := range row[:remarkColumn] {
			switch {
			case widths[column] == 0:
			case column == whatColumn || column == unitColumn:
				parts = append(parts, Pad(Ends(cell, widths[column]), widths[column]))
			default:
				parts = append(parts, PadLeft(cell, widths[column]))
			}
		}
		line := strings.Join(parts, gap)
		remark := row[remarkColumn]
		if width == 0 || remark == "" || Width(line+gap+remark) <= width {
			lines = append(lines, strings.TrimRight(line+gap+remark, " "))
			continue
		}
		lines = append(lines, strings.TrimRight(line, " "))
		for _, part := range WrapWords(remark, max(width-len(gap), shortestName)) {
			lines = append(lines, gap+part)
		}
	}
	return lines
}

// sumCells returns the titles and the cells. A column without any value has no title either.
func (p *Printer) sumCells(table SumTable) [][]string {
	hasBefore := slices.ContainsFunc(table, func(line SumLine) bool { return line.Before != "" })
	cells := [][]string{make([]string, len(sumTitles))}
	for _, line := range table {
		row := make([]string, len(sumTitles))
		row[whatColumn] = line.What
		row[countColumn] = line.count
		row[remarkColumn] = line.Remark
		if line.After != "" {
			bare := money.Notation{Places: line.Notation.Places}
			row[unitColumn] = unitOfLine(line.Notation)
			row[afterColumn] = p.Amount(bare, line.After)
			if hasBefore {
				row[beforeColumn] = p.Amount(bare, line.Before)
				row[differenceColumn] = p.Amount(bare, money.Signed(money.Minus(line.After, line.Before)))
			}
		}
		for column, cell := range row {
			if cell != "" {
				cells[0][column] = p.S(sumTitles[column])
			}
		}
		cells = append(cells, row)
	}
	if !hasBefore && cells[0][afterColumn] != "" {
		cells[0][afterColumn] = p.S(bilingual.Text{"sum", "soma"})
	}
	_, point := message.Separators(p.Language)
	for column := beforeColumn; column <= differenceColumn; column++ {
		alignPoints(cells[1:], column, point)
	}
	return cells
}

// unitOfLine says what the numbers of a line count: "EUR", "tax EUR", or "amount (EUR)" if their scale is not known.
func unitOfLine(n money.Notation) string {
	if n.Currency != "" {
		return CleanLine(n.Name + " (" + n.Currency + ")")
	}
	return CleanLine(strings.TrimSpace(n.Name + " " + n.Unit))
}

// alignPoints pads the numbers of a column on the right, so that yen stand below whole euros and not below cents.
func alignPoints(rows [][]string, column int, point string) {
	tail := func(cell string) int {
		if at := strings.LastIndex(cell, point); at >= 0 {
			return len(cell) - at
		}
		return 0
	}
	var longest int
	for _, row := range rows {
		longest = max(longest, tail(row[column]))
	}
	for _, row := range rows {
		if row[column] != "" {
			row[column] += strings.Repeat(" ", longest-tail(row[column]))
		}
	}
}
