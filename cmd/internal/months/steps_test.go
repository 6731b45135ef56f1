package months_test

import (
	"slices"
	"time"
)

// step is something that happens to a team.
type step struct {
	name       string
	weight     int
	isPossible func(*month) bool
	play       func(*month)
}

func always(*month) bool { return true }

func withRightCode(m *month) bool { return m.codeIsRight() }

var steps = []step{
	{"an ordinary day", 5, always, (*month).ordinaryDay},
	{"the consumer errs", 4, withRightCode, (*month).consumerErrs},
	{"the consumer lags", 2, always, (*month).consumerLags},
	{"a row lacks more than its lag", 2, withRightCode, (*month).lagOverGap},
	{"the consumer stops", 1, withRightCode, (*month).consumerStops},
	{"reprise live", 2, (*month).liveCanBeRight, (*month).liveDay},
	{"a late event", 2, always, (*month).lateEvent},
	{"a note on a fold", 3, (*month).isFold, (*month).noteOnFold},
	{"a note on a wrong row", 2, (*month).canRaiseWrongRow, (*month).noteOnWrongRow},
	{"a mistake by hand", 3, always, (*month).mistakeByHand},
	{"a day is checked again", 1, always, (*month).checkAgain},
	{"verify", 3, always, (*month).requireVerifyAgrees},

	{"a row without an event is spoiled", 2, (*month).isCalm, (*month).spoilQuietRow},
	{"a consumer without a checkpoint dies", 1, (*month).isCalm, (*month).consumerDies},
	{"one bug over several nights", 2, (*month).isCalm, (*month).bugOverNights},
	{"a bug meets a row of version 0", 1, (*month).isCalm, (*month).bugMeetsUnversionedRow},
	{"goodwill is only in a message", 1, (*month).isCalm, (*month).goodwillInMessage},

	{"an event arrives after an approval", 2, (*month).isCalm, (*month).eventAfterApproval},
	{"a lost mail is overtaken", 2, (*month).isCalm, (*month).lostMailIsOvertaken},
	{"a wrong mail does not arrive", 2, (*month).isCalm, (*month).wrongMailDoesNotArrive},

	{"a release adds a type", 2, (*month).isFold, (*month).releaseAddsType},
	{"a clean-up takes a beginning", 3, (*month).canLoseBeginning, (*month).cleanUpTakesBeginning},
	{"an edit raises a version", 2, (*month).isCalm, (*month).editRaisesVersion},

	{"a repair file gives goodwill", 3, (*month).isCalm, (*month).repairFileGivesGoodwill},
	{"a repair file mends a row", 2, (*month).isCalm, (*month).repairFileMendsRow},
	{"a repair file sends a lost mail", 3, (*month).isCalm, (*month).repairFileSendsMail},

	{"a harmless deploy", 3, always, (*month).deployHarmless},
	{"a bug is deployed", 3, withRightCode, (*month).deployBug},
	{"a type is lost", 1, withRightCode, (*month).deployLostType},
	{"a fix or a rollback", 8, func(m *month) bool { return !m.codeIsRight() }, (*month).deployFix},
	{"a change on purpose", 5, withRightCode, (*month).changeOnPurpose},
	{"a change on purpose over a fault", 6, (*month).hasVerdictAboutTotal, (*month).changeOverFault},
	{"a host missed a deploy", 3, (*month).hasOverruledCode, (*month).staleHost},
	{"a rename", 1, always, (*month).rename},

	{"goodwill", 3, (*month).canGiveGoodwill, (*month).giveGoodwill},
	{"goodwill is declared", 6, (*month).hasUndeclaredGoodwill, (*month).declareAndPass},
	{"a finding is acknowledged", 2, (*month).hasFinding, (*month).acknowledgeOne},
	{"a repair", 5, (*month).hasFinding, (*month).followRemedies},
	{"the scheduled apply", 1, withRightCode, (*month).scheduledApply},
	{"an erasure", 1, func(m *month) bool { return len(m.keys) > 3 }, (*month).erase},
	{"a source is reset", 1, func(m *month) bool { return !m.sourceWasReset }, (*month).resetSource},
}

func (m *month) drawStep() step {
	var lots []step
	for _, s := range steps {
		if s.isPossible(m) {
			lots = append(lots, slices.Repeat([]step{s}, s.weight)...)
		}
	}
	return drawFrom(m, lots)
}

func (m *month) ordinaryDay() {
	day := m.archiveDay()
	m.catchUp()
	m.night(day)
}

// night has a day checked. The program does that by itself for a day that has gained events since its check.
func (m *month) night(daysAgo int) {
	if m.checkedDays[daysAgo] {
		m.queuedDays[daysAgo] = true
	} else {
		m.queueCheck(daysAgo)
	}
	m.pass()
}

func (m *month) consumerErrs() {
	m.catchUp()
	day := m.archiveDay()
	m.catchUpWithSlip()
	m.night(day)
}

// catchUpWithSlip has the consumer err at one of the events that wait. It spares keys with undeclared goodwill, since
// their override would keep the wrong message too.
func (m *month) catchUpWithSlip() {
	waiting := slices.DeleteFunc(slices.Clone(m.events), func(e *event) bool { return e.reached })
	unlucky := drawFrom(m, waiting)
	for _, e := range waiting {
		mistake := noSlip
		if e == unlucky && !slices.Contains(m.undeclaredGoodwill, e.key) {
			mistake = drawFrom(m, []slip{skipsEvent, skipsMail, wrongTotal, wrongPoints, wrongPoints, wrongText})
		}
		m.consume(e, mistake)
	}
}

// consumerLags checks a day before the consumer has reached it. What the consumer then gets wrong must be found
// without another check.
func (m *month) consumerLags() {
	m.catchUp()
	day := m.archiveDay()
	m.say("  the consumer lags")
	m.night(day)
	if m.oneIn(3) {
		m.spoilRow(m.events[len(m.events)-1].key)
	}
	if m.oneIn(2) {
		m.requireVerifyAgrees()
	}
	if m.codeIsRight() && m.oneIn(3) {
		m.catchUpWithSlip()
		m.night(day)
	}
}

// lagOverGap has the consumer skip an event, and lag at the next one of the same key.
func (m *month) lagOverGap() {
	m.catchUp()
	key := drawFrom(m, m.keys)
	if slices.Contains(m.undeclaredGoodwill, key) {
		return
	}
	m.consume(m.archive(key, m.daysAgo, false), skipsEvent)
	m.archive(key, m.daysAgo, false)
	day := m.archiveDay()
	m.say("  the consumer lags")
	m.night(day)
}

// consumerStops has the consumer stand still for longer than the check tolerates, and then go on.
func (m *month) consumerStops() {
	m.catchUp()
	day := m.archiveDay()
	m.say("  the consumer stops, and no lag is tolerated")
	m.toleratedLag = time.Millisecond
	m.writeConfig(m.deployed)
	m.queueCheck(day)
	m.runExpecting(doneOrPartial, "run", "--once") // The tolerated time begins with the check.
	m.lagIsOverdue = true
	m.pass()
	m.requireVerifyAgrees()

	m.lagIsOverdue = false
	m.toleratedLag = 0
	m.writeConfig(m.deployed)
	m.catchUp()
	m.pass()
}

// scheduledApply fires the apply that nobody approves. It may repair faults, and must keep what was decided.
func (m *month) scheduledApply() {
	m.prepareRepair()
	m.fireApply()
	m.pass()
}

// fireApply queues the scheduled apply. Its id is the present second, so it is refused if the last one has that id.
func (m *month) fireApply() {
	m.await(`select not exists (
		select from reprocessamento where agenda = 'mend' and criado_em >= date_trunc('second', clock_timestamp()))`)
	m.run("schedule", "run", "mend")
}

// liveCanBeRight is false while a fold has a wrong row, from which any consumer must go on.
func (m *month) liveCanBeRight() bool {
	hasWrongRow := slices.ContainsFunc(m.differences(), func(d difference) bool { return d.member.isColumn() })
	return m.codeIsRight() && !(m.intended.fold && hasWrongRow)
}

func (m *month) liveDay() {
	day := m.archiveDay()
	m.runLive(m.oneIn(2))
	m.night(day)
}

func (m *month) drawRecentDay() (daysAgo int) { return min(firstDay, m.daysAgo+1+m.dice.IntN(3)) }

func (m *month) lateEvent() {
	m.catchUp()
	day := m.drawRecentDay()
	m.archive(drawFrom(m, m.keys), day, m.oneIn(2))
	if m.codeIsRight() && m.oneIn(2) {
		m.catchUpWithSlip()
	}
	m.catchUp()
	m.night(day)
}

func (m *month) mistakeByHand() {
	m.catchUp()
	m.spoilRow(drawFrom(m, m.keys))
}

func (m *month) spoilRow(key string) {
	_, hasRow := m.rows[key]
	if !hasRow || slices.Contains(m.undeclaredGoodwill, key) {
		return
	}
	m.addByHand(key, drawFrom(m, columns), 1_000_000)
	if !m.oneIn(3) {
		m.queueCheck(m.newestReached(key).daysAgo)
		m.pass()
	}
}

func (m *month) checkAgain() {
	m.queueCheck(m.drawRecentDay())
	m.pass()
}

func (m *month) rename() {
	switch m.dice.IntN(3) {
	case 0:
		m.say("  the handler is now billing")
		m.handlerRenamed = true
	case 1:
		m.say("  the schedule is now audit")
		m.scheduleRenamed = true
	default:
		m.say("  the kind mail is now letter")
		m.intended.mailRenamed = true
		m.deployed.mailRenamed = true
	}
	m.overruledCode = nil // It would have to be deployed with the former names.
	m.writeConfig(m.deployed)
	m.pass()
}

// erase removes a person's data. The key gets no further events, and nothing may be written or sent for it.
func (m *month) erase() {
	m.catchUp()
	key := drawFrom(m, m.events).key
	if m.applyWaits() {
		return // An erasure would keep the events that the apply needs, and say so.
	}
	m.runExpecting(doneOrPartial, "purge", "--key", key, "--apply")
	isErased := func(other string) bool { return other == key }
	m.erasedDuringChange = m.erasedDuringChange || m.lastStatus.has("change")
	m.erasedKeys = append(m.erasedKeys, key)
	m.keys = slices.DeleteFunc(m.keys, isErased)
	m.undeclaredGoodwill = slices.DeleteFunc(m.undeclaredGoodwill, isErased)
	m.events = slices.DeleteFunc(m.events, func(e *event) bool { return isErased(e.key) })
	m.pass()
}

// resetSource pulls two old events from a second source by mistake, and removes them again.
func (m *month) resetSource() {
	if m.applyWaits() {
		return // The reset would be refused, and say so.
	}
	m.catchUp()
	m.sourceWasReset = true
	m.exec(`create table outbox (
		posicao bigint primary key, id text, tipo text, pedido_id text, versao bigint, payload jsonb,
		ocorrido_em timestamptz)`)
	m.exec(`insert into outbox
		select $1 + n, 'stray-' || n, 'sale', 'stranger', n, '{"amount": 10}', now() - interval '100 days'
		from generate_series(1, 2) n`, m.eventCount)
	m.sourceConfig = "[sources.stray]\ntable = 'outbox'\ncursor = 'posicao'\n"
	m.writeConfig(m.deployed)
	m.run("source", "pull")
	m.run("source", "reset", "stray", "--note", "the wrong table")
	m.sourceConfig = ""
	m.writeConfig(m.deployed)
	m.pass()
}

// applyWaits reports whether an apply has not ended, such as a scheduled one whose code is in doubt.
func (m *month) applyWaits() (waits bool) {
	const applyWaitsSQL = `select exists (select from reprocessamento where modo = 'aplicar' and terminado_em is null)`
	must(m.t, m.database.QueryRow(m.t.Context(), applyWaitsSQL).Scan(&waits))
	return waits
}
