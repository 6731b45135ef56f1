package match

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/exports/internal/amounts"
	"reprise.dev/reprise/batch/record/facts"
)

// Attempt is what the ledger has of an effect's request. Execution names the apply that has made it.
type Attempt struct {
	Key, Execution   string
	Content, Context []byte
}

// readOwed leaves out a number that identifies the effect, such as that of its order.
func (e *effect) readOwed(ctx context.Context, o *Options, stored effectRow) (err error) {
	var sent facts.Sums
	if stored.IsStep && o.NumbersSent != nil {
		sent, err = o.NumbersSent(ctx, Attempt{stored.Key, stored.Execution, stored.Content, stored.Context})
	}
	// The content of a step that an export has recorded would only blur the columns of the requests.
	if isSeededStep := stored.IsStep && e.firstAttempt.IsZero(); isSeededStep {
		return err
	}
	identifies := func(owed amounts.Owed) bool { return len(sent) == 0 && e.values[owed.Member] != "" }
	e.owed = slices.DeleteFunc(amounts.OwedIn(stored.Content, sent), identifies)
	return err
}

// amountsOf returns the cells of a line that may be amounts. A column that identifies the effects is none of them.
func (j *judge) amountsOf(one *line) amounts.Line {
	cells, isKnown := j.amountCells[one]
	if isKnown {
		return cells
	}
	for column, text := range one.cells {
		if text != "" && !j.isLinked(column) && column != j.timing.column {
			cells = cells.With(j.list.columns[column], text)
		}
	}
	j.amountCells[one] = cells
	return cells
}

// learnAmounts finds the columns with the effects' amounts, by the first lines that have an effect's value and time.
func (j *judge) learnAmounts() {
	const sampledLines = 200
	j.amounts.Harmless = j.options.Meanings.Sent
	var paired int
	for _, one := range j.list.lines {
		var owed [][]amounts.Owed
		for _, e := range j.effectsByValue[j.valueOf(one)] {
			if e.kind == j.kind && e.isInTime(j.timing.of(one)) && len(owed) < mostHolders {
				owed = append(owed, e.owed)
			}
		}
		if owed != nil {
			j.amounts.Learn(j.amountsOf(one), owed...)
			paired++
		}
		if paired == sampledLines {
			break
		}
	}
}

// hasOtherAmount reports whether a column that has the effects' amounts has another one in a line.
func (j *judge) hasOtherAmount(e *effect, one *line) bool {
	return j.amounts.AreKnown() && j.amounts.Contradiction(j.amountsOf(one), e.owed) != ""
}
