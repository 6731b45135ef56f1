package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
)

// newDeletingTeam has two orders, to which the team's own consumer has given a fee. An event of 0 cents deletes a row,
// and one of 1 cent changes nothing.
func newDeletingTeam(t *testing.T, fee int) *team {
	t.Helper()
	m := newTeam(t, "")
	m.deploy(`.payload.cents as $cents | if $cents == 0 then {delete: true} elif $cents == 1 then {skip: "a note"}
		else {state: {fee: ($cents / 10), text: "fee"}} end`)
	m.sell(3, 2)
	m.exec(`insert into fees values ('P-1', 1, $1, 'fee'), ('P-2', 1, $1, 'fee')`, fee)
	return m
}

// consumeDeletion has the consumer delete the row of P-2 for an archived event, which leaves no tombstone.
func (m *team) consumeDeletion() {
	m.exec(`
		insert into evento_arquivado values
			(3, 'ev-3', 'paid', 'P-2', 2, '{"cents": 0}', now()), (4, 'ev-4', 'paid', 'P-2', 3, '{"cents": 1}', now());
		delete from fees where id = 'P-2'`)
}

func (m *team) wantRows(want int) {
	m.t.Helper()
	if rows := m.int(`select count(*) from fees`); rows != want {
		m.t.Errorf("the table has %d rows, want %d", rows, want)
	}
}

func TestP23_DeletedRowStaysDeleted(t *testing.T) {
	t.Parallel()
	t.Run("no comparison misses it, and no apply writes it", func(t *testing.T) {
		m := newDeletingTeam(t, 500)
		m.consumeDeletion()
		m.check(3)
		m.pass()
		m.want(exitDone, "verify", "--fail-on-difference", "--positions", "1:2")
		m.replay("fix", "1:2", "--apply")
		m.wantRows(1)
	})
	t.Run("after the simulation it is no edit", func(t *testing.T) {
		m := newDeletingTeam(t, 50)
		m.replay("sim", "1:2")
		m.consumeDeletion()
		m.never("replay approve sim --dry-run", "has edited")
		m.applyFix(exitDone)
		m.wantFee("P-1", 500)
		m.wantRows(1)
	})
	t.Run("after a check it ends the finding", func(t *testing.T) {
		m := newDeletingTeam(t, 500)
		m.exec(`update fees set fee = 1 where id = 'P-2'`)
		checked := m.check(3)
		m.pass(status.Check)
		m.consumeDeletion()
		m.want(exitDone, "replay", "approve", checked)
		m.pass()
		m.wantRows(1)
	})
	t.Run("a later state is no deletion", func(t *testing.T) {
		m := newDeletingTeam(t, 500)
		m.consumeDeletion()
		m.exec(`update evento_arquivado set payload = '{"cents": 70}' where posicao = 3`)
		m.replay("fix", "1:2", "--apply")
		m.wantRows(2)
	})
	t.Run("the consumer has yet to create it again", func(t *testing.T) {
		m := newDeletingTeam(t, 500)
		m.consumeDeletion()
		m.exec(`insert into evento_arquivado values (5, 'ev-5', 'paid', 'P-2', 4, '{"cents": 70}', now())`)
		m.replay("fix", "1:2", "--apply")
		m.wantRows(1)
	})
	t.Run("a revert that brings it back says so", func(t *testing.T) {
		m := newDeletingTeam(t, 500)
		m.exec(`insert into evento_arquivado values (3, 'ev-3', 'paid', 'P-2', 2, '{"cents": 0}', now())`)
		m.replay("fix", "1:3", "--apply")
		m.answers("replay revert fix", exitDone, "your consumer may have skipped meanwhile (P-2")
	})
	t.Run("a replay into an empty table does not create it", func(t *testing.T) {
		m := newDeletingTeam(t, 500)
		m.consumeDeletion()
		m.exec(`delete from fees`)
		m.replay("first", "1:2", "--apply")
		m.wantRows(1)
		m.replay("second", "3:4", "--apply")
		m.wantRows(1)
	})
}

// TestP23_FoldKeepsARowDeleted: the consumer has deleted the row, and has yet to send the effect of that event.
func TestP23_FoldKeepsARowDeleted(t *testing.T) {
	m := newFoldTeam(t)
	m.deploy(`.payload.cents as $cents | ` + feeRule + feeFold + ` | if $cents == 0 then {delete: true, effects} end`)
	m.sell(3, 2)
	m.consumeDeletion()
	m.replay("fix", "2:2", "--apply")
	m.wantRows(0)
	m.wantSentFor("ev-2")
}
