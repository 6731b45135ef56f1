package cmd

import (
	"path/filepath"
	"testing"
	"time"

	"reprise.dev/reprise/batch/status"
)

// reads takes as long as a person needs to look at a dialog. The dashboard drops a decision that comes sooner.
func (r *reviewer) reads() { time.Sleep(time.Second) }

// confirms types the number that a dialog asks for, and submits it.
func (r *reviewer) confirms(number string) {
	r.t.Helper()
	r.reads()
	r.presses(number + "\r")
	r.sees("[ ")
	r.presses("\r")
}

func TestP17_Dashboard_ApprovesANightInFewKeys(t *testing.T) {
	m := newChargingTeam(t, "")
	for n, currency := range []string{"CHF", "EUR", "JPY", "CHF", "EUR", "JPY"} {
		m.bill("K-"+string(rune('1'+n)), 1000*(n+1), currency, 2)
	}
	m.check(2)
	m.pass(status.Check)
	r := m.openDashboard()
	r.sees("approve the repair")
	r.presses("a")
	r.sees("type 12 to send them")
	wantCells(t, r.drawn(), "create orders 2 fee (CHF) 5,000", "2 fee (JPY) 9,000", "send notificar-vendedor 2 CHF 50.00",
		"2 JPY 9,000", "send receipt 2 total CHF 50.00", `notificar-vendedor to p, for 6 orders: {"cents":1000`, "receipt to p")
	r.confirms("12")
	r.sees("is queued")
	if r.keystrokes > 8 {
		t.Errorf("the approval took %d keystrokes", r.keystrokes)
	}
	m.pass()
	if totals := m.provider.Totals(); len(m.provider.Keys()) != 12 || totals.Twice > 0 {
		t.Errorf("the provider has counted %+v", totals)
	}
}

func TestP30_Dashboard_KeepsOnlyTheRowsOfARepair(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.exec(`update fees set fee = 9 where id = 'P-3'`)
	check := m.check(2)
	m.pass(status.Check)
	r := m.openDashboard()
	r.sees("r keep the repair")
	r.presses("r")
	r.sees("keep the 2 rows that repair promise")
	r.confirms("promised")
	r.sees(check + ".2: 1 order has a wrong state")
	m.until(`exists (select from verificacao where estado = 'substituida')`)
	r.presses("a")
	r.sees("change orders", "type 1 to write it")
	r.confirms("1")
	r.sees("is queued")
	m.pass()
	m.wantAllFees("450 450 500 500")
}

func TestP30_Dashboard_TakesARepairBackAfterANewSheet(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.check(2)
	m.pass(status.Check)
	r := m.openDashboard()
	r.sees("take back the rows of repair promise")
	r.presses("a")
	r.sees("no row will be written", "2 rows stay as a repair wrote them (promise)")
	const shiftTab = "\x1b[Z"
	const right = "\x1b[C"
	const submit = "\x13"
	r.presses(shiftTab + shiftTab + right)
	r.sees("Show the new sheet")
	r.reads()
	r.presses(submit)
	r.sees("type 2 to write them")
	wantCells(t, r.drawn(), "change orders 2 fee 900 1,000 +100")
	r.confirms("2")
	r.sees("is queued")
	m.pass()
	m.wantAllFees("500 500 500 500")
}

func TestP35_Dashboard_AnswersAWarningAfterANewSheet(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 3)
	m.consumeFrom(1, false)
	m.check(2)
	m.pass(status.Check)
	r := m.openDashboard()
	r.sees("approve the repair")
	r.presses("a")
	r.sees("3 are held, because they may have left", "unrecorded effects", "hold them")
	const shiftTab = "\x1b[Z"
	const right = "\x1b[C"
	const submit = "\x13"
	r.presses(shiftTab + shiftTab + right)
	r.sees("Show the new sheet")
	r.reads()
	r.presses(submit)
	r.sees("send notificar-vendedor", "type 3 to send them")
	r.confirms("3")
	r.sees("is queued")
	m.pass()
	m.wantHandlerSent("ev-1 ev-2 ev-3")
}

func TestP22_Dashboard_ApprovesAnOverrideOfAnotherPerson(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.exec(`insert into quatro_olhos (acao) values ('aplicar'); update fees set fee = 0`)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "waived")
	m.exec(`update excecao set decidida_por = 'another'`)
	m.pass(status.Override)
	r := m.openDashboard()
	r.sees("override-1", "decide")
	r.presses("x")
	r.sees("none yet")
	r.presses("\x1b[C\x1b[C")
	r.sees("[approve it]")
	r.confirms("")
	r.sees("in force", "Press Enter")
	r.presses("\r")
	r.sees("All is well")
}

func TestP25_Dashboard_UndoesARepairFile(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee + "\n[step.undo]\nstatement = 'update fees set fee = 500 where id = @id'")
	r := m.openDashboard()
	r.presses("1")
	r.sees("promise", "go on or undo")
	r.presses("R")
	r.sees("none yet")
	const right = "\x1b[C"
	const home = "\x01"
	r.presses(right + right + "\r" + home)
	r.writes(filepath.Dir(m.config) + "/")
	r.sees("/promis")
	r.confirms("")
	r.sees("2 rows to undo", "?")
	m.wantAllFees("450 450 500 500")
	r.presses("y\r")
	r.sees("The undo is complete", "Press Enter")
	m.wantAllFees("500 500 500 500")
}
