package formats

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
)

// FuzzFormats: every event that a foreign format accepts can be stored.
func FuzzFormats(f *testing.F) {
	paths, err := filepath.Glob("../importer/testdata/*.ndjson")
	if err != nil || len(paths) == 0 {
		f.Fatal(paths, err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		for l := range bytes.Lines(text) {
			f.Add(bytes.TrimSpace(l))
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, format := range formats[2:] {
			d := decode.Decoder{
				Format: format, Open: Open,
				Shared: &decode.Shared{Memory: map[string]string{}, Notes: map[string]int64{}},
			}
			d.Decode(input.Line{Text: text, Number: 1}, func(r decode.Row, fault *value.Fault) {
				if fault != nil {
					if fault.Reason == nil || !utf8.ValidString(fault.Reason.Error()) {
						t.Errorf("%s: %q: %+v", format.Name, text, fault)
					}
					return
				}
				var s value.Scanner
				if f := s.Scan(r.Payload); f != nil || len(r.ID) == 0 || len(r.Kind) == 0 || len(r.Order) == 0 ||
					r.At.Micros < value.FirstMicro || r.At.Micros >= value.EndMicro ||
					bytes.IndexByte(slices.Concat(r.ID, r.Kind, r.Order), 0) >= 0 ||
					!utf8.Valid(slices.Concat(r.ID, r.Kind, r.Order)) ||
					format.Rule == nil && (r.Position < 1 || r.Version < 1) || r.Version < 0 {
					t.Errorf("%s: %q is accepted as %+v (%v)", format.Name, text, r, f)
				}
			})
		}
	})
}
