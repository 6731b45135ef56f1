package sheet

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

// Sheet prints results in the reader's language. Its formats only use %s: the sheet formats numbers, times and stored
// values for the language, and removes control characters from data.
type Sheet struct {
	*text.Printer
	Writer io.Writer
	Indent string // before each fact
	// IsVerbose also asks for counts of zero, and for what only tells how the work was done.
	IsVerbose bool
}

// Line prints a line.
func (s Sheet) Line(format text.Text, args ...any) { fmt.Fprintln(s.Writer, s.Say(format, args...)) }

// Fact prints a line with a label.
func (s Sheet) Fact(label, format text.Text, args ...any) {
	fmt.Fprintf(s.Writer, "%s%s %s\n", s.Indent, text.Pad(s.S(label), LabelWidth), s.Say(format, args...))
}

// Under prints a line below a fact, without a label.
func (s Sheet) Under(format text.Text, args ...any) { s.Fact(text.Text{}, format, args...) }

const LabelWidth = 9

// AsIs prints a plain value.
var AsIs = text.Text{"%s", "%s"}

// In returns the sheet for times of another zone.
func (s Sheet) In(zone *time.Location) Sheet {
	printer := *s.Printer
	printer.Zone = zone
	s.Printer = &printer
	return s
}

func (s Sheet) Say(format text.Text, args ...any) string {
	said := make([]any, len(args))
	for i, arg := range args {
		said[i] = s.Value(arg)
	}
	return s.S(format, said...)
}

// Digits is a number without separators, for copying: a position, a version, a process id.
type Digits int64

// Value formats an argument for the reader.
func (s Sheet) Value(v any) string {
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
	case Digits:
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

// Table prints aligned columns with titles.
func (s Sheet) Table(titles []text.Text, rows [][]any) error {
	t := tabwriter.NewWriter(s.Writer, 0, 4, 2, ' ', 0)
	head := make([]string, len(titles))
	for i, title := range titles {
		head[i] = s.S(title)
	}
	fmt.Fprintln(t, strings.Join(head, "\t"))
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = s.Value(cell)
		}
		fmt.Fprintln(t, strings.Join(cells, "\t"))
	}
	return t.Flush()
}
