package cmd

import (
	"regexp"
	"strings"
	"testing"
)

// engineTalk finds what a team with the word "customer" should not have to read.
var engineTalk = regexp.MustCompile(`(?i) orders?\b|poison|partition|stalled|ao-vivo|efeito_|reprocessamento|[0-9a-f]{32}| 0 [a-z]`)

// reads runs a command as a person would, and checks its words and its length.
func (m *team) reads(line string, code, mostLines int, phrases ...string) {
	m.t.Helper()
	printed := m.want(code, strings.Fields(line)...)
	whole := withoutProgress(printed.errout) + printed.out
	wantPhrases(m.t, strings.Join(strings.Fields(whole), " "), phrases...)
	wantAtMostLines(m.t, whole, mostLines)
	if found := engineTalk.FindString(strings.ReplaceAll(whole, "--limit-effects 0", "")); found != "" {
		m.t.Errorf("%s says %q", line, found)
	}
}

func TestNightly_SpeaksTheTeamsWords(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`word = "order"`, `word = "customer", unit = "cents"`)
	m.trade(3, 2)
	m.trade(2, 4)
	m.reads("effects --outcome applied --replay live-6", exitDone, 6, "CUSTOMER", "sum of the listed "+notify+": fee 2,000")
	m.reads("purge --key P-1 --apply", exitDone, 10, "1 payloads of events")
	erased := m.check(3)
	m.reads("run --once", exitDone, 5, erased+": clean, 1 event, 1 not for this handler, or erased", "Nothing needs a person.")

	m.exec(`update fees set fee = fee + 70 where id = 'P-3'`)
	day := m.check(2)
	m.reads("run --once", exitPartial, 15, "1 customer has a wrong state", "-70 cents")
	m.reads("replay show "+day, exitDone, 15, "P-3 fee 570 → 500", "reprise replay approve "+day)
	m.reads("report "+day, exitDone, 45, "1 customer has a wrong state")
	m.reads("repair --order P-4 --yes", exitDone, 25, "customer P-4", "Findings are still open")
	wantPhrases(t, m.want(exitPartial, "status", "--json").out, "1 order has a wrong state")
	m.reads("replay approve "+day+" --id fix", exitDone, 15, "change customers 1 cents 570 500 -70")
	m.reads("replay show fix", exitDone, 5, "fix: apply, waiting", "Queued for the next pass.")
	m.pass()

	m.deploy(feeBug + feeResult)
	m.reads("run --once", exitPartial, 15, "reprise change show")
	m.reads("change show", exitDone, 15, "5 customers have another state")
}

func TestNightly_EachHandlerHasItsWord(t *testing.T) {
	m := newTeam(t, `[handlers.deposits]
events = ["deposited"]
effects = []
program = '{state: {cents: 1}}'
state = { table = "deposits", key = "id", version = "version", columns = { cents = "" } }`)
	m.exec(`create table deposits (id text primary key, version bigint not null, cents bigint)`)
	m.trade(2, 1)
	m.exec(`update fees set fee = 1;
		insert into evento_arquivado select 2, 'ev-2', 'deposited', 'D-1', 1, '{}', ocorrido_em from evento_arquivado`)
	m.check(2)
	for _, line := range []string{"run --once", "schedule checks", "report --night"} {
		printed := strings.Join(strings.Fields(m.run(strings.Fields(line)...).out), " ")
		wantPhrases(t, printed, "1 order has a wrong state", "1 deposit has no state")
	}
}

func TestPass_ThatCannotStartIsAFinding(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 1)
	m.pass()
	m.exec(`alter table fees alter version drop not null`)
	m.want(exitUsage, "run", "--once")
	m.answers("status", exitPartial, "does not fit table fees")
	m.exec(`alter table fees alter version set not null`)
	m.pass()
	m.want(exitDone, "status")
}
