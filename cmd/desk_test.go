package cmd

import (
	"cmp"
	"os"
	"strings"
	"testing"
	"time"
)

// atDesk runs commands on a host whose configuration has nothing.
func (m *team) atDesk(commands func()) {
	m.t.Helper()
	ofRunners, err := os.ReadFile(m.config)
	m.must(err)
	m.must(os.WriteFile(m.config, nil, 0o600))
	commands()
	m.must(os.WriteFile(m.config, ofRunners, 0o600))
}

func TestP20_StopOfARenamedKind_FromADesk(t *testing.T) {
	m := newTeam(t, "[effects.mail]\nformerly = [\"m\"]\nmode = \"aplicar\"\nprovider = \"p\"")
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["mail"]`)
	m.deploy(feeRule + ` | {state: {$fee, $text}, effects: [{kind: "mail", content: {$fee}}]}`)
	m.want(exitDone, "replay", "queue", "--id", "a", "--positions", m.sell(3, 3), "--handler", "fees", "--apply")
	m.atDesk(func() {
		if said := m.want(exitDone, "stop", "--kind", "mail"); strings.Contains(said.errout, "may hold nothing") {
			t.Errorf("the database knows the kind: %s", said.errout)
		}
	})
	const reserveSQL = `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
		values ('ev-9:m', 'ev-9', 'm', 'reservado', 'ao-vivo')`
	if _, err := m.pool.Exec(t.Context(), reserveSQL); err == nil {
		t.Error("the team's own consumer reserves under the first name")
	}
	m.run("run", "--once")
	if sent := m.provider.Keys(); len(sent) > 0 {
		t.Fatalf("sent under the stop: %v", sent)
	}
	m.atDesk(func() { m.want(exitDone, "lift", "--kind", "mail", "--note", "mended") })
	m.want(exitDone, "replay", "run", "a")
	if sent := m.provider.Keys(); len(sent) != 3 {
		t.Errorf("sent after the lift: %v", sent)
	}
}

// TestP20_StopOfAKindThatOnlyRunnersKnow: the database has not seen the new name when the stop is given.
func TestP20_StopOfAKindThatOnlyRunnersKnow(t *testing.T) {
	m := newTeam(t, "[effects.mail]\nformerly = [\"m\"]\nmode = \"aplicar\"\nprovider = \"p\"")
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["mail"]`)
	m.deploy(feeRule + ` | {state: {$fee, $text}, effects: [{kind: "mail", content: {$fee}}]}`)
	m.atDesk(func() { m.answers("stop --kind mail", exitDone, "may hold nothing") })
	m.want(exitDone, "replay", "queue", "--positions", m.sell(3, 3), "--handler", "fees", "--apply")
	m.run("run", "--once")
	m.wantSentFor()
}

// restored plays a restore of a backup that is a minute old, and returns the command that recovers from it.
func (s *site) restored() string {
	s.t.Helper()
	s.want(exitPartial, "recover", "--snapshot")
	return "recover --note restored --backup " + time.Now().UTC().Add(-time.Minute).Format(time.RFC3339)
}

const checkpointSQL = `insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo/fees', 1)`

// TestP1_Recover_DeskKnowsTooLittle: no replay and no runner has recorded what the handler sends.
func TestP1_Recover_DeskKnowsTooLittle(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 3)
	statement := m.restored()
	m.atDesk(func() { m.answers(statement, exitRefused, `knows a handler for the archived events`) })
	m.exec(checkpointSQL)
	m.atDesk(func() { m.answers(statement, exitRefused, `lacks the handler "fees"`) })
	m.want(exitPartial, "recover")
	wantPhrases(t, m.want(exitPartial, strings.Fields(statement)...).out, "in doubt now: 2 effects", "erasure")
}

func TestP1_Recover_FromADesk(t *testing.T) {
	t.Parallel()
	for name, showHandler := range map[string]func(*team){
		"a replay shows the handler": func(m *team) {
			m.trade(3, 1)
			m.exec(checkpointSQL)
		},
		"only the ledger shows a consumer": func(m *team) {
			m.sell(3, 1)
			m.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
				values ('ev-1:' || $1::text, 'ev-1', $1, 'concluido', 'ao-vivo')`, notify)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			showHandler(m)
			positions, before := m.sell(3, 2), len(m.provider.Keys())
			m.exec(`update evento_arquivado set ocorrido_em = now() - interval '5 minutes' where posicao > 1`)
			statement := m.restored()
			m.atDesk(func() { m.answers(statement, exitPartial, "this host has no handler for paid") })
			m.want(exitDone, "replay", "queue", "--id", "a", "--positions", positions, "--handler", "fees", "--apply")
			m.answers("replay run a", exitPartial, "2 uncertain")
			if sent := m.provider.Keys(); len(sent) != before {
				t.Errorf("sent: %v", sent)
			}
		})
	}
}

// TestP1_Recover_DeskMissesADeploy: the backup knows nothing of what a deploy of the lost time has added.
func TestP1_Recover_DeskMissesADeploy(t *testing.T) {
	t.Parallel()
	for name, deploy := range map[string]func(*team){
		"a kind": func(m *team) {
			m.configure(`[handlers.fees]`, "[effects.sms]\nmode = \"aplicar\"\nprovider = \"p\"\n[handlers.fees]")
			m.configure(`effects = ["notificar-vendedor"]`, `effects = ["sms"]`)
			m.deploy(feeRule + feeResult + ` | .effects[0].kind = "sms"`)
		},
		"a type": func(m *team) {
			m.configure(`"paid"`, `"paid", "shipped"`)
			m.exec(`update evento_arquivado set tipo = 'shipped' where posicao > 1`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(9, 1)
			positions := m.sell(9, 2)
			deploy(m)
			statement := m.restored() + " --replayed 2:2"
			m.atDesk(func() { m.answers(statement, exitPartial, "every other type") })
			m.replay("sim", positions)
			kind := cmp.Or(map[string]string{"a kind": "sms"}[name], notify)
			m.answers("replay approve sim --id fix", exitDone, "send "+kind+" 1 ")
			m.answers("replay run fix", exitPartial, "1 uncertain")
			if sent := m.provider.Keys(); len(sent) != 2 || !strings.HasPrefix(sent[1], "ev-3:") {
				t.Errorf("sent %v, want the effects of ev-1 and ev-3", sent)
			}
		})
	}
}

// TestP1_Recover_ApprovedCorrections: after a rollback no handler asks for the corrections that may have left.
func TestP1_Recover_ApprovedCorrections(t *testing.T) {
	m := newTeam(t, "")
	m.simulateFix(feeResult)
	m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--without-order", "P-2")
	m.deploy(feeBug + feeResult)
	m.answers(m.restored(), exitPartial, "in doubt now: 2 effects")
	wantCells(t, m.want(exitDone, "replay", "approve", "sim", "--dry-run").out,
		"send corrigir 1 ", "2 are left to review")
	for _, key := range []string{"ev-1:corrigir~1", "ev-3:corrigir~1"} {
		m.want(exitDone, "review", "decide", key, "confirm", "--note", "in the provider's log")
	}

	// The ledger knows what they told, so the code that they were approved for owes no further ones.
	m.deploy(feeRule + feeResult)
	m.want(exitDone, "replay", "run", "fix")
	m.wantCorrected()
}

// TestP1_Recover_ScheduledApplies: the first pass fires the lost slot again.
func TestP1_Recover_ScheduledApplies(t *testing.T) {
	t.Parallel()
	const schedule = `
[[schedule]]
name = "mend"
spec = "0 0 * * *"
task = "queue"
mode = "apply"
deadline = "25h"`
	for name, recoverFrom := range map[string]func(*team, string){
		"with the schedule": func(m *team, statement string) { m.answers(statement, exitPartial, "mend: ") },
		"at a desk": func(m *team, statement string) {
			m.atDesk(func() { m.answers(statement, exitPartial, "mend: ") })
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, schedule)
			m.want(exitDone, "replay", "queue", "--id", "earlier", "--from", m.date(2), "--to", m.date(1),
				"--handler", "fees", "--apply")
			m.want(exitDone, "replay", "run", "earlier")
			m.exec(`update reprocessamento set agenda = 'mend'`)
			m.sell(1, 2)
			m.exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo/fees', 2)`)
			recoverFrom(m, m.restored())
			m.want(exitPartial, "run", "--once")
			m.wantSentFor()
			if n := m.int(`select count(*) from efeito_aplicado where estado = 'incerto'`); n != 2 {
				t.Errorf("%d of 2 effects are uncertain", n)
			}
		})
	}
}

// TestP1_Recover_ScheduledCheck: the check of the lost night may have been approved, and runs again after the restore.
func TestP1_Recover_ScheduledCheck(t *testing.T) {
	m := newTeam(t, `
[[schedule]]
name = "look"
spec = "0 0 * * *"
task = "queue"`)
	m.sell(1, 2)
	m.exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo/fees', 2)`)
	m.answers(m.restored(), exitPartial, "in doubt now: 2 effects")
}
