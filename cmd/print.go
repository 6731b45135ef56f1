package cmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/export"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// printable makes text from data safe for a terminal, on one line.
func printable(s string) string { return text.CleanLine(s) }

// onTerminal reports whether a file is a terminal with cursor movement.
func onTerminal(f *os.File) bool {
	return isatty.IsTerminal(f.Fd()) && os.Getenv("TERM") != "dumb" && os.Getenv("TERM") != ""
}

func printJSON(w io.Writer, v any) error {
	return export.NewIndented(w).Encode(v)
}

// printCount prints the length of a list whose printed part reached the limit.
func (a *app) printCount(cmd *cobra.Command, printed, limit int,
	count func(context.Context) (query.Count, error),
) error {
	if printed < limit {
		return nil
	}
	all, err := count(cmd.Context())
	if err != nil || all.Rows <= int64(printed) {
		return err
	}
	said := text.Text{"%s of %s", "%s de %s"}
	if all.More {
		said = text.Text{"%s of %s or more", "%s de %s ou mais"}
	}
	a.sheet().line(said, printed, all.Rows)
	return nil
}

// tellLimit notes that a list which is not counted has reached its limit.
func (a *app) tellLimit(printed, limit int) {
	if limit > 0 && printed >= limit {
		a.tell(bilingual.New("there may be more: raise --limit", "pode haver mais: aumente --limit"))
	}
}

// statusLine updates a line on a terminal, and elsewhere prints a line now and then.
type statusLine struct {
	w        io.Writer
	terminal bool
	last     time.Time
	text     string
	shown    bool
}

func newStatusLine() *statusLine { return &statusLine{w: stderr(), terminal: onTerminal(os.Stderr)} }

func (s *statusLine) show(line string) {
	switch {
	case s.terminal && time.Since(s.last) > 100*time.Millisecond:
		fmt.Fprintf(s.w, "\r\x1b[2K%s", printable(line))
		s.shown = true
	case !s.terminal && line != s.text && time.Since(s.last) > 10*time.Second:
		fmt.Fprintln(s.w, printable(line))
	default:
		return
	}
	s.last, s.text = time.Now(), line
}

func (s *statusLine) done() {
	if s.shown {
		fmt.Fprint(s.w, "\r\x1b[2K")
		stderr().Flush(lastWords) // later it would erase a line of the standard output
	}
}
