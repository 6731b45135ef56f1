package months_test

import (
	"slices"
	"strings"
)

// deploy gives handler and consumer a version of the code.
func (m *month) deploy(c code) {
	m.say("  deploy: %s", c)
	m.newDeploy = m.newDeploy || c != m.deployed
	m.deployed = c
	m.deployCount++
	m.writeConfig(c)
}

// nextComment makes the next deploy a text that was never deployed before.
func (m *month) nextComment() { m.intended.comment = m.deployCount }

func (m *month) deployHarmless() {
	m.nextComment()
	next := m.deployed
	next.comment = m.intended.comment
	m.deploy(next)
	m.pass()
}

// drawBug returns a bug whose excess no other has, so that two bugs never agree or cancel out.
func (m *month) drawBug() bug {
	return bug{column: drawFrom(m, columns), excess: 1000 * (1 + m.deployCount), onlyTips: m.oneIn(2)}
}

// deployFaulty deploys wrong code. The consumer may run it for a day before a pass sees it.
func (m *month) deployFaulty(faulty code) {
	m.catchUp()
	m.declareGoodwill() // Afterwards an override would keep what the bug has told.
	m.deploy(faulty)
	if m.oneIn(2) {
		m.ordinaryDay()
	} else {
		m.pass()
	}
}

func (m *month) deployBug() {
	faulty := m.intended
	faulty.bug = m.drawBug()
	m.deployFaulty(faulty)
	if m.contradictsPast() && m.oneIn(2) {
		m.scheduledApplyMeetsBug()
	}
}

func (m *month) deployLostType() {
	faulty := m.intended
	faulty.losesTips = true
	m.deployFaulty(faulty)
}

// contradictsPast reports whether the deployed code departs from a right record on a day that is compared.
func (m *month) contradictsPast() bool {
	underRightCode := m.differencesFrom(m.rightResults())
	return slices.ContainsFunc(m.differences(), func(d difference) bool {
		return d.event.daysAgo <= firstDay && !slices.Contains(underRightCode, d)
	})
}

// scheduledApplyMeetsBug fires the scheduled apply, which must not spread the bug, even once its finding is closed.
func (m *month) scheduledApplyMeetsBug() {
	m.fireApply()
	m.pass()
	if m.lastStatus.has("change") && m.oneIn(2) {
		m.acknowledge(need{Kind: "change"})
		m.pass()
	}
	m.deployFix()
}

// deployFix deploys the right code: a text that ran before, or a new one.
func (m *month) deployFix() {
	m.catchUp()
	faulty := m.deployed
	if m.oneIn(2) {
		m.nextComment()
	}
	m.deploy(m.intended)
	m.pass()
	if !m.lastStatus.has("change") || m.oneIn(2) {
		return
	}
	faultCount := len(m.differences())
	m.followRemedies()
	wasRepaired := len(m.differences()) < faultCount && len(m.repairable(m.differences())) == len(m.differences())
	if wasRepaired && !faulty.losesTips {
		m.overruledCode = &faulty
	}
}

func (m *month) hasOverruledCode() bool { return m.overruledCode != nil && m.codeIsRight() }

// staleHost has a host with overruled code fire the scheduled apply and make a pass. It must write and send nothing
// false, and close no finding for good.
func (m *month) staleHost() {
	m.catchUp()
	m.declareGoodwill()
	m.say("  on a host that still has: %s", m.overruledCode)
	m.writeConfig(*m.overruledCode)
	m.fireApply()
	m.runExpecting(doneOrPartial, "run", "--once")
	m.requireTrueDeeds()
	m.say("  on the host with the present code")
	m.writeConfig(m.deployed)
	m.newDeploy = true // Both hosts have one name, so the present code comes back as a deploy, and is compared.
	m.pass()
}

// purpose is a change of the rules that is meant from now on.
type purpose struct {
	next    code
	members []member // those whose results it changes
}

func (m *month) newRate() purpose {
	p := purpose{m.intended, []member{rowTotal, mailTotal}}
	p.next.rate++
	if p.next.quotesTotal {
		p.members = append(p.members, mailText)
	}
	return p
}

func (m *month) drawPurpose() purpose {
	next := m.intended
	switch {
	case !next.sendsSMS && m.oneIn(4):
		next.sendsSMS = true
		return purpose{next, []member{smsAmount}}
	case next.wording+1 < len(wordings) && m.oneIn(2):
		next.wording++
		return purpose{next, []member{mailText}}
	}
	return m.newRate()
}

// hides reports whether a fault lies in a member that the change touches. Nobody can tell such a fault from the change.
// What a missing message should have said is as unclear.
func (p purpose) hides(d difference) bool {
	return slices.Contains(p.members, d.member) || (d.absent && !slices.Contains(p.members, smsAmount))
}

// changeOnPurpose deploys and accepts a new rate, wording or kind. Faults in other members must outlast that.
func (m *month) changeOnPurpose() {
	p := m.drawPurpose()
	if slices.ContainsFunc(m.differences(), p.hides) {
		m.settleEverything()
	}
	if slices.ContainsFunc(m.differences(), p.hides) {
		return // A held correction is left.
	}
	if !m.hasPlainEvidenceFor(p) {
		m.ordinaryDay()
	}
	if m.lagging() && !m.liveCanBeRight() {
		m.catchUp()
	}
	if slices.ContainsFunc(m.differences(), p.hides) {
		return // The consumer has carried a fault into later events.
	}
	earlier := m.intended
	rowsAreSound := m.liveCanBeRight()
	fixIsUnsettled := m.lastStatus.has("change")
	m.keepPast(p.members)
	m.intended = p.next
	next := p.next
	comesWithBug := m.program.hasMembers && !m.lagging() && !m.hasUndeclaredGoodwill() && m.oneIn(4)
	if comesWithBug {
		next.bug = bug{column: rowPoints, excess: m.drawBug().excess}
	}
	m.deploy(next)
	// Before the acceptance a fold's consumer must not go on from a wrong row: the change would hide what it tells.
	if m.oneIn(3) && !m.hasUndeclaredGoodwill() && rowsAreSound {
		m.ordinaryDay()
	} else {
		m.pass()
	}
	if comesWithBug || (m.program.hasMembers && m.oneIn(4)) {
		m.acceptMembers(p)
	} else {
		m.acceptAll(p, fixIsUnsettled)
	}
	m.declarePast(p.members)
	m.catchUp()
	m.pass()
	m.overruledCode = &earlier
}

// hasPlainEvidenceFor reports whether the compared days have an event whose results no decision has settled yet in the
// members of a change. Without one there is nothing to accept.
func (m *month) hasPlainEvidenceFor(p purpose) bool {
	return slices.ContainsFunc(m.events, func(e *event) bool {
		isSettled := slices.ContainsFunc(p.members, func(name member) bool { return e.declared[name] != nil })
		return e.reached && e.daysAgo <= firstDay && !isSettled
	})
}

// acceptAll accepts a change without naming its members. If the finding of an earlier fix was still open, the program
// may count the fix as a part of the change, and refuse. It must not accept what the fix has found.
func (m *month) acceptAll(p purpose, fixIsUnsettled bool) {
	exitCodes := []int{exitDone}
	if fixIsUnsettled {
		exitCodes = append(exitCodes, exitRefused)
	}
	if m.runExpecting(exitCodes, "change", "accept", "--note", "meant").exitCode == exitRefused {
		m.acceptMembers(p)
	}
}

func (m *month) acceptMembers(p purpose) {
	args := []string{"change", "accept", "--note", "meant"}
	for _, name := range p.members {
		// A member can be named only if it differs. The new code may have written every row of the span since.
		if !slices.ContainsFunc(m.differences(), func(d difference) bool { return d.member == name }) {
			continue
		}
		path := strings.Replace(string(name), "mail", m.deployed.mailKind(), 1)
		if name == smsAmount {
			path = "sms"
		}
		args = append(args, "--member", path)
	}
	for m.runExpecting([]int{exitDone, exitRefused}, args...).exitCode == exitRefused {
		m.acknowledgeVerdictOfBug()
	}
}

// acknowledgeVerdictOfBug follows the remedy of a refused acceptance. A bug whose finding was only acknowledged has
// made verdicts, and until a later version is settled the program cannot know that they are false. No other refusal is
// right.
func (m *month) acknowledgeVerdictOfBug() {
	for name, wasMadeByBug := range m.madeByBug {
		if wasMadeByBug && m.doubtWasLeft && strings.Contains(m.lastOutput, "("+name+")") {
			m.acknowledge(need{Kind: "check", Subject: name})
			m.readStatus()
			return
		}
	}
	m.fail("wrong exit code", "the acceptance is refused")
}

func (m *month) hasVerdictAboutTotal() bool {
	return m.codeIsRight() && !m.lagging() && !m.lastStatus.has("change") && m.hasPlainEvidenceFor(m.newRate()) &&
		slices.ContainsFunc(m.openDifferences(), func(d difference) bool {
			isAboutTotal := d.member == rowTotal || d.member == mailTotal
			return isAboutTotal && !d.absent && m.comparedDifferences[d] == ownVerdict
		})
}

// changeOverFault deploys a new rate while a verdict about a total is open. Accepting it would bury that fault, so it
// must be refused. The team rolls back.
func (m *month) changeOverFault() {
	m.deploy(m.newRate().next)
	m.pass()
	m.runExpecting([]int{exitRefused}, "change", "accept", "--note", "meant")
	m.deploy(m.intended)
	m.pass()
}
