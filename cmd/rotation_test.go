package cmd

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/schema/failpoint"
)

// consumeFrom plays a consumer of the team's own for the events from a position on. It keeps no checkpoint.
func (m *team) consumeFrom(position int, sends bool) {
	m.exec(`insert into fees select pedido_id, versao, 500, 'fee' from evento_arquivado where posicao >= $1`, position)
	m.exec(`select efeito_conclui(chave, dono) from (select id from evento_arquivado where posicao >= $1 and $2) event,
		efeito_reserva(id, 'notificar-vendedor', '{"fee": 500, "text": "fee"}')`, position, sends)
}

// quietNight checks yesterday, with a new budget for the rotation.
func (m *team) quietNight(want ...status.Kind) []status.Finding {
	m.t.Helper()
	m.exec(`update rodizio set gasto = 0`)
	m.check(1)
	return m.pass(want...)
}

// answer runs the last command that a finding offers for an answer.
func (m *team) answer(finding status.Finding, answer remedy.Answer) {
	m.t.Helper()
	for _, way := range slices.Backward(finding.Ways) {
		if way.Answer == answer && way.Command != "" {
			m.want(exitDone, strings.Fields(way.Command)[1:]...)
			return
		}
	}
	m.t.Fatalf("no command for %q: %+v", answer, finding)
}

func (m *team) wantCoverage(never, differing int64) {
	m.t.Helper()
	rows := decode[status.Status](m.t, m.want(exitDone, "status", "--json").out).Rows
	if len(rows) != 1 || rows[0].Never != never || rows[0].Differing != differing {
		m.t.Fatalf("want %d rows never compared and %d that differ: %+v", never, differing, rows)
	}
}

// The events are older than the ledger, so a repair that sent their effects would repeat them.
func TestP28_Rotation_FindsRowsWithoutEvents(t *testing.T) {
	m := newTeam(t, "")
	m.sell(90, 2)
	m.sell(35, 2)
	m.consumeFrom(1, false)
	m.exec(`update fees set fee = 7 where id = 'P-4'; insert into fees values ('no event', 0, 1, '')`)
	m.pass()
	// The row has differed since before its first turn, which ends the first lap.
	m.answer(m.quietNight(status.Check)[0], remedy.Later)
	m.quietNight()
	m.wantCoverage(1, 1)

	const spoil = `update fees set fee = 99 where id = 'P-1'; delete from fees where id = 'P-3'`
	m.exec(spoil)
	m.quietNight(status.Check)
	found := m.quietNight(status.Check)[0]
	if left := m.verdict(found.Subject).Left; left.Wrong != 1 || left.Absent != 1 || left.Count() != 2 {
		t.Fatalf("%+v", left)
	}
	m.answer(found, remedy.Repair)
	m.pass()
	if right := m.int(`select count(*) from fees where fee = 500`); right != 3 || len(m.provider.Keys()) > 0 {
		t.Fatalf("%d rows are right, and %v were sent", right, m.provider.Keys())
	}

	m.exec(spoil)
	m.answer(m.quietNight(status.Check)[0], remedy.Right)
	m.quietNight()
	m.wantCoverage(1, 1)
	m.want(exitDone, "override", "lift", "override-1", "--note", "a mistake")
	m.answer(m.quietNight(status.Check)[0], remedy.Later)
	m.quietNight()
	m.wantCoverage(1, 3)

	m.exec(`update fees set fee = 8 where id = 'P-4'`)
	m.quietNight(status.Check)
	m.want(exitDone, "override", "add", "P-4", "--note", "meant")
	m.pass()
}

func TestP28_Rotation_ReportsOldDifferencesWhenItsLapEnds(t *testing.T) {
	m := newTeam(t, "rotate_events = 3")
	m.trade(90, 6)
	m.ship("P-2")
	m.exec(`update fees set fee = 7 where id in ('P-1', 'P-2', 'P-6');
		update evento_arquivado set payload = '{"cents": "none"}' where pedido_id = 'P-4'`)
	for range 2 {
		m.quietNight()
	}
	found := m.quietNight(status.Check)[0]
	if left := m.verdict(found.Subject).Left; left.Wrong != 3 || left.Failures != 1 || left.Count() != 4 {
		t.Fatalf("%+v", left)
	}
	m.answer(found, remedy.Later)
	for range 4 {
		m.quietNight()
	}
}

func TestP28_Rotation_KeepsItsBudget(t *testing.T) {
	m := newTeam(t, "rotate_events = 2")
	m.trade(9, 5)
	m.check(9)
	m.pass()
	m.wantCoverage(3, 0)
	m.exec(`update fees set fee = 99 where id = 'P-5'`)
	m.check(1)
	m.pass()
	wantPhrases(t, m.want(exitDone, "status").out, "not compared yet: 3 of 5")
	m.exec(`update rodizio set vez_em = vez_em - interval '1 day'`)
	m.pass()
	m.wantCoverage(1, 0)
	m.quietNight(status.Check)
	// The check of its day takes the row over.
	m.check(9)
	wantPhrases(t, m.pass(status.Check)[0].Subject, m.date(9))
}

func TestP28_Rotation_RowAheadOfTheArchive(t *testing.T) {
	t.Parallel()
	t.Run("plain", func(t *testing.T) { spoilRowAndVersion(newTeam(t, "")) })
	t.Run("fold", func(t *testing.T) { spoilRowAndVersion(newFoldTeam(t)) })
}

func spoilRowAndVersion(m *team) {
	m.trade(9, 2)
	m.pass()
	m.exec(`update fees set fee = 99, version = 2 where id = 'P-1'`)
	m.quietNight()
	m.wantCoverage(1, 0)
	m.exec(`update rodizio_linha set desde = desde - interval '2 days'`)
	m.quietNight(status.Check)
	m.exec(`update fees set version = 1`)
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantFee("P-1", 500)
}

func TestP28_Rotation_RowGetsItsVersionBackWhileItLags(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(9, 2)
	m.pass()
	m.exec(`update fees set fee = 99, version = 77 where id = 'P-1'`)
	m.quietNight()
	m.exec(`update rodizio_linha set desde = desde - interval '2 days'`)
	m.quietNight(status.Check)
	m.archiveNext("P-1", 0)
	m.exec(`update evento_arquivado set ocorrido_em = now() where posicao = 3; update fees set version = 1`)
	m.pass(status.Check)
	m.exec(`update fees set fee = fee + 10, version = 2 where id = 'P-1'`)
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantFee("P-1", 510)
}

// The first row is older than the days that a deploy is compared with, so only the rotation could report it.
func TestP28_Rotation_WaitsForTrust(t *testing.T) {
	m := newTeam(t, "")
	m.trade(35, 1)
	m.trade(5, 1)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.answer(m.pass(status.Change)[0], remedy.Later)
	m.quietNight()
	wantPhrases(t, m.want(exitDone, "status").out, "no row gets its turn")
	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "it is a fix")
	if found := m.pass(status.Check)[0]; found.Count != 1 {
		t.Errorf("want only the row that was not acknowledged: %+v", found)
	}
}

// A consumer that goes by versions would skip an event whose state the repair had written, and never send its mail.
func TestP28_Rotation_LeavesLaterEventsToTheConsumer(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(9, 2)
	m.pass()
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
	m.quietNight(status.Check)
	m.exec(`update fees set fee = 99`)
	m.quietNight(status.Check)
	m.deploy(feeRule + feeFold + " # a comment")
	found := m.pass(status.Check)[0]
	m.archiveNext("P-1", 0)
	m.archiveNext("P-2", 0)
	m.exec(`update fees set fee = fee + 10, version = 2 where id = 'P-2'`)
	m.answers("repair --yes "+found.Subject, exitRefused, "must send nothing")
	m.answer(found, remedy.Repair)
	m.pass()
	m.wantFee("P-1", 500)
	m.wantFee("P-2", 510)

	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 4)`) // The event of P-1 is overdue.
	m.quietNight()
	m.quietNight()
}

func TestP28_Rotation_LagExcusesNoWrongRow(t *testing.T) {
	m := newTeam(t, "")
	m.trade(9, 1)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1)`)
	m.pass()
	m.exec(`update fees set fee = 99`)
	m.quietNight(status.Check)
	m.archiveNext("P-1", 1)
	m.quietNight(status.Check)
	m.exec(`update fees set version = 0`)
	m.quietNight(status.Check)
}

func TestP28_Rotation_IsNoScheduleOfTheTeam(t *testing.T) {
	m := newTeam(t, `
[[schedule]]
name = "fees/rows"
id = "own-{day}"
spec = "30 3 29 2 *"
task = "queue"`)
	m.sell(3, 1)
	m.want(exitDone, "schedule", "run", "fees/rows", "--day", m.date(3))
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantSentFor("ev-1")
}

// A turn stores its progress together with its check, so a kill between the two loses no row.
func TestP28_Rotation_SurvivesAKill(t *testing.T) {
	m := newTeam(t, "rotate_events = 2")
	m.trade(9, 4)
	m.check(9)
	m.pass()
	m.exec(`update fees set fee = 99 where id = 'P-4'; update rodizio set gasto = 0`)
	m.check(1)
	m.env = []string{"REPRISE_FAILPOINT=" + failpoint.MidTurn + ":1"}
	if r := m.run("run", "--once"); r.code != -1 {
		t.Fatalf("not killed: %+v", r)
	}
	m.env = nil
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantFee("P-4", 500)
}
