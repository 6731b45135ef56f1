package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// TestReplica_CommandsSaySo: a command either only reads, or says that it has met a replica. Nothing is sent.
func TestReplica_CommandsSaySo(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "[sources.shop]\ntable = 'outbox'\ncursor = 'seq'\n")
	server := s.ownServer()
	s.exec(shopSQL + `; delete from outbox`)
	s.archive(4)
	s.provider.Script(effectKey(2), faultprovider.ActThenDrop)
	s.apply("done", 2)
	s.want(exitPartial, "replay", "run", "done")
	s.apply("queued", 3)
	folder := t.TempDir()
	s.must(os.WriteFile(filepath.Join(folder, "sent.csv"), []byte("event_id\nev-3\n"), 0o600))
	s.must(os.WriteFile(filepath.Join(folder, "events.ndjson"), []byte(`{"posicao": 5, "id": "ev-5", "tipo": "pedido.pago", `+
		`"pedido_id": "P-5", "versao": 1, "payload": {}, "ocorrido_em": "2026-10-14T13:00:00Z"}`), 0o600))
	s.url = s.standbyOf(server).URL(pgtest.Database)
	words := func(line string) []string { return strings.Fields(strings.ReplaceAll(line, "FOLDER", folder)) }

	for _, line := range []string{
		"status", "status --metrics", "doctor", "migrate", "roles --apply", "run --once", "live --from 0", "sweep",
		"recover", "recover --snapshot", "recover --nothing-lost --note n", "stop --note n", "four-eyes on apply",
		"replay queue --id new --positions 1:3", "replay run queued", "replay pause queued", "replay cancel queued",
		"review decide " + effectKey(2) + " confirm --note n --force", "source pull", "source accept shop --note n",
		"import FOLDER/events.ndjson", "import --dry-run FOLDER/events.ndjson",
		"ledger seed FOLDER/sent.csv --kind " + notify + " --apply --note n", "purge --key P-4 --apply",
	} {
		if r := s.run(words(line)...); r.code == exitDone || !strings.Contains(r.out+r.errout, "this is a replica") {
			t.Errorf("%s exits with %d, and says\n%s%s", line, r.code, r.out, r.errout)
		}
	}
	for _, line := range []string{"replay list", "review list", "history P-1", "verify --chain"} {
		s.want(exitDone, words(line)...)
	}
	if n := s.provider.Totals().Requests; n != 2 {
		t.Errorf("got %d requests, want the 2 from the primary", n)
	}
}
