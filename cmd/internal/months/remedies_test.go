package months_test

import (
	"regexp"
	"slices"
	"strings"
)

// mostRounds is how often a person follows the remedies before the month gives up.
const mostRounds = 8

var (
	printedApproval = regexp.MustCompile(`reprise (replay approve [^\n]*)`)
	printedQuestion = regexp.MustCompile(`held back, unless you approve with --accept (\w+)`)
	printedDoubt    = regexp.MustCompile(`a repair may spread a new bug \(reprise (change show [^)]*)\)`)
	printedTrust    = regexp.MustCompile(`reprise (change acknowledge \S+ --trust [^\n]*)`)
)

// prepareRepair does what a person who knows the truth does before any repair: one with a bug in the code would spread
// the bug, and one without an override would take goodwill back.
func (m *month) prepareRepair() {
	m.catchUp()
	m.declareGoodwill()
	if !m.codeIsRight() {
		m.deploy(m.intended)
	}
}

// followRemedies runs the commands that the findings print, until all is well.
func (m *month) followRemedies() {
	m.prepareRepair()
	m.pass()
	changeRepairWasHeld := false // a repair of the change has ended with held corrections
	for round := 0; len(m.lastStatus.Needs) > 0; round++ {
		if round == mostRounds {
			m.fail("the remedies do not end", "left: %v; differences: %v", m.lastStatus.Needs, m.differences())
		}
		// The first round tries the repair, because it must hold the corrections that cannot be right.
		differences := m.differences()
		someAreHeld := len(m.repairable(differences)) < len(differences)
		onlyHeldAreLeft := round > 0 && someAreHeld && len(m.repairable(m.openDifferences())) == 0
		for _, n := range m.lastStatus.Needs {
			switch {
			case n.Kind == "replay":
				holdsEffects := someAreHeld && strings.Contains(n.What, "cannot be sent as")
				if holdsEffects && strings.Contains(n.Subject, "change") {
					changeRepairWasHeld = true
				}
				m.settlePartialReplay(n.Subject)
			case n.Kind == "refused" && n.Subject == "ultrapassado":
				m.answersOvertaken = true
				m.run("review", "resend", "--all", "--reason", "overtaken", "--note", "each mail stands for itself")
			case m.lastStatus.has("replay"), m.lastStatus.has("refused"):
				// What is left shows once the partial replays are out of the way.
			case n.Kind == "owed" && m.lastStatus.has("check"):
				// The repair of the check sends what is owed.
			case n.Kind != "change" && m.lastStatus.has("change"):
				// While the code is in doubt a verdict advises no repair, and a scheduled apply waits.
			case n.Kind == "check" && n.Subject == "":
				// It counts the findings that the status has no room for. They show once others are closed.
			case n.Kind != "check" && n.Kind != "change":
				m.fail("unexpected finding", "%+v", n)
			case onlyHeldAreLeft, m.lacksEvidence(n), n.suspectsRenamedType() && len(differences) == 0:
				m.acknowledge(n)
			case n.Kind == "change" && changeRepairWasHeld && m.lastStatus.hasOpenVerdict():
				// No repair ends this finding, and the verdicts with the other faults wait for it.
				m.acknowledge(n)
			default:
				m.approveRepair(n)
			}
		}
		m.pass()
	}
}

// approveRepair reads a finding with the command that the status prints, and runs the approval that it finds there.
func (m *month) approveRepair(n need) {
	details := m.ask(doneOrPartial, strings.Fields(n.Command)[1:]...).stdout
	// Right code inherits the doubt about a version that was acknowledged without trust, until a person trusts it.
	if doubt := printedDoubt.FindStringSubmatch(details); doubt != nil && m.doubtWasLeft {
		m.trustCode(doubt[1])
		return
	}
	if strings.Contains(details, "the corrections of these effects cannot be sent") {
		if differences := m.differences(); len(m.repairable(differences)) == len(differences) {
			m.fail("no remedy", "%q holds a correction that can be right; differences: %v", n.Command, differences)
		}
		m.acknowledge(n)
		return
	}
	approval := printedApproval.FindStringSubmatch(details)
	if approval == nil {
		m.fail("no remedy", "the code is right, but %q offers no repair; differences: %v", n.Command, m.differences())
	}
	if m.approve([]int{exitDone, exitRefused}, strings.Fields(approval[1])...).exitCode != exitRefused {
		return
	}
	m.say("    refused: %s", m.lastOutput)
	if n.Kind == "change" {
		m.fail("the printed remedy is refused", "%s", approval[1])
	}
	// The simulation is outdated, or has been applied before. A new check of the day replaces it.
	m.queueCheck(m.dayOfCheck(n.Subject))
}

// approve looks at an approval first, and accepts the names that it prints. The person knows that the ledger has all
// that was sent, and that each mail stands for itself.
func (m *month) approve(exitCodes []int, approval ...string) answer {
	look := slices.DeleteFunc(append(slices.Clone(approval), "--dry-run"), func(word string) bool { return word == "--again" })
	shown := m.ask([]int{exitDone, exitRefused}, look...).stdout
	for _, name := range printedQuestion.FindAllStringSubmatch(shown, -1) {
		approval = append(approval, "--accept", name[1])
		m.answersOvertaken = m.answersOvertaken || name[1] == "overtaken"
	}
	return m.runExpecting(exitCodes, approval...)
}

// trustCode reads a change with the command that a verdict prints, and runs the command for trust that it finds there.
func (m *month) trustCode(showChange string) {
	trust := printedTrust.FindStringSubmatch(m.ask(doneOrPartial, strings.Fields(showChange)...).stdout)
	if trust == nil {
		m.fail("no remedy", "the code is right and in doubt, but %q does not say how to trust it", showChange)
	}
	m.run(strings.Fields(trust[1])...)
	m.doubtWasLeft = false
}

// settlePartialReplay resumes a partial repair that has only waited for another one, and cancels any other. If its
// simulation was a check that did not show all that is wrong by now, the day is checked again.
func (m *month) settlePartialReplay(id string) {
	details := m.ask(doneOrPartial, "replay", "show", id).stdout
	isRecordRight := len(m.differences()) == 0 && len(m.erasedKeys) == 0
	if isRecordRight && strings.Contains(details, "repair that event, then resume") {
		m.run("replay", "resume", id)
		return
	}
	m.run("replay", "cancel", id)
	if strings.Contains(details, "did not show it") && !strings.Contains(id, "change") && !isOfRotation(id) {
		m.queueCheck(m.dayOfCheck(id))
	}
}

func (m *month) dayOfCheck(id string) (daysAgo int) {
	if isOfRotation(id) {
		return 1 // It is renewed after the check of any day.
	}
	for daysAgo := range m.checkedDays {
		if strings.Contains(id, m.date(daysAgo)) {
			return daysAgo
		}
	}
	for _, e := range m.events { // The program may check a day by itself.
		if strings.Contains(id, m.date(e.daysAgo)) {
			return e.daysAgo
		}
	}
	m.fail("unexpected finding", "%s is the check of no day of the month", id)
	return 0
}

// acknowledge closes a finding without a repair. Its differences may stay unreported until they are compared again.
func (m *month) acknowledge(n need) {
	var mayBeInFinding func(difference) bool
	if n.Kind == "change" {
		args := []string{"change", "acknowledge", "--note", "seen"}
		trustsCode := m.codeIsRight() && m.program.hasOverrides
		if trustsCode {
			args = append(args, "--trust")
		}
		m.doubtWasLeft = !trustsCode
		m.run(args...)
		mayBeInFinding = func(d difference) bool { return m.comparedDifferences[d] != ownVerdict || m.bugTouches(d) }
	} else if isOfRotation(n.Subject) {
		m.run("replay", "acknowledge", n.Subject, "--note", "seen")
		mayBeInFinding = func(d difference) bool { return m.listsRow(n, d) }
	} else {
		m.run("replay", "acknowledge", n.Subject, "--note", "seen")
		daysAgo := m.dayOfCheck(n.Subject)
		mayBeInFinding = func(d difference) bool {
			keyIsInDay := slices.ContainsFunc(m.events, func(e *event) bool {
				return e.key == d.event.key && e.daysAgo == daysAgo
			})
			noteIsInDay := slices.ContainsFunc(m.notes, func(n note) bool {
				return n.key == d.event.key && n.daysAgo == daysAgo
			})
			return d.event.daysAgo == daysAgo || (d.member.isColumn() && (keyIsInDay || noteIsInDay))
		}
		// A verdict also takes in the messages that a lagging consumer has sent since the check.
		for _, d := range m.differencesAtPass {
			if d.event.daysAgo == daysAgo && !d.member.isColumn() {
				m.acknowledgedDifferences = append(m.acknowledgedDifferences, d)
			}
		}
	}
	for _, d := range m.differencesAtPass { // The program may have found a row before it had to.
		if m.listsRow(n, d) {
			m.acknowledgedDifferences = append(m.acknowledgedDifferences, d)
		}
	}
	for _, d := range m.openDifferences() {
		if mayBeInFinding(d) {
			delete(m.comparedDifferences, d)
			m.acknowledgedDifferences = append(m.acknowledgedDifferences, d)
		}
	}
}

// bugTouches reports whether the deployed code has another result for a member than the intended code.
func (m *month) bugTouches(d difference) bool {
	withoutBug := m.results(m.intended, func(e *event) values { return e.declared })
	return m.expectedResults()[d.event][d.member] != withoutBug[d.event][d.member]
}

// settleEverything also has the days checked on which something is wrong that no finding names.
func (m *month) settleEverything() {
	m.prepareRepair()
	for range 2 { // An acknowledgement of a held correction may have closed a finding with other faults in it.
		for _, d := range m.repairable(m.differences()) {
			_, wasCompared := m.comparedDifferences[d]
			if !wasCompared && !m.queuedDays[d.event.daysAgo] {
				m.queueCheck(d.event.daysAgo)
			}
		}
		m.followRemedies()
		if len(m.repairable(m.differences())) == 0 {
			return
		}
	}
	m.requireRightRecord()
}
