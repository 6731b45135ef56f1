package write_test

import (
	"testing"

	"reprise.dev/reprise/batch/replay"
)

func newFold(t *testing.T) *site {
	s := newSite(t, `n int`)
	s.table.Fold, s.table.Snapshot = true, &replay.Snapshot{Table: "abertura"}
	s.exec(`create table abertura (like conta including all)`)
	return s
}

func TestP7_History_LiveAndReplayAgree(t *testing.T) {
	t.Parallel()
	s := newFold(t)
	for _, s.table.Versions = range []string{"", replay.Sparse} {
		s.reset()
		s.exec(`delete from abertura; insert into conta values ('A', 6, 600)`)
		first := s.event("A", 7, add(100))
		s.event("B", 1, add(1))
		s.wantFailed(s.apply(first), "A", "version 6, which the archive lacks")
		s.wantRows("(A,6,600) (B,1,1)")
		for range 2 { // a chunk is repeated after a crash
			s.wantFailed(s.live(first))
			s.wantRows("(A,7,700) (B,1,1)")
		}
		s.wantFailed(s.apply(first), "A", "state.snapshot")
		s.wantRows("(A,7,700) (B,1,1)")

		s.exec(`insert into abertura values ('A', 6, 600); update conta set n = 0`)
		s.wantFailed(s.apply(first))
		s.wantRows("(A,7,700) (B,1,1)")
	}
}

func TestP7_History_Holes(t *testing.T) {
	t.Parallel()
	s := newFold(t)
	for name, c := range map[string]struct {
		numbering, row, snapshot string
		versions                 []int
		want                     string // "": the key fails, and its row stays
	}{
		"another consumer went on": {row: "(A,8,80)", versions: []int{7, 8}},
		"ahead, without a start":   {row: "(A,9,90)", versions: []int{7, 8}},
		"ahead":                    {row: "(A,9,90)", versions: []int{1, 2}, want: "(A,9,90)"},
		"in the middle":            {row: "(A,5,5)", versions: []int{1, 2, 5}},
		"without consequence":      {row: "(A,3,2)", versions: []int{2, 3, 4}, want: "(A,4,3)"},
		"after a snapshot":         {snapshot: "(A,9,500)", versions: []int{15}},
		"no row":                   {versions: []int{7, 8}, want: "(A,8,2)"},
		"no row, consecutive":      {numbering: replay.Consecutive, versions: []int{7, 8}},
		"placeholder":              {row: "(A,0,9)", versions: []int{1}, want: "(A,1,1)"},
		"evidently sparse":         {row: "(A,30,9)", versions: []int{10, 20, 30}, want: "(A,30,3)"},
		"said to be sparse":        {numbering: replay.Sparse, snapshot: "(A,9,5)", versions: []int{15}, want: "(A,15,6)"},
	} {
		t.Run(name, func(t *testing.T) {
			s.T, s.table.Versions = t, c.numbering
			s.reset()
			s.exec(`delete from abertura`)
			for table, row := range map[string]string{"conta": c.row, "abertura": c.snapshot} {
				if row != "" {
					s.exec(`insert into `+table+` select ($1::text::conta).*`, row)
				}
			}
			for _, version := range c.versions {
				s.event("A", version, add(1))
			}
			var failed []string
			if c.want == "" {
				c.want, failed = c.row, []string{"A", "the archive lacks events"}
			}
			s.wantFailed(s.apply(1), failed...)
			s.wantFailed(s.live(1), failed...)
			s.wantRows(c.want)
		})
	}
}

func TestP7_History_Live(t *testing.T) {
	t.Parallel()
	s := newFold(t)
	s.table.Versions = replay.Consecutive
	for _, version := range []int{1, 4, 2, 3} {
		s.wantFailed(s.live(s.event("A", version, add(1))))
	}
	s.exec(`insert into conta values ('B', 7, 700)`)
	s.event("B", 7, add(100))
	next := s.event("B", 8, add(1))
	s.wantFailed(s.live(next))
	s.wantFailed(s.live(next))
	s.wantRows("(A,4,4) (B,8,701)")
}

// A row of version 0 may include its key's earlier events. Without any, it is an opening balance.
func TestFold_RowOfVersionZero(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	s.table.Fold = true
	s.exec(`insert into conta values ('A', 0, 30), ('B', 0, 100)`)
	s.event("A", 1, add(10))
	s.event("A", 2, add(20))
	first := s.event("A", 3, add(5))
	s.event("B", 1, add(1))
	s.wantFailed(s.live(first))
	s.wantRows("(A,3,35) (B,1,101)")
}

func TestFold_UnreadableRowStopsNoOther(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n numeric`)
	s.table.Fold = true
	s.exec(`insert into conta values ('A', 1, 'NaN')`)
	s.event("A", 1, add(10))
	first := s.event("A", 2, add(5))
	s.event("B", 1, add(1))
	s.wantFailed(s.live(first))
	s.wantRows("(A,2,15) (B,1,1)")
}
