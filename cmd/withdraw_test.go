package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

// givenBack has an apply "a" whose provider has answered that it did not act.
func givenBack(t *testing.T, events int) *site {
	t.Helper()
	s := newStorySite(t, ledger.Keep, "not_sent_statuses = [503]\n")
	s.archive(events)
	s.answers("replay queue --id a --positions 1:9 --apply", exitDone, "")
	for i := 1; i <= events; i++ {
		s.exec(`select efeito_falha(chave, dono, 'nao-enviado', 'nao-enviado')
			from efeito_reserva('ev-' || $1::int, $2, jsonb_build_object('pedidoId', 'P-' || $1::int, 'valorCentavos', 50), p_execucao => 'a')`, i, notify)
	}
	return s
}

func TestP20_GivenBack_DiscardedOrWithdrawn(t *testing.T) {
	t.Parallel()
	s := givenBack(t, 4)
	s.answers("review show "+effectKey(1), exitDone, "given back by a")
	s.answers("review decide "+effectKey(1)+" discard --note n", exitDone, "discard")
	s.answers("review discard "+effectKey(2)+" --note n", exitRefused, "no refused effect")
	s.answers("review discard "+effectKey(2)+" --waiting --note n", exitDone, "discarded: 1")
	s.exec(`update efeito_aplicado set pode_ter_saido = true where chave = $1`, effectKey(4))
	s.answers("replay revert a", exitDone, "1 waiting effect is withdrawn")
	s.answers("replay cancel a", exitDone, "1 may have left, and goes to review")
	s.answers("review show "+effectKey(3), exitDone, "it never left")
	s.answers("review show "+effectKey(4), exitDone, "but it may have left before")
	s.answers("review decide "+effectKey(4)+" resend --force --note n", exitDone, "the reviewer's own call")
	s.answers("run --once", exitDone, "")
	s.wantDeliveries(1)
}

func TestP20_Suppressed_IsWithdrawn(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(2)
	s.exec(`select efeito_falha(chave, dono, 'nao-enviado', 'nao-enviado') from efeito_reserva('ev-1', $1, '{}')`, notify)
	s.exec(`select efeito_falha(chave, dono, 'falha-ambigua', 'sem-resposta') from efeito_reserva('ev-2', $1, '{}')`, notify)
	s.configure(`mode = "aplicar"`, `mode = "suprimir"`)
	s.age()
	s.answers("sweep", exitDone, "1 withdrawn")
	s.answers("review decide "+effectKey(2)+" resend --force --note n", exitDone, "")
	s.answers("run --once", exitPartial, "kind is suppressed")
	s.answers("review decide "+effectKey(2)+" resend --force --note n", exitDone, "comes back to review")
	s.answers("run --once", exitPartial, "kind is suppressed")
	s.wantDeliveries(0)
}

func TestP19_Waiting_IsDiscarded(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "[commission]\nordered = true\n")
	s.archive(61) // P-1 has 1, 21, 41 and 61
	s.provider.Script(effectKey(1), faultprovider.ActThenFail)
	s.answers("replay queue --id a --positions 1:61 --order P-1 --apply", exitDone, "")
	s.answers("replay run a", exitPartial, "3 waiting")
	s.answers("review show "+effectKey(21), exitDone, "in the queue of a")
	s.answers("review decide "+effectKey(21)+" discard --note n", exitDone, "")
	s.answers("review discard --all --waiting --dry-run", exitDone, "waiting effects selected: 2")
	s.answers("review discard --all --waiting --text !ev-61: --note n --json", exitDone, `"Discarded": 1`)
	s.answers("review decide "+effectKey(1)+" confirm --force --note n", exitDone, "")
	s.waitUntil("the last one is sent", func() bool { return s.run("run", "--once").code == exitDone })
	if s.wantDeliveries(2); s.provider.Delivered(effectKey(61)) != 1 {
		t.Error("the effect behind the discarded ones was not sent")
	}
}

func TestResend_LeavesOutWhatIsNotOwed(t *testing.T) {
	t.Parallel()
	s := refusedSite(t, ledger.Keep, 2)
	s.exec(`select efeito_retira('a', array[$1], '{retirado-indesejado}')`, effectKey(1))
	s.answers("review show "+effectKey(1), exitDone, "it needs nobody")
	s.answers("review resend --all --dry-run", exitDone, "selected: 1")
	s.answers("review resend "+effectKey(1)+" --dry-run", exitDone, "no longer owed")
}

func TestResend_OfPausedApplyWaits(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(1)
	s.answers("replay queue --id a --positions 1:1 --apply", exitDone, "")
	s.exec(`select efeito_falha(chave, dono, 'falha-ambigua', 'sem-resposta')
		from efeito_reserva('ev-1', $1, '{}', p_execucao => 'a')`, notify)
	s.answers("replay pause a", exitDone, "")
	s.answers("review decide "+effectKey(1)+" resend --force --note n", exitDone, "A resend waits")
	s.answers("run --once", exitPartial, "paused")
	s.wantDeliveries(0)
}

func TestP16_ClosedApply_StopsAlarming(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(8)
	for id, positions := range map[string]string{"reverted": "1:4", "repaired": "5:8"} {
		s.answers("replay queue --apply --limit-effects 1 --id "+id+" --positions "+positions, exitDone, "")
		s.answers("replay run "+id, exitPartial, "send the rest")
		s.answers("report "+id, exitDone, "$ reprise replay show")
	}
	s.answers("replay revert reverted --confirm reverted", exitDone, "begins no more effects")
	s.answers("replay queue --apply --id later --positions 5:8", exitDone, "")
	s.answers("run --once", exitDone, "")
	for id, why := range map[string]string{"reverted": "it was reverted", "repaired": "a later apply"} {
		s.answers("replay show "+id, exitDone, "not owed: "+why)
		s.never("replay show "+id, "send the rest")
		s.never("report "+id, "$ reprise")
	}
	s.answers("replay run reverted", exitPartial, "writes its state again")
	s.answers("replay revert reverted --confirm reverted", exitDone, "")
	s.answers("replay resume reverted --limit-effects 0", exitDone, "writes its state again")
}

func TestP14_Canary_LimitAfterDecision(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "[commission]\nordered = true\n")
	s.archive(61)
	s.provider.Script(effectKey(1), faultprovider.ActThenFail)
	s.answers("replay queue --id a --positions 1:61 --order P-1 --apply --limit-effects 2", exitDone, "")
	s.answers("replay run a", exitPartial, "")
	s.answers("review decide "+effectKey(1)+" confirm --force --note n", exitDone, "")
	s.answers("run --once", exitPartial, "")
	s.wantDeliveries(2)
	s.answers("replay show a", exitDone, "reprise replay resume a --limit-effects 0")
}
