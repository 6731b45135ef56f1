package console

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/mattn/go-isatty"

	"reprise.dev/reprise/batch/export"
	"reprise.dev/reprise/tui/text"
)

// Printable makes text from data safe for a terminal, on one line.
func Printable(s string) string { return text.CleanLine(s) }

// onTerminal reports whether a file is a terminal with cursor movement.
func onTerminal(f *os.File) bool {
	return isatty.IsTerminal(f.Fd()) && os.Getenv("TERM") != "dumb" && os.Getenv("TERM") != ""
}

func PrintJSON(w io.Writer, v any) error {
	return export.NewIndented(w).Encode(v)
}

// StatusLine updates a line on a terminal, and elsewhere prints a line now and then.
type StatusLine struct {
	w        io.Writer
	terminal bool
	Last     time.Time
	text     string
	shown    bool
}

func NewStatusLine() *StatusLine { return &StatusLine{w: Stderr(), terminal: onTerminal(os.Stderr)} }

func (s *StatusLine) Show(line string) {
	switch {
	case s.terminal && time.Since(s.Last) > 100*time.Millisecond:
		fmt.Fprintf(s.w, "\r\x1b[2K%s", Printable(line))
		s.shown = true
	case !s.terminal && line != s.text && time.Since(s.Last) > 10*time.Second:
		fmt.Fprintln(s.w, Printable(line))
	default:
		return
	}
	s.Last, s.text = time.Now(), line
}

func (s *StatusLine) Done() {
	if s.shown {
		fmt.Fprint(s.w, "\r\x1b[2K")
		Stderr().Flush(LastWords) // later it would erase a line of the standard output
	}
}
