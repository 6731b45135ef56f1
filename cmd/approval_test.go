package cmd

import (
	"bufio"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

func TestApproval_LeavesAKeyOut(t *testing.T) {
	t.Parallel()
	for name, newFixed := range map[string]func(*testing.T) *team{
		"a state": func(t *testing.T) *team {
			m := newTeam(t, "")
			m.simulateFix(feeResult)
			return m
		},
		"a fold": func(t *testing.T) *team {
			m := newFoldTeam(t)
			m.simulateFix(feeFold)
			return m
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFixed(t)
			m.answers("replay approve sim --without-order P-9", exitUsage, "no event of order P-9")
			wantCells(t, m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--without-order", "P-2").out,
				"change orders 2", "send corrigir 2", "orders: P-2", "100 was sent in all")
			m.answers("replay approve sim --id fix", exitRefused, "fix")
			wantPhrases(t, m.want(exitDone, "replay", "run", "fix").out, "left out", "P-2")
			m.wantFee("P-1", 500)
			m.wantFee("P-2", 50)
			m.wantCorrected(1, 3)
			if _, err := m.pool.Exec(t.Context(), `update reprocessamento set pedidos_excluidos = null`); err == nil {
				t.Error("the database lets a key be taken in afterwards")
			}
		})
	}
}

func TestApproval_LeavesAKindOut(t *testing.T) {
	m := newTeam(t, "")
	m.simulateFix(feeResult)
	m.answers("replay approve sim --without-kind corigir", exitUsage, "does not send kind corigir")
	m.answers("replay approve sim --id fix --without-kind corrigir", exitDone, "this apply will correct 0")
	m.answers("replay approve sim --dry-run --without-kind "+notify, exitDone, "sends none will be sent")
	m.want(exitDone, "replay", "run", "fix")
	m.wantFee("P-2", 500)
	m.wantCorrected()
}

// TestApproval_OnlyNarrows: the database takes a policy that suppresses more, and no other.
func TestApproval_OnlyNarrows(t *testing.T) {
	m := newTeam(t, "")
	m.configure("[effects.corrigir]\nmode = \"aplicar\"", "[effects.corrigir]\nmode = \"suprimir\"")
	m.simulateFix(feeResult)
	const approveSQL = `
		insert into reprocessamento
			(id, manipulador, modo, posicao_de, posicao_ate, particoes, limites, significado, simulacao_id, politica)
		select $1::text, manipulador, 'aplicar', posicao_de, posicao_ate, particoes, limites, significado, id,
			jsonb_set(politica, array[$1::text, 'Mode'], to_jsonb($2::text))
		from reprocessamento where id = 'sim'`
	m.exec(approveSQL, notify, "suprimir")
	if _, err := m.pool.Exec(t.Context(), approveSQL, "corrigir", "aplicar"); err == nil {
		t.Error("the database takes an apply that sends more than its simulation")
	}
}

// TestApproval_LeftOutStaysOpen: neither the check nor a later deploy forgets the key that an approval has left out.
func TestApproval_LeftOutStaysOpen(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 3)
	checked := m.check(3)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", checked, "--id", "fix", "--without-order", "P-2", "--limit-effects", "1")
	m.want(exitPartial, "replay", "run", "fix")
	m.deploy(feeRule + feeResult + " # a comment")
	m.want(exitDone, "replay", "approve", "fix", "--again", "--limit-effects", "0", "--id", "rest", "--accept", "repeat")
	m.want(exitDone, "replay", "run", "rest")
	m.wantSentFor("ev-1", "ev-3")
	m.pass(status.Check)
}

func TestApproval_Warns(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 4)
	m.exec(`insert into fees values ('P-1', 1, 1, ''), ('P-2', 0, 1, ''), ('P-3', 1, 1, '')`)
	m.replay("sim", "1:4")
	m.exec(`update fees set fee = 7 where id = 'P-1'; update fees set fee = 500, text = 'fee' where id = 'P-3'`)
	m.want(exitDone, "purge", "--key", "P-4", "--apply")
	wantCells(t, m.want(exitDone, "replay", "approve", "sim", "--dry-run", "--accept", "unversioned").out,
		"effects of kind "+notify+" that may have left already: 2", "send "+notify+" 1 ",
		"somebody has edited 1 row since the simulation (P-1)", "1 row has version 0 (P-2)",
		"for an event of "+m.date(3)+" 00:02", "1 effect of the simulation was erased")

	m.sell(2, 1)
	m.cover()
	printed := m.want(exitDone, "replay", "approve", "sim", "--dry-run", "--json",
		"--without-order", "P-1", "--without-order", "P-2").out
	p := decode[record.ApprovalPreview](t, printed)
	if len(p.Warnings) > 0 || len(p.Sends) != 1 || p.Sends[0].Effects != 1 || p.Sends[0].Age < 48*time.Hour {
		t.Errorf("warnings %v, sends %+v", p.Warnings, p.Sends)
	}
}

func TestApproval_AsksAfterAWarning(t *testing.T) {
	m := newTeam(t, "")
	m.env = append(m.env, "TERM=dumb")
	m.sell(3, 2)
	m.exec(writeAllFeesSQL)
	m.replay("sim", "1:2")
	for _, c := range []struct {
		answer        string
		exit, applies int
	}{{"", exitRefused, 0}, {"y", exitPartial, 1}} {
		process := m.command("replay", "approve", "sim")
		terminal, err := pty.Start(process)
		m.must(err)
		timer := endBy(process, 3*time.Minute)
		shown, err := bufio.NewReader(terminal).ReadString('?')
		if err != nil || !strings.Contains(shown, "may have left already") {
			t.Fatalf("%v after\n%s", err, shown)
		}
		_, err = terminal.WriteString(c.answer + "\n")
		m.must(err)
		_ = process.Wait() // ProcessState has the exit code.
		timer.Stop()
		m.must(terminal.Close())
		applies := m.int(`select count(*) from reprocessamento where modo = 'aplicar'`)
		if exit := process.ProcessState.ExitCode(); exit != c.exit || applies != c.applies {
			t.Errorf("answer %q: exit %d with %d applies", c.answer, exit, applies)
		}
	}
}
