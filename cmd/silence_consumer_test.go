package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
)

func TestP28_SilentConsumer(t *testing.T) {
	t.Parallel()
	for name, sends := range map[string]bool{"by the ledger": true, "by the rows": false} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "rotate_events = -1")
			const hoursPass = `update ao_vivo_rastro set ativo_ate = ativo_ate - interval '2 hours'`
			m.sell(6, 2)
			m.consumeFrom(1, sends)
			m.pass()
			m.exec(hoursPass)
			m.sell(40, 1) // Old history is no work for the consumer.
			m.pass()

			m.sell(5, 2)
			m.check(5)
			found := m.pass(status.Check, status.LiveLag)
			wantPhrases(t, found[0].What.String(), "has done nothing since")
			wantPhrases(t, m.run("status").out, "1 thing needs", "therefore  "+found[1].Subject)
			m.answer(found[1], remedy.Repair)
			m.pass(status.LiveLag)

			m.sell(4, 1)
			m.consumeFrom(m.events, sends)
			m.sell(3, 1)
			m.pass() // It is behind, but at work.
			m.exec(hoursPass)
			m.answer(m.pass(status.LiveLag)[0], remedy.Right)
			m.pass()
		})
	}
}

func TestP28_SilentConsumer_ExplainsNoEarlierFault(t *testing.T) {
	m := newTeam(t, "")
	m.sell(6, 2)
	m.consumeFrom(1, true)
	m.pass()
	m.exec(`update ao_vivo_rastro set ativo_ate = ativo_ate - interval '2 hours'; update fees set fee = 7 where id = 'P-2'`)
	m.sell(5, 2)
	edited := m.check(6)
	undone := m.check(5)
	found := m.pass(status.Check, status.Check, status.LiveLag)
	if found[1].Subject != undone || !found[1].Follows || found[2].Subject != edited || found[2].Follows {
		t.Fatalf("%+v", found)
	}
}

func TestP28_SilentConsumer_IsOneCauseForAWeek(t *testing.T) {
	m := newFoldTeam(t)
	m.sell(9, 2)
	m.consumeFrom(1, true)
	m.pass()
	m.exec(`update ao_vivo_rastro set ativo_ate = ativo_ate - interval '2 hours'`)
	var checks []string
	for daysAgo := 8; daysAgo > 2; daysAgo-- {
		m.archiveNext("P-1", daysAgo)
		checks = append(checks, m.check(daysAgo))
	}
	wantCauses := func(causes int64) {
		t.Helper()
		m.want(exitPartial, "run", "--once")
		found := decode[status.Status](t, m.want(exitPartial, "status", "--json").out)
		if found.Causes() != causes || found.Needs[1].Subject != checks[0] {
			t.Fatalf("want %d causes, and the oldest check first: %+v", causes, found.Needs)
		}
	}
	wantCauses(1)

	m.archiveNext("P-2", 2)
	m.exec(`update fees set fee = 999 where id = 'P-2'`)
	m.check(2)
	wantCauses(2)
}
