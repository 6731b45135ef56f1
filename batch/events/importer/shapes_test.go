package importer_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding/unicode"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/schema/pgtest"
)

func gzipped(t *testing.T, text string) string {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := io.WriteString(w, text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// writeRaw puts a text into a file as it is.
func writeRaw(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestWrappings: a complete file is imported completely in any compression, and a partial one is never reported as
// complete.
func TestWrappings(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	one, two := event(1, paid)+"\n", event(2, paid)+"\n"
	frames, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	frame := func(text string) string { return string(frames.EncodeAll([]byte(text), nil)) }
	skippable := "\x50\x2a\x4d\x18\x04\x00\x00\x00zero"
	wide := func(order unicode.Endianness) string {
		text, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(one + two)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	cut := gzipped(t, one+two)
	for name, c := range map[string]struct {
		text string
		says string // of the error; "" is none
	}{
		"members, one a line":      {gzipped(t, one) + gzipped(t, two), ""},
		"zeros after the members":  {gzipped(t, one+two) + strings.Repeat("\x00", 600), "output of zcat"},
		"rubbish after a member":   {gzipped(t, one+two) + "rubbish at the end", "not gzip"},
		"a second member cut off":  {gzipped(t, one) + gzipped(t, two)[:5], "was cut off"},
		"compressed twice":         {gzipped(t, gzipped(t, one+two)), ""},
		"frames with one to skip":  {frame(one) + skippable + frame(two), ""},
		"UTF-16, low byte first":   {wide(unicode.LittleEndian), ""},
		"UTF-16, high byte first":  {wide(unicode.BigEndian), ""},
		"UTF-16, compressed":       {gzipped(t, wide(unicode.LittleEndian)), ""},
		"an end that is missing":   {cut[:len(cut)-12], "unexpected EOF"},
		"an array that breaks off": {"[" + one + "," + two[:50], "truncated"},
		"a list that breaks off":   {`{"next":1,"events":[` + one + "," + two + "]", "outermost object"},
		"a list that is followed":  {`{"events":[` + one + "," + two + `],"next":{"events":[1]}}`, ""},
		"indented, one by one":     {strings.ReplaceAll(one+two, `,"`, ",\n \""), ""},
		"xz":                       {"\xfd7zXZ\x00\x00", "Reprise reads JSON"},
		"a tar file": {
			strings.Repeat("x", 99) + strings.Repeat("\x00", 158) + "ustar\x0000" + strings.Repeat("\x00", 248),
			"Reprise reads JSON",
		},
		"a printed table": {" id | tipo \n----+------\n 1  | t\n(1 row)\n", "psql --csv"},
		"bytes":           {"\x01\x02\x00\x00\x03", "no text"},
	} {
		empty(t, pool)
		r, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{writeRaw(t, "day", c.text)}})
		switch {
		case c.says == "truncated":
			if err != nil || r.Imported != 1 || r.Rejected[value.CodeTruncated] != 1 {
				t.Errorf("%s: %v %+v", name, err, r)
			}
		case c.says != "":
			if err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("%s: %v", name, err)
			}
		case err != nil || r.Imported != 2 || r.Partial():
			t.Errorf("%s: %v %+v", name, err, r)
		}
	}
}

// TestOneBadFile among several keeps none of the others from being imported, in either way of importing.
func TestOneBadFile(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	bad := gzipped(t, strings.Repeat(stripe("x", "X", second)+"\n", 3))
	files := []string{
		write(t, "a", event(1, paid)), write(t, "missing") + "x", writeRaw(t, "b.gz", bad[:len(bad)-9]),
		write(t, "c", "hello"),
		write(t, "d", stripe("s", "S", second)), write(t, "e", event(3, paid)),
	}
	for range 2 {
		r, err := importer.Import(t.Context(), pool, importer.Options{Files: files})
		if !errors.Is(err, os.ErrNotExist) || !errors.Is(err, io.ErrUnexpectedEOF) ||
			!errors.Is(err, decode.ErrFormat) || r.Imported+r.Repeated != 3 {
			t.Errorf("%v %+v", err, r)
		}
	}
	if rows := archived(t, pool); len(rows) != 3 {
		t.Error(rows)
	}
}

// TestEmptyPage checks that an empty page of a list is a file without events, and that an event with an empty member is
// still an event.
func TestEmptyPage(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for text, known := range map[string]bool{
		`{"data":[]}`: true,
		`{"object":"list","data":[],"has_more":false,"url":"/v1/events"}`: true,
		`[]`:                           true,
		`{"number":"77","items":[]}`:   false,
		`{"data":[],"kind":"emptied"}`: false,
	} {
		o := importer.Options{Files: []string{writeRaw(t, "page.json", text)}}
		report, err := importer.Import(t.Context(), pool, o)
		if known != (err == nil) || report.Read != 0 {
			t.Errorf("%s: %d events read, %v", text, report.Read, err)
		}
		if !known && !errors.Is(err, decode.ErrFormat) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
