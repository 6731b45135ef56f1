package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

func (m *team) wantFee(key string, want int) {
	m.t.Helper()
	if got := m.int(`select fee from fees where id = $1`, key); got != want {
		m.t.Fatalf("the fee of %s is %d, want %d", key, got, want)
	}
}

// TestP22_Override: an overridden column survives checks and repairs, a fold goes on from it, and it can be lifted.
func TestP22_Override(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 2)
	m.pass()
	m.answers("override add P-1 --handler fees --note n", exitRefused, "nothing is known to differ")
	m.exec(`update fees set fee = 490 where id = 'P-1'`)
	day := m.check(3)
	m.pass(status.Check)
	m.answers("replay acknowledge "+day+" --keep-rows --note goodwill", exitDone, `P-1 at version 1: {"fee": 490}`)
	m.answers("explain P-1", exitDone, "override-1: goodwill")

	m.exec(`update fees set text = 'wrong' where id = 'P-1'`)
	m.replay("mend", "1:2", "--apply")
	if n := m.int(`select count(*) from fees where id = 'P-1' and fee = 490 and text = 'fee'`); n != 1 {
		t.Fatal("the repair must keep the fee and mend the text")
	}
	m.exec(`insert into evento_arquivado values (3, 'ev-3', 'paid', 'P-1', 2, '{"cents": 100}', $1)`, m.today.AddDate(0, 0, -2))
	m.replay("next", "3:3", "--apply")
	m.wantFee("P-1", 500)
	m.want(exitDone, "verify", "--fail-on-difference")
	m.pass()

	m.want(exitDone, "override", "lift", "override-1", "--note", "given by mistake")
	m.answers("override lift override-1 --note again", exitRefused, "was lifted")
	m.pass(status.Check)
	m.replay("undo", "1:3", "--apply")
	m.wantFee("P-1", 510)
	m.want(exitDone, "verify", "--chain")
}

func TestP22_Override_DeletedRowOfAFold(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`delete from fees where id = 'P-1'`)
	m.check(3)
	m.pass(status.Check)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "account closed")
	m.pass()
}

// TestP22_Override_SecondPerson: under the rule for applies, an override holds nothing until another role approves it.
func TestP22_Override_SecondPerson(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.exec(`insert into quatro_olhos (acao) values ('aplicar'); update fees set fee = 0`)
	m.answers("override add P-1 --handler fees --note waived", exitDone, "awaits a second person")
	m.answers("override approve override-1", exitRefused, "another role has to approve it")
	m.want(exitPartial, "verify")
	m.pass(status.Override)

	m.exec(`update excecao set decidida_por = 'another'`)
	m.answers("override approve override-1", exitDone, "in force")
	m.want(exitDone, "verify", "--fail-on-difference")
}

// TestP22_Accept_FoldGoesOn: after an acceptance a fold goes on from its row, and later results are compared in full.
func TestP22_Accept_FoldGoesOn(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 1)
	m.pass()
	m.deploy(`(.payload.cents / 5) as $fee | "a fee" as $text` + feeFold)
	m.pass(status.Change)
	m.answers("change accept --member rate --note n", exitUsage, "does not differ in")
	m.want(exitDone, "change", "accept", "--member", "fee", "--member", "notificar-vendedor.fee", "--note", "doubled")
	m.pass(status.Change)
	if c := m.wantChange(change.Open, 2); !c.Doubted {
		t.Errorf("the texts are not accepted, so the code stays in doubt: %+v", c)
	}
	m.want(exitDone, "change", "accept", "--note", "reworded")
	m.exec(`insert into evento_arquivado values (2, 'ev-2', 'paid', 'P-1', 2, '{"cents": 10}', $1)`, m.today.AddDate(0, 0, -2))
	m.replay("next", "1:2", "--apply")
	m.wantFee("P-1", 502)
	m.wantCorrected()
	if told := m.provider.Bodies(effectKey(2)); len(told) != 1 || !strings.Contains(string(told[0]), "502") {
		t.Errorf("the customer was told %q, want 502", told)
	}
	m.pass()
	m.exec(`update fees set fee = -5`)
	m.want(exitPartial, "verify")
}

// TestP22_Accept_KeepsNoEarlierFault: a member with an open fault is refused, and the fault outlasts other acceptances.
func TestP22_Accept_KeepsNoEarlierFault(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.exec(`update fees set fee = 0 where id = 'P-2'`)
	m.check(3)
	m.pass(status.Check)
	m.deploy(`(.payload.cents / 5) as $fee | "a fee" as $text` + feeResult)
	m.pass(status.Change, status.Check)
	m.answers("change accept --note meant", exitRefused, "fee had a wrong value before the deploy")
	m.deploy(feeText + feeResult)
	m.pass(status.Change, status.Check)
	m.want(exitDone, "change", "accept", "--member", "text", "--member", "notificar-vendedor.text", "--note", "meant")
	m.run("run", "--once")
	m.want(exitPartial, "status")
	m.want(exitPartial, "verify")
}

// TestP16_OneAnswer: check, verify, the comparison after a deploy and a simulation agree about the same facts.
func TestP16_OneAnswer(t *testing.T) {
	t.Parallel()
	const sellThird = `insert into evento_arquivado
		select 3, 'ev-3', tipo, 'P-3', 1, payload, ocorrido_em from evento_arquivado where posicao = 2;`
	const checkpoint = `insert into reprocessamento_checkpoint values ('ao-vivo/fees', 2, now() - interval `
	for name, c := range map[string]struct {
		facts string
		want  record.Findings
		sends int64 // an apply also does what the consumer has not reached
	}{
		"a wrong row":     {`update fees set fee = 1 where id = 'P-1'`, record.Findings{Wrong: 1}, 0},
		"a missing row":   {`delete from fees where id = 'P-1'`, record.Findings{Absent: 1}, 0},
		"a missed event":  {sellThird, record.Findings{Absent: 1, Missing: 1}, 1},
		"a slow consumer": {sellThird + checkpoint + `'1 second')`, record.Findings{Lag: 1}, 1},
		"a slow row": {
			`delete from fees where id = 'P-2';
			insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1, now())`,
			record.Findings{Lag: 1},
			0,
		},
		"a slow message": {
			sellThird + `insert into fees values ('P-3', 1, 500, 'fee');` + checkpoint + `'1 second')`,
			record.Findings{Lag: 1},
			1,
		},
		"a stuck consumer": {sellThird + checkpoint + `'2 days')`, record.Findings{Absent: 1, Missing: 1}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(3, 2)
			m.exec(c.facts)
			day := m.check(3)
			m.run("run", "--once")
			m.deploy(feeRule + feeResult + " # a comment")
			m.run("run", "--once")

			checked := m.verdict(day).Left
			verified := decode[past.Report](t, m.run("verify", "--json").out).Comparison.Differences
			for _, fault := range record.Faults() {
				if want := c.want.Of(fault); checked.Of(fault) != want || *verified.Of(fault) != want {
					t.Errorf("%s: the check has %d and verify %d, want %d", fault, checked.Of(fault), *verified.Of(fault), want)
				}
			}
			if got := m.wantChange(change.Harmless, 0).Omitted.Earlier; got != c.want.Count() {
				t.Errorf("the deploy's comparison met %d differences, want %d", got, c.want.Count())
			}
			if got := m.replay("all", "1:3").Summary.Effects["notificar-vendedor"].Applied; got != c.sends {
				t.Errorf("a simulation would send %d effects, want %d", got, c.sends)
			}
			shown := m.run("replay", "show", "all").out
			if checked.Lag != c.want.Lag || strings.Contains(shown, "counts include 1 event") != (c.want.Lag == 1) {
				t.Errorf("want %d events of lag; the check has %d, and the simulation says:\n%s",
					c.want.Lag, checked.Lag, shown)
			}
		})
	}
}

// TestP21_Change_HostMissedTheDeploy: a host that kept its old code closes no finding, and begins no scheduled replay.
func TestP21_Change_HostMissedTheDeploy(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.exec(`update mudanca set maquinas = '{another-host}' where substituida_em is null`)
	m.deploy(feeRule + feeResult)
	day := m.check(3)
	m.run("run", "--once")
	m.wantChange(change.Open, 2)
	m.answers("replay show "+day, exitDone, "has missed a deploy of fees")
}

// TestP22_Accept_PutOffEffect: a retry under the new code does not make its number the accepted one.
func TestP22_Accept_PutOffEffect(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		content string
		sent    int
	}{
		"it has the earlier number": {`{"fee": 500, "text": "fee"}`, 1},
		"a retry has replaced it":   {`{"fee": 1000, "text": "fee"}`, 0},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(3, 1)
			m.sell(3, 1)
			m.exec(`insert into fees values ('P-2', 1, 500, 'fee')`)
			m.pass()
			m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + feeResult)
			m.pass(status.Change)
			m.want(exitDone, "change", "accept", "--note", "doubled")
			m.exec(`select efeito_falha(chave, dono, 'nao-enviado')
				from efeito_reserva('ev-2', 'notificar-vendedor', $1::jsonb)`, c.content)
			m.want(exitDone, "replay", "queue", "--id", "send", "--positions", "2:2", "--handler", "fees", "--apply")
			m.run("replay", "run", "send")
			told := m.provider.Bodies(effectKey(2))
			if len(told) != c.sent || (c.sent > 0 && !strings.Contains(string(told[0]), "500")) {
				t.Errorf("the customer was told %q beside a row of 500, want %d messages", told, c.sent)
			}
		})
	}
}

// TestP22_Override_OutlastedByAcceptance: lifting says when the values stay all the same.
func TestP22_Override_OutlastedByAcceptance(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.exec(`update fees set fee = 0 where id = 'P-1'`)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "waived")
	m.pass()
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.answers("override lift override-1 --note no", exitDone, "still keeps the values of 1 key")
}
