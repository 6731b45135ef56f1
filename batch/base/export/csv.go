package export

import (
	"bufio"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"reprise.dev/reprise/schema/lazy"
)

// CSV writes rows for spreadsheets. It quotes every text, so that a cell stays one cell with any separator (Excel uses
// ';' in many countries). A text that looks like a formula gets a leading apostrophe. encoding/csv quotes only for its
// own separator.
type CSV struct {
	w      *bufio.Writer
	row    bool // the row has a cell
	brazil bool
}

// NewCSV returns a writer; call [CSV.Flush] at the end.
func NewCSV(w io.Writer) *CSV { return &CSV{w: bufio.NewWriter(w)} }

// ExcelBR is the format that Excel opens in Brazil: a byte order mark, semicolons and decimal commas.
const ExcelBR = "excel-br"

// NewCSVAs is [NewCSV] for a format that may be [ExcelBR].
func NewCSVAs(w io.Writer, format string) *CSV {
	c := NewCSV(w)
	if c.brazil = format == ExcelBR; c.brazil {
		_, _ = c.w.WriteString("\ufeff")
	}
	return c
}

// Text appends texts to the row.
func (c *CSV) Text(cells ...string) {
	for _, text := range cells {
		c.cell(`"` + strings.ReplaceAll(inert(text), `"`, `""`) + `"`)
	}
}

// Word appends texts to the row, without quotes where no spreadsheet could split them or read a formula.
func (c *CSV) Word(cells ...string) {
	for _, text := range cells {
		if plainWord().MatchString(text) {
			c.cell(text)
		} else {
			c.Text(text)
		}
	}
}

var plainWord = lazy.Regexp(`^[\p{Latin}0-9][\p{Latin}0-9._:/#-]*$`)

// Number appends numbers, as written, to the row; "" is an empty cell.
func (c *CSV) Number(cells ...string) {
	for _, text := range cells {
		if strings.Trim(text, "0123456789+-.eE") != "" {
			c.Text(text)
			continue
		}
		if c.brazil {
			text = strings.ReplaceAll(text, ".", ",")
		}
		c.cell(text)
	}
}

// End ends the row.
func (c *CSV) End() error {
	c.row = false
	return c.w.WriteByte('\n')
}

// Flush writes the buffered data.
func (c *CSV) Flush() error { return c.w.Flush() }

func (c *CSV) cell(text string) {
	if c.row && c.brazil {
		_ = c.w.WriteByte(';')
	} else if c.row {
		_ = c.w.WriteByte(',') // errors are sticky, and returned by Flush
	}
	c.row = true
	_, _ = c.w.WriteString(text)
}

// starters are the characters that begin a formula or a new field in some spreadsheet, with their full-width forms.
const starters = "=+-@;|%\t\r\n＝＋－＠；"

// inert prevents a text from being read as a formula, and replaces the controls that could mislead its reader. Spaces,
// joiners and line breaks are part of names and addresses.
func inert(text string) string {
	first := strings.TrimLeftFunc(text, func(r rune) bool {
		return r != '\t' && r != '\r' && r != '\n' && (unicode.IsSpace(r) || Hidden(r))
	})
	risky := first != "" && strings.ContainsRune(starters, firstRune(first))
	text = strings.Map(func(r rune) rune {
		if (unicode.IsControl(r) && !strings.ContainsRune("\t\r\n", r)) || overridesDirection(r) {
			return utf8.RuneError
		}
		return r
	}, strings.ToValidUTF8(text, "\uFFFD"))
	if risky {
		return "'" + text
	}
	return text
}

func firstRune(s string) rune {
	r, _ := utf8.DecodeRuneInString(s)
	return r
}

// overridesDirection is false for the marks of direction, which Arabic and Hebrew texts need.
func overridesDirection(r rune) bool {
	return (r >= '\u202a' && r <= '\u202e') || (r >= '\u2066' && r <= '\u2069')
}
