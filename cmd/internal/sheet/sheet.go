package sheet

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Sheet prints results in the reader's language. Its formats only use %s: the sheet formats numbers, times and stored
// values for the language, and removes control characters from data.
type Sheet struct {
	*text.Printer
	Writer io.Writer
	Indent string // before each fact
	// Width is that to which longer lines are broken. With 0 they stay whole, as in a log.
	Width int
	// IsOfRepairFile says that a replay is shown as the work of a repair file, whose reader knows no events.
	IsOfRepairFile bool
}

// Line prints a line.
func (s Sheet) Line(format bilingual.Text, args ...any) {
	fmt.Fprintln(s.Writer, s.fitted(s.Say(format, args...)))
}

// Fact prints a line with a label.
func (s Sheet) Fact(label, format bilingual.Text, args ...any) {
	fmt.Fprintln(s.Writer, s.hanging(s.Indent+text.Pad(s.S(label), LabelWidth)+" ", s.Say(format, args...)))
}

// Under prints a line below a fact, without a label.
func (s Sheet) Under(format bilingual.Text, args ...any) { s.Fact(bilingual.Text{}, format, args...) }

const LabelWidth = 9

// AsIs prints a plain value.
var AsIs = bilingual.Text{"%s", "%s"}

// In returns the sheet for times of another zone.
func (s Sheet) In(zone *time.Location) Sheet {
	printer := *s.Printer
	printer.Zone = zone
	s.Printer = &printer
	return s
}

func (s Sheet) Say(format bilingual.Text, args ...any) string {
	said := make([]any, len(args))
	for i, arg := range args {
		said[i] = s.Value(arg)
	}
	return s.S(format, said...)
}

// Digits is a number without separators, for copying: a position, a version, a process id.
type Digits int64

// Execution names who has sent an effect: a replay, the live consumer, or the decision that has seeded it.
type Execution string

// Value formats an argument for the reader.
func (s Sheet) Value(v any) string {
	switch v := v.(type) {
	case string:
		return text.CleanLine(v)
	case []byte:
		return text.CleanLine(string(v))
	case json.RawMessage:
		said, _ := s.Stored(v)
		return said
	case Execution:
		if v == ledger.Live || strings.Contains(string(v), "/") {
			return s.Word(string(v))
		}
		return text.CleanLine(string(v))
	case bilingual.Text:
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
		if v >= 48*time.Hour {
			return s.AgeInWords(v)
		}
		return message.Took(v)
	case message.Message:
		return s.Message(v)
	case message.Word:
		return s.Word(string(v))
	case record.Activity:
		return s.Activity(v)
	case record.State:
		return s.Word(string(v))
	case record.Mode:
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

// Table prints aligned columns with titles. Positions, and columns without any value, appear only under --verbose.
func (s Sheet) Table(titles []bilingual.Text, rows [][]any) error {
	lines := make([][]string, len(rows)+1)
	for column, title := range titles {
		cells := []string{s.S(title)}
		hasValue := len(rows) == 0
		for _, row := range rows {
			cells = append(cells, s.Value(row[column]))
			hasValue = hasValue || cells[len(cells)-1] != ""
		}
		if s.IsVerbose || (hasValue && title != text.ColPosition) {
			for i, cell := range cells {
				lines[i] = append(lines[i], cell)
			}
		}
	}
	if !s.fits(lines) {
		s.printAsRecords(lines)
		return nil
	}
	aligned := tabwriter.NewWriter(s.Writer, 0, 4, 2, ' ', 0)
	for _, cells := range lines {
		fmt.Fprintln(aligned, strings.Join(cells, "\t"))
	}
	return aligned.Flush()
}
