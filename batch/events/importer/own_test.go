package importer_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/schema/pgtest"
)

// TestOwnTable: the archive's table is imported as PostgreSQL exports it, with the originals of payloads.
func TestOwnTable(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	do(t, pool, importer.Options{
		Files: []string{write(t, "day", `{"a":"1","text":"é\n\"\\","at":"2026-10-14T12:30:05Z"}`, `{"a":"2","text":"","at":"2026-10-14T12:30:06Z"}`)},
		Mapping: mapping(t, `[columns]
			id = { from = "a" }
			tipo = { value = "t" }
			pedido_id = { from = "a" }
			ocorrido_em = { from = "at" }
			[payload]
			text = { from = "text" }`),
	})
	before := digest(t, pool)
	for _, format := range []string{"text", "csv, header", "csv"} {
		conn, err := pool.Acquire(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var table bytes.Buffer
		_, err = conn.Conn().PgConn().CopyTo(t.Context(), &table, "copy evento_arquivado to stdout (format "+format+")")
		conn.Release()
		if err != nil {
			t.Fatal(err)
		}
		empty(t, pool)
		r := do(t, pool, importer.Options{Files: []string{writeRaw(t, "table", table.String())}})
		if digest(t, pool) != before || r.Partial() {
			t.Errorf("%s: %+v\n%s", format, archived(t, pool), table.String())
		}
	}
}

// TestDoubledBackslashes: COPY in text format doubles the backslashes in JSON. The result may be valid JSON with
// another meaning, so it is rejected, unless a person says that it is meant.
func TestDoubledBackslashes(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	lines := []string{
		event(1, `{"a":"one\ntwo"}`), event(2, `{"a":"\u00e9"}`), event(3, `{"a":"\"quoted\""}`), event(4, `{"a":"\\x7b7d"}`),
	}
	for _, line := range lines {
		r := do(t, pool, importer.Options{Files: []string{write(t, "copied", strings.ReplaceAll(line, `\`, `\\`))}})
		if r.Rejected[value.CodeBadJSON] != 1 || !strings.Contains(r.Rejects[0].Reason, "doubled") {
			t.Errorf("%s: %+v", line, r)
		}
	}
	r := do(t, pool, importer.Options{Files: []string{write(t, "day", lines...)}})
	windows := event(5, `{"a":"C:\\new"}`)
	meant := do(t, pool, importer.Options{Files: []string{write(t, "meant", windows)}, Format: "ndjson"})
	beside := do(t, pool, importer.Options{Files: []string{write(t, "beside", lines[0], windows)}})
	if diff := cmp.Diff([]int64{4, 1, 2}, []int64{r.Imported, meant.Imported, beside.Repeated}); diff != "" {
		t.Error(diff)
	}
}
