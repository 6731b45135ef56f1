package cmd

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/text"
)

// sheet prints results in the reader's language. Its formats only use %s: the sheet formats numbers, times and stored
// values for the language, and removes control characters from data.
type sheet struct {
	*text.Printer
	w      io.Writer
	indent string // before each fact
	// isVerbose also asks for counts of zero, and for what only tells how the work was done.
	isVerbose bool
}

// sheet returns the sheet on which a command prints its result.
func (a *app) sheet() sheet {
	return sheet{Printer: a.printer(), w: a.stdout, isVerbose: a.verbose}
}

// line prints a line.
func (s sheet) line(format text.Text, args ...any) { fmt.Fprintln(s.w, s.say(format, args...)) }

// fact prints a line with a label.
func (s sheet) fact(label, format text.Text, args ...any) {
	fmt.Fprintf(s.w, "%s%s %s\n", s.indent, text.Pad(s.S(label), labelWidth), s.say(format, args...))
}

// under prints a line below a fact, without a label.
func (s sheet) under(format text.Text, args ...any) { s.fact(text.Text{}, format, args...) }

const labelWidth = 9

// asIs prints a plain value.
var asIs = text.Text{"%s", "%s"}

// in returns the sheet for times of another zone.
func (s sheet) in(zone *time.Location) sheet {
	printer := *s.Printer
	printer.Zone = zone
	s.Printer = &printer
	return s
}

func (s sheet) say(format text.Text, args ...any) string {
	said := make([]any, len(args))
	for i, arg := range args {
		said[i] = s.value(arg)
	}
	return s.S(format, said...)
}

// digits is a number without separators, for copying: a position, a version, a process id.
type digits int64

// value formats an argument for the reader.
func (s sheet) value(v any) string {
	switch v := v.(type) {
	case string:
		return text.CleanLine(v)
	case []byte:
		return text.CleanLine(string(v))
	case text.Text:
		return s.S(v)
	case int:
		return s.Int(int64(v))
	case int64:
		return s.Int(v)
	case *int64:
		if v == nil {
			return text.None
		}
		return s.Int(*v)
	case digits:
		return strconv.FormatInt(int64(v), 10)
	case time.Time:
		return s.TimeOr(&v)
	case *time.Time:
		return s.TimeOr(v)
	case time.Duration:
		return message.Took(v)
	case message.Message:
		return s.Message(v)
	case message.Word:
		return s.Word(string(v))
	case replay.Activity:
		return s.Activity(v)
	case replay.State:
		return s.Word(string(v))
	case replay.Mode:
		return s.Word(string(v))
	case schedule.State:
		return s.Word(string(v))
	case ledger.Verdict:
		return s.Word(string(v))
	case ledger.OnFailure:
		return s.Word(string(v))
	case error:
		return s.Error(v)
	case fmt.Stringer:
		return text.CleanLine(v.String())
	}
	return text.CleanLine(fmt.Sprint(v))
}

// table prints aligned columns with titles.
func (s sheet) table(titles []text.Text, rows [][]any) error {
	t := tabwriter.NewWriter(s.w, 0, 4, 2, ' ', 0)
	head := make([]string, len(titles))
	for i, title := range titles {
		head[i] = s.S(title)
	}
	fmt.Fprintln(t, strings.Join(head, "\t"))
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = s.value(cell)
		}
		fmt.Fprintln(t, strings.Join(cells, "\t"))
	}
	return t.Flush()
}
