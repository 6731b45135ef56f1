package shellword

import (
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

func TestQuote_AShellGetsTheName(t *testing.T) {
	for _, name := range []string{"coupon", "O'Brien", "a  b", "$(id) `id` !", "line\nbreak", "\u200cjoiner\\", "tab\t'", "", "-x", "é"} {
		got, err := pgtest.Command(t, "bash", "-c", "printf %s "+Quote(name)).Output()
		if err != nil || string(got) != name {
			t.Errorf("%s reaches a command as %q, %v; want %q", Quote(name), got, err, name)
		}
	}
}
