package check_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/record"
)

// The comparison is generated from the handler's table, and a handler may have none.
func TestP16_Verdict_OtherHandlers(t *testing.T) {
	t.Parallel()
	const (
		effects = `effects: [{kind: "notificar-vendedor", content: {b: 1.50, a: "é"}}]`
		state   = `program = '{state: {total: 12.5, status: "paid"}, ` + effects + `}'
			[handlers.totals.state]
			table = "totals"
			key = "id"
			version = "version"
			columns = { total = "", status = "" }
			`
	)
	for name, c := range map[string]struct {
		config string
		found  found
		amount string
	}{
		"effects only":    {`program = '{` + effects + `}'`, found{Missing: 3}, ""},
		"several columns": {state + `measure = "total"`, found{Missing: 3, Wrong: 1, Absent: 1}, "1250"},
		"deletions": {
			strings.Replace(state, `state: {total: 12.5, status: "paid"}`, "delete: true", 1) + `measure = "total"`,
			found{Missing: 3, Wrong: 2},
			"-2500",
		},
		"fold": {state + `fold = true`, found{Missing: 3, Wrong: 1, Absent: 1}, "0"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			path := filepath.Join(t.TempDir(), "reprise.toml")
			s.must(os.WriteFile(path, []byte("[handlers.totals]\nevents = ['pedido.pago']\n"+c.config), 0o600))
			loaded, err := config.Load(path)
			s.must(err)
			s.Handlers = record.Handlers{"totals": loaded.Handlers()["totals"]}
			s.Exec(`create table totals (id bigint primary key, version bigint not null, total numeric(9, 2), status text)`)
			s.Exec(`insert into totals values (1, 1, 12.5, 'paid'), (2, 1, 12.5, null)`)
			s.Cover("notificar-vendedor")
			s.sell(14, 1, 3)
			s.Exec(`update evento_arquivado set pedido_id = posicao`)
			s.checkpoint(0) // of another handler
			id := s.night(14)
			if v := s.want(id, open, c.found); v.Left.Amount != c.amount {
				t.Errorf("amount: %q", v.Left.Amount)
			}
			s.repair(id)
			s.want(id, repaired, found{})
		})
	}
}
