package cmd

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

const importerDir = "../batch/events/importer/"

// tableRow is a row of the importer's shapes.md: the source, the command and the first event.
var tableRow = regexp.MustCompile("(?m)^\\| [^|]+ \\| `reprise import ([^`]+)` \\| (?:`([^`]+)`|exit 2: (.+)) \\|$")

// TestImport_EveryRowOfThePage runs the commands of the importer's shapes.md with the named files.
func TestImport_EveryRowOfThePage(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(importerDir + "testdata/shapes.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := tableRow.FindAllStringSubmatch(string(page), -1)
	if n := strings.Count(string(page), "| `reprise import "); len(rows) != n || n < 30 {
		t.Fatalf("%d of %d rows are understood", len(rows), n)
	}
	s := newStorySite(t, ledger.Keep, "")
	rejects := filepath.Join(t.TempDir(), "rejects")
	used := map[string]bool{}
	for _, row := range rows {
		args := strings.Fields(row[1])
		for i, arg := range args {
			if _, err := os.Stat(importerDir + "testdata/shapes/" + arg); err == nil {
				used[arg] = true
				args[i] = importerDir + "testdata/shapes/" + arg
			}
		}
		s.exec("truncate evento_arquivado")
		r := s.run(append([]string{"import", "--rejects", rejects}, args...)...)
		if row[3] != "" {
			if r.code != exitUsage || !strings.Contains(r.errout, row[3]) {
				t.Errorf("%s: exit %d\n%s", row[1], r.code, r.errout)
			}
			continue
		}
		first := s.text(`select coalesce((select concat_ws(' ', posicao, id, tipo, pedido_id, versao)
			from evento_arquivado order by posicao limit 1), 'none')`)
		if r.code != exitDone || first != row[2] || s.int(`select count(*) from evento_arquivado`) != 2 {
			t.Errorf("%s: exit %d, the first event is %s\n%s%s", row[1], r.code, first, r.out, r.errout)
		}
	}
	files, err := os.ReadDir(importerDir + "testdata/shapes")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if !used[f.Name()] {
			t.Errorf("%s is in no row", f.Name())
		}
	}
}

// TestImport_Propose writes a mapping that works, imports nothing, and overwrites nothing.
func TestImport_Propose(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	unknown, known, mapping := importerDir+"testdata/shapes/own.ndjson", importerDir+"testdata/shapes/kcat.ndjson", filepath.Join(t.TempDir(), "m.toml")
	s.want(exitDone, "import", known, "--propose="+mapping)
	s.want(exitDone, "import", unknown, "--propose="+mapping)
	s.want(exitUsage, "import", unknown, "--propose="+mapping)
	if r := s.want(exitUsage, "import", unknown, "--propose", mapping); !strings.Contains(r.errout, "write --propose="+mapping) {
		t.Error(r.errout)
	}
	if n := s.int(`select count(*) from evento_arquivado`); n != 0 {
		t.Errorf("%d events were imported", n)
	}
	s.want(exitDone, "import", unknown, "--mapping", mapping)
	if n := s.int(`select count(*) from evento_arquivado`); n != 2 {
		t.Errorf("%d events were imported", n)
	}
}

// TestImport_Empty: a file without events may be a quiet day or an export that failed, so the report names it.
func TestImport_Empty(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	path := filepath.Join(t.TempDir(), "day.ndjson")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if r := s.want(exitDone, "import", path); !strings.Contains(r.out, "day.ndjson holds no events") {
		t.Error(r.out)
	}
}

// TestImport_Portuguese checks that the report also says in Portuguese what was derived and what was passed over.
func TestImport_Portuguese(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.env = []string{"LANG=pt_BR.UTF-8"}
	path := filepath.Join(t.TempDir(), "topic")
	s.must(os.WriteFile(path, []byte(`{"op":"c","source":{"lsn":1,"ts_ms":1791981005120},"after":{"id":"e","type":"t","aggregatetype":"p","aggregateid":"1","payload":"{}"}}
{"op":"d","source":{"lsn":2,"ts_ms":1791981005120},"before":{"id":"e","type":"t","aggregatetype":"p","aggregateid":"1","payload":"{}"}}
`), 0o600))
	r := s.want(exitDone, "import", path, "--dry-run")
	for _, want := range []string{"posicao: na ordem dos commits", "1: mudança que não é um insert (op d)"} {
		if !strings.Contains(r.out, want) {
			t.Errorf("%q is not in\n%s", want, r.out)
		}
	}
}
