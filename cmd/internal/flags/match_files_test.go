package flags

import (
	"os"
	"slices"
	"testing"
)

func TestParseMatch_Files(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a", "b", "c", "a c"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for typed, want := range map[string][]string{
		"a b --zone UTC": {"a", "b"},
		`"a c" b`:        {"a c", "b"},
		"a c":            {"a c"},
		"a missing":      {"a missing"},
	} {
		o, err := ParseMatch(typed)
		if got := append([]string{o.File}, o.MoreFiles...); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q (%v), want %q", typed, got, err, want)
		}
	}
}
