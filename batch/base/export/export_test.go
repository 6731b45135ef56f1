package export

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

// TestP11_JSON_NothingHiddenLeaves: for any event, the JSON has printable characters only, and decodes to the same
// value.
func TestP11_JSON_NothingHiddenLeaves(t *testing.T) {
	check := func(t interface{ Fatalf(string, ...any) }, text string) {
		var out bytes.Buffer
		in := map[string]any{"id": text, "payload": json.RawMessage(mustJSON(text))}
		if err := NewIndented(&out).Encode(in); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		for _, r := range out.String() {
			if r != '\n' && (Hidden(r) || r == utf8.RuneError && !strings.ContainsRune(text, utf8.RuneError)) {
				t.Fatalf("%q: %q leaves", text, r)
			}
		}
		var back struct{ ID, Payload string }
		if err := json.Unmarshal(out.Bytes(), &back); err != nil || back.ID != strings.ToValidUTF8(text, "\uFFFD") &&
			utf8.ValidString(text) {
			t.Fatalf("%q: read back as %q, %v", text, back.ID, err)
		}
		if utf8.ValidString(text) && back.Payload != text {
			t.Fatalf("%q: read back as %q", text, back.Payload)
		}
	}
	last := rune(0x30000)
	if testing.Short() {
		last = 0x3000
	}
	for r := range last {
		if utf8.ValidRune(r) {
			check(t, "a"+string(r)+"b")
		}
	}
	for _, text := range []string{
		"\u009b2J", "\u009d0;x\u009c", "\x7f", "\u202e", "\u2066", "\U000E0001", "\xff\xfe",
		"é😀\u200d👩",
	} {
		check(t, text)
	}
	rapid.Check(t, func(t *rapid.T) { check(t, rapid.String().Draw(t, "text")) })
}

// mustJSON is text as JSON that escapes as little as it may, as an archive may hold it.
func mustJSON(text string) []byte {
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range text {
		switch {
		case r == '"' || r == '\\':
			b.WriteString(`\` + string(r))
		case r < ' ':
			quoted, _ := json.Marshal(string(r))
			b.Write(quoted[1 : len(quoted)-1])
		default:
			b.WriteRune(r)
		}
	}
	b.WriteByte('"')
	return []byte(b.String())
}

// TestP11_CSV_NoCellIsComputed: with any separator a spreadsheet may take, a text is one cell, and no formula.
func TestP11_CSV_NoCellIsComputed(t *testing.T) {
	check := func(t interface{ Fatalf(string, ...any) }, text string) {
		var out bytes.Buffer
		c := NewCSV(&out)
		c.Text(text)
		c.Number("-5", "")
		_ = c.End()
		if err := c.Flush(); err != nil {
			t.Fatalf("%v", err)
		}
		for _, separator := range []rune{',', ';', '\t', '|'} {
			r := csv.NewReader(bytes.NewReader(out.Bytes()))
			r.Comma, r.LazyQuotes, r.FieldsPerRecord = separator, true, -1
			row, err := r.Read()
			if err != nil {
				t.Fatalf("%q: %v", text, err)
			}
			if separator == ',' && len(row) != 3 || separator != ',' && len(row) != 1 {
				t.Fatalf("%q with %q: %d cells: %q", text, separator, len(row), row)
			}
			for i, cell := range row {
				cell = strings.TrimLeft(cell, " \u00a0\u2003\uFFFD")
				if i == 0 && cell != "" && strings.ContainsRune("=+-@;\t\r\n＝＋－＠", firstRune(cell)) {
					t.Fatalf("%q with %q: a formula: %q", text, separator, cell)
				}
			}
			if _, err := r.Read(); err != io.EOF {
				t.Fatalf("%q with %q: more than one row", text, separator)
			}
		}
	}
	for _, text := range []string{
		"x;=cmd|'/c calc'!A1;", "=1+1", " =1+1", "\u00a0=1", "\u200b=1", "\t=1", "\r=1", "\n=1", "@SUM(A1)", "+1", "-1",
		"＝1+1", "＋1", ";=1",
		`"=1`, `x";=1;"`, `";=1`, "\u202e=1", "",
	} {
		check(t, text)
	}
	rapid.Check(t, func(t *rapid.T) {
		alphabet := []rune("=+-@;,|\"'\t\r\n a1＝＠\u00a0\u202e")
		check(t, string(rapid.SliceOf(rapid.SampledFrom(alphabet)).Draw(t, "text")))
	})
}

func TestP27_CSV_KeepsPeoplesText(t *testing.T) {
	for _, text := range []string{"Ana\u00a0Lima", "می\u200cخواهم", "👩\u200d💻", "Main Street 1\nSpringfield", "山田\u3000太郎", "a\u200fb"} {
		if got := inert(text); got != text {
			t.Errorf("%q is written as %q", text, got)
		}
	}
}

func TestCSV_ExcelBR(t *testing.T) {
	var out strings.Builder
	c := NewCSVAs(&out, ExcelBR)
	c.Text("João; 1.5", "=1")
	c.Number("-1599.5", "")
	if err := errors.Join(c.End(), c.Flush()); err != nil || out.String() != "\ufeff\"João; 1.5\";\"'=1\";-1599,5;\n" {
		t.Errorf("%q, %v", out.String(), err)
	}
}
