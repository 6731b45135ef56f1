package status_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// well are the metrics of five hours in which nothing needs a person, one value for every five minutes.
func well() map[string]string {
	series := map[string]string{"reprise_scrape_failed": "0x60", "reprise_scrape_timestamp_seconds": "0+300x60"}
	for _, kind := range status.Kinds {
		series[needs(kind)] = "0x60"
	}
	return series
}

func needs(kind status.Kind) string { return fmt.Sprintf("reprise_needs_person{kind=%q}", kind) }

// alertCase is a test for promtool: at a time, an expression over the alerts that fire has a value.
func alertCase(name string, series map[string]string, at, expression string, want int) map[string]any {
	var input []map[string]string
	for s, values := range series {
		input = append(input, map[string]string{"series": s, "values": values})
	}
	return map[string]any{"name": name, "interval": "5m", "input_series": input, "promql_expr_test": []map[string]any{{
		"expr": expression + " or vector(0)", "eval_time": at,
		"exp_samples": []map[string]any{{"labels": "{}", "value": want}},
	}}}
}

func TestAlerts_Fire(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("left out: the alert rules, which need promtool")
	}
	const all = `count(ALERTS{alertstate="firing"})`
	only := func(alert string) string {
		return fmt.Sprintf(`count(ALERTS{alertstate="firing",alertname=%q}) and %s == 1`, alert, all)
	}
	with := func(name, values string) map[string]string {
		series := well()
		series[name] = values
		return series
	}
	away := well()
	maps.DeleteFunc(away, func(name, _ string) bool { return name != "reprise_scrape_timestamp_seconds" })
	away["reprise_scrape_failed"] = "1x60"
	cases := []map[string]any{
		alertCase("all is well", well(), "5h", all, 0),
		alertCase("cron has stopped", with("reprise_scrape_timestamp_seconds", "0x60"), "20m", only("RepriseMetricsStale"), 1),
		alertCase("the database is away", away, "10m", only("RepriseDatabaseAway"), 1),
		alertCase("nothing arrives", map[string]string{"up": "1x60"}, "10m", only("RepriseNoRunner"), 1),
		alertCase("a later kind", with(needs("later"), "1x60"), "5h", all, 1),
	}
	for _, kind := range status.Kinds {
		cases = append(cases, alertCase(string(kind), with(needs(kind), "1x60"), "5h", all, 1))
	}
	rules, err := filepath.Abs("../../scripts/monitoring/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	text, _ := json.Marshal(map[string]any{"rule_files": []string{rules}, "evaluation_interval": "5m", "tests": cases})
	file := filepath.Join(t.TempDir(), "test.yml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := pgtest.Command(t, "promtool", "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
