package cmd

import "testing"

// TestP26_Inherits_RowsStayWhereTheyAre: an apply, the live consumer and a revert find a row in a table that inherits.
func TestP26_Inherits_RowsStayWhereTheyAre(t *testing.T) {
	m := newTeam(t, "")
	const rowsSQL = `select string_agg(concat_ws(' ', tableoid::regclass, id, fee), ', ' order by id) from fees`
	m.exec(`create table old_fees (primary key (id)) inherits (fees);
		insert into old_fees values ('P-1', 0, 1, ''), ('P-4', 0, 1, ''); insert into fees values ('P-2', 0, 1, '')`)
	before := m.text(rowsSQL)
	m.replay("fix", m.sell(2, 3), "--apply")
	m.wantText(rowsSQL, "old_fees P-1 500, fees P-2 500, fees P-3 500, old_fees P-4 1")
	m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
	m.wantText(rowsSQL, before)
	m.sell(1, 1)
	m.follow("3", 4)
	m.wantText(rowsSQL, "old_fees P-1 1, fees P-2 1, old_fees P-4 500")
}
