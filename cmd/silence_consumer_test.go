package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/remedy"
	"reprise.dev/reprise/batch/status"
)

func TestP28_SilentConsumer(t *testing.T) {
	t.Parallel()
	for name, sends := range map[string]bool{"by the ledger": true, "by the rows": false} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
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
