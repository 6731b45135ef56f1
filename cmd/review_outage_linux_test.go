package cmd

import (
	"io"
	"os"
	"strings"
	"testing"

	"charm.land/cvt"
	"github.com/charmbracelet/x/ansi"
	"github.com/creack/pty"
)

// reviewer sits at the dashboard in a real terminal, and counts keystrokes.
type reviewer struct {
	*site
	terminal   *os.File
	ended      chan struct{} // closed when the program has ended
	exitCode   int
	shown      output
	seenUpTo   int
	keystrokes int
	screens    strings.Builder // all that were looked at
}

func (s *site) openDashboard(flags ...string) *reviewer {
	s.t.Helper()
	process := s.command(append([]string{"tui"}, flags...)...)
	process.Env = append(process.Environ(), "TERM=tmux-256color", "LC_ALL=C.UTF-8", "HOME="+s.t.TempDir())
	terminal, err := pty.StartWithSize(process, &pty.Winsize{Rows: 24, Cols: 80})
	s.must(err)
	r := &reviewer{site: s, terminal: terminal, ended: make(chan struct{})}
	go func() {
		_ = process.Wait() // The exit code says the same.
		r.exitCode = process.ProcessState.ExitCode()
		close(r.ended)
	}()
	go func() { _, _ = io.Copy(&r.shown, terminal) }() // It ends with an error when the program does.
	s.t.Cleanup(func() {
		if s.t.Failed() {
			s.t.Logf("the screen:\n%s", r.drawn())
		}
		_ = process.Process.Kill()
		<-r.ended
		_ = terminal.Close()
	})
	r.sees("Review")
	return r
}

// drawn returns the screen. That takes an emulator, because the dashboard writes only the cells that have changed.
func (r *reviewer) drawn() string {
	emulator := cvt.NewEmulator(80, 24)
	defer emulator.Close()
	go func() { _, _ = io.Copy(io.Discard, emulator) }() // The emulator blocks until its answers to queries are read.
	_, _ = emulator.WriteString(r.shown.String())
	screen := emulator.String()
	r.screens.WriteString(screen)
	return screen
}

// sees waits until the screen has changed since the last key, and shows some texts.
func (r *reviewer) sees(texts ...string) {
	r.t.Helper()
	for _, wanted := range texts {
		r.waitUntil("the screen shows "+wanted, func() bool {
			return len(r.shown.String()) > r.seenUpTo && strings.Contains(r.drawn(), wanted)
		})
	}
}

// writes types a path or a note, which no design could save.
func (r *reviewer) writes(typed string) {
	r.seenUpTo = len(r.shown.String())
	_, err := r.terminal.WriteString(typed)
	r.must(err)
}

func (r *reviewer) presses(keys string) {
	r.keystrokes += len(keys)
	r.writes(keys)
}

// submits fills a dialog. Each answer is awaited on the screen, so the dialog has been seen when it is submitted.
func (r *reviewer) submits(note, number string) {
	r.t.Helper()
	r.writes(note)
	r.sees(note)
	r.presses("\r" + number)
	r.sees(number + " ")
	r.presses("\r")
	r.sees("[ ")
	r.presses("\r")
}

func TestP11_Dashboard_EmptiesTheQueueOfAnOutage(t *testing.T) {
	s := newOutageShop(t, 300, 80, 70, 50)
	list := s.suffersOutage()
	r := s.openDashboard()
	r.presses("1")
	r.sees("needs you", "coupon", "100 done, 150 uncertain, 50 refused", "cents 35,050")
	r.presses("4")
	r.sees("200 to decide", "50 refused: 402", ":match FILE")
	r.presses(":match ")
	r.writes(list)
	r.presses("\r")
	r.sees("80, to be confirmed with their receipts", "70, to be sent again")
	r.submits("the export", "150")
	r.sees("150 decided", "50 to decide")
	r.presses("A")
	r.sees("50 marked")
	r.presses("r")
	r.sees("In all: cents 13,775")
	r.submits("funded", "50")
	r.sees("Nothing waits for a decision")
	s.until(`not exists (select from efeito_aplicado where desfecho = 'recusado')`)
	t.Logf("%d keystrokes", r.keystrokes)
	if r.keystrokes > 60 {
		t.Error("the reviewer needs too many keystrokes")
	}
	s.wantEachRefundedOnce()

	r.presses("1\r")
	r.sees("complete", "300 of 300", "150 of 150", "cents 75,150")
	r.presses("R")
	r.sees("Decide", "undo", "coupon.toml")
	r.presses("\x1b")
	r.sees("150 of 150")
	r.presses("v")
	r.sees("ACCOUNT", "1/300")
	all := ansi.Strip(r.shown.String()) + r.screens.String()
	if strings.Contains(all, "already correct") || strings.Contains(all, "999,999") {
		t.Error("the dashboard has described the repair as a replay of events")
	}
}
