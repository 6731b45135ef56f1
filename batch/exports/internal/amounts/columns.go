// Package amounts compares the amounts in a provider's export with those of the effects that its lines match.
//
// An amount identifies no effect, because other people's lines have it too. But it can show that a line is not an
// effect's, as when support has refunded another sum of the same charge, or when the export has the payments.
//
// Nobody names the column. [Columns] learns it from the matched lines, and then judges each of them.
package amounts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// link is a column that may have a member of the contents.
type link struct{ column, member string }

// scale is a link in one currency. Most currencies have a hundred cents, but the yen has none.
type scale struct {
	link
	currency string
}

// Columns has what the matched lines show of an export's amounts. Give it all that it is to learn from before the first
// question.
type Columns struct {
	// Harmless has a person's words, each as COLUMN=VALUE. A column with the value * need not have the effects' amounts.
	Harmless []string

	lines    int
	agreeing map[link]int
	units    map[scale]map[cell.Unit]int
	links    []link
	isChosen bool
}

// Learn takes a matched line, with the amounts of each effect that it may be of.
func (c *Columns) Learn(line Line, effects ...[]Owed) {
	all := slices.Concat(effects...)
	if len(all) == 0 {
		return
	}
	if c.agreeing == nil {
		c.agreeing = map[link]int{}
		c.units = map[scale]map[cell.Unit]int{}
	}
	c.lines++
	unitsOf := map[link][]cell.Unit{}
	for _, owed := range all {
		for _, found := range line {
			if units := owed.unitsIn(line, found.Column); len(units) > 0 {
				unitsOf[link{found.Column, owed.Member}] = units
			}
		}
	}
	for agreed, units := range unitsOf {
		c.agreeing[agreed]++
		inCurrency := scale{agreed, line.currencyOf(agreed.column)}
		if c.units[inCurrency] == nil {
			c.units[inCurrency] = map[cell.Unit]int{}
		}
		for _, unit := range units {
			c.units[inCurrency][unit]++
		}
	}
}

// chosenLinks needs half of the lines to bear out a column that is named like an amount. Any other needs two lines, and
// four in five. A net amount may often equal the gross one, so of several columns for a member the best counts.
func (c *Columns) chosenLinks() []link {
	if c.isChosen {
		return c.links
	}
	c.isChosen = true
	bestOfMember := map[string]int{}
	bestOfColumn := map[string]int{}
	for found, lines := range c.agreeing {
		bestOfMember[found.member] = max(bestOfMember[found.member], lines)
		bestOfColumn[found.column] = max(bestOfColumn[found.column], lines)
	}
	for found, lines := range c.agreeing {
		isBorneOut := (lines >= 2 && 5*lines >= 4*c.lines) || (nameOf(found.column).isAmount && 2*lines >= c.lines)
		if isBorneOut && lines == bestOfMember[found.member] && lines == bestOfColumn[found.column] {
			c.links = append(c.links, found)
		}
	}
	slices.SortFunc(c.links, func(a, b link) int {
		return cmp.Or(strings.Compare(a.column, b.column), strings.Compare(a.member, b.member))
	})
	return c.links
}

// AreKnown reports whether some column has the effects' amounts.
func (c *Columns) AreKnown() bool { return len(c.chosenLinks()) > 0 }

// Has reports whether a column is one of those.
func (c *Columns) Has(column string) bool {
	return slices.ContainsFunc(c.chosenLinks(), func(found link) bool { return found.column == column })
}

// Contradiction returns both sides, such as "Amount 1.25 ≠ cents 500", if a column that has the effects' amounts has
// another one in a line. Otherwise it returns "".
func (c *Columns) Contradiction(line Line, effect []Owed) string {
	for _, found := range c.chosenLinks() {
		text := line.text(found.column)
		at := slices.IndexFunc(effect, func(owed Owed) bool { return owed.Member == found.member })
		if at < 0 || text == "" {
			continue
		}
		owed := effect[at]
		currency := line.currencyOf(found.column)
		hasOtherCurrency := currency != "" && len(owed.currency) == len(currency) && owed.currency != currency
		isUsual := func(unit cell.Unit) bool { return c.isUsualUnit(scale{found, currency}, unit) }
		if hasOtherCurrency || !slices.ContainsFunc(owed.unitsIn(line, found.column), isUsual) {
			return sideBySide(line, found.column, owed)
		}
	}
	return ""
}

// isUsualUnit keeps 500.00 from passing for 500 cents, where the other lines have 5.00.
func (c *Columns) isUsualUnit(in scale, unit cell.Unit) bool {
	lines := c.units[in]
	return len(lines) == 0 || lines[unit] == slices.Max(slices.Collect(maps.Values(lines)))
}

// Doubt is [Columns.Contradiction], and also doubts a line with some amount in an export where no column has those of
// the effects.
func (c *Columns) Doubt(line Line, effect []Owed) string {
	isOfMoney := func(found link) bool { return nameOf(found.column).isAmount }
	explainsMoney := slices.ContainsFunc(c.chosenLinks(), isOfMoney)
	if said := c.Contradiction(line, effect); said != "" || explainsMoney {
		return said
	}
	var doubt string
	for _, found := range line {
		for _, owed := range effect {
			name := nameOf(found.Column)
			switch {
			case !owed.isMoney:
			case len(owed.unitsIn(line, found.Column)) > 0 && (name.isAmount || c.Has(found.Column)):
				return ""
			case doubt == "" && name.isAmount && !name.isPrice && !c.isHarmless(found.Column):
				doubt = sideBySide(line, found.Column, owed)
			}
		}
	}
	return doubt
}

func (c *Columns) isHarmless(column string) bool {
	return slices.ContainsFunc(c.Harmless, func(said string) bool {
		name, value, _ := strings.Cut(said, "=")
		return value == outcome.Others && heading.Fold(name) == heading.Fold(column)
	})
}

func sideBySide(line Line, column string, owed Owed) string {
	return fmt.Sprintf("%s ≠ %s", strings.TrimSpace(column+" "+line.text(column)+" "+line.currencyOf(column)),
		strings.TrimSpace(owed.Member+" "+strconv.FormatFloat(owed.amount, 'f', -1, 64)+" "+owed.currency))
}
