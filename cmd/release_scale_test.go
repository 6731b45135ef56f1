package cmd

import (
	"path/filepath"
	"testing"

	"reprise.dev/reprise/batch/events/mapping"
)

// TestRelease_Scale: the mappings that a release has used keep their scale for pesos, and another one must choose.
func TestRelease_Scale(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.inherit("testdata/releases/141b2c0/shop")
	const text = `
columns = { id.from = "id", tipo.value = "t", pedido_id.from = "id", ocorrido_em.from = "at" }
payload.total = { from = "total", as = "cents", currency = "COP" }
`
	read := func(name, more string) *mapping.Mapping {
		s.write(name, more+text)
		m, err := mapping.Read(filepath.Join(filepath.Dir(s.config), name))
		s.must(err)
		return m
	}
	s.exec(`insert into importacao (arquivo, sha256, formato, lidos, importados, repetidos, rejeitados)
		values ('old.csv', '', $1 || '; a rule', 1, 1, 0, 0)`, read("imported.toml", "").Name())
	s.exec(`update fonte set ajustes = ajustes || jsonb_build_object('mapping', $1::text)`,
		read("pinned.toml", "trim = true").Digest())
	read("other.toml", "trim = false")
	s.expect(exitDone, "migrate")
	for _, name := range []string{"imported", "pinned", "other"} {
		s.write(name+".csv", "id,at,total\n"+name+",2026-10-14T12:30Z,1500\n")
	}
	s.expect(exitDone, "import imported.csv --mapping imported.toml", "read as whole units")
	s.expect(exitDone, "import pinned.csv --mapping pinned.toml", "read as whole units")
	s.expect(exitPartial, "import other.csv --mapping other.toml", `scale = "iso"`)
	if n := s.int(`select count(*) from evento_arquivado where payload = '{"total": 1500}'`); n != 2 {
		t.Errorf("%d amounts have the earlier scale", n)
	}
}
