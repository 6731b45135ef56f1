package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

const saysDeleted = "events were deleted or detached"

func (s *site) wantNoDeletion() {
	s.t.Helper()
	if said := s.run("doctor").out + s.want(exitDone, "verify").out; strings.Contains(said, "deleted") {
		s.t.Errorf("got an alarm, want none:\n%s", said)
	}
}

func (s *site) appendPaid(id, order string, cents int) {
	s.t.Helper()
	s.exec(`select evento_arquivado_acrescenta($1, 'pedido.pago', $2,
		jsonb_build_object('valorCentavos', $3::int, 'percentual', 5), now() - interval '1 hour')`, id, order, cents)
}

// TestDeletion_RestartedVersions also plays the manual's remedy.
func TestDeletion_RestartedVersions(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	apply := func(id, order string) {
		s.want(exitDone, "replay", "queue", "--id", id, "--order", order, "--apply")
		s.want(exitDone, "replay", "run", id)
	}
	s.appendPaid("a", "P-1", 1000)
	s.appendPaid("b", "P-1", 2000)
	s.appendPaid("c", "P-2", 3000)
	apply("first", "P-1")
	apply("other", "P-2")
	s.exec(`update comissao set versao_evento = 2 where pedido_id = 'P-2'`)
	s.wantNoDeletion()

	s.exec(`create table backup as select * from evento_arquivado where posicao <= 2;
		delete from evento_arquivado where posicao <= 2`)
	wantPhrases(t, s.run("doctor").out, "! archive", saysDeleted+", near position 1")
	wantPhrases(t, s.want(exitDone, "verify").out, saysDeleted, `"P-2" have restarted, unless its source lags`)
	wantPhrases(t, s.want(exitPartial, "purge", "--key", "P-2").errout, saysDeleted, "does not reach their effects",
		"--accept deleted-events")
	s.want(exitDone, "purge", "--key", "P-2", "--accept", "deleted-events", "--accept", "unarchived-events")

	s.appendPaid("d", "P-1", 8000)
	apply("stale", "P-1")
	const restarted = `the versions of "P-1" have restarted: its row has version 2, and its newest event 1`
	wantPhrases(t, s.want(exitError, "doctor").out, "✗ archive", restarted)
	wantPhrases(t, s.want(exitPartial, "verify").out, restarted)
	wantPhrases(t, s.want(exitPartial, "verify", "--last", "1d").out, restarted)

	s.exec(`update evento_arquivado set versao = versao + 2 where pedido_id = 'P-1';
		insert into evento_arquivado table backup`)
	apply("mended", "P-1")
	s.wantNoDeletion()
	if cents := s.int(`select valor_centavos from comissao where pedido_id = 'P-1'`); cents != 400 {
		t.Errorf("got a commission of %d, want 400", cents)
	}
}

func TestDeletion_OfASource(t *testing.T) {
	t.Parallel()
	s := mistaken(t)
	s.wantNoDeletion()
	s.want(exitDone, "source", "reset", "outbox", "--note", "wrong key")
	s.wantNoDeletion()
	s.want(exitDone, "source", "pull")
	s.wantNoDeletion()
	s.exec(`delete from evento_arquivado where id = '5'`)
	wantPhrases(t, s.run("doctor").out, saysDeleted)
}

// TestDeletion_OfAnImport: an archive may begin mid-history, and may be purged.
func TestDeletion_OfAnImport(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	var lines []byte
	for n := 501; n <= 505; n++ {
		lines = fmt.Appendf(lines, `{"posicao":%d,"id":"ev-%[1]d","tipo":"pedido.pago","pedido_id":"P-%[1]d",`+
			`"versao":7,"payload":{"valorCentavos":1000,"percentual":5},"ocorrido_em":"2020-01-01T00:00:00Z"}`+"\n", n)
	}
	file := filepath.Join(t.TempDir(), "events.jsonl")
	s.must(os.WriteFile(file, lines, 0o600))
	s.want(exitDone, "import", file)
	s.exec(`insert into comissao select pedido_id, 50, versao from evento_arquivado`)
	s.wantNoDeletion()

	s.exec(`delete from evento_arquivado where posicao <= 502`)
	wantPhrases(t, s.want(exitDone, "verify").out, saysDeleted+", at least 2")

	s.want(exitDone, "import", file)
	s.cover()
	s.want(exitDone, "replay", "queue", "--id", "all", "--positions", "1:999", "--apply")
	s.want(exitDone, "replay", "run", "all")
	s.want(exitDone, "purge", "--key", "P-501", "--apply")
	s.want(exitDone, "purge", "--older-than", "90d", "--apply")
	s.wantNoDeletion()
}

// TestDeletion_TableOfATeam: a key that does not fit the table hides no other key.
func TestDeletion_TableOfATeam(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, `
[handlers.fees]
events = ["pedido.pago"]
program = '{state: {cents: .payload.valorCentavos}}'
state = { table = "fees", key = "id", key_prefix = "P-", version = "version", columns = { cents = "" } }
`)
	s.exec(`create table fees (id bigint primary key, cents bigint not null, version bigint not null)`)
	s.appendPaid("a", "P-1", 1000)
	s.appendPaid("b", "P-1", 2000)
	s.appendPaid("c", "P-text", 3000)
	s.want(exitDone, "replay", "queue", "--id", "first", "--order", "P-1", "--apply")
	s.want(exitDone, "replay", "run", "first")
	s.exec(`delete from evento_arquivado where posicao <= 2`)
	s.appendPaid("d", "P-1", 8000)
	wantPhrases(t, s.want(exitPartial, "verify").out, `"P-1" have restarted:`)
}
