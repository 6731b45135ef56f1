package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/verify"
)

// These tests are about rows that are wrong while the live consumer has yet to reach later events of their keys.

// lagBehind gives P-1 and P-2 a further event that the consumer has not reached, and spoils the row of P-1.
func (m *team) lagBehind(daysAgo int) {
	m.exec(`delete from reprocessamento_diff where execucao_id like 'live-%'`) // A consumer leaves no diff.
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', $1, now())`, m.events)
	m.archiveNext("P-1", daysAgo)
	m.archiveNext("P-2", daysAgo)
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
}

func (m *team) wantVerified(wrongRows int64) {
	m.t.Helper()
	found := decode[verify.Report](m.t, m.run("verify", "--json").out).Comparison.Differences
	if found.Wrong != wrongRows || found.Count() != wrongRows {
		m.t.Errorf("verify finds %+v, want %d wrong rows", found, wrongRows)
	}
}

func TestP16_OneAnswer_WrongRowThatLags(t *testing.T) {
	for name, c := range map[string]struct {
		isFold  bool
		daysAgo int
	}{
		"an event of the same day":       {false, 3},
		"an event of a later day":        {false, 2},
		"a fold's event of the same day": {true, 3},
		"a fold's event of a later day":  {true, 2},
	} {
		t.Run(name, func(t *testing.T) {
			var m *team
			code := feeRule + silentFold
			if c.isFold {
				m = newSilentFoldTeam(t)
			} else {
				code = feeRule + feeResult
				m = newTeam(t, "")
				m.trade(3, 2)
			}
			m.lagBehind(c.daysAgo)
			day := m.check(3)
			m.pass(status.Check)
			if left := m.verdict(day).Left; left.Wrong != 1 || left.Count() != 1 {
				t.Errorf("the check finds %+v, want one wrong row", left)
			}
			m.wantVerified(1)
			m.deploy(code + " # a comment")
			m.run("run", "--once")
			if compared := m.change(); compared.Omitted.Earlier != 1 || compared.Differences.Count() != 0 {
				t.Errorf("the deploy's comparison finds %+v, want one earlier difference", compared)
			}

			m.exec(`update fees set fee = 500`)
			m.pass()
			m.wantVerified(0)
		})
	}
}

// The row's own event and the lagging one are too far apart to be read together.
func TestP16_OneAnswer_WrongRowThatLagsFar(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.events += 10_000
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, 'viewed', 'V-' || g, 1, '{}', now() from generate_series(3, $1::int) g`, m.events)
	m.lagBehind(0)
	m.wantVerified(1)
}

// Support has credited the waiting event by hand, so the consumer will count it twice.
func TestP16_OneAnswer_RowThatLagsHasItsEvent(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(0)
	m.exec(`update fees set fee = 510, version = case id when 'P-1' then 1 else 2 end`)
	m.check(3)
	m.pass(status.Check)
	m.wantVerified(1)
}

// Only an apply has ever written a version, so the row rightly holds the later event.
func TestP16_OneAnswer_RowThatLagsWithoutVersions(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 2, now())`)
	m.archiveNext("P-1", 0)
	m.exec(`update fees set fee = 510 where id = 'P-1'`)
	m.check(3)
	m.pass()
	m.wantVerified(0)
}

func TestP22_Accept_FaultOfARowThatLags(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(0)
	m.archiveNext("P-1", 0)
	m.check(3)
	m.pass(status.Check)
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + silentFold)
	for version := 1; version <= 3; version++ { // The consumer builds on the fault, one event at a time.
		m.exec(`update fees set fee = $1, version = $2 where id = 'P-1'`, 79+20*version, version)
		m.run("run", "--once")
		m.answers("change accept --note meant", exitRefused, "nightly-")
	}
}

func TestP22_Override_RowThatLags(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(0)
	day := m.check(3)
	m.pass(status.Check)
	m.answers("replay acknowledge "+day+" --keep-rows --note goodwill", exitDone, `P-1 at version 1: {"fee": 99}`)
	m.wantVerified(0)
	m.replay("live", "3:4", "--apply")
	m.wantFee("P-1", 109)
	m.pass()
}
