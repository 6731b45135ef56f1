package cmd

import (
	"os"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

// TestHandler_Mistakes: errors of a handler are reported before a replay runs it.
func TestHandler_Mistakes(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(3)
	s.exec(`create table soma (id text primary key, versao bigint not null, total numeric(14,2) not null)`)
	base, err := os.ReadFile(s.config)
	s.must(err)
	const state = "\n[handlers.own.state]\ntable = \"soma\"\nkey = \"id\"\nversion = \"versao\"\ncolumns = { total = \"\" }\n"
	for _, tc := range []struct {
		name, events, program, state string
		code                         int
		args                         []string
		want                         string
	}{
		{
			"a type that the archive does not have", "pedido.pgo", `{skip: "no"}`, "", exitDone,
			[]string{"replay", "queue", "--id", "a"},
			"of a type that handler own takes: pedido.pgo",
		},
		{
			"another program under the same id", "pedido.pgo", `{skip: "yes"}`, "", exitRefused,
			[]string{"replay", "queue", "--id", "a"},
			`(handlers.own.program is {skip: "yes"} instead of {skip: "no"})`,
		},
		{
			"a kind that no policy names", "pedido.pago", `{effects: [{kind: "mial", content: 1}]}`, "", exitDone,
			[]string{"handler", "try", "ev-1"},
			"effects of kind mial have no policy",
		},
		{
			"a column that the table does not have", "pedido.pago", `{state: {total: 1}}`,
			strings.Replace(state, "total", "totl", 1), exitUsage,
			[]string{"replay", "queue", "--id", "b"},
			"there is no column totl, only id, versao, total",
		},
		{
			"a sum that has more places than its column", "pedido.pago", `{state: {total: (0.1 + 0.2)}}`, state, exitDone,
			[]string{"handler", "try", "ev-1"},
			"more decimal places than column total, which is numeric(14,2): round it",
		},
	} {
		text := string(base) + "\n[handlers.own]\nevents = [\"" + tc.events + "\"]\nprogram = '" + tc.program + "'\n" + tc.state
		s.must(os.WriteFile(s.config, []byte(text), 0o600))
		if tc.args[0] == "replay" {
			tc.args = append(tc.args, "--positions", "1:3")
		}
		if r := s.want(tc.code, tc.args...); !strings.Contains(r.out+r.errout, tc.want) {
			t.Errorf("%s: %q is not in\n%s%s", tc.name, tc.want, r.out, r.errout)
		}
	}
}
