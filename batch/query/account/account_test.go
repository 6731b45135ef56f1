package account_test

import (
	"testing"

	"reprise.dev/reprise/batch/query/account"
)

type rowCounts = map[account.Standing]int64

func TestP29_IsComplete(t *testing.T) {
	t.Parallel()
	done := rowCounts{account.Done: 9}
	for name, c := range map[string]struct {
		account account.Account
		want    bool
	}{
		"all rows are done":          {account.Account{Rows: done}, true},
		"no run has stored anything": {account.Account{}, false},
		"it has no rows":             {account.Account{Rows: rowCounts{account.Done: 0}}, false},
		"an apply has come since":    {account.Account{Rows: done, IsOutdated: true}, false},
		"an undo was refused":        {account.Account{Rows: done, Needs: []string{"refused"}}, false},
		"an open standing is empty":  {account.Account{Rows: rowCounts{account.Done: 9, account.Hidden: 0}}, true},
		"a later version's standing": {account.Account{Rows: rowCounts{account.Done: 9, "unheard-of": 1}}, false},
		"it is taken back":           {account.Account{Rows: rowCounts{account.Unplanned: 9}, IsTakenBack: true}, true},
		"a wrong step outlasts it":   {account.Account{Rows: rowCounts{account.EarlierFile: 1}, IsTakenBack: true}, false},
		"its undo needs a person":    {account.Account{IsTakenBack: true, Needs: []string{"uncertain"}}, false},
		"an apply followed its undo": {account.Account{IsTakenBack: true, IsOutdated: true}, false},
	} {
		if got := c.account.IsComplete(); got != c.want {
			t.Errorf("%s: complete is %v, want %v", name, got, c.want)
		}
	}
}

func TestP29_IsComplete_EachStanding(t *testing.T) {
	t.Parallel()
	const (
		settled = "settled"
		open    = "open"
		named   = "named"
	)
	for standing, sort := range map[account.Standing]string{
		"done": settled, "skipped": settled, "left-alone": settled, "given-up": settled, "undone": settled,
		"redone": settled, "called-right": settled,
		"unplanned": open, "unsent": open, "half-done": open, "refused": open, "uncertain": open, "left-out": open,
		"earlier-file": named, "other-values": named, "returned": named, "hidden": named, "erased": named,
		"partly-undone": named, "late": named,
	} {
		rows := rowCounts{account.Done: 1000}
		rows[standing]++
		if got := (account.Account{Rows: rows}).IsComplete(); got != (sort == settled) {
			t.Errorf("with one row that is %s, complete is %v", standing, got)
		}
		if got := standing.IsNamed(); got != (sort == named) {
			t.Errorf("%s: named is %v", standing, got)
		}
	}
}
