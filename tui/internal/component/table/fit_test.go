package table

import (
	"slices"
	"strings"
	"testing"
)

func TestFit_CutsOnlyWithoutRoom(t *testing.T) {
	t.Parallel()
	tab := Table{Columns: []Column{{Title: "ID", Width: 10}, {Title: "WHY", Width: 10}, {Width: 4, Right: true}}}
	for _, c := range []struct {
		name        string
		cells, want []int
	}{
		{"all fit", []int{4, 9, 4}, []int{10, 10, 4}},
		{"one has room", []int{4, 15, 4}, []int{5, 15, 4}},
		{"they stay in place", []int{4, 9, 4}, []int{5, 15, 4}},
		{"it takes its room back", []int{10, 15, 4}, []int{10, 10, 4}},
		{"a number goes before a text", []int{10, 15, 6}, []int{10, 8, 6}},
	} {
		var row Row
		for _, n := range c.cells {
			row.Cells = append(row.Cells, Cell{Text: strings.Repeat("x", n)})
		}
		if got := tab.fit([]Row{row}, 28); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestFit_NeverExceedsTheRoom(t *testing.T) {
	t.Parallel()
	tab := Table{Columns: []Column{{Title: "ID", Width: 16}, {Width: 14, Right: true}, {Title: "WHAT", Width: 30}}}
	row := Row{Cells: []Cell{{Text: "P-1"}, {Text: "3,568"}, {Text: strings.Repeat("x", 28)}}}
	if got, want := tab.fit([]Row{row}, 40), []int{3, 5, 28}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
