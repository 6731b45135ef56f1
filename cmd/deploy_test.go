package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/failpoint"
)

// until waits until a query is true.
func (s *site) until(sql string, args ...any) {
	s.t.Helper()
	for end := time.Now().Add(2 * time.Minute); s.int(`select (`+sql+`)::int`, args...) == 0; {
		if time.Sleep(50 * time.Millisecond); time.Now().After(end) {
			s.t.Fatalf("never: %s", sql)
		}
	}
}

// TestP21_Daemon_FollowsDeploys: no slot is fired with code that a deploy has replaced.
func TestP21_Daemon_FollowsDeploys(t *testing.T) {
	m := newTeam(t, `id = "n-{slot}"`)
	m.configure(`"30 2 29 2 *"`, `"@every 2s"`)
	m.trade(2, 2)
	daemon := m.background("run")
	m.until(`exists (select from mudanca where estado = 'igual') and exists (select from verificacao where estado = 'em-ordem')`)

	m.deploy("no such program(")
	m.until(`exists (select from mudanca where estado = 'falhou' and substituida_em is null)`)
	dated := `if .time < "` + m.date(1) + `" then ` + feeRule + feeResult + ` else ` + feeBug + feeResult + ` end`
	m.exec(`insert into fees values ('P-3', 1, 50, 'fee');
		select efeito_conclui(chave, dono, '{}') from efeito_reserva('ev-3', 'notificar-vendedor', '{"fee": 50, "text": "fee"}')`)
	m.sell(1, 1)
	m.deploy(dated)
	m.until(`exists (select from verificacao where eventos = 1 and estado = 'em-ordem')
		and exists (select from mudanca where numero = 3 and estado = 'igual')`)
	if n := m.int(`select count(*) from verificacao where achado @> '{"Wrong": 1}'`); n > 0 {
		t.Errorf("%d checks judged with the old code", n)
	}
	daemon.signal(syscall.SIGTERM)
	if code := daemon.wait(time.Minute); code != exitDone {
		t.Errorf("exit %d\n%s", code, daemon.errout)
	}
}

func TestP21_Deploy_DoesNotStart(t *testing.T) {
	m := newTeam(t, "")
	folder := filepath.Join(filepath.Dir(m.config), "code")
	m.must(os.Mkdir(folder, 0o700))
	deploy := func(script string) { m.must(os.WriteFile(filepath.Join(folder, "h.sh"), []byte(script), 0o600)) }
	m.configure(`program_file = "fees.jq"`, "command = [\"/bin/sh\", \"h.sh\"]\nfolder = \"code\"")
	const works = `while read -r line; do echo; done`
	deploy(works)
	m.exec(`insert into evento_arquivado values (1, 'ev-1', 'other', 'P-1', 1, '{}', now())`)
	id := m.check(1)
	m.pass()
	deploy(`echo "syntax error" >&2; exit 1`)
	for range 2 {
		m.answers("run --once", exitError, "syntax error")
	}
	needs := decode[status.Status](t, m.want(exitPartial, "status", "--json").out).Needs
	if len(needs) != 1 || needs[0].Kind != status.Change || m.verdict(id).State != record.VerdictClean ||
		m.int(`select count(*) from mudanca`) != 2 {
		t.Errorf("%+v, %+v", needs, m.verdict(id))
	}
	m.answers("change show", exitDone, "syntax error")
	deploy(works)
	m.pass()
	m.wantChange(change.Harmless, 0)
}

func TestP21_Deploy_ChecksTakeTheNewCode(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.trade(1, 2)
	m.pass()
	unbegun, begun := m.check(1), m.check(2)
	m.env = []string{"REPRISE_FAILPOINT=" + failpoint.BeforeConclude}
	if r := m.run("replay", "run", begun); r.code != -1 || m.state(begun) != string(record.Running) {
		t.Fatalf("not killed: %+v", r)
	}
	m.env = nil
	m.exec(`update reprocessamento set condutor = null, condutor_ate = null; delete from executor`)
	m.deploy(feeRule + feeResult + " # a comment")
	m.pass()
	for id, want := range map[string]record.VerdictState{
		unbegun: record.VerdictClean, begun: record.VerdictReplaced, begun + ".2": record.VerdictClean,
	} {
		if v := m.verdict(id); v.State != want {
			t.Errorf("%s: %+v", id, v)
		}
	}
	m.answers("schedule run nightly", exitRefused, "--day checks a day again")
	m.answers("schedule run nightly --day "+m.date(1), exitDone, unbegun+".2")
	m.answers("schedule run nightly --day "+m.date(-2), exitUsage, "no date up to today")
	m.answers("schedule run nightly --day 14/10", exitUsage, "no date up to today")
}

func TestP21_Deploy_ApprovalCarriesOver(t *testing.T) {
	t.Parallel()
	for name, result := range map[string]string{"states": feeResult, "fold": feeFold} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			if name == "fold" {
				m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
			}
			m.deploy(feeBug + result)
			m.trade(2, 5)
			m.deploy(feeRule + result)
			m.replay("sim", "1:5")

			for _, other := range []string{
				` | if .state.fee == 500 then .state.fee = 501 end`, ` | .effects[0].content.fee += 1`, ` | .effects = []`,
				` | del(.state)`, ` | .effects += [.effects[0] + {part: "b"}]`, ` | error("no")`,
			} {
				m.deploy(feeRule + result + other)
				m.answers("replay approve sim --again", exitRefused, "simulate again")
			}
			m.deploy(feeRule + result + " # one")
			m.answers("replay approve sim", exitRefused, "replay approve sim --again")
			m.want(exitDone, "replay", "approve", "sim", "--again", "--id", "fix", "--limit-effects", "2")
			m.want(exitPartial, "replay", "run", "fix")

			m.deploy(feeRule + result + " # two")
			m.answers("replay approve fix --again", exitUsage, "is a canary")
			m.answers("replay approve fix --again --limit-effects 0", exitDone, "fix is cancelled")
			m.want(exitDone, "replay", "run", "fix.2")
			m.wantCorrected(1, 2, 3, 4, 5)

			// The database takes other code, and nothing else.
			for key, allowed := range map[string]bool{"handlers.fees.program": true, "handlers.fees.state": false, "providers.p.url": false} {
				_, err := m.pool.Exec(t.Context(), `insert into reprocessamento (id, manipulador, modo, estado, posicao_de,
						posicao_ate, particoes, politica, simulacao_id, significado)
					select $1::text, manipulador, 'aplicar', 'cancelado', 1, 5, 1, politica, id, significado || jsonb_build_object($1, 'x')
					from reprocessamento where id = 'sim'`, key)
				if (err == nil) != allowed || allowed != (record.Difference{Key: key}).OfCode() {
					t.Errorf("%s: %v", key, err)
				}
			}
		})
	}
}

func TestP16_Check_LateEvents(t *testing.T) {
	m := newTeam(t, "")
	m.trade(1, 3)
	id := m.check(1)
	m.pass()
	m.sell(1, 20)
	m.pass(status.Check)
	if v := m.verdict(id + ".2"); v.Left.Missing != 20 {
		t.Errorf("%+v", v)
	}
	m.pass(status.Check)
	if n := m.int(`select count(*) from verificacao`); n != 2 {
		t.Errorf("%d checks", n)
	}
}

func TestP16_Check_UnwantedEffects(t *testing.T) {
	m := newTeam(t, "")
	m.trade(1, 3)
	m.deploy(`if .id == "ev-3" then ` + feeRule + feeResult + ` else {skip: "test order"} end`)
	id := m.check(1)
	m.pass(status.Check)
	if out := m.want(exitDone, "replay", "show", id).out; m.verdict(id).Left.Unwanted != 2 ||
		!strings.Contains(out, "2 effects were sent that no event wants") || strings.Contains(out, "to repair") {
		t.Errorf("%s", out)
	}
	m.answers("verify --fail-on-difference", exitPartial, "2 effects were sent that no event wants")
}

func TestP16_Check_UnexplainedVersions(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.trade(1, 3)
	m.exec(`update fees set version = 2 where id <> 'P-5'`)
	all, some := m.check(2), m.check(1)
	m.pass(status.Check)
	if a, s := m.verdict(all).Left, m.verdict(some).Left; a.Unexplained != 2 || s.Ahead != 2 || s.Count() != 0 {
		t.Fatalf("%+v\n%+v", a, s)
	}
	m.answers("verify --positions 1:2 --fail-on-difference", exitPartial, "2 orders have a version that no archived")

	// One event arrives, although its row has moved on. The other never does.
	m.exec(`insert into evento_arquivado values (6, 'ev-6', 'other', 'P-3', 2, '{}', now());
		update fees set version = 3 where id = 'P-3';
		update verificacao set julgada_em = julgada_em - interval '27 hours'`)
	m.pass(status.Check, status.Check)
	if s := m.verdict(some).Left; s.Unexplained != 1 || s.Ahead != 0 {
		t.Errorf("%+v", s)
	}
}

func TestP16_Check_SaysWhatItLeftOut(t *testing.T) {
	m := newTeam(t, `
[handlers.mails]
events = ["paid"]
effects = ["mail", "sms"]
program = '{effects: [{kind: "mail", content: 1}, {kind: "sms", content: 1}]}'
[effects.mail]
mode = "aplicar"
provider = "p"
[effects.sms]
mode = "suprimir"`)
	m.configure(`"30 2 29 2 *"`, fmt.Sprintf(`"30 %d * * 1-5"`, (time.Now().UTC().Hour()+12)%24))
	m.trade(1, 2)
	id := m.check(1)
	m.pass(status.Check)
	mails := m.verdict(id + "-mails")
	if m.verdict(id+"-fees").State != record.VerdictClean || mails.Left.Missing != 2 ||
		!slices.Equal(mails.Omits.Kinds, []string{"sms"}) {
		t.Errorf("%+v", mails)
	}
	m.configure(`task = "queue"`, "task = \"queue\"\nhandler = \"fees\"")
	const said = "not compared: handlers without a check (mails), days without a slot (Friday, Saturday)"
	m.answers("config check", exitDone, said)
	m.check(1)
	m.pass(status.Check)
	m.answers("replay show "+id, exitDone, said)
	wantPhrases(t, strings.Join(strings.Fields(m.run("status").out), " "), said)
}

// TestP21_Deploy_LiveKeepsItsCode: a live consumer from before the deploy is named, with the remedy.
func TestP21_Deploy_LiveKeepsItsCode(t *testing.T) {
	m := newTeam(t, "")
	m.background("live", "--handler", "fees", "--from", "0")
	m.until(`exists (select from executor)`)
	m.deploy(feeText + feeResult)
	m.background("run")
	m.until(`select count(*) = 2 from executor`)
	wantPhrases(t, strings.Join(strings.Fields(m.want(exitPartial, "status").out), " "), "restart it with the new code")
}
