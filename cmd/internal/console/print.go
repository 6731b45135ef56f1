package console

import (
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/x/term"
	"github.com/mattn/go-isatty"

	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/text"
)

// onTerminal reports whether a file is a terminal with cursor movement.
func onTerminal(f *os.File) bool {
	return isatty.IsTerminal(f.Fd()) && os.Getenv("TERM") != "dumb" && os.Getenv("TERM") != ""
}

// WidthOf returns the columns of a terminal, or 0 for any other file.
func WidthOf(f *os.File) int {
	width, _, err := term.GetSize(f.Fd())
	if err != nil {
		return 0
	}
	return width
}

// eraseLine begins each text of a status line on a terminal.
const eraseLine = "\r\x1b[2K"

func PrintJSON(w io.Writer, v any) error {
	return export.NewIndented(w).Encode(v)
}

// StatusLine shows progress. On a terminal it updates one line. Elsewhere all steps of a command together print a line
// every ten seconds at most, so a short command prints none.
type StatusLine struct {
	w        io.Writer
	terminal bool
	isEager  bool
	last     time.Time
	text     string
	shown    bool
}

const progressInterval = 10 * time.Second

var (
	processStart = time.Now()
	// lastProgress is the age of the process at its last line of progress without a terminal.
	lastProgress atomic.Int64
)

// NewStatusLine returns the line of one step. An eager one prints its first text at once, also without a terminal.
func NewStatusLine(isEager bool) *StatusLine {
	return &StatusLine{w: Stderr(), terminal: onTerminal(os.Stderr), isEager: isEager}
}

// Show prints the text if one is due.
func (s *StatusLine) Show(line string) {
	age := time.Since(processStart)
	isDue := age-time.Duration(lastProgress.Load()) > progressInterval || (s.isEager && s.text == "")
	switch {
	case s.terminal && time.Since(s.last) > 100*time.Millisecond:
		fmt.Fprint(s.w, eraseLine+withinOneRow(line))
		s.shown = true
		isStatusShown.Store(true)
	case !s.terminal && line != s.text && isDue:
		fmt.Fprintln(s.w, withinOneRow(line))
		lastProgress.Store(int64(age))
	default:
		return
	}
	s.last = time.Now()
	s.text = line
}

// withinOneRow cuts a text to the width of a terminal. Only the last row of a longer line could be erased, and a
// terminal that cannot erase would break it inside a word.
func withinOneRow(line string) string {
	if width := WidthOf(os.Stderr); width > 1 {
		return text.Truncate(text.CleanLine(line), width-1)
	}
	return text.CleanLine(line)
}

// Done erases the line from a terminal.
func (s *StatusLine) Done() {
	if s.shown {
		eraseStatus()
	}
}

// isStatusShown says that the terminal's last line is a status line.
var isStatusShown atomic.Bool

func eraseStatus() {
	if isStatusShown.Swap(false) {
		fmt.Fprint(Stderr(), eraseLine)
		Stderr().Flush(LastWords) // later it would erase a line of the standard output
	}
}

// BelowStatus is a writer whose text takes the place of a status line, instead of continuing it.
type BelowStatus struct{ io.Writer }

func (w BelowStatus) Write(text []byte) (int, error) {
	eraseStatus()
	return w.Writer.Write(text)
}
