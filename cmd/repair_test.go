package cmd

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
	"reprise.dev/reprise/schema/pgtest"
)

const owedEffects = 12

// newOwing is a site whose events have no effect yet.
func newOwing(t *testing.T, more string) *site {
	t.Helper()
	t.Parallel()
	s := newStorySite(t, ledger.Keep, more)
	s.archive(owedEffects)
	return s
}

// isComplete vouches for an export that shows nothing of the time of some effects.
const isComplete = "--sent-is-complete"

func repairArgs(more ...string) []string {
	return append([]string{"repair", "--from", "2026-10-14", "--to", "2026-10-15"}, more...)
}

// repaired is the part of a repair's JSON that tests read.
type repaired struct {
	Outcome string
	Apply   record.Replay
	Answers []struct{ Key, Outcome string }
	Needs   []struct {
		Kind string
		needs.Need
	}
}

// repairs runs a repair, and checks its exit code and the kinds of its needs.
func (s *site) repairs(code int, needs string, more ...string) repaired {
	s.t.Helper()
	out := s.want(code, repairArgs(append(more, "--json")...)...).out
	r := decode[repaired](s.t, out)
	var kinds []string
	for _, n := range r.Needs {
		kinds = append(kinds, n.Kind)
	}
	if got := strings.Join(kinds, " "); got != needs {
		s.t.Fatalf("repair %v needs %q, want %q", more, got, needs)
	}
	return r
}

func (s *site) scriptAll(faults ...faultprovider.Fault) {
	for i := 1; i <= owedEffects; i++ {
		s.provider.Script(effectKey(i), faults...)
	}
}

func (s *site) wantEachOnce() {
	s.t.Helper()
	for i := 1; i <= owedEffects; i++ {
		if n := s.provider.Delivered(effectKey(i)); n != 1 {
			s.t.Errorf("%s was delivered %d times", effectKey(i), n)
		}
	}
}

const billsConfig = `
[sources.bills]
table = "public.bills"
cursor = "n"
rows = { type = "billed", id = "n", time = "at" }
[handlers.bills]
events = ["billed"]
program = '{effects: [{kind: "sms", content: {to: .payload.phone, text: "You owe 60"}}]}'
[effects.sms]
mode = "apply"
provider = "p"
correction = "sms-again"
[effects.sms.log]
match = { to = "To" }
time = "SentDate"
told = { text = "Body" }
[effects.sms-again]
mode = "apply"
provider = "p"
`

// newBilling is a team's database without Reprise's tables. Of its eight bills the log has four with a wrong text.
func newBilling(t *testing.T) (s *site, log string) {
	t.Helper()
	t.Parallel()
	s = newSiteOn(t, pgtest.NewEmptyURL(t), ledger.Keep, billsConfig)
	s.keepSessionsWarm()
	s.configure("[effects."+notify+"]\nmode = \"aplicar\"\non_failure = \"manter\"\nprovider = \"p\"\n", "")
	s.exec(`create table public.bills as select n::bigint, '+155500' || n as phone,
		'2026-10-14T12:00:00Z'::timestamptz as at from generate_series(1, 8) n`)
	s.exec(`alter table public.bills add primary key (n)`)
	lines := []string{"To,Body,SentDate,Status"}
	for n := 1; n <= 4; n++ {
		lines = append(lines, fmt.Sprintf("+155500%d,You owe 66,2026-10-14T12:00:05Z,delivered", n))
	}
	return s, seedFile(t, "log.csv", lines...)
}

func (s *site) wantBillsRepaired() {
	s.t.Helper()
	for n := 1; n <= 8; n++ {
		if got, want := s.provider.Delivered(fmt.Sprintf("billed-%d:sms", n)), (n-1)/4; got != want {
			s.t.Errorf("bill %d got %d texts, want %d", n, got, want)
		}
	}
	s.wantDeliveries(8)
}

func TestP1_Repair_FirstUse(t *testing.T) {
	s, log := newBilling(t)
	s.prints("reprise migrate", exitRefused, repairArgs(isComplete, "--sent", log)...) // The schema has the team's table.
	s.configure("[run]", "schema = \"reprise\"\n[run]")
	args := repairArgs(isComplete, "--sent", log)
	plan := s.want(exitDone, args...).out
	wantCells(t, plan, "send sms 4", "send sms-again 4", `: {"text":"You owe 60"`, "only the plan")
	s.wantDeliveries(0)
	s.prints("The repair is complete", exitDone, append(args, "--yes")...)
	s.wantBillsRepaired()
	if n := s.int(`select count(*) from reprise.reprocessamento`); n != 2 {
		t.Errorf("%d replays, want the plan that was shown and its apply", n)
	}
	s.prints("nothing to write or send", exitDone, append(args, "--yes")...)
	s.wantBillsRepaired()
	s.want(exitDone, "status")
}

func TestP1_Repair_KilledBeforeSending(t *testing.T) {
	t.Parallel()
	for _, step := range []string{
		failpoint.BeforeCursor, failpoint.MidSeed + ":2", failpoint.AfterPlan, failpoint.BeforeConclude,
	} {
		t.Run(step, func(t *testing.T) {
			skipUnlessDrawn(t, step == failpoint.AfterPlan)
			s, log := newBilling(t)
			s.killedAt(step, isComplete, "--sent", log, "--yes")
			s.want(exitDone, repairArgs(isComplete, "--sent", log, "--yes")...)
			s.wantBillsRepaired()
		})
	}
}

func (s *site) killedAt(step string, more ...string) {
	s.t.Helper()
	s.env = []string{"REPRISE_FAILPOINT=" + step}
	s.want(-1, repairArgs(more...)...)
	s.env = nil
	s.until(`not exists (select from pg_stat_activity where datname = current_database() and application_name = $1)`,
		doomed)
}

// TestP1_Repair_Killed kills the canary and the rest. A person decides by what the provider counted.
func TestP1_Repair_Killed(t *testing.T) {
	t.Parallel()
	for _, step := range []string{
		failpoint.AfterPlan + ":2", failpoint.BeforeState, failpoint.AfterState, failpoint.BeforeReserve,
		failpoint.AfterReserve, failpoint.RequestWritten, failpoint.AfterCall, failpoint.AfterRecord,
		failpoint.BeforeReserve + ":9", failpoint.AfterCall + ":6", failpoint.AfterRecord + ":6",
		failpoint.BeforeConclude + ":2",
	} {
		t.Run(step, func(t *testing.T) {
			skipUnlessDrawn(t, strings.HasPrefix(step, failpoint.AfterCall))
			s := newOwing(t, "")
			s.configure(`sweep_age = "15s"`, `sweep_age = "55s"`)
			s.killedAt(step, "--nothing-sent", "--yes")
			args := repairArgs("--nothing-sent", "--yes")
			if s.int(`select count(*) from efeito_aplicado where estado = 'reservado' and not livre`) > 0 {
				s.prints("no recorded result", exitPartial, repairArgs()...)
				again, out, _ := s.start(args...)
				s.waitUntil("the repair tells of the calls", func() bool {
					return strings.Contains(out.String(), "no recorded result")
				})
				s.age()
				_ = again.Wait() // ProcessState has the exit code.
				if again.ProcessState.ExitCode() != exitPartial || !strings.Contains(out.String(), "reprise review list") {
					t.Fatalf("%v after\n%s", again.ProcessState, out)
				}
			}
			for _, key := range column(t, s.pool, `select chave from efeito_aplicado where estado = 'incerto'`) {
				verdict := []string{"resend", "confirm"}[s.provider.Delivered(key)]
				s.want(exitDone, "review", "decide", key, verdict, "--note", "counted", "--force")
			}
			s.want(exitDone, args...)
			s.wantEachOnce()
			s.want(exitDone, "verify", "--fail-on-difference")
		})
	}
}

func TestRepair_RunsOnlyItsOwnReplays(t *testing.T) {
	s := newOwing(t, "")
	s.want(exitDone, "replay", "queue", "--id", "other", "--positions", "1:2", "--apply")
	if r := s.repairs(exitDone, "", "--nothing-sent", "--yes"); r.Outcome != "done" || len(r.Answers) != 3 ||
		r.Apply.State != record.Done {
		t.Errorf("%+v", r)
	}
	s.wantEachOnce()
	if state := s.state("other"); state != string(record.Queued) {
		t.Errorf("the other replay is %s", state)
	}
}

func TestRepair_BesideARunner(t *testing.T) {
	s := newOwing(t, "")
	s.daemon()
	s.until(`exists (select from executor)`)
	s.repairs(exitDone, "", "--nothing-sent", "--yes")
	s.wantEachOnce()
}

func TestP1_Repair_UnseenKind(t *testing.T) {
	s, log := newBilling(t)
	s.configure(`{effects: [`, `{effects: [{kind: "mail", content: {}}, `,
		"[effects.sms]", "[effects.mail]\nmode = \"apply\"\nprovider = \"p\"\n[effects.sms]")
	s.repairs(exitUsage, "unseen-kind unseen-kind", "--yes")
	s.prints("For mail, the ledger cannot tell", exitUsage, repairArgs("--yes", isComplete, "--sent", log)...)
	s.wantDeliveries(0)
	s.repairs(exitDone, "", "--yes", isComplete, "--sent", log, "--nothing-sent")
	s.wantDeliveries(16)
}

func TestP1_Repair_FlawedExport(t *testing.T) {
	s, log := newBilling(t)
	s.repairs(exitPartial, "flawed-export", "--yes", "--sent", log, "--sent", seedFile(t, "empty.csv"))
	s.repairs(exitUsage, "unseen-kind", "--yes")
	odd := seedFile(t, "odd.csv", "To,Body,SentDate,Status", "+1555001,Hi,2026-10-14T12:00:05Z,relayed")
	s.repairs(exitPartial, "unclear-column", "--yes", "--sent", odd)
	s.prints("--sent-if COLUMN=VALUE", exitUsage, repairArgs("--yes", "--sent", log, "--sent", odd)...)
	s.wantDeliveries(0)
}

// TestRepair_SeededSinceThePlan: the earlier plan lacks the corrections, so its apply would hold them.
func TestRepair_SeededSinceThePlan(t *testing.T) {
	s, log := newBilling(t)
	s.repairs(exitUsage, "unseen-kind", "--yes")
	s.want(exitDone, "ledger", "seed", log, "--apply", "--note", "export", "--accept", "export")
	s.repairs(exitDone, "", "--yes", "--nothing-sent")
	s.wantBillsRepaired()
}

func TestP14_Repair_BadCanary(t *testing.T) {
	t.Parallel()
	for fault, needs := range map[faultprovider.Fault]string{
		faultprovider.Refuse: "refused canary", faultprovider.ActThenDrop: "uncertain canary",
	} {
		t.Run(string(fault), func(t *testing.T) {
			s := newOwing(t, "refused_statuses = [422]")
			s.scriptAll(fault)
			for range 2 {
				s.repairs(exitPartial, needs, "--nothing-sent", "--yes", "--canary", "2")
			}
			if n := s.provider.Totals().Requests; n != 2 {
				t.Errorf("%d requests, want those of the canary", n)
			}
			s.repairs(exitPartial, strings.Fields(needs)[0], "--yes", "--canary", "0")
			if n := s.provider.Totals().Requests; n != owedEffects {
				t.Errorf("%d requests, want one for each effect", n)
			}
			s.repairs(exitPartial, strings.Fields(needs)[0], "--yes")
		})
	}
}

// TestP14_Repair_ProviderDown: the canary reaches nobody, and is sent once the provider is back.
func TestP14_Repair_ProviderDown(t *testing.T) {
	s := newOwing(t, "not_sent_statuses = [503]")
	s.configure(`slice = "2s"`, "slice = \"2s\"\ngive_up_after = \"1s\"", "breaker_after = 100000", "breaker_after = 1")
	s.scriptAll(faultprovider.Unavailable)
	s.repairs(exitPartial, "canary", "--nothing-sent", "--yes", "--canary", "1")
	s.wantDeliveries(0)
	s.scriptAll()
	s.repairs(exitDone, "", "--yes")
	s.wantEachOnce()
}

func TestP14_Repair_FailedEvents(t *testing.T) {
	s := newOwing(t, "")
	s.exec(`insert into evento_arquivado values (13, 'bad', 'pedido.pago', 'P-13', 1, '{}', '2026-10-14T13:00:00Z')`)
	s.repairs(exitPartial, "simulation", "--nothing-sent", "--yes")
	s.wantDeliveries(0)
}

func TestP14_Repair_FourEyes(t *testing.T) {
	t.Parallel()
	for name, config := range map[string]string{"database": "", "configuration": "[review]\nfour_eyes = true"} {
		t.Run(name, func(t *testing.T) {
			s := newOwing(t, config)
			as := s.withRoles()
			if config == "" {
				s.want(exitDone, "four-eyes", "on", "apply")
			}
			first, second := as("runner"), as("operator")
			for _, sent := range []int{0, 3} {
				r := first.repairs(exitPartial, "second-person", "--nothing-sent", "--yes")
				s.wantDeliveries(sent)
				second.want(exitDone, strings.Fields(r.Needs[0].Next)[1:]...)
			}
			first.repairs(exitPartial, "unfinished")
			second.repairs(exitPartial, "runner", "--yes")
			s.wantDeliveries(3)
			first.repairs(exitDone, "", "--yes")
			s.wantEachOnce()
		})
	}
}

func TestP14_Repair_ChangedConfiguration(t *testing.T) {
	s, log := newBilling(t)
	s.want(exitDone, "migrate")
	s.repairs(exitDone, "", isComplete, "--sent", log)
	s.configure("You owe 60", "You owe 61")
	s.repairs(exitPartial, "new-plan", "--yes", isComplete, "--sent", log)
	s.wantDeliveries(0)

	s.killedAt(failpoint.BeforeReserve, "--yes", isComplete, "--sent", log)
	s.configure("You owe 61", "You owe 62")
	s.repairs(exitPartial, "new-plan", "--yes", isComplete, "--sent", log)
	s.wantDeliveries(0)
	const cancelledSQL = `select count(*)::text from reprocessamento where modo = 'aplicar' and estado = 'cancelado'`
	s.wantText(cancelledSQL, "0")
	s.repairs(exitDone, "", "--yes", isComplete, "--sent", log)
	s.wantText(cancelledSQL, "1")
	s.wantBillsRepaired()
	if n := s.int(`select count(*) from efeito_aplicado where conteudo::text like '%You owe 62%'`); n != 8 {
		t.Errorf("%d effects have the newest text", n)
	}
}

func TestRepair_Usage(t *testing.T) {
	s := newOwing(t, "")
	var known string
	s.must(s.pool.QueryRow(t.Context(), `select min(pedido_id) from evento_arquivado`).Scan(&known))
	for said, args := range map[string][]string{
		"say what to repair": {"repair"},
		"its own scope":      repairArgs("change-1"),
		"-1":                 repairArgs("--canary", "-1"),
		"window":             {"repair", "--from", "2026-10-14"},
		"no archived event":  {"repair", "--positions", "100:200", "--yes"},
		`has the key "typo"`: {"repair", "--order", known, "--order", "typo", "--yes"},
		"neither a change":   {"repair", "nothing"},
	} {
		s.prints(said, exitUsage, args...)
	}
}

func TestP21_Repair_Finding(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 3)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.trade(3, 5)
	m.pass(status.Change)
	m.prints("may be a new bug", exitPartial, "repair", m.change().Name(), "--yes")
	m.prints("may be a new bug", exitPartial, "repair", "--from", m.date(5), "--to", m.date(4), "--yes")
	m.wantCorrected()

	m.deploy(feeRule + feeResult)
	m.pass(status.Change)
	fix := m.wantChange(change.Open, 10)
	m.repairsAtTerminal(exitPartial, "yn", "repair", fix.Name())
	m.run("run", "--once")
	m.want(exitDone, "repair", fix.Name(), "--yes")
	m.wantCorrected(4, 5, 6, 7, 8)
	m.pass()
	m.wantChange(change.Repaired, 0)
	m.prints("othing to", exitDone, "repair", fix.Name(), "--yes")

	m.sell(2, 2)
	check := m.check(2)
	m.pass(status.Check)
	for range 2 {
		m.want(exitDone, "repair", check, "--yes", "--nothing-sent")
	}
	m.pass()
	m.wantDeliveries(15)
}
