package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"charm.land/cvt"
	"github.com/creack/pty"
)

// selectedRow matches the cursor and the beginning of its row, which tells it from the others.
var selectedRow = regexp.MustCompile(`▌\W*P-\d+|▌.{60}`)

// terminal is a pseudo-terminal that runs the dashboard.
type terminal struct {
	cmd    *exec.Cmd
	master *os.File
	mu     sync.Mutex
	// screen is an emulator, because the dashboard writes only the cells that have changed.
	screen *cvt.Emulator
	// hasDrawn says that there was output since the last key.
	hasDrawn bool
	fresh    chan struct{}
	gone     chan struct{}
}

func open(cmd *exec.Cmd) (*terminal, error) {
	cmd.Env = append(os.Environ(), "TERM=xterm-256color", "COLORTERM=truecolor")
	cmd.Stdout, cmd.Stderr = nil, nil
	master, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 200})
	if err != nil {
		return nil, fmt.Errorf("terminal: %w", err)
	}
	t := &terminal{cmd: cmd, master: master, fresh: make(chan struct{}, 1), gone: make(chan struct{})}
	t.screen = cvt.NewEmulator(200, 50)
	go func() { _, _ = io.Copy(master, t.screen) }() // These are the answers to the dashboard's queries.
	go t.read()
	return t, nil
}

func (t *terminal) read() {
	defer close(t.gone)
	buf := make([]byte, 1<<16)
	for {
		n, err := t.master.Read(buf)
		if err != nil {
			return
		}
		t.mu.Lock()
		_, _ = t.screen.Write(buf[:n])
		t.hasDrawn = true
		t.mu.Unlock()
		select {
		case t.fresh <- struct{}{}:
		default:
		}
	}
}

// press sends a key and waits for a frame that has a text.
func (t *terminal) press(key, want string) error {
	return t.pressUntil(key, want, func(shown string) bool { return strings.Contains(shown, want) })
}

// move sends a key and waits until another row is selected, because a frame may also come from a change of the data.
func (t *terminal) move(key string) error {
	t.mu.Lock()
	before := selectedRow.FindString(t.screen.String())
	t.mu.Unlock()
	return t.pressUntil(key, "another row", func(shown string) bool {
		now := selectedRow.FindString(shown)
		return now != "" && now != before
	})
}

func (t *terminal) pressUntil(key, want string, isShown func(screen string) bool) error {
	t.mu.Lock()
	t.hasDrawn = false
	t.mu.Unlock()
	if _, err := t.master.WriteString(key); err != nil {
		return err
	}
	if err := t.awaitFrame(want, isShown); err != nil {
		return fmt.Errorf("after key %q: %w", key, err)
	}
	return nil
}

// await waits until the screen has changed since the last key, and has a text.
func (t *terminal) await(want string) error {
	return t.awaitFrame(want, func(shown string) bool { return strings.Contains(shown, want) })
}

func (t *terminal) awaitFrame(want string, isShown func(screen string) bool) error {
	patience := time.After(20 * time.Second)
	for {
		t.mu.Lock()
		shown := t.screen.String()
		seen := t.hasDrawn && isShown(shown)
		t.mu.Unlock()
		if seen {
			return nil
		}
		select {
		case <-t.fresh:
		case <-t.gone:
			return fmt.Errorf("the dashboard ended: %q", shown)
		case <-patience:
			return fmt.Errorf("no frame with %q: %q", want, shown)
		}
	}
}

const pageDown = "\x1b[6~"

// downTheList has the keys of a person who reads a long list.
var downTheList = slices.Concat(slices.Repeat([]string{"j"}, 9), []string{pageDown}, slices.Repeat([]string{"j"}, 9),
	[]string{"k"})

// p95On opens a screen with a key, waits for a text, and moves between its first lines.
func (t *terminal) p95On(ctx context.Context, key, want string, keys int) (time.Duration, error) {
	if err := t.press(key, want); err != nil {
		return 0, err
	}
	times, err := t.walk(ctx, keys, []string{"j", "k"})
	if err != nil {
		return 0, err
	}
	slices.Sort(times)
	return times[len(times)*95/100], nil
}

// walk repeats some keys, and measures the time to the frame of each.
func (t *terminal) walk(ctx context.Context, keys int, pattern []string) ([]time.Duration, error) {
	var times []time.Duration
	for i := range keys {
		if err := wait(ctx, time.Duration(40+i*7%60)*time.Millisecond); err != nil { // not in step with the frames
			return nil, err
		}
		key := pattern[i%len(pattern)]
		began := time.Now()
		if err := t.move(key); err != nil {
			return nil, err
		}
		times = append(times, time.Since(began))
	}
	return times, nil
}

// cpu returns the processor time that the dashboard has used.
func (t *terminal) cpu() time.Duration {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", t.cmd.Process.Pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	fields := strings.Fields(rest)
	var ticks int64
	for _, f := range fields[11:13] { // utime, stime
		n, _ := strconv.ParseInt(f, 10, 64)
		ticks += n
	}
	return time.Duration(ticks) * time.Second / 100
}

// peakRSS returns the peak memory in bytes.
func (t *terminal) peakRSS() int64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", t.cmd.Process.Pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	kilobytes, _ := strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
	return kilobytes << 10
}

func (t *terminal) close() {
	_ = t.cmd.Process.Signal(syscall.SIGTERM)
	_ = t.cmd.Wait()
	_ = t.master.Close()
	<-t.gone
	_ = t.screen.Close()
}
