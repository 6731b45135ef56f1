package tui

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/charmbracelet/x/term"
	"github.com/creack/pty"
	"golang.org/x/sys/unix"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// The tests below run the dashboard in a process of its own on a real pseudo-terminal: this test binary, started
// again with a task in its environment.

const taskVariable = "REPRISE_TUI_TEST_TASK"

func TestMain(m *testing.M) {
	if task := os.Getenv(taskVariable); task != "" {
		os.Exit(child(task))
	}
	debug.SetGCPercent(400) // The program does so too, and the tests draw thousands of frames.
	os.Exit(m.Run())
}

// bursting panics when it is asked how the night went, in a command.
type bursting struct{ *tuitest.Store }

func (bursting) Status(context.Context) (status.Status, error) {
	panic("boom in a command")
}

// child is the dashboard in the other process. The task says where it panics, if anywhere.
func child(task string) int {
	began := time.Now()
	clock := func() time.Time { return tuitest.Noon.Add(time.Since(began)) }
	n := 0
	if task == "large" {
		n = 100_000
	}
	o := Options{
		Data: tuitest.New(tuitest.Options{Now: clock, Uncertain: n}), Language: "en", Theme: "dark", Zone: tuitest.Zone,
		CrashDir: os.Getenv("CRASH_DIR"),
	}
	switch task {
	case "auto":
		o.Theme = "auto"
	case "command":
		o.Data = bursting{tuitest.New(tuitest.Options{Now: clock})}
	case "decisions":
		store := tuitest.New(tuitest.Options{Now: clock})
		store.Delay(150 * time.Millisecond)
		var made []ledger.Decision
		o.Data = watchedDecisions{store, &made}
		defer func() {
			fmt.Fprintf(os.Stderr, "decided %d:", len(made))
			for _, d := range made {
				fmt.Fprintf(os.Stderr, " %s", d.Verdict)
			}
		}()
	case "Update", "View", "newApp":
		o.Local = func() time.Time {
			if (task == "newApp" || time.Since(began) > 300*time.Millisecond) &&
				calledFrom("tui.(*app)."+task, "tui."+task) {
				panic("boom in " + task)
			}
			return time.Now()
		}
	}
	if task == "newApp" {
		o.Data = nil
	}
	err := Run(context.Background(), o)
	switch {
	case errors.Is(err, ErrInterrupted):
		return 130
	case err != nil:
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

func calledFrom(names ...string) bool {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
	for {
		f, more := frames.Next()
		for _, name := range names {
			if strings.HasSuffix(f.Function, name) {
				return true
			}
		}
		if !more {
			return false
		}
	}
}

// console is a pseudo-terminal with a dashboard on it.
type console struct {
	t        *testing.T
	cmd      *exec.Cmd
	master   *os.File
	tty      *os.File
	before   *term.State
	crashDir string
	mu       sync.Mutex
	out      bytes.Buffer
	gone     chan error
}

func start(t *testing.T, task string, shell ...string) *console {
	t.Helper()
	master, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	c := &console{
		t: t, master: master, tty: tty, crashDir: filepath.Join(t.TempDir(), "crash"),
		gone: make(chan error, 1),
	}
	t.Cleanup(func() {
		_ = c.cmd.Process.Kill()
		_ = master.Close()
		_ = tty.Close()
	})
	if err := pty.Setsize(master, &pty.Winsize{Rows: 30, Cols: 100}); err != nil {
		t.Fatal(err)
	}
	if c.before, err = term.GetState(tty.Fd()); err != nil {
		t.Fatal(err)
	}
	args := append(shell, os.Args[0])
	c.cmd = pgtest.Command(t, args[0], args[1:]...)
	c.cmd.Env = append(os.Environ(), taskVariable+"="+task, "CRASH_DIR="+c.crashDir, "TERM=xterm-256color",
		"LANG=C.UTF-8", "LC_ALL=", "NO_COLOR=", "COLORTERM=", "TMUX=")
	c.cmd.Stdin, c.cmd.Stdout, c.cmd.Stderr = tty, tty, tty
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		buf := make([]byte, 1<<16)
		for {
			n, err := master.Read(buf)
			c.mu.Lock()
			c.out.Write(buf[:n])
			c.mu.Unlock()
			if err != nil {
				return
			}
		}
	}()
	go func() { c.gone <- c.cmd.Wait() }()
	return c
}

func (c *console) output() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.out.String()
}

func (c *console) waitFor(part string) {
	c.t.Helper()
	for deadline := time.Now().Add(time.Minute); !strings.Contains(c.output(), part); {
		if time.Now().After(deadline) {
			c.t.Fatalf("never saw %q in\n%q", part, c.output())
		}
		time.Sleep(5 * time.Millisecond)
	}
}

func (c *console) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.out.Reset()
}

func (c *console) types(s string) {
	c.t.Helper()
	if _, err := io.WriteString(c.master, s); err != nil {
		c.t.Fatal(err)
	}
}

// typesAlone waits until the dashboard has read the keys. Otherwise a busy one would read them together with the next
// ones, as one burst.
func (c *console) typesAlone(s string) {
	c.t.Helper()
	c.types(s)
	input := []unix.PollFd{{Fd: int32(c.tty.Fd()), Events: unix.POLLIN}}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		unread, err := unix.Poll(input, 0)
		if err == nil && unread == 0 {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("%q was never read: %v", s, err)
		}
	}
}

// ends waits for the process and returns its exit code.
func (c *console) ends() int {
	c.t.Helper()
	began := time.Now()
	select {
	case err := <-c.gone:
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			return exit.ExitCode()
		}
		if err != nil {
			c.t.Fatal(err)
		}
		return 0
	case <-time.After(time.Minute):
		c.t.Fatalf("still there after %v", time.Since(began))
		return -1
	}
}

// restored checks that the terminal is as it was: its modes, the main screen, a cursor.
func (c *console) restored() {
	c.t.Helper()
	after, err := term.GetState(c.tty.Fd())
	if err != nil {
		c.t.Fatal(err)
	}
	if *after != *c.before {
		c.t.Fatalf("terminal modes changed: %+v, were %+v", after, c.before)
	}
	// Once this mark is read, so is all that the process wrote.
	const mark = "end of output"
	if _, err := io.WriteString(c.tty, mark); err != nil {
		c.t.Fatal(err)
	}
	c.waitFor(mark)
	out := c.output()
	for on, off := range map[string]string{
		"\x1b[?1049h": "\x1b[?1049l", "\x1b[?25l": "\x1b[?25h",
		"\x1b[?2004h": "\x1b[?2004l",
	} {
		if strings.LastIndex(out, off) < strings.LastIndex(out, on) {
			c.t.Fatalf("%q was not undone by %q", on, off)
		}
	}
}

func TestQuit_RestoresTerminal(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"q", "\x03", ":quit\r"} {
		c := start(t, "plain")
		c.waitFor("aplicar-2026-10-14-v2")
		c.types("4")
		c.waitFor("P-1042")
		c.types(key)
		if code := c.ends(); code != 0 {
			t.Fatalf("%q: exit code %d", key, code)
		}
		c.restored()
	}
}

func TestPanic_RestoresTerminalAndWritesStack(t *testing.T) {
	t.Parallel()
	for _, where := range []string{"command", "Update", "View", "newApp"} {
		t.Run(where, func(t *testing.T) {
			c := start(t, where)
			if code := c.ends(); code != 1 {
				t.Fatalf("exit code %d\n%q", code, c.output())
			}
			c.restored()
			files, err := filepath.Glob(filepath.Join(c.crashDir, "*"))
			if err != nil || len(files) != 1 {
				t.Fatalf("crash files: %v %v\n%q", files, err, c.output())
			}
			c.waitFor(files[0])
			info, err := os.Stat(files[0])
			if err != nil || info.Mode().Perm() != 0o600 {
				t.Fatalf("%v %v", info.Mode(), err)
			}
			content, err := os.ReadFile(files[0])
			if err != nil || !bytes.Contains(content, []byte("goroutine")) ||
				!bytes.Contains(content, []byte("panic:")) {
				t.Fatalf("%s: %v", content, err)
			}
		})
	}
}

func TestSignals_EndAtOnce(t *testing.T) {
	t.Parallel()
	for _, sig := range []syscall.Signal{
		syscall.SIGTERM, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM,
		syscall.SIGTERM,
	} {
		c := start(t, "plain")
		c.waitFor("aplicar-2026-10-14-v2")
		began := time.Now()
		if err := c.cmd.Process.Signal(sig); err != nil {
			t.Fatal(err)
		}
		if code := c.ends(); code != 130 {
			t.Fatalf("%v: exit code %d", sig, code)
		}
		t.Logf("%v: ended after %v", sig, time.Since(began))
		c.restored()
	}
}

func TestClosedTerminal_Ends(t *testing.T) {
	t.Parallel()
	c := start(t, "plain")
	c.waitFor("aplicar-2026-10-14-v2")
	began := time.Now()
	_ = c.tty.Close()
	_ = c.master.Close()
	c.ends()
	t.Logf("ended after %v", time.Since(began))
}

func TestSuspend_Continue(t *testing.T) {
	t.Parallel()
	c := start(t, "plain", "/bin/sh", "-mc", `"$0"; echo "sto""pped"; fg >/dev/null; echo "en""ded $?"`)
	c.waitFor("aplicar-2026-10-14-v2")
	c.forget()
	c.types("\x1a")
	c.waitFor("stopped")
	c.waitFor("\x1b[?1049h")
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("q")
	c.waitFor("ended 0")
	c.ends()
	c.restored()
}

func TestSuspend_RefusedWithoutShell(t *testing.T) {
	t.Parallel()
	c := start(t, "plain")
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("\x1a")
	c.waitFor("Cannot suspend: there is no shell to return to.")
	c.types("q")
	if code := c.ends(); code != 0 {
		t.Fatalf("exit code %d", code)
	}
}

// asking matches requests for the cursor's position or for a colour.
var asking = regexp.MustCompile(`\x1b\[6n|\x1b\][0-9;]*\?`)

func TestTerminal_NamedThemeAsksForNoColour(t *testing.T) {
	t.Parallel()
	c := start(t, "plain")
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("q")
	c.ends()
	if q := asking.FindString(c.output()); q != "" {
		t.Fatalf("asked %q: a late answer would be taken for keys", q)
	}
}

func TestTerminal_StartsBeforeItKnowsTheBackground(t *testing.T) {
	t.Parallel()
	c := start(t, "auto")
	c.waitFor("aplicar-2026-10-14-v2")
	c.waitFor("\x1b]11;?")
	c.forget()
	c.types("\x1b]11;rgb:ffff/ffff/ffff\x07")
	c.waitFor("48;5;254") // This is the top line of the light palette.
	c.types("q")
	if code := c.ends(); code != 0 {
		t.Fatalf("exit code %d", code)
	}
	c.restored()
}

func TestTerminal_KeysOfOneReadActAndPastedOnesDoNot(t *testing.T) {
	t.Parallel()
	c := start(t, "plain")
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("\x1b[200~q\x03\x1b[201~4jjj")
	c.waitFor("P-1042")
	c.types("jjj c")
	c.waitFor("Confirm that 1 effect arrived?")
}

// Before a suspension, bubbletea reads the answers to its queries while the event loop waits.
func TestSuspend_WhileTheTerminalAnswers(t *testing.T) {
	t.Parallel()
	c := start(t, "auto", "/bin/sh", "-mc", `"$0"; echo "sto""pped"; fg >/dev/null; echo "en""ded $?"`)
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("\x1a")
	c.waitFor("\x1b[?1049l")
	c.forget()
	c.types("\x1b[?62c")
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("q")
	c.waitFor("ended 0")
}

// The time from a key to its frame on a real terminal, with a hundred thousand rows to review. It is printed, not
// judged: the machine may be busy. What is judged is the work done, in TestReview_HundredThousandRows.
func TestLatency_KeyToFrame(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("volume")
	}
	c := start(t, "large")
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("4")
	c.waitFor("P-1042")
	var times []time.Duration
	for i := range 60 {
		time.Sleep(time.Duration(20+i%7) * time.Millisecond)
		c.forget()
		began := time.Now()
		c.types("j")
		for c.output() == "" && time.Since(began) < 5*time.Second {
			time.Sleep(time.Millisecond)
		}
		times = append(times, time.Since(began))
	}
	slices.Sort(times)
	t.Logf("key to frame on a terminal: median %v, p95 %v, worst %v", times[30], times[57], times[59])
	c.types("q")
	if code := c.ends(); code != 0 {
		t.Fatalf("exit code %d", code)
	}
}

func TestTerminal_Required(t *testing.T) {
	t.Parallel()
	cmd := pgtest.Command(t, os.Args[0])
	cmd.Env = append(os.Environ(), taskVariable+"=plain")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "needs a terminal") || strings.Contains(string(out), "\x1b") {
		t.Fatalf("%v %q", err, out)
	}
}
