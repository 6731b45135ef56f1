package cmd

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// TestApproval_AsksOnlyAPerson runs the command from a real shell, on a terminal.
func TestApproval_AsksOnlyAPerson(t *testing.T) {
	const endOfInput = "\x04"
	m := newTeam(t, "")
	m.env = append(m.env, "TERM=dumb")
	for _, c := range []struct {
		id, input string
		shell     []string
		asks      bool
	}{
		{id: "script", shell: []string{"-c", `"$@"; echo done`}},
		{id: "typed", shell: []string{"--norc", "-i", "-c", `"$@"; echo done`}, asks: true},
		{id: "fed", shell: []string{"-c", `exec "$@"`}, input: endOfInput},
	} {
		positions := m.sell(3, 1)
		m.exec(writeAllFeesSQL)
		m.replay("sim-"+c.id, positions)
		program := m.command("replay", "approve", "sim-"+c.id, "--id", c.id)
		shell := pgtest.Command(t, "bash", append(append(c.shell, "bash"), program.Args...)...)
		shell.Env = program.Env
		terminal, err := pty.Start(shell)
		m.must(err)
		timer := endBy(shell, 3*time.Minute)
		_, err = terminal.WriteString(c.input)
		m.must(err)
		screen := bufio.NewReader(terminal)
		shown, _ := screen.ReadString('?')
		if strings.HasSuffix(shown, "?") && c.input == "" {
			_, _ = terminal.WriteString("n\n")
		}
		_, _ = io.Copy(io.Discard, screen)
		_ = shell.Wait()
		timer.Stop()
		m.must(terminal.Close())
		isQueued := m.int(`select count(*) from reprocessamento where id = $1`, c.id) == 1
		if !strings.Contains(shown, "may have left already") || isQueued == c.asks {
			t.Errorf("%s: the apply is queued: %t, after\n%s", c.id, isQueued, shown)
		}
	}
}

func TestP28_Accept_NeedsItsNameTyped(t *testing.T) {
	m := newTeam(t, "")
	m.env = append(m.env, "TERM=dumb")
	m.trade(3, 1)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	for _, c := range []struct {
		shellFlag, decision, input string
		accepted                   int
	}{
		{"-i", "accept", "y\n", 0},
		{"-i", "acknowledge --trust", "\n", 0},
		{"-i", "accept --member text", "change-2\n", 1},
		{"-e", "accept", "", 2}, // A script is not asked.
	} {
		program := m.command(strings.Fields("change " + c.decision + " --note meant")...)
		args := append([]string{"--norc", c.shellFlag, "-c", `"$@"; echo done`, "bash"}, program.Args...)
		shell := pgtest.Command(t, "bash", args...)
		shell.Env = program.Env
		terminal, err := pty.Start(shell)
		m.must(err)
		timer := endBy(shell, 3*time.Minute)
		_, err = terminal.WriteString(c.input)
		m.must(err)
		shown, _ := io.ReadAll(terminal) // A terminal ends with an error.
		m.must(shell.Wait())
		timer.Stop()
		m.must(terminal.Close())
		if got := m.change(); len(got.AcceptedMembers) != c.accepted || got.Trusted {
			t.Fatalf("%+v: %+v after\n%s", c, got, shown)
		}
	}
}
