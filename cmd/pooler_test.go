package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

// TestPooler_EveryCommand: a day from its import to its correction in the modes that a pooler needs, in which
// nothing is prepared.
func TestPooler_EveryCommand(t *testing.T) {
	fullOnly(t, "pooler")
	t.Parallel()
	for _, mode := range []string{"exec", "simple_protocol"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, ledger.Keep, "[[schedule]]\nname = \"sweep\"\nspec = \"@hourly\"\ntask = \"sweep\"\n")
			s.url += "&default_query_exec_mode=" + mode
			const events = 30
			s.want(exitDone, "migrate")
			s.want(exitDone, "import", s.day(events))
			s.want(exitDone, "replay", "queue", "--id", "sim", "--from", "2026-10-14", "--to", "2026-10-15")
			s.want(exitDone, "replay", "run", "sim")
			s.want(exitDone, "replay", "diff", "sim", "--sort", "delta", "--desc", "--totals")
			s.want(exitDone, "replay", "approve", "sim", "--id", "a")
			s.want(exitDone, "replay", "queue", "--id", "other", "--positions", "28:30", "--apply", "--limit-effects",
				"1")
			s.want(exitDone, "replay", "pause", "other")
			s.want(exitDone, "replay", "resume", "other")
			s.want(exitPartial, "replay", "run", "other")
			s.want(exitDone, "replay", "resume", "other", "--limit-effects", "2")
			s.want(exitDone, "replay", "cancel", "other")
			s.provider.Script(effectKey(1), faultprovider.Drop)
			s.provider.Script(effectKey(2), faultprovider.ActThenDrop)
			s.want(exitPartial, "replay", "run", "a")
			s.want(exitDone, "replay", "show", "a")
			if out := s.want(exitDone, "review", "list").out; strings.Count(out, ":"+notify) != 2 {
				t.Error(out)
			}
			s.want(exitDone, "review", "show", effectKey(1))
			s.want(exitDone, "review", "decide", effectKey(1), "resend", "--note", "never arrived", "--force")
			s.want(exitDone, "review", "decide", effectKey(2), "confirm", "--note", "arrived", "--force")
			s.want(exitDone, "run", "--once")
			s.want(exitDone, "sweep")
			s.want(exitDone, "replay", "run", "a")
			s.want(exitDone, "verify")
			s.want(exitDone, "replay", "list")
			s.want(exitDone, "history", "P-1")
			s.want(exitDone, "schedule", "list")
			s.want(exitDone, "schedule", "run", "sweep")
			s.wantPromises(ledger.Keep, events)
			s.want(exitDone, "replay", "revert", "a", "--confirm", "a")
			s.want(exitDone, "replay", "revert", "other", "--confirm", "other")
			if n := s.int(`select count(*) from comissao`); n != 0 {
				t.Errorf("%d orders hold a commission", n)
			}
		})
	}
}

func TestPooler_NobodyListens(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.url += "&default_query_exec_mode=exec"
	s.archive(4)
	s.cover()
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:2", "--apply")
	runner, live := s.background("run"), s.background("live", "--from", "2")
	s.until(`select count(*) = 4 from efeito_aplicado where estado = 'concluido'`)
	s.until(`select estado = 'concluido' from reprocessamento`)
	if n := s.int(`select count(*) from pg_stat_activity where datname = current_database() and query ilike 'listen%'`); n > 0 {
		t.Errorf("%d sessions listen", n)
	}
	runner.signal(syscall.SIGTERM)
	live.signal(syscall.SIGTERM)
	runner.wait(time.Minute)
	live.wait(time.Minute)
	if out := s.run("doctor").out; !strings.Contains(out, "it gives 4 connections at once") {
		t.Error(out)
	}
	s.url += "&pool_max_conns=2"
	if out := s.run("doctor").out; !strings.Contains(out, "it gave 2 connections at once") {
		t.Error(out)
	}
}

// day writes an archive of one day to a file.
func (s *site) day(events int) string {
	s.t.Helper()
	var text strings.Builder
	for i := 1; i <= events; i++ {
		fmt.Fprintf(&text, `{"posicao":%d,"id":"ev-%d","tipo":"pedido.pago","pedido_id":"P-%d","versao":1,"payload":{"valorCentavos":%d,"percentual":5},"ocorrido_em":"2026-10-14T12:30:05Z"}`+"\n", i, i, i, 1000*i)
	}
	path := filepath.Join(s.t.TempDir(), "day.ndjson")
	if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}
