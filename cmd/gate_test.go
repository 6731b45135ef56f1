package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// TestP20_Killed_AfterWithdrawal: the sweep dies when the rows are gone. Nothing is sent for the suppressed kind, each
// withdrawal has one record, and a later replay finds the effects unsent.
func TestP20_Killed_AfterWithdrawal(t *testing.T) {
	t.Parallel()
	const events = 5
	s := newSite(t, ledger.Keep, "")
	s.archive(events)
	s.exec(`select efeito_falha(r.chave, r.dono, 'nao-enviado') from evento_arquivado e, efeito_reserva(e.id, $1, '1') r`, notify)
	s.configure(`mode = "aplicar"`, `mode = "suprimir"`)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterWithdrawal}
	if r := s.run("sweep"); r.code != -1 {
		t.Fatalf("not killed: exit %d\n%s%s", r.code, r.out, r.errout)
	}
	s.env = nil
	s.want(exitDone, "sweep")
	if n := s.int(`select count(*) from efeito_ocorrencia where tipo = 'retirada'`); n != events || s.provider.Totals().Requests > 0 {
		t.Errorf("%d records, and the provider has %+v", n, s.provider.Totals())
	}
	s.configure(`mode = "suprimir"`, `mode = "aplicar"`)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:5", "--apply")
	s.want(exitDone, "replay", "run", "a")
	s.wantPromises(ledger.Keep, events)
	s.want(exitDone, "verify")
}

// TestPurge_SparesACanary and says so. The rest is sent after the purge.
func TestPurge_SparesACanary(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(3)
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:3")
	s.want(exitDone, "replay", "run", "sim")
	s.want(exitDone, "replay", "approve", "sim", "--id", "a", "--limit-effects", "1")
	s.want(exitPartial, "replay", "run", "a")
	if r := s.want(exitDone, "purge", "--older-than", "1us", "--every-event", "--apply"); !strings.Contains(r.out, ": a, sim") {
		t.Error(r.out)
	}
	s.want(exitDone, "replay", "resume", "a", "--limit-effects", "0")
	s.want(exitDone, "replay", "run", "a")
	s.wantPromises(ledger.Keep, 3)
}
