package cmd

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// newToldWrong returns a site whose sellers were sent a tenth of their commission, and whose handler is fixed by now. A
// correction is configured.
func newToldWrong(t *testing.T, policy ledger.OnFailure, events int) *site {
	t.Helper()
	s := newStorySite(t, policy, fmt.Sprintf("[commission]\ndivisor = 1000\n[effects.corrigir]\nmode = \"aplicar\"\n"+
		"on_failure = %q\nprovider = \"p\"\n", policy))
	s.configure("[effects."+notify+"]\n", "[effects."+notify+"]\ncorrection = \"corrigir\"\n")
	s.archive(events)
	s.apply("bug", events)
	s.want(exitDone, "replay", "run", "bug")
	s.configure("divisor = 1000", "divisor = 100")
	return s
}

func (s *site) apply(id string, events int) {
	s.t.Helper()
	s.want(exitDone, "replay", "queue", "--id", id, "--positions", fmt.Sprintf("1:%d", events), "--apply",
		"--partitions", "4")
}

func corrections(event int) string {
	return ledger.PartKey(fmt.Sprintf("ev-%d", event), "corrigir", "1")
}

// TestP1_P2_Corrections_KilledAtEveryStep: if the program is killed at any step of the corrections, no seller gets a
// correction or the original message twice, and every missing correction waits in review.
func TestP1_P2_Corrections_KilledAtEveryStep(t *testing.T) {
	t.Parallel()
	const events = 30
	for _, step := range []string{
		failpoint.AfterReserve, failpoint.RequestWritten, failpoint.AfterCall, failpoint.AfterRecord,
	} {
		for _, policy := range []ledger.OnFailure{ledger.Keep, ledger.Release} {
			t.Run(fmt.Sprintf("%s/%s", step, policy), func(t *testing.T) {
				matrixCase(t, step == failpoint.AfterCall)
				s := newToldWrong(t, policy, events)
				s.apply("a", events)
				s.env = []string{fmt.Sprintf("REPRISE_FAILPOINT=%s:%d", step, 9)}
				if r := s.run("replay", "run", "a"); r.code != -1 {
					t.Fatalf("not killed: exit %d\n%s%s", r.code, r.out, r.errout)
				}
				s.env = nil
				s.quiet("a")
				missed := 0
				for i := 1; i <= events; i++ {
					if n := s.provider.Delivered(effectKey(i)); n != 1 {
						t.Errorf("%s was delivered %d times", effectKey(i), n)
					}
					c := s.provider.Count(corrections(i))
					if c.Delivered > 1 || c.Bodies > 1 {
						t.Errorf("%+v", c)
					}
					if c.Delivered == 0 {
						missed++
						if policy == ledger.Release || s.int(`select count(*) from efeito_aplicado where chave = $1
							and estado = 'incerto'`, corrections(i)) != 1 {
							t.Errorf("%s was not delivered, and nobody is asked about it", corrections(i))
						}
					}
				}
				if missed > 8 {
					t.Errorf("%d corrections are missing; at most what was in flight may be", missed)
				}
				s.apply("again", events)
				before := s.provider.Totals().Requests
				s.run("replay", "run", "again")
				if n := s.provider.Totals().Requests - before; n != 0 {
					t.Errorf("the same replay again made %d requests", n)
				}
			})
		}
	}
}

// TestCorrections_Commands: the commands' output about corrections before and after they are sent, and before a revert.
func TestCorrections_Commands(t *testing.T) {
	t.Parallel()
	s := newToldWrong(t, ledger.Keep, 3)
	has := func(r result, want ...string) {
		t.Helper()
		for _, w := range want {
			if !strings.Contains(r.out, w) {
				t.Errorf("%q is not in\n%s", w, r.out)
			}
		}
	}
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:3")
	has(s.want(exitDone, "replay", "run", "sim"), "corrigir: 3 would be applied", "3 of them were sent with another value")
	has(s.want(exitDone, "replay", "diff", "sim", "--totals"), "sent with another value 3, 3 would be corrected")
	has(s.want(exitDone, "replay", "diff", "sim", "--mismatched"), "CORRECTED BY", "ev-2:corrigir~1",
		"valorCentavos: ")
	has(s.want(exitDone, "replay", "approve", "sim", "--id", "fix"),
		"3 effects were sent with another value; this apply will correct 3", "valorCentavos: ")
	has(s.want(exitDone, "replay", "run", "fix"), "corrigir: 3 applied")
	has(s.want(exitDone, "review", "show", "ev-1:"+notify), "sent", "ev-1:corrigir~1, applied, by fix")
	has(s.want(exitDone, "replay", "revert", "fix"), "corrigir: 3 were sent", "cannot be undone", "a replay of the same events",
		"--confirm fix")
	if n := s.int(`select count(*) from comissao where valor_centavos > 0 and versao_evento = 1`); n != 3 {
		t.Errorf("%d orders after a preview", n)
	}
	has(s.want(exitDone, "replay", "revert", "fix", "--confirm", "fix"), "3 orders are as before fix")
	s.want(exitRefused, "replay", "revert", "sim")
}
