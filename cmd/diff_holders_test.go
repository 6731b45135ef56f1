package cmd

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/store"
)

// newTeamWithHeldRows has a check that finds two rows of a repair, one with two wrong columns, and a missing one.
func newTeamWithHeldRows(t *testing.T) (m *team, check string) {
	t.Helper()
	m = newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.exec(`update fees set fee = 9, text = 'edited' where id = 'P-3'; delete from fees where id = 'P-4'`)
	check = m.check(2)
	m.pass(status.Check)
	return m, check
}

func (m *team) wantHolders(id string, want map[string]record.RowHolder) {
	m.t.Helper()
	reader, err := store.New(m.pool, store.Options{})
	m.must(err)
	got, err := reader.RowHolders(m.t.Context(), id, []string{"P-1", "P-2", "P-3", "P-4", "P-9"})
	m.must(err)
	if diff := cmp.Diff(want, got); diff != "" {
		m.t.Fatalf("the holders of %s (-want +got):\n%s", id, diff)
	}
}

func TestP30_RowHolders_FollowRepairsAndOverrides(t *testing.T) {
	m, check := newTeamWithHeldRows(t)
	want := map[string]record.RowHolder{"P-1": {Repair: "promise"}, "P-2": {Repair: "promise"}}
	m.wantHolders(check, want)

	m.want(exitDone, "override", "add", "P-1", "--note", "promised")
	m.want(exitDone, "override", "add", "P-3", "--member", "fee", "--note", "goodwill")
	m.want(exitDone, "override", "add", "P-4", "--note", "deleted on purpose")
	want["P-1"] = record.RowHolder{Override: "override-1"} // Its recount has ended the repair's hold on the row.
	want["P-3"] = record.RowHolder{Override: "override-2", IsPartial: true}
	want["P-4"] = record.RowHolder{Override: "override-3"}
	m.wantHolders(check, want)

	m.want(exitDone, "override", "lift", "override-3", "--note", "a mistake")
	delete(want, "P-4")
	m.wantHolders(check, want)

	// A later simulation counts with the overrides, so its apply would write what it shows of P-3.
	m.replay("later", "1:4")
	m.wantHolders("later", map[string]record.RowHolder{"P-1": {Override: "override-1"}, "P-2": {Repair: "promise"}})

	// The next event of a key ends its override.
	m.archiveNext("P-1", 2)
	m.replay("next", "1:5")
	reader, err := store.New(m.pool, store.Options{})
	m.must(err)
	got, err := reader.RowHolders(t.Context(), "next", []string{"P-1"})
	if err != nil || got["P-1"].Override != "" {
		t.Errorf("after its next event P-1 is held by %+v: %v", got, err)
	}
}
