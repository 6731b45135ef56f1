package matcher

import (
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/internal/receipt"
)

// FindReceipts returns the column that the lines bear out as that of the provider's ids, or [NoColumn]. values are the
// columns that identify an effect, and mayHaveThem chooses among the others.
func (l *List) FindReceipts(values []int, mayHaveThem func(column int) bool) int {
	var finder receipt.Finder
	for _, line := range l.Lines {
		var recipient uint64
		for _, column := range values {
			recipient = 31*recipient + xxhash.Sum64String(strings.ToLower(line.Text(column)))
		}
		isWhole := !slices.ContainsFunc(values, func(column int) bool { return line.Text(column) == "" })
		if !isWhole || !finder.Takes(recipient) {
			continue
		}
		tokens := map[string]string{}
		for column, text := range line.Cells() {
			if !slices.Contains(values, column) && mayHaveThem(column) &&
				(outcome.IsToken(text) || outcome.IsNamedID(text)) {
				tokens[l.Columns[column]] = text
			}
		}
		finder.Add(recipient, int64(line.At), *line.Delivery, tokens)
	}
	if found := finder.Column(); found != "" {
		return l.Column(found)
	}
	return NoColumn
}
