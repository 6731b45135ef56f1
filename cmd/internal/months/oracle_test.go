package months_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// status is what the month reads of "reprise status --json".
type status struct {
	Needs    []need
	Changes  []struct{ Doubted bool }
	Verdicts []struct{ Replay, State string }
}

// need is a finding that needs a person.
type need struct{ Kind, What, Subject, Command string }

func (s status) has(kind string) bool {
	return slices.ContainsFunc(s.Needs, func(n need) bool { return n.Kind == kind })
}

// finder says which finding a difference has gone into.
type finder int

const (
	anyFinding finder = iota // a deploy is involved, so it may be the finding of the change, or a verdict
	ownVerdict               // the verdict of its day
)

// queueCheck has the next pass check a day.
func (m *month) queueCheck(daysAgo int) {
	m.run("schedule", "run", m.scheduleName(), "--day", m.date(daysAgo))
	m.queuedDays[daysAgo] = true
	m.checkedDays[daysAgo] = true
}

// pass makes a pass, and judges what it has done and what the status says after it.
func (m *month) pass() {
	m.runExpecting(doneOrPartial, "run", "--once")
	m.requireTrueDeeds()
	for m.reviewForestalled() {
		m.runExpecting(doneOrPartial, "run", "--once")
		m.requireTrueDeeds()
	}
	changeWasOpen := m.lastStatus.has("change")
	m.readStatus()
	if m.lastStatus.has("change") && m.changeWasClosed && !m.newDeploy {
		m.fail("a deploy is blamed", "its finding has opened again, and nothing was deployed")
	}
	m.changeWasClosed = !m.lastStatus.has("change") && m.codeIsRight() && !m.lagging()
	m.noteComparisons(changeWasOpen || m.lastStatus.has("change"))
	m.requireHonestStatus()
}

func (m *month) readStatus() {
	answer := m.ask(doneOrPartial, "status", "--json")
	m.lastStatus = status{}
	must(m.t, json.Unmarshal([]byte(answer.stdout), &m.lastStatus))
	isWell := len(m.lastStatus.Needs) == 0
	if isWell != (answer.exitCode == exitDone) {
		m.fail("wrong exit code", "status exits with %d, and lists %v", answer.exitCode, m.lastStatus.Needs)
	}
	if isWell {
		m.say("    All is well")
	}
	for _, n := range m.lastStatus.Needs {
		m.say("    needs a person (%s): %s", n.Kind, n.What)
		m.noteFinding(n.Subject)
	}
	for _, verdict := range m.lastStatus.Verdicts { // Those under a deploy are no findings yet.
		if verdict.State == "aberta" {
			m.noteFinding(verdict.Replay)
		}
	}
}

func (m *month) noteFinding(name string) {
	if _, wasSeen := m.madeByBug[name]; !wasSeen {
		m.madeByBug[name] = !m.codeIsRight()
	}
}

// noteComparisons notes the differences that the pass has met, and forgets those that are gone.
func (m *month) noteComparisons(changeIsInvolved bool) {
	compared := map[difference]finder{}
	m.differencesAtPass = m.differences()
	for _, d := range m.differencesAtPass {
		earlierFinder, wasCompared := m.comparedDifferences[d]
		// A check passes over a type that the code has lost. Only the finding of that deploy has its messages.
		dayWasChecked := m.queuedDays[d.event.daysAgo] && m.deployed.handles(d.event)
		metByDeploy := m.newDeploy && d.event.daysAgo <= firstDay && !slices.Contains(m.acknowledgedDifferences, d)
		switch {
		case dayWasChecked && !changeIsInvolved && !m.newDeploy && m.codeIsRight():
			compared[d] = ownVerdict
		case wasCompared:
			compared[d] = earlierFinder
		case dayWasChecked || metByDeploy || m.wasCarriedForward(d):
			compared[d] = anyFinding
		}
	}
	m.comparedDifferences = compared
	m.newDeploy = false
	clear(m.queuedDays)
}

// wasCarriedForward reports whether a later event of a fold has built on a wrong value that a verdict has.
func (m *month) wasCarriedForward(d difference) bool {
	for earlier, foundBy := range m.comparedDifferences {
		isSameColumn := earlier.member == d.member && d.member.isColumn() && earlier.event.key == d.event.key
		if m.intended.fold && foundBy == ownVerdict && isSameColumn && earlier.event.version < d.event.version {
			return true
		}
	}
	return false
}

// openDifferences returns the differences that must be in some finding.
func (m *month) openDifferences() []difference {
	return slices.DeleteFunc(m.differences(), func(d difference) bool {
		_, wasCompared := m.comparedDifferences[d]
		return !wasCompared
	})
}

func (m *month) requireHonestStatus() {
	hasFinding := m.lastStatus.has("check") || m.lastStatus.has("change") || m.lastStatus.has("refused")
	open := m.openDifferences()
	if len(open) > 0 && !hasFinding {
		m.fail("false all-clear", "no check or change needs a person, but these were compared and differ: %v", open)
	}
	nothingIsWrong := m.codeIsRight() && len(m.differences()) == 0
	// A repair cannot compute an erased key of a fold, and says so by ending partial.
	repairMayBePartial := m.intended.fold && len(m.erasedKeys) > 0
	for _, n := range m.lastStatus.Needs {
		// A fix for which nothing can vouch does not close the verdicts of the bug either.
		waitsForTrust := m.madeByBug[n.Subject] && slices.ContainsFunc(m.lastStatus.Needs, m.lacksEvidence)
		isExcused := (n.Kind == "replay" && isApply(n.Subject) && repairMayBePartial) || m.lacksEvidence(n) ||
			waitsForTrust || n.suspectsRenamedType()
		if nothingIsWrong && !isExcused {
			if n.Kind == "replay" && isApply(n.Subject) && m.stillOwesEvents(n.Subject) {
				continue
			}
			if n.Kind == "replay" {
				m.ask(doneOrPartial, "replay", "show", n.Subject) // The report then has the reason as its last output.
			}
			m.fail("false alarm", "nothing is wrong, but the status says: %s", n.What)
		}
	}
}

// lacksEvidence reports whether a finding asks a person to vouch for code that nothing can vouch for: an erasure has
// voided the digests of the earlier versions, and the record has decided values. Or it has removed the differences of a
// deploy that was still undecided.
func (m *month) lacksEvidence(n need) bool {
	hasDecisions := slices.ContainsFunc(m.events, func(e *event) bool { return len(e.declared) > 0 })
	return len(m.erasedKeys) > 0 && (hasDecisions || m.erasedDuringChange) &&
		strings.Contains(n.What, "the record cannot show")
}

// suspectsRenamedType is true for the finding of a day on which the notes of the days before have ceased, and the first
// bonus has come. Only a person can say that the application has not renamed that type.
func (n need) suspectsRenamedType() bool {
	return strings.Contains(n.What, "events of type note: 0") && strings.Contains(n.What, "of the new type bonus")
}

func isApply(id string) bool {
	return strings.HasPrefix(id, "apply-") || strings.HasPrefix(id, "mend-")
}

// requireVerifyAgrees requires that verify, which compares the whole archive, fails exactly if something differs.
func (m *month) requireVerifyAgrees() {
	differences := m.differences()
	fails := m.runExpecting(doneOrPartial, "verify", "--fail-on-difference").exitCode == exitPartial
	// Where the deploy's comparison lacks evidence, verify lacks it too, and says so.
	isUnproven := strings.Contains(m.lastOutput, "may differ, and cannot be compared")
	lacksEvidence := isUnproven && slices.ContainsFunc(m.lastStatus.Needs, m.lacksEvidence)
	if fails && len(differences) == 0 && m.codeIsRight() && !lacksEvidence {
		// An erasure can remove the evidence that an acknowledged bug is gone. Trust must then end the alarm.
		awaitsTrust := isUnproven && m.doubtWasLeft && len(m.erasedKeys) > 0
		if !awaitsTrust {
			m.fail("false alarm of verify", "nothing differs")
		}
		m.trustCode("change show")
		m.run("verify", "--fail-on-difference")
	}
	if !fails && len(differences) > 0 {
		m.fail("false all-clear of verify", "these differ: %v", differences)
	}
}

func (m *month) requireRightRecord() {
	wrong := m.repairable(m.differencesFrom(m.rightResults()))
	if len(wrong) > 0 {
		m.fail("the remedies end at wrong values", "%v", wrong)
	}
}

// requireTrueDeeds takes what the program has written and sent into the model, and requires that all of it is right.
func (m *month) requireTrueDeeds() {
	for _, d := range m.provider.takeDeliveries() {
		m.say("    sent %s %s", d.effectKey, d.body)
		m.requireTrueMessage(d)
	}
	rows, err := m.database.Query(m.t.Context(), `select id, version, total, points from accounts order by id`)
	must(m.t, err)
	var key string
	var version, total, points int
	_, err = pgx.ForEachRow(rows, []any{&key, &version, &total, &points}, func() error {
		m.requireTrueRow(key, row{version, values{rowTotal: total, rowPoints: points}})
		return nil
	})
	must(m.t, err)
}

func (m *month) requireTrueRow(key string, stored row) {
	before := m.rows[key]
	if key == m.unversionedKey && stored.version == 0 {
		stored.version = before.version
	}
	if stored.version == before.version && maps.Equal(stored.columns, before.columns) {
		return
	}
	m.say("    wrote %s: %v, version %d", key, stored.columns, stored.version)
	m.rows[key] = stored
	stateEvent := m.stateEventAt(key, stored.version)
	if stateEvent == nil || stored.version < before.version {
		m.fail("false row", "%s is erased, or must not get version %d", key, stored.version)
	}
	right := m.rightResults()[stateEvent]
	for _, name := range columns {
		if stored.columns[name] != right[name] {
			m.fail("false row", "%s of %s was %v, is now %v, and should be %v",
				name, key, before.columns[name], stored.columns[name], right[name])
		}
	}
}

func (m *month) requireTrueMessage(d delivery) {
	eventID, kind, _ := strings.Cut(d.effectKey, ":")
	index := slices.IndexFunc(m.events, func(e *event) bool { return e.id == eventID })
	if index < 0 {
		m.fail("message to an erased key", "%s", d.effectKey)
	}
	e := m.events[index]
	if strings.HasPrefix(kind, "correction") {
		m.requireTrueCorrection(e, d)
		return
	}
	right := m.rightResults()[e]
	for name, value := range m.parseContent(kind, d.body) {
		if e.told[name] != nil || (kind == "mail" && e.isMailedByRepair) {
			m.fail("message sent twice", "%s", d.effectKey)
		}
		isLater := func(other *event) bool {
			return other.key == e.key && other.version > e.version && other.told[name] != nil
		}
		if !m.answersOvertaken && slices.ContainsFunc(m.events, isLater) {
			m.fail("message out of sequence", "%s follows a later one, and nobody has allowed that", d.effectKey)
		}
		if value != right[name] {
			m.fail("false message", "%s tells %s %v, want %v", d.effectKey, name, value, right[name])
		}
		e.told[name] = value
	}
}

func (m *month) requireTrueCorrection(e *event, d delivery) {
	var correction struct{ Told, True json.RawMessage }
	must(m.t, json.Unmarshal(d.body, &correction))
	told := m.parseContent("mail", correction.Told)
	corrected := m.parseContent("mail", correction.True)
	right := m.rightResults()[e]
	if !slices.ContainsFunc(mailMembers, func(name member) bool { return e.told[name] != right[name] }) {
		m.fail("needless correction", "%s corrects a mail that was right: %s", d.effectKey, d.body)
	}
	if m.correctionIsHeld(e) {
		m.fail("false correction", "%s must be held, since the total is accepted and quoted: %s", d.effectKey, d.body)
	}
	// A correction is a new message, so it has the present wording even where the earlier one was accepted.
	right[mailText] = m.presentText(e)
	for _, kept := range []values{e.meant, e.declared} {
		if kept[mailText] != nil {
			kept[mailText] = right[mailText]
		}
	}
	for _, name := range mailMembers {
		if told[name] != e.told[name] || corrected[name] != right[name] {
			m.fail("false correction", "%s corrects %s from %v to %v, want from %v to %v",
				d.effectKey, name, told[name], corrected[name], e.told[name], right[name])
		}
	}
	maps.Copy(e.told, corrected)
}

func (m *month) parseContent(kind string, body []byte) values {
	var content map[string]any
	err := json.Unmarshal(body, &content)
	if err != nil {
		m.fail("false message", "%s is no content: %v", body, err)
	}
	parsed := values{}
	for name, value := range content {
		number, isNumber := value.(float64)
		if isNumber {
			value = int(number)
		}
		parsed[member(kind+"."+name)] = value
	}
	return parsed
}
