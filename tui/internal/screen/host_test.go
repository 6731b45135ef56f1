package screen

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/theme"
)

// TestHostLine_VersionGivesWay however long it is.
func TestHostLine_VersionGivesWay(t *testing.T) {
	e := &Env{Theme: theme.Fixed(theme.Dark)}
	const line = "vm run  4 partitions in hand"
	h := record.Host{PID: 2207, Version: strings.Repeat("f", 40)}
	for _, w := range []int{28, 30, 48, 100} {
		got := ansi.Strip(e.HostLine(line, h, w))
		if !strings.HasPrefix(got, line) || text.Width(got) > w {
			t.Errorf("in %d columns: %q", w, got)
		}
	}
}
