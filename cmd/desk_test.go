package cmd

import (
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
	m.atDesk(func() { m.want(exitDone, "stop", "--kind", "mail") })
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

func TestP1_Recover_FromADesk(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 3)
	m.exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo/fees', 1)`)
	m.want(exitPartial, "recover", "--snapshot")
	statement := "recover --note restored --backup " + time.Now().UTC().Add(-time.Minute).Format(time.RFC3339)
	m.atDesk(func() { m.answers(statement, exitRefused, `lacks the handler "fees"`) })
	m.want(exitPartial, "recover")
	wantPhrases(t, m.want(exitPartial, strings.Fields(statement)...).out, "in doubt now: 2 effects", "erasure")
}
