package input

import (
	"encoding/csv"
	"errors"
	"io"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

// readTable returns the header and the records; a broken one is nil.
func readTable(t *testing.T, text, encodingName string) ([][]string, error) {
	named, err := encodingNamed(encodingName)
	if err != nil {
		t.Fatal(err)
	}
	s := &Source{Name: "table", encoding: named, block: make([]byte, 0, 4*len(text))}
	if err := s.begin(t.Context(), strings.NewReader(text), nil); err != nil {
		return nil, err
	}
	defer s.Close()
	table, err := s.AsTable(nil, func([][]byte) []string { return nil })
	if err != nil {
		return nil, err
	}
	for rows, last := [][]string{table.Names}, int64(0); ; {
		fields, l, _, err := table.Next()
		if errors.Is(err, io.EOF) {
			return rows, nil
		}
		if err != nil {
			return nil, err
		}
		if l.Number <= last {
			t.Fatalf("%q: line %d follows line %d", text, l.Number, last)
		}
		var row []string
		for _, field := range fields {
			row = append(row, string(field))
		}
		rows, last = append(rows, row), l.Number
	}
}

// TestTable_Property: a table has the same cells with any separator, title, line end and encoding.
func TestTable_Property(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	for range 1000 {
		want := [][]string{[]string{"Event ID", "Posição", "Created (UTC)", "name", "total"}[:3+random.IntN(3)]}
		for range 1 + random.IntN(5) {
			row := []string{"e1"}
			for range len(want[0]) - 1 {
				row = append(row, pick("", "João", "AÇÃO €", "1.599,00", "a;b|c", "a, b, c, d, e, f", `TV 50"`, `{"a":1,"b":2}`))
			}
			want = append(want, row)
		}
		var b strings.Builder
		comma := pick(",", ";", "\t", "|")
		b.WriteString(strings.ReplaceAll(pick("", "\n", "sep=_\n", "Relatório\n\n", "Sales____\n____\n", "__Sales\n",
			"Account_Shop\nMonth_10\n"), "_", comma))
		w := csv.NewWriter(&b)
		w.Comma = rune(comma[0])
		err := w.WriteAll(want)
		text := strings.ReplaceAll(b.String(), "\n", pick("\n", "\r\n", "\r"))
		var named string
		switch random.IntN(4) {
		case 0:
			named = "windows-1252"
			text, err = charmap.Windows1252.NewEncoder().String(text)
		case 1:
			text, err = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
		case 2:
			text = "\ufeff" + text
		}
		if err != nil {
			t.Fatal(err)
		}
		if got, err := readTable(t, text, named); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%q:\n%q, %v", text, got, err)
		}
	}
}

// FuzzTable: any bytes end in an error, or in records in the order of their lines.
func FuzzTable(f *testing.F) {
	for _, text := range []string{"t\n\na;b;c\n1;\"2\n\";Jo\xe3o\n", "sep=,\na,b\n1,2\nb,a\n3,4", "a\tb\n\\N\t\\", "\xff\xfea\x00"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { _, _ = readTable(t, text, "utf-8") })
}
