package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/replay"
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
	if v := m.verdict(skipped); v.State != replay.VerdictReplaced {
		t.Errorf("trusted code has not replaced the verdict: %+v", v)
	}
}

// TestP16_Check_OutlastsANewKind: the finding of a deploy with a new kind of effect holds every missing effect of a day
// that the earlier code has not seen. Those of other kinds go back to their check, however that finding ends.
func TestP16_Check_OutlastsANewKind(t *testing.T) {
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
