package cmd

import (
	"strings"
	"testing"
)

// A replay has mailed the seller Ann about her order P-1. A repair file then mails her too.
func TestP30_RepairsRequest_IsDoubtedUnlessAboutAnotherKey(t *testing.T) {
	t.Parallel()
	const toAnn = `'ann@example.com' as "to"`
	for name, c := range map[string]struct {
		rows, setUp string
		isDoubted   bool
	}{
		"about another order":     {rows: `select 'P-2' as id, ` + toAnn},
		"about the same order":    {rows: `select 'P-1' as id, ` + toAnn, isDoubted: true},
		"about no order":          {rows: `select 7 as id, ` + toAnn, isDoubted: true},
		"about an unknown order":  {rows: `select 'P-77' as id, ` + toAnn, isDoubted: true},
		"about both orders":       {rows: `select 'P-2' as id, array['P-1'] as also, ` + toAnn, isDoubted: true},
		"about one that it named": {rows: `select 'P-3' as id, ` + toAnn, isDoubted: true},
		"about another sort of key": {
			rows: `select 'P-2' as id, ` + toAnn, setUp: `update evento_arquivado set tipo = 'joined' where id = 'ev-2'`,
			isDoubted: true,
		},
		"with an id that is a key by chance": {
			rows: `select 2 as id, ` + toAnn, setUp: `update evento_arquivado set pedido_id = '2' where id = 'ev-2'`,
			isDoubted: true,
		},
		"with the number of another order": {
			rows: `select 7 as id, 2 as "order", ` + toAnn,
			setUp: `update evento_arquivado set pedido_id = substr(pedido_id, 3);
				update efeito_aplicado set conteudo = conteudo || '{"order": 1}'`,
		},
		"about both, of which one is a date": {
			rows:  `select 'P-2' as id, '2026-10-14' as also, ` + toAnn,
			setUp: `update evento_arquivado set pedido_id = '2026-10-14' where id = 'ev-1'`, isDoubted: true,
		},
		"after the mail's event is gone": {
			rows: `select 'P-2' as id, ` + toAnn, setUp: `delete from evento_arquivado where id = 'ev-1'`, isDoubted: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.deploy(`{state: {fee: 500, text: ""},
				effects: [{kind: "notificar-vendedor", content: {to: "ann@example.com", bundled_with: "P-3", fee: 500}}]}`)
			m.sell(2, 3)
			m.replay("night", "1:1", "--apply")
			m.wantDeliveries(1)
			if c.setUp != "" {
				m.exec(`set session_replication_role = replica; ` + c.setUp + `; reset session_replication_role`)
			}
			said := m.repairWith("lost", c.rows, "provider = 'p'", besideTheCheck...)
			if strings.Contains(said, "doubt:sent-by-replay: 1 row") != c.isDoubted {
				t.Errorf("the plan says:\n%s", said)
			}
		})
	}
}
