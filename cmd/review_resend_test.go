package cmd

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// refusedSite has applied events with a wrong divisor, the provider has refused them all, and the divisor is fixed.
func refusedSite(t *testing.T, policy ledger.OnFailure, events int) *site {
	t.Helper()
	s := newStorySite(t, policy, "refused_statuses = [422]\n[commission]\ndivisor = 1000\n")
	s.archive(events)
	for i := 1; i <= events; i++ {
		s.provider.Script(effectKey(i), faultprovider.Refuse)
	}
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", fmt.Sprint("1:", events), "--apply")
	s.want(exitDone, "replay", "run", "a")
	s.configure("divisor = 1000", "divisor = 100")
	return s
}

// answers runs a command line, and checks its exit code and a part of its output.
func (s *site) answers(line string, code int, part string) {
	s.t.Helper()
	r := s.run(strings.Fields(line)...)
	if r.code != code || !strings.Contains(strings.Join(strings.Fields(r.out+r.errout), " "), part) {
		s.t.Errorf("%s: exit %d, want %d and %q\n%s%s", line, r.code, code, part, r.out, r.errout)
	}
}

func TestResend_RefusedAfterTheFix(t *testing.T) {
	t.Parallel()
	s := refusedSite(t, ledger.Keep, 4)
	s.answers("replay queue --id b --positions 1:4 --apply", exitDone, "")
	s.answers("replay run b", exitDone, "4 refused by the provider")
	s.answers("effects --replay b", exitDone, effectKey(4))
	wantPhrases(t, s.want(exitDone, "verify").out, "= 4 refused\n")
	s.answers("review resend --note n", exitUsage, "--all")
	s.answers("review resend --all", exitUsage, "--note")
	s.answers("review resend --all --dry-run", exitDone, "selected: 4")
	s.answers("review resend --all --reason resposta-404 --note n", exitDone, "sent again: 0")
	s.answers("review resend nothing "+effectKey(1)+" --note n", exitPartial, "nothing: no refused effect")
	s.answers("review undo "+effectKey(1)+" --note n", exitDone, "refused again")
	s.answers("review decide "+effectKey(2)+" resend --note n", exitDone, "computes now")
	s.answers("review resend --all --replay b --note n", exitDone, "sent again: 3")
	wantPhrases(t, s.want(exitDone, "verify").out, "= 4 not in the ledger\n")
	s.answers("run --once", exitDone, "")
	for i := 1; i <= 4; i++ {
		sent := s.provider.Bodies(effectKey(i))
		if s.provider.Delivered(effectKey(i)) != 1 || len(sent) != 2 || string(sent[0]) == string(sent[1]) {
			t.Errorf("%s: requests %s", effectKey(i), sent)
		}
	}
	wantPhrases(t, s.want(exitDone, "verify").out, "= 4 done\n")
	s.answers("review resend "+effectKey(1)+" --note n", exitRefused, "no refused effect")
}

func TestSimulation_ListsLongKeys(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, fmt.Sprintf("key_max_length = %d\n", len(effectKey(9))))
	s.archive(10)
	s.answers("replay queue --id s --positions 1:10", exitDone, "")
	s.answers("replay run s", exitPartial, "")
	if n := s.int(`select sum(posicao)::int from reprocessamento_falha f where f::text like '%key_digest%'`); n != 10 {
		t.Errorf("the listed positions add up to %d, want only 10", n)
	}
}

// TestP1_Killed_ResendingRefused kills the reviewer's command between two decisions, and then the runner at each step.
func TestP1_Killed_ResendingRefused(t *testing.T) {
	t.Parallel()
	for _, step := range []string{
		failpoint.BeforeReserve, failpoint.AfterReserve, failpoint.RequestWritten, failpoint.AfterCall,
		failpoint.AfterRecord,
	} {
		for _, policy := range []ledger.OnFailure{ledger.Keep, ledger.Release} {
			t.Run(fmt.Sprintf("%s/%s", step, policy), func(t *testing.T) {
				matrixCase(t, step == failpoint.AfterCall && policy == ledger.Keep)
				s := refusedSite(t, policy, 3)
				s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterDecision}
				s.answers("review resend --all --note n", -1, "")
				s.env = []string{"REPRISE_FAILPOINT=" + step}
				s.answers("review resend --all --note n", exitDone, "sent again: 2")
				s.answers("run --once", -1, "")
				s.env = nil
				s.age()
				s.run("sweep")
				s.wantSent(policy, 3)
			})
		}
	}
}

// The provider acts, the process dies, and the retry is refused as a duplicate.
func TestP8_Killed_ThenRefused(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Release, "refused_statuses = [422]\n")
	s.archive(1)
	s.provider.Script(effectKey(1), faultprovider.OK, faultprovider.Refuse)
	s.answers("replay queue --id a --positions 1:1 --apply", exitDone, "")
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterCall}
	s.answers("replay run a", -1, "")
	s.env = nil
	s.age()
	s.run("sweep")
	s.answers("review list", exitDone, "retry refused")
	s.answers("review decide "+effectKey(1)+" resend --force --note n", exitDone, "may repeat its first answer")
}

// A live consumer has put two effects off and has stopped. A replay then sends one, which nobody must send by hand.
func TestEffects_SentByAnotherRunWaitsNoMore(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 2)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 2)`)
	m.exec(`insert into efeito_espera (execucao_id, posicao, chave, particao, tipo_efeito, motivo)
		select 'ao-vivo/fees', posicao, id || ':notificar-vendedor', 0, 'notificar-vendedor', 'nao-enviado'
		from evento_arquivado`)
	m.replay("first", "1:1", "--apply")
	if sent := len(m.provider.Bodies(effectKey(1))); sent != 1 {
		t.Fatalf("the provider has counted %d messages, want 1", sent)
	}
	listed := m.run("effects", "--outcome", "waiting").out
	if strings.Contains(listed, effectKey(1)) || !strings.Contains(listed, effectKey(2)) {
		t.Errorf("want only the second effect to wait:\n%s", listed)
	}
	m.answers("review show "+effectKey(1), exitDone, "it waits for nothing")
}
