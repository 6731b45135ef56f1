package past

import (
	"testing"

	"reprise.dev/reprise/batch/record/change"
)

func TestP21_Waiver_Within(t *testing.T) {
	totals := func(count int64, sum string) change.Member {
		return change.Member{Name: "total", Count: count, Recorded: sum, Computed: "0"}
	}
	var manyRows RowList
	for position := range int64(1000) {
		manyRows.add(1000 - position)
	}
	if len(manyRows) != mostListedRows || manyRows[0] != 1 {
		t.Fatalf("the list has %d rows from %d on, want %d from 1 on", len(manyRows), manyRows[0], mostListedRows)
	}
	found := Causes{
		Earlier: change.Tally{Wrong: 2, Members: []change.Member{totals(2, "20")}}, EarlierRows: RowList{900, 901},
	}
	for name, c := range map[string]struct {
		waiver Waiver
		want   int64
	}{
		"two deploys in a row":  {Waiver{2, []change.Member{totals(1, "5"), totals(1, "15")}, RowList{901, 900}}, 2},
		"one other row":         {Waiver{2, []change.Member{totals(2, "20")}, RowList{1, 900}}, 1},
		"another sum":           {Waiver{2, []change.Member{totals(2, "21")}, RowList{900, 901}}, 0},
		"another member":        {Waiver{2, []change.Member{{Name: "text", Count: 2}}, RowList{900, 901}}, 0},
		"too many rows to list": {Waiver{1000, []change.Member{totals(1000, "10000")}, manyRows}, 2},
		"stored without rows":   {Waiver{2, []change.Member{totals(2, "20")}, nil}, 2},
	} {
		standing := c.waiver.Within(found)
		if again := standing.Within(found); standing.Waived != c.want || again.Waived != c.want {
			t.Errorf("%s: %d differences are waived, and then %d, want %d", name, standing.Waived, again.Waived, c.want)
		}
	}
}
