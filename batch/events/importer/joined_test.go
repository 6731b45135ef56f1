package importer_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/schema/pgtest"
)

// TestJoined: common edits by people and tools change no event, and lose none silently.
func TestJoined(t *testing.T) {
	t.Parallel()
	const (
		header = "posicao,id,tipo,pedido_id,versao,payload,ocorrido_em"
		rowOne = `1,ev-1,pedido.pago,P-1,1,"{""a"":1}",2026-10-14T12:30:05.12Z`
		rowTwo = `2,ev-2,pedido.pago,P-2,1,"{""a"":1}",2026-10-14T12:30:05.12Z`
		mark   = "\xef\xbb\xbf"
	)
	one, two := event(1, `{"a":1}`), event(2, `{"a":1}`)
	table := strings.Join([]string{header, rowOne, rowTwo}, "\n") + "\n"
	wide := func(order unicode.Endianness, text string) string {
		text, err := unicode.UTF16(order, unicode.IgnoreBOM).NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	want := []string{
		`1|ev-1|pedido.pago|P-1|1|{"a": 1}|2026-10-14T12:30:05.12+00:00`,
		`2|ev-2|pedido.pago|P-2|1|{"a": 1}|2026-10-14T12:30:05.12+00:00`,
	}
	pool := pgtest.New(t)
	for name, text := range map[string]string{
		"a last line without an end, then another file": one + two + "\n",
		"the same, compressed":                          gzipped(t, one) + gzipped(t, two),
		"a mark before each file":                       mark + one + "\n" + mark + two + "\n",
		"a mark before each array":                      mark + "[" + one + "]" + mark + "[" + two + "]",
		"numbers as texts": strings.NewReplacer(`"posicao":1`, `"posicao":"1"`, `"versao":1`, `"versao":"1"`).
			Replace(one + "\n" + two + "\n"),
		"a list without its brackets": one + ",\n" + two + ",\n",
		"a page a line":               `{"data":[` + one + "]}\n" + `{"data":[` + two + "]}\n",
		"a list with an event a line": `{"has_more":false,"data":[` + one + ",\n" + two + "]}\n",
		"line ends of old Macs":       strings.ReplaceAll(table, "\n", "\r"),
		"a header before each table":  strings.Join([]string{header, rowOne, mark + header, rowTwo, ""}, "\n"),
		"a second header in another order": strings.Join([]string{
			header, rowOne, "posicao,tipo,id,pedido_id,versao,payload,ocorrido_em",
			`2,pedido.pago,ev-2,P-2,1,"{""a"":1}",2026-10-14T12:30:05.12Z`,
		}, "\n"),
		"a title above the table": "Events of March,,,,,,\n,,,,,,\n" + table,
		"rows without values":     strings.Join([]string{header, rowOne, ",,,,,,", "  ", rowTwo, ",,,,,,"}, "\n"),
		"a separator at the end":  strings.ReplaceAll(table, "\n", ",\n"),
		"a space after each separator": strings.NewReplacer(",", ", ", `"{""a"":1}"`, `"{""a"":1}"`).
			Replace(table),
	} {
		empty(t, pool)
		r, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{writeRaw(t, "day", text)}})
		if diff := cmp.Diff(want, archived(t, pool)); diff != "" || err != nil || r.Partial() {
			t.Errorf("%s: %v %s%+v", name, err, diff, r.Rejects)
		}
	}
	for name, text := range map[string]string{
		"utf-16le": wide(unicode.LittleEndian, one+"\n"+two+"\n"), "utf-16be": wide(unicode.BigEndian, table),
	} {
		empty(t, pool)
		r := do(t, pool, importer.Options{Files: []string{writeRaw(t, "day", text)}, Encoding: name})
		if diff := cmp.Diff(want, archived(t, pool)); diff != "" || r.Partial() {
			t.Errorf("%s: %s%+v", name, diff, r.Rejects)
		}
	}
	for name, c := range map[string]struct{ text, says string }{
		"a table of other columns follows": {
			table + "posicao,id,tipo,pedido_id,versao,valor,ocorrido_em\n3,ev-3,t,P,1,5,2026-10-14T12:30:05Z\n",
			"line 4: another table begins here",
		},
		"UTF-16 without a mark":        {wide(unicode.LittleEndian, one+"\n"+two+"\n"), "--encoding utf-16le"},
		"the same, high byte first":    {wide(unicode.BigEndian, table), "--encoding utf-16be"},
		"an array without its end":     {"[" + one + ",\n" + two + "\n", "ends before its list does"},
		"a compressed file that broke": {gzipped(t, one+two)[:100], "was cut off"},
		"a zip file that broke":        {"PK\x03\x04 and more", "does not end as one"},
	} {
		_, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{writeRaw(t, "day", c.text)}})
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestPipe: events that are sorted need their file twice, which a pipe gives once. One without a writer can be given
// up.
func TestPipe(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	path, abandoned := filepath.Join(t.TempDir(), "pipe"), filepath.Join(t.TempDir(), "abandoned")
	if err := errors.Join(syscall.Mkfifo(path, 0o600), syscall.Mkfifo(abandoned, 0o600)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	// This pipe stays open for reading until the process ends: a writer could meet that reader instead of the next.
	if _, err := importer.Import(ctx, pool, importer.Options{Files: []string{abandoned}}); !errors.Is(err, ctx.Err()) {
		t.Error(err)
	}
	written := make(chan error, 1)
	go func() {
		w, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err == nil {
			_, err = io.WriteString(w, kcat(0, 1, second*1000, "a", "{}")+"\n"+kcat(0, 2, second*1000+1, "b", "{}")+"\n")
			err = errors.Join(err, w.Close())
		}
		written <- err
	}()
	if r := do(t, pool, importer.Options{Files: []string{path}}); r.Imported != 2 {
		t.Errorf("%+v", r)
	}
	if err := <-written; err != nil {
		t.Error(err)
	}
}

// TestFileChanges: a file changes during its import. Appended lines wait for the next import; missing ones are an
// error.
func TestFileChanges(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	lines := kcat(0, 1, second*1000, "a", "{}") + "\n" + kcat(0, 2, second*1000+1, "b", "{}") + "\n"
	path := writeRaw(t, "day", lines)
	change := func(text string) importer.Options {
		return importer.Options{Files: []string{path}, Progress: func(p importer.Progress) {
			if p.Phase == number.Numbers {
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Error(err)
				}
			}
		}}
	}
	if _, err := importer.Import(t.Context(), pool, change("")); !errors.Is(err, number.ErrChanged) {
		t.Error(err)
	}
	if err := os.WriteFile(path, []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := do(t, pool, change(lines+kcat(0, 3, second*1000+2, "c", "{}")+"\n"+`{"topic"`)); r.Imported != 2 || r.Partial() {
		t.Errorf("%+v", r)
	}
}
