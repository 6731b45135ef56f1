package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// team has a handler in jq with a scheduled check whose slot never comes. Applies play its live consumer, with the same
// code.
type team struct {
	*site
	events int
	today  time.Time
}

const (
	feeRule = `(.payload.cents / 10) as $fee | "fee" as $text`
	feeBug  = `(.payload.cents / 100) as $fee | "fee" as $text`
	feeText = `(.payload.cents / 10) as $fee | "your fee" as $text`

	feeResult = ` | {state: {$fee, $text}, effects: [{kind: "notificar-vendedor", content: {$fee, $text}}]}`
	feeFold   = ` | (($before.fee // 0) + $fee) as $fee` + feeResult
)

func newTeam(t *testing.T, more string) *team {
	t.Helper()
	t.Parallel()
	m := &team{today: time.Now().UTC().Truncate(24 * time.Hour), site: newStorySite(t, ledger.Keep, `
[status]
archive_age = "1000h"
[effects.corrigir]
mode = "aplicar"
provider = "p"
[handlers.fees]
events = ["paid"]
effects = ["notificar-vendedor"]
program_file = "fees.jq"
state = { table = "fees", word = "order", key = "id", version = "version", columns = { fee = "", text = "" }, measure = "fee" }
[[schedule]]
name = "nightly"
spec = "30 2 29 2 *"
task = "queue"
`+more)}
	m.configure(`on_failure = "manter"`, "on_failure = \"manter\"\ncorrection = \"corrigir\"")
	m.exec(`create table fees (id text primary key, version bigint not null, fee bigint not null, text text not null)`)
	m.deploy(feeRule + feeResult)
	return m
}

func (m *team) deploy(program string) {
	m.must(os.WriteFile(filepath.Join(filepath.Dir(m.config), "fees.jq"), []byte(program), 0o600))
}

// sell archives n orders of some days ago, a minute apart, and returns their positions.
func (m *team) sell(daysAgo, n int) string {
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, 'paid', 'P-' || g, 1, '{"cents": 5000}', $3::timestamptz + g * interval '1 minute'
		from generate_series($1::int, $2::int) g`, m.events+1, m.events+n, m.today.AddDate(0, 0, -daysAgo))
	m.events += n
	return fmt.Sprintf("%d:%d", m.events-n+1, m.events)
}

func (m *team) replay(id, positions string, flags ...string) record.Replay {
	m.t.Helper()
	m.want(exitDone, append([]string{"replay", "queue", "--id", id, "--positions", positions, "--handler", "fees"}, flags...)...)
	return decode[record.Replay](m.t, m.want(exitDone, "replay", "run", id, "--json").out)
}

func (m *team) trade(daysAgo, n int) {
	m.t.Helper()
	positions := m.sell(daysAgo, n)
	m.replay(fmt.Sprint("live-", m.events), positions, "--apply", "--accept", "change")
}

func (m *team) pass(want ...status.Kind) []status.Finding {
	m.t.Helper()
	return m.finds(want, "run", "--once")
}

func (m *team) date(daysAgo int) string { return m.today.AddDate(0, 0, -daysAgo).Format(time.DateOnly) }

// check queues the check of a day.
func (m *team) check(daysAgo int) string {
	m.t.Helper()
	m.want(exitDone, "schedule", "run", "nightly", "--day", m.date(daysAgo))
	return "nightly-" + m.date(daysAgo)
}

func (m *team) verdict(id string) record.Verdict {
	m.t.Helper()
	return *decode[record.Progress](m.t, m.want(exitDone, "replay", "show", id, "--json").out).Replay.Verdict
}

func (s *site) change() change.Change {
	s.t.Helper()
	return decode[change.Change](s.t, s.want(exitDone, "change", "show", "--json").out)
}

func (m *team) wantChange(state change.State, differ int64) change.Change {
	m.t.Helper()
	c := m.change()
	if c.State != state || c.Differences.Count() != differ {
		m.t.Fatalf("want %s with %d differences: %+v", state, differ, c)
	}
	return c
}

func (m *team) wantCorrected(positions ...int) {
	m.t.Helper()
	var got, want []string
	for _, key := range m.provider.Keys() {
		if strings.Contains(key, ":corrigir") {
			got = append(got, key)
		}
	}
	for _, p := range positions {
		want = append(want, fmt.Sprintf("ev-%d:corrigir~1", p))
	}
	if slices.Sort(want); !slices.Equal(got, want) || m.provider.Totals().Twice > 0 {
		m.t.Fatalf("corrections %v, want %v; %+v", got, want, m.provider.Totals())
	}
}

func TestP21_Change_BugFixRepairRevert(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 3)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.trade(3, 2)
	m.pass(status.Change)
	bug := m.wantChange(change.Open, 6)
	wantPhrases(t, m.want(exitDone, "change", "show").out, "fee: 3, in all 1,500 recorded, 150 by this code",
		"P-1 fee: 500 recorded, 50 by this code", "contradicts the version of", "approve change-2 --accept change")

	m.deploy(feeBug + feeResult + " # a comment")
	m.pass(status.Change)
	if again := m.wantChange(change.Open, 6); !again.Doubted || again.Number == bug.Number {
		t.Errorf("agreeing with the bug has cleared it: %+v", again)
	}
	m.answers("replay show "+bug.Simulation, exitError, "no such replay")

	m.deploy(feeRule + feeResult)
	m.trade(2, 2)
	m.pass(status.Change)
	fix := m.wantChange(change.Open, 4)
	wantPhrases(t, m.want(exitDone, "replay", "show", fix.Simulation).out, "events from "+m.date(3)+" 00:04:00")
	wantPhrases(t, m.want(exitDone, "report", fix.Simulation, "--format", "html").out,
		"Differences by the time of their events", "4 earlier results differ")
	m.want(exitDone, "replay", "approve", fix.Simulation, "--id", "fix")
	m.pass()
	m.wantChange(change.Repaired, 0)
	m.wantCorrected(4, 5)
	if n := m.int(`select count(*) from mudanca m left join mudanca_dia d on d.mudanca = numero
		where strpos(concat(m.*, d.*), 'Examples') > 0`); n > 0 {
		t.Errorf("%d rows keep examples, which no purge removes", n)
	}

	m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
	m.pass(status.Change)
	if c := m.wantChange(change.Open, 2); c.Simulation == fix.Simulation {
		t.Errorf("it offers the simulation that was applied: %+v", c)
	}
}

// TestP21_Change_NotItsDoing: a fault that the earlier code had too belongs to the check of its day.
func TestP21_Change_NotItsDoing(t *testing.T) {
	m := newTeam(t, "")
	m.sell(9, 2) // history that was never sent
	m.trade(5, 3)
	m.exec(`update fees set fee = 1 where id = 'P-3'`)
	m.pass()
	m.deploy(feeRule + feeResult + " # a comment")
	m.pass(status.Check, status.Check)
	m.want(exitDone, "replay", "acknowledge", "nightly-rows-"+m.date(0), "--note", "that history has no rows")
	m.wantChange(change.Harmless, 0)
	if v := m.verdict("nightly-" + m.date(5) + ".2"); v.Left.Wrong != 1 || v.Left.Count() != 1 {
		t.Fatalf("the fault must become the finding of its day: %+v", v)
	}

	// No digest speaks for events that came after the last pass, so their differences count.
	m.trade(1, 2)
	m.exec(`update fees set fee = 1 where id = 'P-7'`)
	m.deploy(feeRule + feeResult + " # another comment")
	m.pass(status.Change, status.Check)
	m.wantChange(change.Open, 1)
	m.answers("change accept --note meant", exitRefused, "nothing shows that the deploy changed fee")

	m.deploy(feeText + feeResult)
	m.pass(status.Change, status.Check)
	if d := m.change().Differences; d.Missing+d.Absent != 0 || !d.First.After(m.today.AddDate(0, 0, -6)) {
		t.Errorf("its repair would send the history: %+v", d)
	}
}

// TestP21_Change_InDoubt: nothing spreads a new bug unasked.
func TestP21_Change_InDoubt(t *testing.T) {
	m := newTeam(t, `
[[schedule]]
name = "mend"
spec = "30 3 29 2 *"
task = "queue"
mode = "apply"`)
	m.trade(1, 3)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.sell(2, 1) // a fault of its own keeps this check's verdict
	covered, kept := m.check(1), m.check(2)
	m.want(exitDone, "schedule", "run", "mend")
	m.pass(status.Change, status.Check)
	if v := m.verdict(covered); v.State != record.VerdictReplaced {
		t.Errorf("one change is two findings: %+v", v)
	}
	if out := m.want(exitDone, "replay", "show", kept).out; strings.Contains(out, "to repair") ||
		!strings.Contains(out, "may spread a new bug") {
		t.Errorf("it advises the repair:\n%s", out)
	}
	for _, id := range []string{covered, kept, m.change().Simulation} {
		m.answers("replay approve "+id, exitRefused, "--accept change")
	}
	m.answers("replay run mend-"+m.date(1), exitRefused, "it waits, because the code of fees or its data changed")
	m.answers("replay show mend-"+m.date(1), exitDone, "it waits, because the code of fees or its data changed")
	m.wantCorrected()

	m.deploy(feeRule + feeResult + " # fixed")
	m.pass(status.Check)
	m.wantChange(change.Harmless, 0)
	if state := m.state("mend-" + m.date(1)); state != string(record.Done) || m.verdict(kept).State == record.VerdictOpen {
		t.Errorf("the apply is %s, and the bug's verdict %+v", state, m.verdict(kept))
	}
	m.wantCorrected()

	m.deploy(feeBug + feeResult)
	m.pass(status.Change, status.Check)
	m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change")
	m.pass(status.Check)
	m.wantCorrected(1, 2, 3)
}

func TestP21_Change_Accepted(t *testing.T) {
	t.Parallel()
	for name, result := range map[string]string{"states": feeResult, "fold": feeFold} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			if name == "fold" {
				m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
			}
			m.deploy(feeRule + result)
			m.trade(6, 2)
			m.deploy(feeBug + result) // before the first pass, and only in the consumer
			m.trade(5, 1)
			m.deploy(feeRule + result)
			m.sell(4, 1)
			m.pass()
			m.deploy(`if .id == "ev-3" then ` + feeBug + result + ` else ` + feeRule + result + ` end`)
			m.pass()
			m.deploy(`if .id == "ev-3" then (.payload.cents / 100) as $fee | "your fee" as $text` + result + ` else ` +
				feeText + result + ` end`)
			m.pass(status.Change)
			m.wantChange(change.Open, 6)
			m.answers("change accept", exitUsage, "write a note")
			m.want(exitDone, "change", "accept", "fees", "--note", "friendlier")
			m.answers("change accept --note again", exitRefused, "no open finding")
			missing := m.check(4)
			m.check(6)
			m.pass(status.Check)
			m.wantChange(change.Accepted, 0)
			if m.verdict(missing).Left.Missing != 1 {
				t.Errorf("a missing effect must still count: %+v", m.verdict(missing))
			}

			m.replay("wide", "1:4", "--apply")
			m.answers("replay show wide", exitDone, "stay as they are")
			m.wantCorrected()
			if n := m.int(`select count(*) from fees where text = 'fee'`); n != 3 || m.provider.Delivered(effectKey(4)) != 1 {
				t.Fatalf("%d rows keep their text; %v", n, m.provider.Keys())
			}

			// A later fix is found among the accepted results, and repairs only what it touches.
			m.deploy(feeText + result)
			m.pass(status.Change)
			m.want(exitDone, "replay", "approve", m.wantChange(change.Open, 2).Simulation, "--accept", "change")
			m.pass()
			m.wantCorrected(3)
			m.want(exitDone, "verify", "--fail-on-difference")

			m.replay("told", "1:4", "--rewrite-accepted")
			m.answers("replay approve told", exitDone, "it also rewrites")
			m.pass()
			m.wantCorrected(1, 2, 3)
			if n := m.int(`select count(*) from fees where text = 'your fee'`); n != 4 {
				t.Errorf("%d rows have the new text", n)
			}
		})
	}
}

// TestP21_Change_MissingStillCounts: accepting ends the differences in values, and no more.
func TestP21_Change_MissingStillCounts(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(`if .id == "ev-1" then {skip: "test"} else ` + feeRule + feeResult + ` end`)
	m.trade(3, 3)
	m.pass()
	m.deploy(`if .id == "ev-2" then {skip: "test"} else ` + feeText + feeResult + ` end`)
	m.pass(status.Change)
	if d := m.wantChange(change.Open, 5).Differences; d.Missing != 1 || d.Absent != 1 || d.Unwanted != 1 {
		t.Fatalf("%+v", d)
	}
	m.want(exitDone, "change", "accept", "--note", "meant")
	m.pass(status.Change)
	c := m.wantChange(change.Open, 2)
	m.want(exitDone, "replay", "acknowledge", c.Simulation, "--note", "too late")
	m.pass()
	m.wantChange(change.Acknowledged, 2)
	m.want(exitDone, "verify", "--chain")
	if n := m.int(`select count(*) from efeito_revisao where chave = 'change-2' and nota in ('meant', 'too late')`); n != 2 {
		t.Errorf("%d records", n)
	}
}

func TestP21_Change_ResumesAfterKill(t *testing.T) {
	m := newTeam(t, "compare_days = 9")
	m.trade(10, 1) // beyond the span
	m.trade(8, 2)
	m.trade(1, 2)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterComparedDay + ":3"} // today, yesterday, six empty days
	if r := m.run("run", "--once"); r.code != -1 {
		t.Fatalf("not killed: %+v", r)
	}
	m.env = nil
	wantPhrases(t, strings.Join(strings.Fields(m.run("status").out), " "), "compared with the past: 8 of 10 days")
	if n := m.int(`select count(*) from mudanca_dia where mudanca = 2 and dia >= $1`, m.today.AddDate(0, 0, -7)); n != 8 {
		t.Errorf("%d of the newest days came first", n)
	}
	m.exec(`create table first_days as select dia, lido_em from mudanca_dia where mudanca = 2`)
	m.pass(status.Change)
	m.wantChange(change.Open, 8)
	if n := m.int(`select count(*) from first_days natural join mudanca_dia`); n != 8 {
		t.Errorf("it kept %d days", n)
	}
}

func TestP21_Verify_BeforeTheDeploy(t *testing.T) {
	m := newTeam(t, "")
	m.trade(9, 1)
	m.trade(3, 3)
	m.pass()
	m.exec(`update evento_arquivado set payload = expurgo_marca() where posicao = 4`)
	m.url += "&default_transaction_read_only=on"
	const command = "verify --last 7d --fail-on-difference"
	m.answers(command, exitDone, "1 purged event")
	m.deploy(feeRule + ` | {state: {$fee, $text}, effects: [{kind: "notificar-vendedor", content: {$fee, text: "new"}}]}`)
	m.answers("verify --last 7d", exitDone, "notificar-vendedor.text: 2")
	r := decode[past.Report](t, m.want(exitPartial, append(strings.Fields(command), "--json")...).out)
	if d := r.Comparison.Differences; r.Poison != 0 || r.Events != 3 || d.OtherValue != 2 || d.Count() != 2 {
		t.Errorf("%+v", r)
	}
	m.answers("verify --last 10d", exitDone, "contradicts the version of")
	m.answers("verify --last 7d --from 2026-10-14 --to 2026-10-15", exitUsage, "excludes --from")
}

// TestP21_Change_Database: no client changes what was accepted, or decides without a record.
func TestP21_Change_Database(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.pass()
	refused := func(statements ...string) {
		t.Helper()
		for _, sql := range statements {
			if _, err := m.pool.Exec(t.Context(), sql); err == nil {
				t.Errorf("the database allows: %s", sql)
			}
		}
	}
	refused(`update mudanca set aceito = '{}', nota = 'n'`, `update mudanca set estado = 'reconhecida', nota = 'n'`,
		`insert into mudanca (manipulador, codigo, posicao, janela_de, janela_ate, dias, aceito, aceito_ate, nota)
			values ('other', '', 0, now(), now(), 1, '{}', 9, 'n')`,
		`update reprocessamento set reescreve = true`)
	m.deploy(feeText + feeResult)
	m.pass(status.Change) // the refused row took number 2
	refused(`update mudanca set aceito = '{}', nota = e' \t' where numero = 3`,
		`update mudanca set estado = 'reconhecida', nota = e' \t' where numero = 3`)
	refused(`update mudanca set aceito = '{}' where numero = 3`, `update mudanca set estado = 'aceita' where numero = 3`)
	m.answers("replay delete change-3", exitRefused, "open finding")
	m.exec(`update mudanca set aceito = '{"": ["text"]}', aceito_ate = 99, nota = 'n', decidida_por = 'other' where numero = 3`)
	if n := m.int(`select count(*) from mudanca, efeito_revisao
		where aceito_ate = 1 and decidida_por = session_user and chave = 'change-3'`); n != 1 {
		t.Errorf("%d records", n)
	}
	refused(`update mudanca set aceito_ate = 99 where numero = 3`, `update mudanca set aceito = null where numero = 3`)
}

// TestP21_Change_Unproven: a record that cannot judge the new results does not clear them.
func TestP21_Change_Unproven(t *testing.T) {
	t.Parallel()
	const effect = `effects: [{kind: "notificar-vendedor", content: {$fee, $text}}]`
	for name, code := range map[string]string{
		"an accepted member": `(.payload.cents / 10) as $fee | "undefined" as $text` + feeResult,
		"no state":           feeText + ` | {` + effect + `}`,
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(3, 2)
			m.pass()
			m.deploy(feeText + feeResult)
			m.pass(status.Change)
			m.want(exitDone, "change", "accept", "--note", "friendlier")
			m.pass()
			m.deploy(feeText + feeResult + " # a comment")
			m.want(exitDone, "verify", "--fail-on-difference")
			m.pass()

			m.deploy(code)
			m.answers("verify --fail-on-difference", exitPartial, "4 results may differ")
			m.pass(status.Change)
			if c := m.wantChange(change.Open, 4); !c.Doubted || c.Simulation != "" {
				t.Errorf("%+v", c)
			}
			m.answers("change show", exitDone, "the record cannot show which are right")
			m.want(exitDone, "change", "acknowledge", "--note", "looked at it")
			m.pass()
		})
	}
}

// TestP21_Change_AcceptOrRepair: whatever was queued before an acceptance does not rewrite what it protects.
func TestP21_Change_AcceptOrRepair(t *testing.T) {
	m := newTeam(t, `
[[schedule]]
name = "mend"
spec = "30 3 29 2 *"
task = "queue"
mode = "apply"`)
	m.trade(1, 3)
	m.pass()
	m.deploy(feeText + feeResult)
	m.want(exitDone, "schedule", "run", "mend")
	m.pass(status.Change)
	shown := m.change().Simulation
	m.want(exitDone, "replay", "approve", shown, "--id", "repair", "--accept", "change")
	m.answers("change accept --note meant", exitRefused, "the apply repair would go on")
	m.want(exitDone, "replay", "cancel", "repair")
	m.want(exitDone, "change", "accept", "--note", "meant")
	m.answers("replay approve "+shown, exitRefused, "was accepted after this simulation")
	m.pass()
	if state := m.state("mend-" + m.date(1)); state != string(record.Done) {
		t.Errorf("the scheduled apply is %s", state)
	}
	m.wantCorrected()
	if n := m.int(`select count(*) from fees where text = 'fee'`); n != 3 {
		t.Errorf("%d rows keep their text", n)
	}
}

func TestP21_Change_DiscardedCorrection(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change")
	m.provider.Script("ev-1:corrigir~1", faultprovider.ActThenDrop)
	m.run("run", "--once")
	m.wantChange(change.Open, 1)
	m.exec(`update efeito_aplicado set tentativa_em = tentativa_em - interval '1 hour',
		atualizado_em = atualizado_em - interval '1 hour', reservada_ate = reservada_ate - interval '1 hour',
		quarentena_ate = quarentena_ate - interval '1 hour' where estado <> 'concluido'`)
	m.want(exitDone, "review", "decide", "ev-1:corrigir~1", "discard", "--note", "told by phone")
	m.pass()
	m.wantChange(change.Repaired, 0)
}

// TestP21_Change_KeepsAcceptedColumns: the repair of one column leaves the accepted ones of its row alone.
func TestP21_Change_KeepsAcceptedColumns(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "friendlier")
	m.exec(`update fees set fee = 1 where id = 'P-1'`)
	m.replay("mend", "1:2", "--apply")
	if n := m.int(`select count(*) from fees where fee = 500 and text = 'fee'`); n != 2 {
		t.Errorf("%d rows have the right fee and their earlier text", n)
	}
	m.wantCorrected()
}

// TestP21_Change_NoResultsNoAgreement: a version that has only seen days without results backs no later one.
func TestP21_Change_NoResultsNoAgreement(t *testing.T) {
	const skipsFirst = `if .id == "ev-1" then {skip: "test"} else %s end`
	m := newTeam(t, "")
	m.deploy(fmt.Sprintf(skipsFirst, feeRule+feeResult))
	m.sell(5, 1)
	m.pass()
	m.trade(2, 2)
	m.deploy(fmt.Sprintf(skipsFirst, feeBug+feeResult))
	m.pass(status.Change)
	if c := m.wantChange(change.Open, 4); !c.Doubted {
		t.Errorf("%+v", c)
	}
}
