package months_test

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// The steps in this file begin on a calm site and bring one cause, so that they can count the findings.

func (m *month) isCalm() bool {
	hasNoFinding := len(m.lastStatus.Needs) == 0 && len(m.lastStatus.Changes) == 0
	return hasNoFinding && m.codeIsRight() && !m.lagging() && len(m.differences()) == 0 && len(m.flawlessKeys()) > 0
}

func (s status) hasOpenVerdict() bool {
	return slices.ContainsFunc(s.Verdicts, func(v struct{ Replay, State string }) bool { return v.State == "aberta" })
}

func isOfRotation(id string) bool { return strings.Contains(id, "-rows-") }

// listsRow reports whether a difference is in a column that the diff of a check shows as wrong.
func (m *month) listsRow(check need, d difference) (isListed bool) {
	must(m.t, m.database.QueryRow(m.t.Context(), `select exists (select from reprocessamento_diff
		where execucao_id = $1 and pedido_id = $2 and antes_estado->$3::text is distinct from depois_estado->$3::text)`,
		check.Subject, d.event.key, string(d.member)).Scan(&isListed))
	return isListed
}

func (m *month) requireFindings(kinds ...string) {
	hasKind := func(n need, kind string) bool { return n.Kind == kind }
	if !slices.EqualFunc(m.lastStatus.Needs, kinds, hasKind) {
		m.fail("other findings than causes", "the status has %v, want the kinds %v", m.lastStatus.Needs, kinds)
	}
}

// spoilQuietRow edits a row whose key has no event that day. The next night must find it all the same.
func (m *month) spoilQuietRow() {
	key := drawFrom(m, m.flawlessKeys())
	m.addByHand(key, drawFrom(m, columns), 1_000_000)
	for _, d := range m.differences() {
		m.comparedDifferences[d] = ownVerdict
	}
	day := m.archiveDayWithout(key)
	m.catchUp()
	m.night(day)
	m.requireFindings("check")
}

// consumerDies has a consumer without a checkpoint stop. It must be named first, and until it works again.
func (m *month) consumerDies() {
	m.ordinaryDay()
	m.say("  the consumer keeps no checkpoint, and dies")
	m.exec(`delete from reprocessamento_checkpoint where execucao_id = 'ao-vivo/fees'`)
	m.toleratedLag = time.Millisecond
	m.writeConfig(m.deployed)
	day := m.archiveDay()
	m.lagIsOverdue = true
	m.night(day)
	m.requireFindings("live-lag", "check")
	m.approveRepair(m.lastStatus.Needs[1])
	for _, e := range m.events {
		e.reached = true
	}
	m.runExpecting(doneOrPartial, "run", "--once")
	m.requireTrueDeeds()
	m.readStatus()
	m.requireFindings("live-lag")
	m.lagIsOverdue = false
	m.toleratedLag = 0
	m.writeConfig(m.deployed)
	m.ordinaryDay()
	m.exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo/fees', $1)`,
		m.events[len(m.events)-1].position)
}

// deployPlainBug deploys a bug in every event, which must be one finding.
func (m *month) deployPlainBug() {
	faulty := m.intended
	faulty.bug = m.drawBug()
	faulty.bug.onlyTips = false
	m.deploy(faulty)
	m.pass()
	m.requireFindings("change")
}

// bugOverNights lets a bug run for two nights. It is one finding until its repair. Goodwill and an edit afterwards
// must not open it again.
func (m *month) bugOverNights() {
	m.ordinaryDay()
	m.deployPlainBug()
	for range 2 {
		m.ordinaryDay()
		m.requireFindings("change")
	}
	m.deploy(m.intended)
	m.pass()
	m.requireFindings("change")
	m.followRemedies()
	if keys := m.flawlessKeys(); len(keys) > 1 && m.canGiveGoodwill() {
		m.addByHand(keys[0], drawFrom(m, columns), 1_000_000)
		m.giveGoodwill()
		m.declareGoodwill()
		m.pass()
	}
}

// bugMeetsUnversionedRow deploys a bug while a row still has the version 0 of the adoption.
func (m *month) bugMeetsUnversionedRow() {
	m.ordinaryDay()
	key := m.events[len(m.events)-1].key
	m.say("  the row of %s has version 0", key)
	m.exec(`update accounts set version = 0 where id = $1`, key)
	m.unversionedKey = key
	m.deployPlainBug()
	m.deploy(m.intended)
	m.pass()
	m.unversionedKey = ""
	m.store(key, m.rows[key])
}

var printedKeeping = regexp.MustCompile(`reprise (replay acknowledge \S+ --keep-[^\n]*)`)

// goodwillInMessage has the consumer tell more points than the row keeps. Once a person has said that this is right, no
// repair may correct it.
func (m *month) goodwillInMessage() {
	lucky := m.archive(drawFrom(m, m.keys), m.daysAgo, false)
	m.consume(lucky, generousMail)
	lucky.meant[mailPoints] = lucky.told[mailPoints]
	m.ordinaryDay()
	m.requireFindings("check")
	details := m.ask(doneOrPartial, strings.Fields(m.lastStatus.Needs[0].Command)[1:]...).stdout
	keeping := printedKeeping.FindStringSubmatch(details)
	if keeping == nil {
		m.fail("no remedy", "the finding does not say how to keep a message")
	}
	m.run(strings.Fields(keeping[1])...)
	lucky.declared[mailPoints] = lucky.told[mailPoints]
	m.pass()
	m.requireVerifyAgrees()
}
