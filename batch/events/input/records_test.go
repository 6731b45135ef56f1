package input

import (
	"bufio"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
)

// hasPadding reports whether a line has what Records drops on purpose, and encoding/csv takes for a field.
func hasPadding(line string) bool {
	return (line != "" && strings.TrimSpace(line) == "") || strings.HasPrefix(line, string(byteOrderMark))
}

func TestRecords_DropPadding(t *testing.T) {
	for _, text := range []string{"   \n0", "\t\n\n0\n", "\n\ufeff0"} {
		source := &Source{Name: "padded", lines: bufio.NewReader(strings.NewReader(text)), next: Line{Number: 1}}
		fields, _, fault, err := (&Records{Source: source}).Record()
		if fault != nil || err != nil || len(fields) != 1 || string(fields[0]) != "0" {
			t.Errorf("%q: %q, %v, %v", text, fields, fault, err)
		}
	}
}

// FuzzCSV: records split as encoding/csv splits them, up to the first that either refuses.
func FuzzCSV(f *testing.F) {
	for _, text := range []string{
		"a,b\n1,\"2\"\"\n3\"\n", "\"", "a\"b", "\"a\"b,\n", ",\n\n,", "\"a\nb\nc",
		"x,\"y\"\nz",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if strings.ContainsRune(text, '\r') {
			return // which encoding/csv changes
		}
		if slices.ContainsFunc(strings.Split(text, "\n"), hasPadding) {
			return
		}
		s := &Source{Name: "fuzz", lines: bufio.NewReader(strings.NewReader(text)), next: Line{Number: 1}}
		c := &Records{Source: s}
		standard := csv.NewReader(strings.NewReader(text))
		standard.FieldsPerRecord = -1
		for {
			fields, _, fault, err := c.Record()
			want, wantErr := standard.Read()
			if errors.Is(wantErr, csv.ErrBareQuote) {
				return // which may be an inch mark here
			}
			if fault != nil || err != nil || wantErr != nil {
				if (fault == nil) != (wantErr == nil || errors.Is(wantErr, io.EOF)) {
					t.Errorf("%q: %v, encoding/csv says %v", text, fault, wantErr)
				}
				return
			}
			got := make([]string, len(fields))
			for i, field := range fields {
				got[i] = string(field)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%q: %q, encoding/csv says %q", text, got, want)
			}
		}
	})
}
