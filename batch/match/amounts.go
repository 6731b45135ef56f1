package match

import (
	"reprise.dev/reprise/batch/internal/seeding/cell"
)

// An amount identifies no effect, because other people's lines have it too. But it can show that a line is not an
// effect's, as when support refunds another sum of the same charge.

// amountLink is a column that has the amount of most effects with a line, in their unit or in another.
type amountLink struct {
	column int
	member string
}

func (l amountLink) differs(e *effect, one *line) bool {
	amount, hasAmount := e.amounts[l.member]
	return hasAmount && one.text(l.column) != "" && !cell.MayBeAmount(one.text(l.column), amount)
}

// findAmounts needs two lines to bear a column out, and four in five.
func (j *judge) findAmounts() (links []amountLink) {
	const sampledLines = 200
	agreeing := map[amountLink]int{}
	var paired int
	for _, one := range j.list.lines {
		seen := map[amountLink]bool{}
		isPaired := false
		for _, e := range j.effectsByValue[j.valueOf(one)] {
			if e.kind != j.kind || !e.isInTime(j.timing.of(one)) {
				continue
			}
			isPaired = true
			for member, amount := range e.amounts {
				for column, text := range one.cells {
					if cell.MayBeAmount(text, amount) {
						seen[amountLink{column, member}] = true
					}
				}
			}
		}
		for found := range seen {
			agreeing[found]++
		}
		if isPaired {
			paired++
		}
		if paired == sampledLines {
			break
		}
	}
	for found, lines := range agreeing {
		if lines >= 2 && 5*lines >= 4*paired {
			links = append(links, found)
		}
	}
	return links
}
