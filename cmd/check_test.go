package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

const checkSchedule = `
[[schedule]]
name = "check"
spec = "0 0 29 2 *"
task = "queue"
keep = 30
`

func TestP16_Check_FromFindingToRemoval(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, checkSchedule+`tolerate_lag = "1ms"`)
	says := func(r result, want string) {
		t.Helper()
		if !strings.Contains(r.out+r.errout, want) {
			t.Errorf("no %q in:\n%s%s", want, r.out, r.errout)
		}
	}
	s.archive(3)
	s.want(exitDone, "schedule", "run", "check")
	s.exec(`update evento_arquivado set ocorrido_em = (select janela_ate - interval '1 second' from reprocessamento)`)
	says(s.want(exitPartial, "run", "--once"), "3 effects are missing")
	says(s.want(exitPartial, "status"), "+R$ 1.50")
	id := decode[[]record.Verdict](t, s.want(exitDone, "schedule", "checks", "--json").out)[0].Replay
	says(s.want(exitRefused, "replay", "delete", id), "open finding")
	says(s.want(exitUsage, "replay", "acknowledge", id), "note")
	says(s.want(exitDone, "replay", "acknowledge", id, "--note", "test orders"), "test orders")
	s.want(exitDone, "status")
	s.want(exitDone, "verify", "--chain")
	says(s.run("doctor"), "simulations: 1, removable: 1")
	says(s.want(exitDone, "replay", "delete", id), "was removed")
	says(s.want(exitDone, "schedule", "checks"), "acknowledged")

	for key, want := range map[string]string{
		`tolerate_missing = -1`: "tolerate_missing",
		`tolerate_lag = "-1h"`:  "tolerate_lag",
		`tolerate_amount = 5`:   "tolerate_state",
		`mode = "aplicar"`:      "queue simulations",
	} {
		s.writeConfig(ledger.Keep, checkSchedule+key)
		says(s.want(exitUsage, "config", "check"), want)
	}
}
