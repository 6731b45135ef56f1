package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// These tests are about the consumer of a fold, which adds each event to the row as it finds it.

const silentFold = feeFold + ` | del(.effects)`

// newSilentFoldTeam has P-1 and P-2 with a fee of 500. Its handler has no effects, so only rows can differ.
func newSilentFoldTeam(t *testing.T) *team {
	t.Helper()
	m := newFoldTeam(t)
	m.deploy(feeRule + silentFold)
	m.trade(3, 2)
	m.pass()
	return m
}

// archiveNext archives an event of a key that is worth a fee of 10.
func (m *team) archiveNext(key string, daysAgo int) {
	m.t.Helper()
	m.archiveNextWith(key, daysAgo, `{"cents": 100}`)
}

func (m *team) archiveNextWith(key string, daysAgo int, payload string) {
	m.t.Helper()
	m.events++
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select $1::int, 'ev-' || $1::int, 'paid', $2::text, max(versao) + 1, $4::jsonb, $3
		from evento_arquivado where pedido_id = $2`, m.events, key, m.today.AddDate(0, 0, -daysAgo), payload)
}

// buildOnRow archives an event of today, and adds its fee to the key's row as a consumer would.
func (m *team) buildOnRow(key string) {
	m.t.Helper()
	m.archiveNext(key, 0)
	m.exec(`update fees set fee = fee + 10, version = (select max(versao) from evento_arquivado where pedido_id = $1)
		where id = $1`, key)
}

func TestP16_Check_CarriedRowStaysWrong(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(m *team, day string){
		"an approval": func(m *team, day string) { m.want(exitDone, "replay", "approve", day) },
		"an apply":    func(m *team, _ string) { m.replay("mend", "3:3", "--apply") },
		"an edit, and an approval": func(m *team, day string) {
			m.exec(`update fees set fee = 510 where id = 'P-1'`)
			m.want(exitDone, "replay", "approve", day)
		},
		"an edit, and a day's wait": func(m *team, _ string) {
			m.exec(`update fees set fee = 510 where id = 'P-1'`)
			m.exec(`update verificacao set julgada_em = julgada_em - interval '25 hours'`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newSilentFoldTeam(t)
			m.exec(`update fees set fee = 99`)
			day := m.check(3)
			m.pass(status.Check)
			m.exec(`update fees set fee = 500 where id = 'P-2'`)
			m.pass(status.Check)
			m.buildOnRow("P-1")
			m.buildOnRow("P-2")
			m.pass(status.Check)
			if v := m.verdict(day); v.State != record.VerdictOpen || v.Left.Wrong != 1 || v.Left.Amount != "401" {
				t.Fatalf("want an open verdict with one row that lacks 401: %+v", v)
			}
			end(m, day)
			m.pass()
			m.wantFee("P-1", 510)
		})
	}
}

func TestP16_Check_CarriedRowIsNotAccepted(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
	m.check(3)
	m.pass(status.Check)
	m.buildOnRow("P-1")
	m.deploy(doubledFee + silentFold)
	m.pass(status.Change, status.Check)
	m.answers("change accept --note doubled", exitRefused, "fee had a wrong value before the deploy")
}

func TestP16_Check_CarriedRowReturnsWithARevert(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
	day := m.check(3)
	m.pass(status.Check)
	m.buildOnRow("P-1")
	m.want(exitDone, "replay", "approve", day, "--id", "fix")
	m.pass()
	m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
	m.wantFee("P-1", 109)
	m.pass(status.Check)
}

// TestP16_Check_CarriedAheadOfTheArchive: a check that cannot compare a row does not replace the verdict that has it.
func TestP16_Check_CarriedAheadOfTheArchive(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`update fees set fee = 99`)
	m.check(3)
	m.pass(status.Check)
	m.exec(`update fees set fee = 109, version = 2 where id = 'P-1'`)
	m.check(3)
	wantPhrases(t, message.Join(m.pass(status.Check)[0].Details).String(), "also found by nightly-"+m.date(3)+".2")
	m.exec(`update fees set fee = 500 where id = 'P-2'`)
	m.pass(status.Check)

	m.archiveNext("P-1", 0)
	m.exec(`update fees set fee = 510 where id = 'P-1'`)
	m.exec(`update verificacao set julgada_em = julgada_em - interval '25 hours'`)
	m.pass()
}

// TestP16_Check_CarriedRowWasMended: a row that was mended before its next event does not count in place of another.
func TestP16_Check_CarriedRowWasMended(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`update fees set fee = 99`)
	m.check(3)
	m.pass(status.Check)
	m.exec(`update fees set fee = 500 where id = 'P-2'`)
	m.pass(status.Check)
	m.buildOnRow("P-2")
	m.exec(`update fees set fee = 500 where id = 'P-1'`)
	m.pass()
}

// TestP16_Check_CarriedRowOfAnEarlierRelease: an open verdict without a list of its rows keeps them too.
func TestP16_Check_CarriedRowOfAnEarlierRelease(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
	m.check(3)
	m.pass(status.Check)
	m.exec(`update verificacao set linhas_contadas = null`)
	m.buildOnRow("P-1")
	m.pass(status.Check)
}

func TestP16_Check_CarriedGapIsNotAccepted(t *testing.T) {
	t.Parallel()
	for name, consume := range map[string]func(*team){
		"the event is skipped":      func(m *team) { m.buildOnRow("P-1") },
		"the event gets wrong fees": func(m *team) { m.exec(`update fees set fee = 109, version = 2 where id = 'P-1'`) },
		"the row is ahead of the archive": func(m *team) {
			m.exec(`update fees set fee = 510, version = 3 where id = 'P-1'`)
			m.pass(status.Check)
			m.archiveNext("P-1", 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newSilentFoldTeam(t)
			m.archiveNext("P-1", 3)
			day := m.check(3)
			m.pass(status.Check)
			consume(m)
			m.deploy(doubledFee + silentFold)
			m.pass(status.Change, status.Check)
			// The new values may be those of the deploy, so the row counts as before until that is decided.
			if left := m.verdict(day).Left; left.Absent != 1 || left.Wrong != 0 {
				t.Errorf("want one row that is behind, and none that is wrong: %+v", left)
			}
			m.answers("change accept --note doubled", exitRefused, day)
			m.want(exitDone, "replay", "acknowledge", day, "--note", "the consumer has caught up")
			m.want(exitDone, "change", "accept", "--note", "doubled")
		})
	}
}

// TestP16_Check_CarriedGap: a row that was behind is wrong at a later version only if its consumer skipped the event.
func TestP16_Check_CarriedGap(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][]status.Kind{"skipped": {status.Check}, "caught up": nil} {
		t.Run(name, func(t *testing.T) {
			m := newSilentFoldTeam(t)
			m.archiveNext("P-1", 3)
			m.check(3)
			m.pass(status.Check)
			if want == nil {
				m.exec(`update fees set fee = 510, version = 2 where id = 'P-1'`)
			}
			m.buildOnRow("P-1")
			m.pass(want...)
		})
	}
}

// TestP21_Change_CarriedRowStaysWrong: later events do not close the finding of a fix either.
func TestP21_Change_CarriedRowStaysWrong(t *testing.T) {
	m := newFoldTeam(t)
	m.deploy(feeBug + silentFold)
	m.trade(3, 1)
	m.pass()
	m.deploy(feeRule + silentFold)
	m.pass(status.Change)
	m.buildOnRow("P-1")
	m.pass(status.Change)
}

// TestP22_Override_KeepsAnEffectThatWasPutOff: a retry tells the number of the row that a person has declared right.
func TestP22_Override_KeepsAnEffectThatWasPutOff(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 1)
	m.pass()
	m.exec(`update fees set fee = 100`)
	m.buildOnRow("P-1")
	m.exec(`select efeito_falha(chave, dono, 'nao-enviado')
		from efeito_reserva('ev-2', 'notificar-vendedor', '{"fee": 110, "text": "fee"}')`)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "goodwill")
	m.pass()
	if told := m.provider.Bodies(effectKey(2)); len(told) != 1 || !strings.Contains(string(told[0]), "110") {
		t.Errorf("the customer was told %q, want 110", told)
	}
	m.want(exitDone, "verify", "--fail-on-difference")
}

// The consumer skips an event after a deploy that has added a type. No repair of the deploy's days would reach that event.
func TestP16_OneAnswer_EventSkippedAfterADeploy(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 1)
	m.exec(`delete from reprocessamento_diff`) // A consumer leaves no diff.
	m.events++
	m.exec(`insert into evento_arquivado select 2, 'ev-2', 'tipped', 'P-2', 1, payload, ocorrido_em from evento_arquivado`)
	m.pass()
	m.configure(`["paid"]`, `["paid", "tipped"]`)
	m.pass(status.Change)
	m.archiveNext("P-1", 2)
	m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change", "--accept", "repeat")
	m.run("run", "--once")
	m.wantChange(change.Repaired, 0)
	m.check(2)
	m.pass(status.Check)
}
