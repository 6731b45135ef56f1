package importer_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/ianaindex"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/pgtest"
)

const nativeHeader = "posicao;id;tipo;pedido_id;versao;payload;ocorrido_em\r\n"

// namedRow has the name in its id, its key and its payload.
func namedRow(position int, name string) string {
	return fmt.Sprintf(`%d;e%[1]d-%s;t;%[2]s;%[1]d;"{""name"":""%[2]s""}";2026-10-14T12:30:05Z`+"\r\n", position, name)
}

// A file in a code page is refused without its name. With the name it gives the same rows as its twin in UTF-8, so
// digests of those rows are equal too.
func TestEncoding_CodePages(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for page, name := range map[string]string{
		"windows-1252": "“João” € Œ", "windows-1250": "Dvořák Łódź", "windows-1251": "Иван", "macintosh": "Zoé",
		"cp850": "Conceição",
	} {
		text := nativeHeader + namedRow(1, "plain") + namedRow(2, name)
		named, _ := ianaindex.IANA.Encoding(page)
		stored, err := named.NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		empty(t, pool)
		o := importer.Options{Files: []string{writeRaw(t, "day.csv", stored)}}
		_, err = importer.Import(t.Context(), pool, o)
		if !errors.Is(err, input.ErrEncoding) || !strings.Contains(err.Error(), "day.csv: line 3 is not UTF-8") ||
			len(archived(t, pool)) > 0 {
			t.Errorf("%s without its name: %v, %v", page, err, archived(t, pool))
		}
		o.Encoding = page
		do(t, pool, o)
		want := []string{
			`1|e1-plain|t|plain|1|{"name": "plain"}|2026-10-14T12:30:05+00:00`,
			fmt.Sprintf(`2|e2-%s|t|%[1]s|2|{"name": "%[1]s"}|2026-10-14T12:30:05+00:00`, name),
		}
		if diff := cmp.Diff(want, archived(t, pool)); diff != "" {
			t.Errorf("%s: %s", page, diff)
		}
		o.Files = []string{writeRaw(t, "marked.csv", "\ufeff"+text)} // The mark overrides the flag.
		if r := do(t, pool, o); r.Repeated != 2 || r.Partial() {
			t.Errorf("%s, the twin in UTF-8: %+v", page, r)
		}
	}
}

// Several batches come before the bad byte.
func TestEncoding_LateBadByte(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const good = 3100
	var events []string
	table := nativeHeader
	for n := 1; n <= good; n++ {
		events = append(events, event(n, `{"name":"plain"}`))
		table += namedRow(n, "plain")
	}
	lines := strings.Join(append(events, event(good+1, "{\"name\":\"Jo\xe3o\"}")), "\n")
	for name, c := range map[string]struct{ text, encoding, says string }{
		"lines":      {lines, "", "line 3101 is not UTF-8"},
		"compressed": {gzipped(t, lines), "", "line 3101 is not UTF-8"},
		"an array":   {"[" + strings.ReplaceAll(lines, "\n", ",\n") + "]", "", "line 3101 is not UTF-8"},
		"a mark":     {"\ufeff" + lines, "windows-1252", "line 3101 is not UTF-8, although"},
		"a byte that the code page lacks": {
			table + namedRow(good+1, "\x81"), "windows-1252", "line 3102 has a byte that windows-1252 lacks",
		},
	} {
		o := importer.Options{Files: []string{writeRaw(t, "day", c.text)}, Encoding: c.encoding}
		_, err := importer.Import(t.Context(), pool, o)
		if err == nil || !strings.Contains(err.Error(), c.says) || len(archived(t, pool)) > 0 {
			t.Fatalf("%s: %v, %d stored", name, err, len(archived(t, pool)))
		}
	}

	o := importer.Options{Files: []string{"-"}, Stdin: strings.NewReader(lines)}
	_, err := importer.Import(t.Context(), pool, o)
	if !errors.Is(err, input.ErrEncoding) || strings.Contains(fmt.Sprint(archived(t, pool)), "Jo") {
		t.Errorf("a pipe: %v", err)
	}
	r := do(t, pool, importer.Options{Files: []string{writeRaw(t, "day", lines)}, Encoding: "utf-8"})
	if len(r.Rejects) != 1 || r.Rejects[0].Line != good+1 || len(archived(t, pool)) != good {
		t.Errorf("with utf-8 named: %+v", r.Rejects)
	}
}

// The flag holds for every line, so it would garble the lines of a mixed file that are in UTF-8.
func TestEncoding_MixedFile(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	mixed := nativeHeader + namedRow(1, "João") + namedRow(2, "Zo\xe9")
	for name, o := range map[string]importer.Options{
		"a file": {Files: []string{writeRaw(t, "day.csv", mixed)}},
		"a pipe": {Files: []string{"-"}, Stdin: strings.NewReader(mixed)},
	} {
		o.Encoding = "windows-1252"
		_, err := importer.Import(t.Context(), pool, o)
		if !errors.Is(err, input.ErrEncoding) || !strings.Contains(err.Error(), "line 2 is valid UTF-8") ||
			!strings.Contains(err.Error(), "JoÃ£o") || len(archived(t, pool)) > 0 {
			t.Errorf("%s: %v, %v", name, err, archived(t, pool))
		}
	}
}
