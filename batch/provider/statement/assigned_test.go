package statement

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestAssignments(t *testing.T) {
	for text, want := range map[string]string{
		"update t set a = 1, b = coalesce(b, @b) where id = @id":             "a b",
		"update t set a = b is distinct from c, d = array[1, 2] from u":      "a d",
		`update t set "A" = (select max(x) from u where y = 1) returning id`: "A",
		"update t set (a, b) = (1, 2)":                                       "",
		"update t set a[1] = 2":                                              "",
		"with x as (update t set a = 1) select 1":                            "",
	} {
		parsed, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(slices.Sorted(maps.Keys(parsed.assignments())), " "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
