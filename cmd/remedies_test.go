package cmd

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/status"
)

func (m *team) wantRemedy(want string) {
	m.t.Helper()
	needs := m.finds([]status.Kind{status.Replay}, "run", "--once")
	if got := needs[0].Details[0].String(); got != want {
		m.t.Errorf("remedy %q, want %q", got, want)
	}
}

func TestRemedy_OfAPartialApply(t *testing.T) {
	t.Parallel()
	t.Run("an edited row", func(t *testing.T) {
		m := newTeam(t, "")
		m.simulateFix(feeResult)
		m.exec(`update fees set fee = 7 where id = 'P-2'`)
		m.applyFix(exitPartial)
		m.wantRemedy("simulate and approve again, or cancel it")
	})
	t.Run("a canary", func(t *testing.T) {
		m := newTeam(t, "")
		m.simulateFix(feeResult)
		m.want(exitDone, "replay", "approve", "sim", "--limit-effects", "1")
		m.wantRemedy("resume it with a higher --limit-effects, or cancel it")
	})
	t.Run("a new event of an erased key of a fold", func(t *testing.T) {
		m := newFoldTeam(t)
		m.trade(3, 2)
		m.want(exitDone, "purge", "--key", "P-2", "--apply")
		m.archiveNext("P-2", 3)
		m.want(exitDone, "replay", "queue", "--positions", "1:3", "--handler", "fees", "--apply")
		m.wantRemedy("no replay can process its failed events: cancel it")
	})
}

// TestRemedy_FailedEventsAreProcessed: a later apply need not go through the whole scope again.
func TestRemedy_FailedEventsAreProcessed(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 4)
	m.deploy(`if .key == "P-2" or .key == "P-3" then error("no rate") else ` + feeRule + feeResult + ` end`)
	m.want(exitDone, "replay", "queue", "--id", "first", "--positions", "1:4", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "first")
	m.deploy(feeRule + feeResult)
	m.replay("one", "2:2", "--apply")
	m.wantRemedy("resume it, simulate and approve again, or cancel it")
	m.replay("other", "3:3", "--apply")
	m.pass()
	m.want(exitDone, "replay", "revert", "other", "--confirm", "other")
	m.pass(status.Replay)
}

// TestP17_PurgeSparesWhatCorrectionsQuote: the rest of a canary tells what its approval showed.
func TestP17_PurgeSparesWhatCorrectionsQuote(t *testing.T) {
	m := newTeam(t, "")
	m.simulateFix(feeResult)
	m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--limit-effects", "1")
	m.want(exitPartial, "replay", "run", "fix")
	m.run("purge", "--older-than", time.Now().UTC().Format(time.RFC3339Nano), "--apply")
	if n := m.int(`select count(*) from efeito_aplicado where conteudo = expurgo_marca()`); n > 0 {
		t.Fatalf("%d contents are purged", n)
	}
	m.want(exitDone, "replay", "resume", "fix", "--limit-effects", "0")
	m.want(exitDone, "replay", "run", "fix")
	m.want(exitDone, "purge", "--older-than", time.Now().UTC().Format(time.RFC3339Nano), "--apply")
	if n := m.int(`select count(*) from efeito_aplicado where conteudo = expurgo_marca()`); n != 6 {
		t.Errorf("%d of 6 contents are purged after the apply", n)
	}
}

func TestP10_SlotAfterACheckOfItsDay(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`spec = "30 2 29 2 *"`, "spec = \"0 0 * * *\"\ndeadline = \"25h\"")
	m.trade(1, 2)
	checked := m.check(1)
	m.pass()
	m.verdict(checked + ".2")
}

// TestP21_ComparisonWithShortAges: the comparison reads the ledger under the configured times, however short.
func TestP21_ComparisonWithShortAges(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.sell(2, 1)
	m.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, dono, reservada_ate)
		values ('ev-3:' || $1::text, 'ev-3', $1, 'reservado', 'ao-vivo', gen_random_uuid(),
			now() + interval '1 hour')`, notify)
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
}

// TestRemedy_AfterACancelledRepair: the approval that a verdict prints queues an apply, although its name is taken.
func TestRemedy_AfterACancelledRepair(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.exec(`update fees set fee = 1`)
	checked := m.check(3)
	m.want(exitPartial, "run", "--once")
	m.want(exitDone, "replay", "approve", checked)
	m.want(exitDone, "replay", "cancel", "apply-"+checked)
	m.answers("replay approve "+checked, exitDone, "nothing was queued")

	approval := "replay approve " + checked + " --id apply-" + checked + ".2"
	m.answers("replay show "+checked, exitDone, approval)
	m.answers(approval, exitDone, "is queued")
	m.pass()
	m.wantFee("P-1", 500)
}
