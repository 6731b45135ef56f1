package shellword

import (
	"os/exec"
	"testing"
)

func TestQuote_AShellGetsTheName(t *testing.T) {
	for _, name := range []string{"coupon", "O'Brien", "a  b", "$(id) `id` !", "line\nbreak", "\u200cjoiner\\", "tab\t'", "", "-x", "é"} {
		got, err := exec.CommandContext(t.Context(), "bash", "-c", "printf %s "+Quote(name)).Output()
		if err != nil || string(got) != name {
			t.Errorf("%s reaches a command as %q, %v; want %q", Quote(name), got, err, name)
		}
	}
}
