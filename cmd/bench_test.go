package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// rate applies events with three to a key, and returns how many effects a second reached the provider, from its first
// request on. It does not wait for those that are put off.
func rate(b *testing.B, ordered bool, putOff int) float64 {
	b.Helper()
	const events = 100_000
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	path, err := binary()
	must(err)
	p, err := faultprovider.Start(faultprovider.Options{})
	must(err)
	defer p.Close()
	if putOff > 0 {
		p.SetRules(faultprovider.Rule{Fault: faultprovider.Unavailable, Match: "00:"})
	}
	url, config := pgtest.NewURL(b), filepath.Join(b.TempDir(), "reprise.toml")
	must(os.WriteFile(config, fmt.Appendf(nil, `commission.ordered = %t
		effects.%s = {mode = "aplicar", provider = "p"}
		providers.p = {url = %q, not_sent_statuses = [503]}`, ordered, notify, p.URL+"/notify"), 0o600))
	pool, err := schema.Open(b.Context(), url, schema.Options{})
	must(err)
	defer pool.Close()
	_, err = pool.Exec(b.Context(), fmt.Sprintf(`
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select p, 'ev-' || p, 'pedido.pago', 'P-' || p / 3, p %% 3 + 1, '{"valorCentavos": 1000, "percentual": 5}', now()
		from generate_series(1, %d) p; analyze evento_arquivado`, events))
	must(err)
	common := []string{"--config", config, "--database", url, "replay"}
	must(pgtest.Command(b, path, append(common, "queue", "--apply", "--id", "a", "--positions", fmt.Sprint("1:", events))...).Run())
	run := pgtest.Command(b, path, append(common, "run", "a")...)
	must(run.Start())
	defer func() { _, _ = run.Process.Kill(), run.Wait() }()
	reached := func(n int) time.Time {
		for end := time.Now().Add(5 * time.Minute); p.Totals().Deliveries < int64(n); time.Sleep(5 * time.Millisecond) {
			if time.Now().After(end) {
				b.Fatalf("%d of %d effects have arrived", p.Totals().Deliveries, n)
			}
		}
		return time.Now()
	}
	began, others := reached(1), events-events*putOff/100
	return float64(others) / reached(others).Sub(began).Seconds()
}

func BenchmarkPutOff(b *testing.B) {
	for b.Loop() {
		usual := rate(b, false, 0)
		b.ReportMetric(usual, "usual/s")
		b.ReportMetric(rate(b, false, 1)/usual, "ratio")
	}
}

// BenchmarkOrdered goes through PgBouncer with REPRISE_PGTEST_MODE=pooler.
func BenchmarkOrdered(b *testing.B) {
	for b.Loop() {
		unordered := rate(b, false, 0)
		b.ReportMetric(unordered, "unordered/s")
		b.ReportMetric(rate(b, true, 0)/unordered, "ratio")
	}
}
