package cmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// TestQueue_PrintsTheWindow in its zone and as UTC instants, regardless of the program's time zone; a simulation then
// marks a new order as such.
func TestQueue_PrintsTheWindow(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.env = []string{"TZ=Asia/Tokyo"}
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select n, 'ev-' || n, 'pedido.pago', 'P-' || n, 1, '{"valorCentavos":-5000,"percentual":5}', t
		from unnest('{2026-10-14T02:59:59Z,2026-10-14T03:00:00Z,2026-10-15T02:59:59.999999Z,2026-10-15T03:00:00Z}'::timestamptz[]) with ordinality x(t, n)`)
	s.exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('P-3', 0, 1)`)
	day := []string{
		"replay", "queue", "--id", "day", "--from", "2026-10-14", "--to", "2026-10-15", "--zone",
		"America/Sao_Paulo", "--verbose",
	}
	for _, args := range [][]string{append(day, "--dry-run"), day} {
		r := s.want(exitDone, args...)
		for _, line := range []string{
			"window    2026-10-14 00:00:00 -03 to 2026-10-15 00:00:00 -03, end not included\n",
			"as UTC    2026-10-14T03:00:00Z to 2026-10-15T03:00:00Z\n",
			"events    2, for 2 orders, positions 2 to 3\n",
		} {
			if !strings.Contains(r.out, line) {
				t.Errorf("no %q in\n%s", line, r.out)
			}
		}
	}
	// A day without a midnight begins at the end of the jump; its eve has the hours until then.
	for from, want := range map[string]string{
		"2026-09-05": "as UTC    2026-09-05T04:00:00Z to 2026-09-06T04:00:00Z\n",
		"2026-09-06": "as UTC    2026-09-06T04:00:00Z to 2026-09-07T03:00:00Z\n",
	} {
		to := strings.NewReplacer("06", "07", "05", "06").Replace(from)
		r := s.want(exitDone, "replay", "queue", "--from", from, "--to", to, "--zone", "America/Santiago", "--dry-run")
		if !strings.Contains(r.out, want) {
			t.Errorf("no %q in\n%s", want, r.out)
		}
	}
	s.want(exitDone, "replay", "run", "day")
	var rows []string
	for line := range strings.Lines(s.want(exitDone, "replay", "diff", "day", "--verbose").out) {
		rows = append(rows, strings.Join(strings.Fields(line), " "))
	}
	want := []string{
		"ORDER BEFORE AFTER DELTA VERSION NEW VERSION", "P-2 — -R$ 2.50 -R$ 2.50 — 1",
		"P-3 R$ 0.00 -R$ 2.50 -R$ 2.50 1 1",
		"changed 1, from R$ 0.00 to -R$ 2.50; new 1, -R$ 2.50; unchanged 0; sent with another value 0",
	}
	if strings.Join(rows, "\n") != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(rows, "\n"), strings.Join(want, "\n"))
	}
}

// TestFlags_ValueWithAComma, in each flag that takes a list.
func TestFlags_ValueWithAComma(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select n, 'ev-' || n, t, p, 1, '{"valorCentavos":5000,"percentual":5}', '2026-10-14T12:00:00Z'
		from unnest('{"P,77",P,77,Q,R}'::text[], '{pedido.pago,pedido.pago,pedido.pago,"pedido,pago",pago}'::text[]) with ordinality x(p, t, n)`)
	for want, args := range map[string][]string{
		"events    1, for 1 order, positions 1 to 1\n":  {"--order", "P,77"},
		"events    3, for 3 orders, positions 1 to 3\n": {"--order", "P,77", "--order", "P", "--order=77"},
		"events    1, for 1 order, positions 4 to 4\n":  {"--handler", "comissao", "--type", "pedido,pago"},
	} {
		r := s.want(exitDone, append([]string{"replay", "queue", "--dry-run", "-v", "--positions", "1:9"}, args...)...)
		if !strings.Contains(r.out, want) {
			t.Errorf("%q: no %q in\n%s", args, want, r.out)
		}
	}
}

// TestFlags_LargestPosition: a range may end with it, and is worked.
func TestFlags_LargestPosition(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(3)
	s.want(exitDone, "replay", "queue", "--id", "all", "--positions", "1:9223372036854775807")
	s.want(exitDone, "replay", "run", "all")
	s.want(exitUsage, "replay", "queue", "--positions", "9223372036854775807:9223372036854775807")
}

// TestFlags_NoneSplitsItsValue: a repeatable flag takes one value at a time, in every command.
func TestFlags_NoneSplitsItsValue(t *testing.T) {
	t.Parallel()
	lists := 0
	var look func(c *cobra.Command)
	look = func(c *cobra.Command) {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			switch kind := f.Value.Type(); kind {
			case "stringArray":
				lists++
			case "stringSlice", "intSlice", "int64Slice", "stringToString":
				t.Errorf("%s --%s is a %s", c.CommandPath(), f.Name, kind)
			}
		})
		for _, sub := range c.Commands() {
			look(sub)
		}
	}
	if look(newRoot()); lists < 3 {
		t.Errorf("%d flags take a list", lists)
	}
}

// TestZones_BuiltIn: time zones work on a host without zone data.
func TestZones_BuiltIn(t *testing.T) {
	t.Parallel()
	deps, err := pgtest.Command(t, "go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(strings.Fields(string(deps)), "time/tzdata") {
		t.Error("the program does not hold the tz database")
	}
}
