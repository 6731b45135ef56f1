package matcher

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/exports/internal/cell"
)

// An amount or a wording identifies no effect, because other people's lines have it too. But it can show that a line is
// not an effect's, as when support has refunded another sum of the same charge, or an agent has written to the same
// number. Nobody names those columns. They are the ones that have a member of the request in the lines that are known.

// pairing is a column that may have a member.
type pairing struct {
	column int
	path   string
}

// scale is a pairing in one currency. Most currencies have a hundred cents, but the yen has none.
type scale struct {
	pairing
	currency string
}

// agreement is what the known lines show of a pairing.
type agreement struct {
	lines, provenLines int
	isMoney            bool
	// isTelling says that some of those cells was no small number, which would also agree by chance.
	isTelling bool
	// isSentence says that some of them had several words, which never agree by chance.
	isSentence bool
}

type columns struct {
	compared []pairing
	hasMoney bool
	units    map[scale]map[cell.Unit]int
}

// knownLines is how many messages the columns are learned from.
const knownLines = 200

// learnColumns goes by the messages with known receipts, and then by those with an effect's values and time.
func (j *Judgment) learnColumns() {
	j.columns.units = map[scale]map[cell.Unit]int{}
	found := map[pairing]*agreement{}
	var known, proven int
	for _, isProven := range []bool{true, false} {
		for i := 0; i < len(j.Messages) && known < knownLines; i++ {
			m := j.Messages[i]
			if m.isProven == isProven && j.learnFrom(m, j.possibleOwners(m), found) {
				known++
			}
		}
		if isProven {
			proven = known
		}
	}
	bestOfMember := map[string]int{}
	bestOfColumn := map[int]int{}
	for paired, agreed := range found {
		bestOfMember[paired.path] = max(bestOfMember[paired.path], agreed.lines)
		bestOfColumn[paired.column] = max(bestOfColumn[paired.column], agreed.lines)
	}
	// A net amount may often equal the gross one, so of several columns for a member the best counts.
	for paired, agreed := range found {
		isBest := agreed.lines == bestOfMember[paired.path] && agreed.lines == bestOfColumn[paired.column]
		// The amount of a charge is that of each full refund, also where the line's own is a part of it.
		name := nameOf(j.list.Columns[paired.column])
		isRefunded := agreed.isMoney && name.isRefunded && 2*agreed.lines >= known &&
			agreed.lines == bestOfColumn[paired.column]
		if (isBest || isRefunded) && agreed.isBorneOut(known, proven, name) {
			j.columns.compared = append(j.columns.compared, paired)
			j.columns.hasMoney = j.columns.hasMoney || agreed.isMoney
		}
	}
	slices.SortFunc(j.columns.compared, func(a, b pairing) int {
		return cmp.Or(a.column-b.column, strings.Compare(a.path, b.path))
	})
}

// isBorneOut needs a single line for an amount or a sentence, or a guard would see the less, the more lines are wrong.
func (a agreement) isBorneOut(known, proven int, column nameFacts) bool {
	switch {
	case a.isSentence, a.isMoney && !column.isPrice && (a.isTelling || column.isAmount):
		return true
	case a.isTelling:
		return 2*a.lines >= known || (proven > 0 && a.provenLines == proven)
	}
	return a.lines > 2 && 5*a.lines >= 4*known
}

func (j *Judgment) possibleOwners(m *Message) (owners []*Effect) {
	if m.isProven {
		return []*Effect{m.claimant}
	}
	if g := j.groups[m.likeness]; g != nil && m.stands() {
		for c := range g.claims.covering(m.At) {
			if j.hasValues(c, m) {
				owners = append(owners, c.Effect)
			}
			if len(owners) == mostRivals {
				break
			}
		}
	}
	return owners
}

// learnFrom reports whether any of the owners had something to compare.
func (j *Judgment) learnFrom(m *Message, owners []*Effect, found map[pairing]*agreement) (isKnown bool) {
	agreeing := map[pairing]agreement{}
	for _, e := range keep(owners, func(e *Effect) bool { return j.isComparable(e, m) }) {
		isKnown = true
		sent := j.membersOf(e)
		for column, text := range m.Line().Cells() {
			for i := 0; j.mayHaveMember(column) && i < len(sent.all); i++ {
				paired := pairing{column, sent.all[i].path}
				inCurrency := scale{paired, j.currencyOf(m.Line(), column)}
				units := j.unitsIn(text, sent.all[i], cmp.Or(inCurrency.currency, sent.currency))
				if units == nil {
					continue
				}
				agreeing[paired] = agreement{
					isMoney: sent.all[i].isMoney, isTelling: len(text) > 2 ||
						!cell.IsBareNumber(text), isSentence: isSentence(text),
				}
				if j.columns.units[inCurrency] == nil {
					j.columns.units[inCurrency] = map[cell.Unit]int{}
				}
				for _, unit := range units {
					j.columns.units[inCurrency][unit]++
				}
			}
		}
	}
	for paired, here := range agreeing {
		agreed := cmp.Or(found[paired], &here)
		found[paired] = agreed
		agreed.lines++
		agreed.isTelling = agreed.isTelling || here.isTelling
		agreed.isSentence = agreed.isSentence || here.isSentence
		if m.isProven {
			agreed.provenLines++
		}
	}
	return isKnown
}

func (j *Judgment) mayHaveMember(column int) bool {
	return column != j.Receipt && !slices.Contains(j.Values, column) && !slices.Contains(j.Told, column) &&
		!slices.Contains(j.Ignored, column)
}

// isComparable is false for a message that tells something else than the effect does today. It is known to be wrong,
// and its other cells may follow from that.
func (j *Judgment) isComparable(e *Effect, m *Message) bool {
	return e.OtherKind == "" && e.Content != nil && (len(j.Told) == 0 || j.wordingOf(m.Line()) == cell.Wording(e.Told))
}

// unitsIn returns the units in which a cell has a member, or nil. A text has the unit 1. Cents are never written with a
// fraction, and the yen and the won have none.
func (j *Judgment) unitsIn(text string, sent member, currency string) []cell.Unit {
	switch {
	case !sent.isNumber && cell.SaysTheSame(sent.text, text):
		return []cell.Unit{1}
	case !sent.isNumber || j.HasNoAmounts:
		return nil
	}
	written, _ := money.Read(text)
	hasNoCents := currency == "JPY" || currency == "KRW"
	return keep(cell.UnitsOf(text, sent.number), func(unit cell.Unit) bool {
		if hasNoCents && sent.isInCents {
			return unit == 1
		}
		return !sent.isInCents || sent.number == 0 || unit < 1 || (unit == 1 && written.Decimals != 2)
	})
}

// currencyOf returns that of the amount in a column, in upper case, or "".
func (j *Judgment) currencyOf(line *Line, column int) string {
	var names, currencies []string
	for other, text := range line.Cells() {
		if len(text) == len("EUR") && nameOf(j.list.Columns[other]).isCurrency {
			names = append(names, nameOf(j.list.Columns[other]).snake)
			currencies = append(currencies, text)
		}
	}
	if names == nil {
		return ""
	}
	if at := slices.Index(names, money.CurrencyOf(nameOf(j.list.Columns[column]).snake, names)); at >= 0 {
		return strings.ToUpper(currencies[at])
	}
	return ""
}

// difference is a cell beside the member that it should have. Its cause is empty if there is none.
type difference struct {
	cause           Cause
	column, written string
	sent            member
	currencies      [2]string
}

// String gives both sides, such as "Amount 1.25 ≠ cents 500".
func (d difference) String() string {
	return strings.TrimSpace(d.column+" "+d.written+" "+d.currencies[0]) + " ≠ " +
		strings.TrimSpace(d.sent.path+" "+d.sent.text+" "+d.currencies[1])
}

// differenceOf returns what a message has in the place of a member of an effect's request.
func (j *Judgment) differenceOf(e *Effect, m *Message) difference {
	if !j.isComparable(e, m) {
		return difference{}
	}
	for _, paired := range j.columns.compared {
		sent := j.membersOf(e)
		if at := slices.IndexFunc(sent.all, func(one member) bool { return one.path == paired.path }); at >= 0 {
			if found := j.differenceIn(e, m, paired, sent.all[at]); found.cause != "" {
				return found
			}
		}
	}
	if j.columns.hasMoney || j.HasNoAmounts {
		return difference{}
	}
	return cmp.Or(j.otherMoney(e, m), j.otherSubject(e, m))
}

// differenceIn needs all lines of a message to differ. An empty cell differs only from Reprise's own request, because
// somebody who sends by hand may leave it out.
func (j *Judgment) differenceIn(e *Effect, m *Message, paired pairing, sent member) (found difference) {
	for _, line := range m.Lines {
		text := line.Text(paired.column)
		inCurrency := scale{paired, j.currencyOf(line, paired.column)}
		own := j.membersOf(e).currency
		hasOtherCurrency := sent.isMoney && len(own) == len(inCurrency.currency) && own != inCurrency.currency
		// It keeps 500.00 from passing for 500 cents, where other lines have 5.00.
		isUsual := func(unit cell.Unit) bool {
			lines := j.columns.units[inCurrency]
			return len(lines) == 0 || lines[unit] == slices.Max(slices.Collect(maps.Values(lines)))
		}
		if !hasOtherCurrency && slices.ContainsFunc(j.unitsIn(text, sent, cmp.Or(inCurrency.currency, own)), isUsual) {
			return difference{}
		}
		if found.written == "" && (text != "" || (e.asksForAttempt() && m.stands())) {
			found = difference{cause: OtherValue, column: j.list.Columns[paired.column], written: text, sent: sent}
			if sent.isMoney {
				found.cause = OtherAmount
				found.currencies = [2]string{inCurrency.currency, own}
			}
		}
	}
	return found
}

// otherMoney is for a list in which no column has the effects' amounts. If it has other amounts, it may be a list of
// something else.
func (j *Judgment) otherMoney(e *Effect, m *Message) (found difference) {
	for column, text := range m.Line().Cells() {
		written, isAmount := money.Read(text)
		if !isAmount || !j.mayHaveMember(column) {
			continue
		}
		name := nameOf(j.list.Columns[column])
		if name.isPrice || (!name.isAmount && written.Decimals != 2) {
			continue
		}
		sent := j.membersOf(e)
		currencies := [2]string{j.currencyOf(m.Line(), column), sent.currency}
		for _, owed := range keep(sent.all, func(one member) bool { return one.isMoney }) {
			if j.unitsIn(text, owed, cmp.Or(currencies[0], sent.currency)) != nil {
				return difference{}
			}
			found = cmp.Or(found, difference{OtherAmount, j.list.Columns[column], text, owed, currencies})
		}
	}
	return found
}

func (j *Judgment) hasAmountOf(e *Effect, m *Message) bool {
	for _, paired := range j.columns.compared {
		for _, sent := range j.membersOf(e).all {
			if sent.path == paired.path && sent.isMoney && j.differenceIn(e, m, paired, sent).cause != "" {
				return false
			}
		}
	}
	return j.columns.hasMoney
}

// Compared returns the member that each compared column has, by the column's number.
func (j *Judgment) Compared() map[int]string {
	members := map[int]string{}
	for _, paired := range j.columns.compared {
		members[paired.column] = cmp.Or(members[paired.column], paired.path)
	}
	return members
}
