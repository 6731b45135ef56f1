package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// TestP16_Check_OutlastsDoubtedCode: code that has lost a type sees nothing of its events, which repairs nothing.
func TestP16_Check_OutlastsDoubtedCode(t *testing.T) {
	m := newTeam(t, "tolerate_empty_day = true")
	m.trade(4, 2)
	m.sell(3, 1)
	skipped := m.check(3)
	m.pass(status.Check)
	m.configure(`events = ["paid"]`, `events = ["payed"]`)
	m.run("run", "--once")
	m.want(exitDone, "change", "acknowledge", "--note", "the fix comes tomorrow")
	m.check(3)
	m.pass(status.Check)
	if v := m.verdict(skipped); !v.Open() || v.Left.Missing != 1 {
		t.Fatalf("doubted code has closed the verdict about a missing message: %+v", v)
	}

	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "these events are not ours any more")
	m.pass()
	if v := m.verdict(skipped); v.State != record.VerdictReplaced {
		t.Errorf("trusted code has not replaced the verdict: %+v", v)
	}
}

// TestP16_Check_OutlastsANewKind: the finding of a deploy with a new kind of effect holds every missing effect of a day
// that the earlier code has not seen. Those of other kinds go back to their check, however that finding ends.
func TestP16_Check_OutlastsANewKind(t *testing.T) {
	t.Parallel()
	const withReceipt = feeRule + feeResult + ` | .effects += [{kind: "receipt", content: {}}]`
	for name, end := range map[string]func(*team){
		"accepted":    func(m *team) { m.want(exitDone, "change", "accept", "--note", "from now on") },
		"rolled back": func(m *team) { m.deploy(feeRule + feeResult) },
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "[effects.receipt]\nmode = \"aplicar\"\nprovider = \"p\"")
			m.configure(`effects = ["notificar-vendedor"]`, `effects = ["notificar-vendedor", "receipt"]`)
			m.trade(4, 2)
			m.pass()
			m.sell(3, 1)
			m.exec(`insert into fees values ('P-3', 1, 500, 'fee')`)
			m.deploy(withReceipt)
			m.check(3)
			m.pass(status.Change)
			end(m)
			if found := m.pass(status.Check); m.verdict(found[0].Subject).Left.Missing != 1 {
				t.Errorf("want the missing message alone: %+v", found)
			}
		})
	}
}

// TestP16_Check_OutlastsARepairOfTheDeploy: the finding of a deploy has no event that was archived after it.
func TestP16_Check_OutlastsARepairOfTheDeploy(t *testing.T) {
	t.Parallel()
	const editLateRow = `update fees set fee = 7 where id = 'P-2'`
	start := func(t *testing.T) *team {
		m := newTeam(t, "")
		m.deploy(feeBug + feeResult)
		m.trade(3, 1)
		m.pass()
		m.deploy(feeRule + feeResult)
		m.pass(status.Change)
		m.trade(3, 1)
		m.pass(status.Change)
		return m
	}
	wantLateRow := func(m *team) {
		m.t.Helper()
		if found := m.pass(status.Check); m.verdict(found[0].Subject).Left.Wrong != 1 {
			m.t.Errorf("want the edited row alone: %+v", found)
		}
	}
	t.Run("the repair leaves as many faults as the finding had", func(t *testing.T) {
		m := start(t)
		m.exec(editLateRow)
		checked := m.check(3)
		m.run("run", "--once")
		m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change")
		wantLateRow(m)
		if !new(m.verdict(checked)).Open() {
			t.Error("the finding has replaced a verdict by its counts from before the repair")
		}
	})
	t.Run("one row is mended by hand, and another is edited", func(t *testing.T) {
		m := start(t)
		m.exec(`update fees set fee = 500 where id = 'P-1'`)
		m.exec(editLateRow)
		m.check(3)
		m.pass(status.Change)
		m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change")
		wantLateRow(m)
	})
}

// TestP21_Change_LostTypeWithoutARecord: the only event of a type was skipped, so the record agrees with code that has
// lost that type. The deploy is not harmless, and does not close the verdict.
func TestP21_Change_LostTypeWithoutARecord(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *team{
		"a fold": newFoldTeam, "no fold": func(t *testing.T) *team { return newTeam(t, "") },
	} {
		t.Run(name, func(t *testing.T) {
			m := start(t)
			m.configure(`events = ["paid"]`, `events = ["paid", "tipped"]`)
			m.trade(4, 2)
			m.exec(`insert into evento_arquivado values (3, 'ev-3', 'tipped', 'P-1', 2, '{"cents": 100}', $1)`,
				m.today.AddDate(0, 0, -3))
			skipped := m.check(3)
			m.pass(status.Check)
			m.configure(`"tipped"`, `"tiped"`)
			m.run("run", "--once")
			if c := m.wantChange(change.Open, 1); !c.Doubted || c.Omitted.Lost != 1 {
				t.Fatalf("want the code in doubt for one event: %+v", c)
			}
			m.want(exitDone, "change", "acknowledge", "--note", "seen")
			m.run("run", "--once")
			if v := m.verdict(skipped); !v.Open() {
				t.Errorf("the verdict about the skipped event is closed: %+v", v)
			}
		})
	}
}

// TestP22_Accept_ColumnAfterItsMessage: between two steps the consumer goes on from a fold's row, and tells its value.
func TestP22_Accept_ColumnAfterItsMessage(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 2)
	m.pass()
	m.deploy(doubledFee + feeFold)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--member", toldFee, "--note", "doubled")
	m.exec(`insert into evento_arquivado values (3, 'ev-3', 'paid', 'P-1', 2, '{"cents": 100}', $1)`,
		m.today.AddDate(0, 0, -2))
	m.exec(`
		update fees set fee = 520, version = 2 where id = 'P-1';
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, conteudo)
		values ('ev-3:notificar-vendedor', 'ev-3', 'notificar-vendedor', 'ao-vivo', 'concluido',
			'{"fee": 520, "text": "fee"}')`)
	m.run("run", "--once")
	m.want(exitDone, "change", "accept", "--member", "fee", "--note", "doubled")
	m.check(2)
	m.pass()
	m.want(exitDone, "verify", "--fail-on-difference")
}

// newEditedRowTeam has a harmless deploy with an open finding. Somebody has edited the row of P-2, and the earlier code
// has no digest of that day.
func newEditedRowTeam(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "")
	m.trade(5, 1)
	m.pass()
	m.trade(3, 2)
	m.exec(`update fees set fee = 1 where id = 'P-2'`)
	m.deploy(feeRule + feeResult + " # a comment")
	m.pass(status.Change)
	return m
}

// TestP21_Change_EndsWithItsLastWrongRow: the application has mended the row, and no repair has run.
func TestP21_Change_EndsWithItsLastWrongRow(t *testing.T) {
	m := newEditedRowTeam(t)
	m.exec(`update fees set fee = 500 where id = 'P-2'`)
	m.pass()
}

// TestP16_Check_AgainUnderThePresentTolerance: a day that has gained an event is not judged by yesterday's settings.
func TestP16_Check_AgainUnderThePresentTolerance(t *testing.T) {
	m := newTeam(t, `tolerate_missing = 5`)
	m.trade(3, 1)
	m.check(3)
	m.pass()
	m.configure(`tolerate_missing = 5`, ``)
	m.sell(3, 1)
	m.exec(`insert into fees values ('P-2', 1, 500, 'fee')`)
	m.pass(status.Check)
}

// TestP22_Accept_ColumnOfOlderRows: the consumer has rewritten every compared row, and an older one keeps its fee.
func TestP22_Accept_ColumnOfOlderRows(t *testing.T) {
	m := newTeam(t, "")
	m.trade(40, 1)
	m.trade(3, 1)
	m.pass()
	m.deploy(doubledFee + feeResult)
	m.tradeAgain("P-2", 2)
	m.pass(status.Change)
	m.answers("change show", exitDone, "fee: the code gives other values, but no compared row differs")
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.pass()
	m.want(exitDone, "verify", "--fail-on-difference")
	m.replay("again", "1:3", "--apply")
	m.wantFee("P-1", 500)
}

// TestP22_Accept_OnlyOlderRowsDiffer: a deploy that is harmless to the compared days can be accepted for older rows.
func TestP22_Accept_OnlyOlderRowsDiffer(t *testing.T) {
	const stateAlone = ` | {state: {$fee, $text}}`
	m := newTeam(t, "")
	m.deploy(feeRule + stateAlone)
	m.trade(40, 1)
	m.trade(3, 1)
	m.pass()
	m.deploy(feeRule + stateAlone + " # a comment")
	m.pass()
	m.answers("change accept --note nothing", exitRefused, "has no open finding")
	if _, err := m.pool.Exec(t.Context(), `update mudanca set aceito = '{"": ["fee"]}', nota = 'n' where numero = 2`); err == nil {
		t.Error("the database lets a deploy be accepted that has changed nothing")
	}

	m.deploy(doubledFee + stateAlone)
	m.tradeAgain("P-2", 2)
	m.pass()
	wantPhrases(t, m.want(exitDone, "change", "show").out, "fee: the code gives other values", "change accept")
	m.want(exitPartial, "verify", "--fail-on-difference")
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.pass()
	m.wantChange(change.Accepted, 0)
	m.want(exitDone, "verify", "--fail-on-difference")
	m.replay("again", "1:3", "--apply")
	m.wantFee("P-1", 500)
}

// TestP16_Check_OfABugBeforeTheSpan: a fix ends what only the bug has found, also before the compared days.
func TestP16_Check_OfABugBeforeTheSpan(t *testing.T) {
	m := newTeam(t, "")
	m.trade(40, 1)
	m.trade(3, 1)
	m.pass()
	m.deploy(feeBug + feeResult)
	oldDay := m.check(40)
	m.pass(status.Change)
	if v := m.verdict(oldDay); !v.Open() || v.Under != "change-2" {
		t.Fatalf("the check must stand under the deploy: %+v", v)
	}
	m.deploy(feeRule + feeResult)
	m.pass()
}

// TestP16_Check_GetsWhatADeployFinds: an event arrives after its day was checked, and the consumer skips it. A harmless
// deploy then meets it. The deploy counts it as an earlier fault, and the check of that day reports it.
func TestP16_Check_GetsWhatADeployFinds(t *testing.T) {
	m := newTeam(t, "")
	m.trade(4, 2)
	m.trade(3, 2)
	m.check(3)
	m.pass()
	m.sell(3, 1)
	m.deploy(feeRule + feeResult + ` | .`)
	found := m.pass(status.Check)
	if left := m.verdict(found[0].Subject).Left; left.Missing != 1 || left.Absent != 1 {
		t.Errorf("want the late event's message and row: %+v", left)
	}
	if got := m.wantChange(change.Harmless, 0).Omitted.Earlier; got != 2 {
		t.Errorf("the deploy names %d faults that it did not cause, want 2", got)
	}
}

// TestP16_Check_OutlastsARollbackInDoubt: the fix has an open finding, and a check with it finds the bug's message on a
// day before the compared ones. A check with the bug's own code agrees with that message, which repairs nothing.
func TestP16_Check_OutlastsARollbackInDoubt(t *testing.T) {
	m := newTeam(t, "compare_days = 5")
	m.deploy(feeBug + feeResult)
	m.trade(9, 1)
	m.trade(3, 1)
	m.pass()
	m.deploy(feeRule + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "replay", "approve", "change-2", "--accept", "change")
	m.want(exitDone, "replay", "run", "apply-change-2")
	m.exec(`update fees set fee = 1 where id = 'P-2'`)
	oldDay := m.check(9)
	m.pass(status.Change)

	m.deploy(feeBug + feeResult)
	m.check(9)
	m.run("run", "--once")
	if v := m.verdict(oldDay); !v.Open() || v.Left.OtherValue != 1 {
		t.Errorf("doubted code has closed the verdict about a wrong message: %+v", v)
	}
}

// TestP16_Check_AfterARepairThatIsReverted: the day's newest check has seen only the repaired row.
func TestP16_Check_AfterARepairThatIsReverted(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.exec(`update fees set fee = 99`)
	day := m.check(3)
	m.pass(status.Check)
	m.want(exitDone, "replay", "queue", "--id", "repair", "--positions", "1:2", "--handler", "fees", "--apply")
	m.pass()
	m.want(exitDone, "replay", "delete", day)
	m.check(3)
	m.pass()
	m.want(exitDone, "replay", "revert", "repair", "--confirm", "repair")
	if found := m.pass(status.Check); m.verdict(found[0].Subject).Left.Wrong != 2 {
		t.Errorf("want both rows wrong again: %+v", found)
	}
}

// TestP22_Accept_FaultOfAnErasedKey: nobody can tell any more in which member the erased message was wrong, and no
// acceptance can keep that value.
func TestP22_Accept_FaultOfAnErasedKey(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(feeText + feeResult)
	m.trade(3, 2)
	m.deploy(feeRule + feeResult)
	m.check(3)
	m.pass(status.Check)
	m.want(exitDone, "purge", "--key", "P-1", "--apply")
	m.deploy(doubledFee + feeResult)
	m.pass(status.Change, status.Check)
	m.want(exitDone, "change", "accept", "--member", "fee", "--member", toldFee, "--note", "doubled")
}

// TestP22_Accept_LeavesAMemberWithVoidDigests: after an erasure no digest of the first version clears the fee, and none
// shows that a deploy has changed it.
func TestP22_Accept_LeavesAMemberWithVoidDigests(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 3)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "purge", "--key", "P-3", "--apply")
	m.pass(status.Change)
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
	m.deploy(`(.payload.cents / 10) as $fee | "our fee" as $text` + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "reworded")
	m.wantVerified(1)
}

// TestP21_Change_OutlastsTheSpan: the days of an open finding have become older than the compared ones.
func TestP21_Change_OutlastsTheSpan(t *testing.T) {
	m := newTeam(t, "compare_days = 9")
	m.trade(8, 1)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.trade(7, 2)
	m.pass(status.Change)
	m.deploy(feeRule + feeResult)
	m.pass(status.Change)
	m.configure("compare_days = 9", "compare_days = 2")
	m.pass(status.Change)
	for _, comment := range []string{" # a comment", " # another"} {
		m.deploy(feeRule + feeResult + comment)
		m.pass(status.Change)
		m.wantChange(change.Open, 4)
	}
	m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change")
	m.pass()
	m.wantVerified(0)
}

// TestP21_Change_DoubtOutlastsAnErasure: the bug is still in the code when the only key that showed it is gone.
func TestP21_Change_DoubtOutlastsAnErasure(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(`if .key == "P-1" then ` + feeBug + feeResult + ` else ` + feeRule + feeResult + ` end`)
	m.pass(status.Change)
	m.want(exitDone, "purge", "--key", "P-1", "--apply")
	for range 2 {
		m.pass(status.Change)
		if c := m.change(); !c.Doubted {
			t.Fatalf("the code is not in doubt: %+v", c)
		}
	}
	m.deploy(feeRule + feeResult)
	m.run("run", "--once")
	m.run("change", "acknowledge", "--trust", "--note", "the earlier code")
	m.pass()
}
