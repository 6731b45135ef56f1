package months_test

import (
	"regexp"
	"slices"
)

const goodwillAmount = 7

var overrideName = regexp.MustCompile(`override-\d+`)

func (m *month) hasFinding() bool { return m.lastStatus.has("check") || m.lastStatus.has("change") }

func (m *month) hasUndeclaredGoodwill() bool { return len(m.undeclaredGoodwill) > 0 }

func (m *month) canGiveGoodwill() bool {
	// An apply that waits for the end of a change would take the goodwill back before anybody declares it.
	isCalm := m.codeIsRight() && !m.lagging() && !m.lastStatus.has("change")
	return m.program.hasOverrides && isCalm && len(m.flawlessKeys()) > 0
}

// giveGoodwill raises a customer's total on purpose. The team tells the program at once, or in a later step.
func (m *month) giveGoodwill() {
	key := drawFrom(m, m.flawlessKeys())
	newest := m.newestReached(key)
	_, totalWasDecided := newest.declared[rowTotal]
	m.addByHand(key, rowTotal, goodwillAmount)
	newest.meant[rowTotal] = m.rows[key].columns[rowTotal]
	m.undeclaredGoodwill = append(m.undeclaredGoodwill, key)
	switch m.dice.IntN(5) {
	case 0:
		m.overrideOneColumn(newest)
	case 1:
		if !totalWasDecided {
			m.overrideAndLift(newest)
		}
	case 2, 3:
		m.queueCheck(newest.daysAgo)
		m.pass()
	}
}

// overrideOneColumn keeps the goodwill of a row that also has a mistake, which must still be found.
func (m *month) overrideOneColumn(newest *event) {
	m.addByHand(newest.key, rowPoints, 1_000_000)
	m.run("override", "add", newest.key, "--member", string(rowTotal), "--note", "goodwill")
	m.declareGoodwillOf(newest.key)
	m.queueCheck(newest.daysAgo)
	m.pass()
}

// overrideAndLift keeps goodwill and then withdraws it, which makes it a fault.
func (m *month) overrideAndLift(newest *event) {
	name := overrideName.FindString(m.run("override", "add", newest.key, "--note", "goodwill").stdout)
	m.declareGoodwillOf(newest.key)
	m.pass()
	m.run("override", "lift", name, "--note", "not granted after all")
	delete(newest.meant, rowTotal)
	delete(newest.declared, rowTotal)
	m.queueCheck(newest.daysAgo)
	m.pass()
}

// declareGoodwill overrides the rows with goodwill of which the program does not know yet.
func (m *month) declareGoodwill() {
	if !m.hasUndeclaredGoodwill() {
		return
	}
	keys := slices.Clone(m.undeclaredGoodwill)
	m.run(slices.Concat([]string{"override", "add"}, keys, []string{"--note", "goodwill"})...)
	for _, key := range keys {
		m.declareGoodwillOf(key)
	}
}

// declareAndPass declares goodwill by acknowledging its verdict, if nothing else can be in that verdict.
func (m *month) declareAndPass() {
	key := m.undeclaredGoodwill[0]
	isOnlyDifference := !slices.ContainsFunc(m.differences(), func(d difference) bool { return d.event.key != key })
	rowIsInVerdict := slices.ContainsFunc(m.openDifferences(), func(d difference) bool { return d.member == rowTotal })
	needs := m.lastStatus.Needs
	if isOnlyDifference && rowIsInVerdict && !m.lagging() && len(needs) == 1 && needs[0].Kind == "check" {
		m.run("replay", "acknowledge", needs[0].Subject, "--note", "goodwill", "--keep-rows")
		m.declareGoodwillOf(key)
	}
	m.catchUp()
	m.declareGoodwill()
	m.pass()
}

// acknowledgeOne closes one finding without a repair. All others must stay.
func (m *month) acknowledgeOne() {
	findings := slices.DeleteFunc(slices.Clone(m.lastStatus.Needs), func(n need) bool {
		return (n.Kind != "check" && n.Kind != "change") || n.Subject == ""
	})
	closed := drawFrom(m, findings)
	m.catchUp() // Closing a change may release an apply, which must not meet a lagging consumer.
	m.acknowledge(closed)
	m.readStatus()
	if slices.Contains(m.lastStatus.Needs, closed) {
		m.fail("an acknowledged finding stays", "%s", closed.What)
	}
	m.pass()
}
