package status_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

// configWithDivisor returns a configuration with a check, whose handler's code depends on the divisor.
func configWithDivisor(t *testing.T, divisor int) *config.Config {
	t.Helper()
	file := filepath.Join(t.TempDir(), "reprise.toml")
	text := fmt.Sprintf(`
		zone = "UTC"
		[commission]
		divisor = %d
		[[schedule]]
		name = "nightly"
		spec = "30 2 * * *"
		task = "queue"`, divisor)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := config.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return &c
}

// TestP21_Status_ReplacedCode takes settings and digests from real configurations, so it also fails if the digests of
// the two packages part. The status is read without a configuration.
func TestP21_Status_ReplacedCode(t *testing.T) {
	t.Parallel()
	earlier, later := configWithDivisor(t, 100), configWithDivisor(t, 1000)
	earlierCode, laterCode := earlier.Codes()[record.Original], later.Codes()[record.Original]
	// All times are minutes before now.
	started := func(role string, c *config.Config, start int) string {
		settings, _ := json.Marshal(c.Meanings())
		return fmt.Sprintf(`insert into executor (esquema, id, maquina, pid, papel, versao, significado, iniciado_em)
			values (9999, '%[1]s-1', 'host-a', 7, '%[1]s', 'v1', $json$%s$json$, now() - interval '%d minutes')`,
			role, settings, start)
	}
	deployed := func(code string, first, last int) string {
		return fmt.Sprintf(`
			update mudanca set substituida_em = now() - interval '%[2]d minutes' where substituida_em is null;
			insert into mudanca (manipulador, codigo, estado, vista_em, ultima_em, posicao, janela_de, janela_ate, dias)
			values ('comissao', '%[1]s', 'igual', now() - interval '%[2]d minutes', now() - interval '%[3]d minutes',
				0, now(), now(), 1)`, code, first, last)
	}
	afterDeploy := func(ago int) string { return deployed(earlierCode, 900, ago+1) + ";" + deployed(laterCode, ago, 1) }
	twoBuilds := deployed("first build", 900, 61) + ";" + deployed("second build", 60, 1)
	for name, c := range map[string]struct {
		statements  []string
		needs, note string
	}{
		"no deploy":        {statements: []string{started("live", earlier, 600), deployed(earlierCode, 900, 1)}},
		"a rolling deploy": {statements: []string{started("live", earlier, 600), afterDeploy(3)}, note: "settings"},
		"never restarted":  {statements: []string{started("live", earlier, 600), afterDeploy(60)}, needs: "settings"},
		"restarted":        {statements: []string{started("live", later, 30), afterDeploy(60)}},
		"restarted first":  {statements: []string{started("live", later, 600), afterDeploy(60)}},
		"restarted with the old code": {
			statements: []string{started("live", earlier, 30), afterDeploy(60)}, needs: "settings",
		},
		"rolled back, and no pass since": {statements: []string{started("live", earlier, 0), afterDeploy(60)}},
		"rolled back": {statements: []string{
			started("live", earlier, 600), afterDeploy(60), deployed(earlierCode, 1, 0),
		}},
		"a second deploy does not restart the clock": {
			statements: []string{started("live", earlier, 600), afterDeploy(60), deployed("third", 1, 0)},
			needs:      "settings",
		},
		"the handler has no active consumer": {statements: []string{
			started("live", earlier, 600), afterDeploy(60), `update ao_vivo set visto_em = now() - interval '1 hour'`,
		}},
		"the new code does not start": {statements: []string{
			started("live", earlier, 600), afterDeploy(60),
			`update mudanca set estado = 'falhou', erro = 'no' where substituida_em is null`,
		}, needs: "change"},
		"a new build": {
			statements: []string{started("live", earlier, 600), twoBuilds}, needs: "settings",
		},
		"a new build, restarted first": {statements: []string{started("live", earlier, 63), twoBuilds}},
		"beside a daemon, just now": {
			statements: []string{started("live", earlier, 600), started("run", later, 3)}, note: "settings",
		},
		"beside a daemon, for an hour": {
			statements: []string{started("live", earlier, 600), started("run", later, 60)}, needs: "settings",
		},
		"beside a daemon with its code": {statements: []string{started("live", later, 600), started("run", later, 60)}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Exec(`insert into ao_vivo (execucao_id) values ('ao-vivo')`)
			for _, statement := range c.statements {
				b.Exec(statement)
			}
			s, err := status.Read(t.Context(), b.Pool, status.Query{})
			if err != nil {
				t.Fatal(err)
			}
			if kinds(s.RunnerNeeds()) != c.needs || kinds(s.Notes) != c.note {
				t.Fatalf("got needs %q and notes %q, want %q and %q", kinds(s.Needs), kinds(s.Notes), c.needs, c.note)
			}
			f, _ := s.ReplacedCode(record.Host{ID: "live-1"})
			named := strings.Contains(f.What.String(), "host-a:7 still has code of comissao")
			if named != (c.needs+c.note == "settings") {
				t.Errorf("got %q about the consumer", f.What)
			}
		})
	}
}
