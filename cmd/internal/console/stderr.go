package console

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	keptLines = 1024        // lines that wait for standard error
	LastWords = time.Second // time limit for them when the program ends
)

// Stderr is the program's only writer to standard error.
var Stderr = sync.OnceValue(newStderr)

// newStderr duplicates the descriptor: a write to descriptor 2 without a reader would end the program by SIGPIPE.
func newStderr() *lossyWriter {
	out := os.Stderr
	if fd, err := unix.FcntlInt(os.Stderr.Fd(), unix.F_DUPFD_CLOEXEC, 3); err == nil {
		out = os.NewFile(uintptr(fd), os.Stderr.Name())
	}
	return newLossyWriter(out)
}

// lossyWriter writes in the background, and never fails or blocks: without a reader, on a full disk, or behind a
// stopped terminal, it drops lines and counts them. Work must continue even if logging stops.
type lossyWriter struct {
	out   io.Writer
	lines chan line

	mu   sync.Mutex
	lost int64 // dropped lines that were not reported yet
}

// line is a text to write, or, with done, a request to report when everything before it is written.
type line struct {
	text []byte
	done chan struct{}
}

func newLossyWriter(out io.Writer) *lossyWriter {
	w := &lossyWriter{out: out, lines: make(chan line, keptLines)}
	go w.loop()
	return w
}

// Write queues a line, or drops it.
func (w *lossyWriter) Write(text []byte) (int, error) {
	select {
	case w.lines <- line{text: bytes.Clone(text)}:
	default:
		w.lose(1)
	}
	return len(text), nil
}

// Flush waits until all lines are written, up to a limit.
func (w *lossyWriter) Flush(limit time.Duration) {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	done := make(chan struct{})
	select {
	case w.lines <- line{done: done}:
	case <-timer.C:
		return
	}
	select {
	case <-done:
	case <-timer.C:
	}
}

func (w *lossyWriter) loop() {
	var showsStatus bool
	for l := range w.lines {
		if l.done != nil {
			close(l.done)
			continue
		}
		if n := w.lose(0); n > 0 {
			_, err := fmt.Fprintf(w.out, "%d lines of the log are missing here: standard error did not take them\n", n)
			if err == nil {
				w.lose(-n)
			}
		}
		// A line of the log takes the place of a status line, which comes back below it.
		isStatus := bytes.HasPrefix(l.text, []byte(eraseLine))
		if showsStatus && !isStatus {
			l.text = append([]byte(eraseLine), l.text...)
		}
		showsStatus = isStatus && len(l.text) > len(eraseLine)
		if _, err := w.out.Write(l.text); err != nil {
			w.lose(1)
		}
	}
}

// lose counts dropped lines, and returns the number of unreported ones.
func (w *lossyWriter) lose(n int64) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lost += n
	return w.lost
}

// OutliveReaders keeps a running command alive when standard output is closed: writes fail instead. It catches SIGPIPE
// rather than ignoring it, because child processes would inherit the latter.
func OutliveReaders() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }
