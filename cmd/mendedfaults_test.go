package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
)

// These tests are about faults from before a deploy, of which only some are left at the acceptance.

func (m *team) wantFeeAcceptance(isAccepted bool) {
	m.t.Helper()
	m.run("run", "--once")
	if isAccepted {
		m.want(exitDone, "change", "accept", "--note", "doubled")
		m.pass(status.Check)
		return
	}
	m.answers("change accept --note doubled", exitRefused,
		"fee had a wrong value before the deploy (nightly-"+m.date(3)+`), for example for "P-1"`)
}

// The check finds a wrong fee in P-1, and wrong texts in P-1 and P-2. The text of P-2 keeps the verdict open.
func TestP22_Accept_FaultsLeftInRows(t *testing.T) {
	t.Parallel()
	override := func(m *team, member string) {
		m.want(exitDone, "override", "add", "P-1", "--member", member, "--handler", "fees", "--note", "goodwill")
	}
	edit := func(m *team, assignments string) { m.exec(`update fees set ` + assignments + ` where id = 'P-1'`) }
	for name, c := range map[string]struct {
		story           func(*team)
		isPlainAccepted bool
		isFoldAccepted  bool
	}{
		"the fee is mended":      {func(m *team) { edit(m, `fee = 500`) }, true, true},
		"the text is mended":     {func(m *team) { edit(m, `text = 'fee'`) }, false, false},
		"the fee is made worse":  {func(m *team) { edit(m, `fee = 2`) }, false, false},
		"the fee is overridden":  {func(m *team) { override(m, "fee") }, true, true},
		"the text is overridden": {func(m *team) { override(m, "text") }, false, false},
		"a later event writes the row": {func(m *team) {
			m.archiveNext("P-1", 0)
			edit(m, `version = 2, fee = 20, text = 'fee'`)
		}, true, false},
		"a later version keeps the fee": {func(m *team) { edit(m, `version = 2`) }, false, false},
		"the mended row has a later event": {func(m *team) {
			edit(m, `fee = 500, text = 'fee'`)
			m.run("run", "--once")
			m.archiveNext("P-1", 0)
			edit(m, `version = 2, fee = 520`)
		}, true, true},
	} {
		play := func(m *team, result string, isAccepted bool) {
			m.trade(3, 2)
			m.exec(`update fees set text = 'wrong'`)
			edit(m, `fee = 1`)
			m.check(3)
			m.pass(status.Check)
			m.deployAndPass(doubledFee + result)
			c.story(m)
			m.wantFeeAcceptance(isAccepted)
		}
		t.Run(name, func(t *testing.T) { play(newTeam(t, ""), feeResult, c.isPlainAccepted) })
		t.Run(name+" in a fold", func(t *testing.T) { play(newFoldTeam(t), feeFold, c.isFoldAccepted) })
	}
}

// The consumer has stored and told a wrong fee for P-1, and a wrong text for P-2.
func TestP22_Accept_FaultsLeftInMessages(t *testing.T) {
	t.Parallel()
	const slips = ` | (if .key == "P-1" then 1 else $fee end) as $fee` +
		` | (if .key == "P-2" then "wrong" else $text end) as $text`
	for name, c := range map[string]struct {
		repaired, overridden string
		isAccepted           bool
	}{
		"the fee is corrected":   {repaired: "1:1", isAccepted: true},
		"the text is corrected":  {repaired: "2:2"},
		"the fee is overridden":  {overridden: "P-1", isAccepted: true},
		"the text is overridden": {overridden: "P-2"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFoldTeam(t)
			m.deploy(feeRule + slips + feeFold)
			m.trade(3, 3)
			m.deploy(feeRule + feeFold)
			m.check(3)
			m.pass(status.Check)
			if c.repaired != "" {
				m.replay("mend", c.repaired, "--apply")
			}
			m.deployAndPass(doubledFee + feeFold)
			if c.overridden != "" {
				m.want(exitDone, "override", "add", c.overridden, "--handler", "fees", "--note", "goodwill")
			}
			if !c.isAccepted {
				m.exec(`update fees set fee = 500 where id = 'P-1'`) // Only the message is left to refuse for.
			}
			m.wantFeeAcceptance(c.isAccepted)
		})
	}
}

// A state of a single integer has no column names in a check's simulation.
func TestP22_Accept_FaultsLeftInIntegers(t *testing.T) {
	const result = ` | {state: {$fee}}`
	m := newTeam(t, "")
	m.exec(`alter table fees drop column text`)
	m.configure(`, text = ""`, ``)
	m.deploy(feeRule + result)
	m.trade(3, 3)
	m.exec(`update fees set fee = 1 where id <> 'P-3'`)
	m.check(3)
	m.pass(status.Check)
	m.deployAndPass(doubledFee + result)
	m.want(exitDone, "override", "add", "P-2", "--handler", "fees", "--note", "goodwill")
	m.wantFeeAcceptance(false)
	m.exec(`update fees set fee = 500 where id = 'P-1'`)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.pass()
}

// No check of the earlier code has seen the row since its override was lifted.
func TestP22_Accept_KeepsNoLiftedValue(t *testing.T) {
	t.Parallel()
	override := func(m *team) { m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "goodwill") }
	for name, c := range map[string]struct {
		remedy func(*team)
		fee    int
	}{
		"the row is mended":     {func(m *team) { m.exec(`update fees set fee = 500`) }, 500},
		"it is overridden anew": {override, 66},
		"the fold has gone on": {func(m *team) {
			m.archiveNext("P-1", 0)
			m.exec(`update fees set version = 2, fee = 86 where id = 'P-1'`)
			m.answers("change accept --note doubled", exitRefused, "override-1 was lifted")
			m.exec(`update fees set fee = 520 where id = 'P-1'`)
			override(m)
		}, 520},
		"the earlier code checks it": {func(m *team) {
			m.deployAndPass(feeRule + feeFold)
			m.check(3)
			m.want(exitDone, "replay", "acknowledge", m.pass(status.Check)[0].Subject, "--note", "known")
			m.deployAndPass(doubledFee + feeFold)
		}, 66},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFoldTeam(t)
			m.trade(3, 2)
			m.exec(`update fees set fee = 66 where id = 'P-1'`)
			override(m)
			m.check(3)
			m.pass()
			m.decideElsewhere("override", "lift", "override-1", "--note", "given by mistake")
			m.deployAndPass(doubledFee + feeFold)
			m.answers("change accept --note doubled", exitRefused,
				`override-1 was lifted, and accepting would keep its fee, for example for "P-1"`)
			c.remedy(m)
			m.want(exitDone, "change", "accept", "--note", "doubled")
			m.pass()
			m.wantFee("P-1", c.fee)
		})
	}
}

// The day of P-1 has had no check, so the lift repeats none. Only a check of that day can report the lifted value.
func TestP22_Accept_KeepsNoLiftedValueOfAnUncheckedDay(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		story      func(*team)
		isAccepted bool
	}{
		"another day is checked":                 {story: func(m *team) { m.check(2) }},
		"the day of an earlier event is checked": {story: func(m *team) { m.check(4) }},
		"the day's check is cancelled": {story: func(m *team) {
			m.check(3)
			m.want(exitDone, "replay", "cancel", "nightly-"+m.date(3))
		}},
		"the day's check is acknowledged and removed": {isAccepted: true, story: func(m *team) {
			m.check(3)
			check := m.pass(status.Check)[0].Subject
			m.want(exitDone, "replay", "acknowledge", check, "--note", "known")
			m.want(exitDone, "replay", "delete", check)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(4, 2)
			m.trade(2, 1)
			m.archiveNext("P-1", 3)
			m.replay("next", "4:4", "--apply")
			m.exec(`update fees set fee = 66 where id = 'P-1'`)
			m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "goodwill")
			m.pass()
			m.want(exitDone, "override", "lift", "override-1", "--note", "given by mistake")
			c.story(m)
			m.run("run", "--once")
			m.deployAndPass(doubledFee + feeResult)
			if c.isAccepted {
				m.want(exitDone, "change", "accept", "--note", "doubled")
			} else {
				m.answers("change accept --note doubled", exitRefused, "override-1 was lifted")
			}
		})
	}
}

// newTeamWithOverriddenMail has a fold in which an override keeps a wrong fee of P-1, in its row and in its mail.
func newTeamWithOverriddenMail(t *testing.T) *team {
	m := newFoldTeam(t)
	m.deploy(feeBug + feeFold)
	m.trade(3, 1)
	m.deploy(feeRule + feeFold)
	m.trade(3, 1)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "goodwill")
	m.pass()
	return m
}

// The override has also kept a mail that told the edited fee, and mending the row does not make that mail right.
func TestP22_Accept_KeepsNoLiftedMessage(t *testing.T) {
	m := newTeamWithOverriddenMail(t)
	m.deployAndPass(doubledFee + feeFold)
	m.want(exitDone, "override", "lift", "override-1", "--note", "given by mistake")
	m.exec(`update fees set fee = 500`)
	m.answers("change accept --note doubled", exitRefused, "would keep its "+toldFee)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "told by phone")
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.pass()
}

// The lifted fee is in a fold's row and in its mail. No check follows their repair, and the fold goes on.
func TestP22_Accept_KeepsNoLiftedValueUnlessRepaired(t *testing.T) {
	t.Parallel()
	for name, isReverted := range map[string]bool{"the repair stands": false, "the repair is reverted": true} {
		t.Run(name, func(t *testing.T) {
			m := newTeamWithOverriddenMail(t)
			m.want(exitDone, "override", "lift", "override-1", "--note", "given by mistake")
			m.replay("mend", "1:1", "--apply")
			if isReverted {
				m.want(exitDone, "replay", "revert", "mend", "--confirm", "mend")
			}
			m.archiveNext("P-1", 0)
			m.exec(`update fees set version = 2, fee = fee + 10 where id = 'P-1'`)
			m.deployAndPass(doubledFee + feeFold)
			if isReverted {
				m.answers("change accept --note doubled", exitRefused, "override-1 was lifted")
				return
			}
			m.want(exitDone, "change", "accept", "--note", "doubled")
			m.wantFee("P-1", 510)
		})
	}
}
