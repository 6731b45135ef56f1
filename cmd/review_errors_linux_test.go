package cmd

import (
	"regexp"
	"strings"
	"testing"
)

// failInOwnConsumer records failures as the clients for Node and Python do: three with 502, and two with 503.
func (m *team) failInOwnConsumer() {
	m.t.Helper()
	m.exec(`select efeito_falha(chave, dono, 'falha-ambigua', '',
			format('Error: status %s (request req_%s502)', case when number <= 3 then 502 else 503 end, number))
		from generate_series(1, 5) number, efeito_reserva('own-' || number, 'notificar-vendedor', '{"fee": 7}')`)
}

func TestP11_Review_TellsTheErrorsOfAnOwnConsumerApart(t *testing.T) {
	m := newTeam(t, "")
	m.failInOwnConsumer()
	if listed := m.want(exitDone, "review", "list", "--search", "502").out; strings.Count(listed, "own-") != 3 {
		t.Errorf("the search finds:\n%s", listed)
	}
	r := m.openDashboard()
	r.presses("4")
	r.sees("5 to decide")
	r.presses("v")
	for _, group := range []string{`Error: status 502 \(req\D+ 3 `, `Error: status 503 \(req\D+ 2 `} {
		r.waitUntil("the screen shows "+group, func() bool { return regexp.MustCompile(group).MatchString(r.drawn()) })
	}
	m.want(exitDone, "review", "decide", "confirm", "--search", "503", "--force", "--note", "they have arrived")
	m.wantText(`select string_agg(evento_id, ' ' order by evento_id) from efeito_aplicado where estado = 'incerto'`,
		"own-1 own-2 own-3")
}
