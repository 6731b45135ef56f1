package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/failpoint"
)

// newAgedTeam has three events that are too old for their effects, and one that is not.
func newAgedTeam(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "")
	m.configure(`on_failure = "manter"`, "on_failure = \"manter\"\nmax_age = \"3d\"")
	m.sell(11, 3)
	m.sell(1, 1)
	return m
}

// settleOld releases two of those effects in bulk, and discards the third.
func (m *team) settleOld() {
	m.t.Helper()
	m.wantSentFor("ev-4")
	m.answers("status", exitPartial, "3 effects are too old to leave unasked")
	m.want(exitDone, "review", "discard", "--all", "--reason", "too old", "--text", "ev-2", "--note", "stale")
	m.want(exitDone, "review", "resend", "--all", "--reason", "antigo", "--note", "still of use")
}

func TestP20_MaxAge_Apply(t *testing.T) {
	m := newAgedTeam(t)
	m.replay("sim", "1:4")
	wantCells(t, m.want(exitDone, "replay", "approve", "sim", "--id", "fix").out,
		"send "+notify+" 1 ", "3 effects of kind "+notify+" are older than")
	m.answers("replay run fix", exitPartial, "1 applied, 3 too old")
	m.settleOld()
	m.pass()
	m.wantSentFor("ev-1", "ev-3", "ev-4")
}

func TestP20_MaxAge_Live(t *testing.T) {
	m := newAgedTeam(t)
	m.background("live", "--handler", "fees", "--from", "0")
	m.until(`select exists (select from reprocessamento_checkpoint where ultima_posicao = 4)`)
	m.settleOld()
	m.pass()
	m.wantSentFor("ev-1", "ev-3", "ev-4")
}

// TestP20_MaxAge_Sweep: an effect grows old while it is given back.
func TestP20_MaxAge_Sweep(t *testing.T) {
	m := newAgedTeam(t)
	m.exec(`
		insert into efeito_aplicado
			(chave, evento_id, tipo_efeito, estado, execucao_id, livre, pode_ter_saido, tentativas)
		select id || ':' || $1::text, id, $1, 'reservado', 'ao-vivo', true, false, 0 from evento_arquivado`, notify)
	m.pass(status.Refused)
	m.settleOld()
	m.pass()
	m.wantSentFor("ev-1", "ev-3", "ev-4")
}

// TestP20_MaxAge_KilledBeforeTheRefusal: a reservation that was made only to be refused is never retried, although the
// provider deduplicates.
func TestP20_MaxAge_KilledBeforeTheRefusal(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`on_failure = "manter"`, "on_failure = \"liberar\"\nmax_age = \"3d\"",
		"deduplicates = false", "deduplicates = true")
	m.want(exitDone, "replay", "queue", "--id", "fix", "--positions", m.sell(11, 1), "--handler", "fees", "--apply")
	m.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterReserve}
	if r := m.run("replay", "run", "fix"); r.code != -1 {
		t.Fatalf("not killed: %+v", r)
	}
	m.env = nil
	m.quiet("fix")
	m.wantSentFor()
	if waiting := m.int(`select count(*) from efeito_aplicado where estado = 'incerto'`); waiting != 1 {
		t.Errorf("%d effects wait for a person, want 1", waiting)
	}
}
