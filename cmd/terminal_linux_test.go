package cmd

import (
	"io"
	"strings"
	"testing"

	"github.com/creack/pty"

	"reprise.dev/reprise/schema/pgtest"
)

// TestStart_AsksTerminalNothing: a query would wait for a silent terminal, and take typed keys for its answer. The test
// runs the real program, whose imports decide the order of initialisation, and inherits no variable: CI hides queries.
func TestStart_AsksTerminalNothing(t *testing.T) {
	t.Parallel()
	path, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	for name, env := range map[string][]string{
		"unset": nil, "empty": {"TERM="}, "dumb": {"TERM=dumb"}, "xterm": {"TERM=xterm-256color"},
		"only colours": {"COLORTERM=truecolor"},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := pgtest.Command(t, path, "--help")
			cmd.Env = append([]string{"HOME=" + t.TempDir()}, env...)
			terminal, err := pty.Start(cmd)
			read, _ := io.ReadAll(opened(t, terminal, err)) // ends with an error when the program does
			shown := string(read)
			if err := cmd.Wait(); err != nil || !strings.Contains(shown, "replay") || strings.Contains(shown, "\x1b") {
				t.Errorf("want the help and no control sequence, got %.100q (%v)", shown, err)
			}
		})
	}
}
