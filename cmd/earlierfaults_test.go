package cmd

import (
	"slices"
	"testing"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// These tests are about faults that a deploy finds, but has not caused.

// TestP22_Accept_LeavesAnEarlierFix: what a fix has found is not accepted with the deploy that follows it.
func TestP22_Accept_LeavesAnEarlierFix(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(feeBug + feeResult)
	m.trade(3, 2)
	m.pass()
	m.deploy(feeRule + feeResult)
	m.pass(status.Change)
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.answers("change show", exitDone, "an earlier deploy changed fee, "+toldFee)
	m.want(exitDone, "change", "accept", "--note", "reworded")
	m.pass(status.Change)
	if c := m.wantChange(change.Open, 4); !slices.Equal(c.AcceptedMembers, []string{toldText, "text"}) {
		t.Errorf("it has accepted %v, want the texts alone", c.AcceptedMembers)
	}
}

// TestP22_Accept_KeepsNoFaultOfAFix: a new rate does not bury the wrong fees that a rollback has found.
func TestP22_Accept_KeepsNoFaultOfAFix(t *testing.T) {
	m := newTeam(t, "")
	m.trade(4, 1)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.trade(3, 1)
	m.pass(status.Change)
	m.deploy(feeRule + feeResult)
	m.pass(status.Change)
	m.deploy(doubledFee + feeResult)
	m.pass(status.Change)
	m.answers("change accept --note doubled", exitRefused, "change-3, a fix, found wrong values of fee")
}

// TestP22_Accept_FaultOutlastsACheckByNewCode: only the earlier code can tell its faults from a deploy's doing.
func TestP22_Accept_FaultOutlastsACheckByNewCode(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.exec(`update fees set fee = 0 where id = 'P-2'`)
	day := m.check(3)
	m.pass(status.Check)
	m.deploy(doubledFee + feeResult)
	m.check(3)
	m.pass(status.Change, status.Check)
	m.answers("change accept --note meant", exitRefused, "had a wrong value before the deploy ("+day+")")

	m.deploy(feeRule + feeResult)
	m.run("run", "--once")
	if open := m.int(`select count(*) from verificacao where estado = 'aberta'`); open != 1 {
		t.Errorf("%d verdicts are open after the rollback, want one for the one fault", open)
	}
}

// TestP22_Accept_LagEndsUnderNewCode: what a lagging consumer writes with the new code is no fault from before it.
func TestP22_Accept_LagEndsUnderNewCode(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.sell(3, 1)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1)`)
	m.check(3)
	m.pass()
	m.deploy(doubledFee + feeResult)
	m.exec(`insert into fees values ('P-2', 1, 1000, 'fee')`)
	m.exec(`select efeito_conclui(chave, dono)
		from efeito_reserva('ev-2', 'notificar-vendedor', '{"fee": 1000, "text": "fee"}')`)
	m.exec(`update reprocessamento_checkpoint set ultima_posicao = 2 where execucao_id = 'ao-vivo/fees'`)
	m.run("run", "--once")
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.pass()
}

// TestP22_Accept_KeepsNoMissingRow: a row that is missing or behind would get the new rate for its whole past.
func TestP22_Accept_KeepsNoMissingRow(t *testing.T) {
	t.Parallel()
	const deletion = `delete from fees where id = 'P-2'`
	for name, damage := range map[string]struct{ before, after string }{
		"missing":                  {deletion, `select`},
		"behind":                   {`update fees set version = -1, fee = 0 where id = 'P-2'`, `select`},
		"missing since the deploy": {`select`, deletion},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFoldTeam(t)
			m.trade(3, 2)
			m.exec(damage.before)
			m.check(3)
			m.run("run", "--once")
			m.deploy(doubledFee + feeFold)
			m.run("run", "--once")
			m.exec(damage.after)
			m.check(3)
			m.run("run", "--once")
			m.answers("change accept --note doubled", exitRefused, "a row is missing or behind")
			m.exec(`insert into fees values ('P-2', 1, 500, 'fee')
				on conflict (id) do update set version = 1, fee = 500`)
			m.run("run", "--once")
			m.want(exitDone, "change", "accept", "--note", "doubled")
			m.pass()
			m.wantFee("P-2", 500)
		})
	}
}

// TestP22_Accept_KeepsNoFaultAfterAnOverride: an override excuses only the faults that were found before it.
func TestP22_Accept_KeepsNoFaultAfterAnOverride(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.exec(`update fees set fee = 490 where id = 'P-1'`)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "goodwill")
	m.exec(`update fees set fee = 1 where id = 'P-1'`)
	m.check(3)
	m.pass(status.Check)
	m.deploy(doubledFee + feeResult)
	m.pass(status.Change, status.Check)
	m.answers("change accept --note doubled", exitRefused, "fee had a wrong value before the deploy")
}

// TestP21_Change_WaiverEndsWithItsDifferences: what was acknowledged under a bug hides no later fault of that day.
func TestP21_Change_WaiverEndsWithItsDifferences(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.check(3)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "acknowledge", "--note", "known")
	m.deploy(feeRule + feeResult)
	m.pass()
	m.exec(`update fees set fee = 1 where id = 'P-1'`)
	m.deploy(feeRule + feeResult + " # a comment")
	m.pass(status.Check)
}

// TestP22_Accept_KeepsNoFaultBesideAnAcknowledgedOne: an acknowledgement excuses its own differences, not their day.
func TestP22_Accept_KeepsNoFaultBesideAnAcknowledgedOne(t *testing.T) {
	t.Parallel()
	const (
		otherText = ` | (if .key == "P-1" then "other" else $text end) as $text`
		otherFee  = ` | (if .key == "P-1" then 501 else $fee end) as $fee`
		laterFee  = ` | (if .key == "P-3" then 1000 else $fee end) as $fee`
		spoil     = `update fees set fee = 1 where id = 'P-2';`
	)
	for name, c := range map[string]struct{ acknowledged, edit string }{
		"no fault":                      {otherFee, ""},
		"one more difference":           {otherText, spoil},
		"one in place of a mended text": {otherText, spoil + `update fees set text = 'other' where id = 'P-1'`},
		"one in place of a mended fee":  {otherFee, spoil + `update fees set fee = 501 where id = 'P-1'`},
		"the acknowledged row itself":   {otherFee, `update fees set fee = 1 where id = 'P-1'`},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(3, 2)
			m.trade(2, 1)
			m.pass()
			m.deploy(feeRule + c.acknowledged + feeResult)
			m.pass(status.Change)
			m.want(exitDone, "change", "acknowledge", "--trust", "--note", "known")
			m.deploy(feeRule + c.acknowledged + laterFee + feeResult)
			if c.edit != "" {
				m.exec(c.edit)
				m.pass(status.Change, status.Check)
				m.answers("change accept --note meant", exitRefused,
					"fee had a wrong value before the deploy (nightly-"+m.date(3))
				m.replay("mend", "1:2", "--apply", "--accept", "change")
			}
			m.pass(status.Change)
			m.want(exitDone, "change", "accept", "--note", "meant")
			m.wantFee("P-2", 500)
		})
	}
}

// TestP22_Accept_FaultBesideAnAcceptedText: a mail with a wrong fee does not make its accepted wording a fault.
func TestP22_Accept_FaultBesideAnAcceptedText(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 1)
	m.exec(`insert into fees values ('P-1', 1, 500, 'fee')`)
	m.exec(`select efeito_conclui(chave, dono)
		from efeito_reserva('ev-1', 'notificar-vendedor', '{"fee": 1, "text": "fee"}')`)
	m.check(3)
	for _, text := range []string{`"your fee"`, `"our fee"`} {
		m.trade(2, 1)
		m.pass(status.Check)
		m.deploy(feeRule + ` | ` + text + ` as $text` + feeResult)
		m.pass(status.Change, status.Check)
		m.want(exitDone, "change", "accept", "--note", "reworded")
	}
	m.pass(status.Check)
}

// TestP21_Change_AcknowledgedRows: an acknowledgement hides the rows that its finding had, and no others.
func TestP21_Change_AcknowledgedRows(t *testing.T) {
	t.Parallel()
	const (
		mend  = `update fees set fee = 500 where id <> 'P-3';`
		spoil = `update fees set fee = 490 where id = 'P-3'`
	)
	// Each of these leaves P-1 and P-2 with an acknowledged fee of 490.
	findings := map[string]func(m *team){
		"check": func(m *team) {
			m.trade(3, 3)
			m.exec(`update fees set fee = 490 where id <> 'P-3'`)
			day := m.check(3)
			m.pass(status.Check)
			m.want(exitDone, "replay", "acknowledge", day, "--note", "known")
		},
		"deploy": func(m *team) {
			m.deploy(feeRule + ` | .key as $key` + feeResult + ` | if $key != "P-3" then .state.fee = 490 end`)
			m.trade(3, 3)
			m.check(3)
			m.pass()
			m.deploy(feeRule + feeResult)
			m.pass(status.Change)
			m.want(exitDone, "change", "acknowledge", "--trust", "--note", "known")
		},
	}
	reported := []status.Kind{status.Check}
	edits := map[string]struct {
		sql  string
		want []status.Kind
	}{
		"no edit":             {`select`, nil},
		"one row mended":      {`update fees set fee = 500 where id = 'P-1'`, nil},
		"another row spoiled": {mend + spoil, reported},
		"another row deleted": {mend + `delete from fees where id = 'P-3'`, reported},
		"one row made worse":  {`update fees set fee = 1 where id = 'P-1'`, reported},
	}
	for finding, acknowledge := range findings {
		for name, edit := range edits {
			t.Run(finding+", "+name, func(t *testing.T) {
				m := newTeam(t, "")
				acknowledge(m)
				m.deploy(feeRule + feeResult + " # a comment")
				m.pass()
				m.exec(edit.sql)
				m.deploy(feeRule + feeResult + " # another comment")
				m.pass(edit.want...)
			})
		}
	}
}

// TestP21_Change_AcknowledgedRowsWereKept: a check still counts the rows that were kept, and they hide no other row.
func TestP21_Change_AcknowledgedRowsWereKept(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 2)
	m.exec(`update fees set fee = 490 where id = 'P-1'`)
	day := m.check(3)
	m.pass(status.Check)
	m.want(exitDone, "replay", "acknowledge", day, "--keep-rows", "--note", "goodwill")
	m.pass()
	m.exec(`update fees set fee = 1 where id = 'P-2'`)
	m.deploy(feeRule + feeFold + " # a comment")
	m.pass(status.Check)
}

// TestP21_Change_AcknowledgedRowsDuringAFinding: an open change reports a fault that takes the place of a reported one.
func TestP21_Change_AcknowledgedRowsDuringAFinding(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.trade(2, 1)
	m.pass()
	m.exec(`update fees set fee = 1 where id = 'P-1'`)
	m.deploy(feeRule + ` | (if .key == "P-3" then 1000 else $fee end) as $fee` + feeResult)
	findings := m.pass(status.Change, status.Check)
	m.want(exitDone, "replay", "acknowledge", findings[1].Subject, "--note", "known")
	m.pass(status.Change)
	m.exec(`update fees set fee = 500 where id = 'P-1'; update fees set fee = 1 where id = 'P-2'`)
	m.pass(status.Change, status.Check)
	m.answers("change accept --note meant", exitRefused, "fee had a wrong value before the deploy")
}

// TestP16_Check_RepeatedForItsOwnHandler: a schedule's check of one handler does not stand in for that of another.
func TestP16_Check_RepeatedForItsOwnHandler(t *testing.T) {
	m := newTeam(t, `
[handlers.other]
events = ["shipped"]
program = '{}'`)
	m.trade(3, 2)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.pass(status.Change)
	m.check(3)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "meant")
	m.pass()
	checks := m.int(`select count(*) from reprocessamento where agenda = 'nightly' and manipulador = 'fees'`)
	if checks != 2 {
		t.Errorf("the day had %d checks, want the replaced one and one after the acceptance", checks)
	}
}
