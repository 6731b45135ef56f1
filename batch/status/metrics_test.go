package status_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

// TestCollector: every finding of a night is in the metrics, once.
func TestCollector(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(5)...)
	b.Replay(record.Apply, 5)
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(query.NewCollector(b.Store().Reader), &status.Collector{Pool: b.Pool, Next: schedules})
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]float64{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			name := family.GetName()
			for _, label := range m.GetLabel() {
				name += " " + label.GetValue()
			}
			values[name] = m.GetGauge().GetValue()
		}
	}
	for name, want := range map[string]float64{
		"reprise_needs_person no-runner": 1, "reprise_needs_person uncertain": 0,
		"reprise_replays_ended aplicar concluido":                1,
		"reprise_effects_ended " + batchtest.Notify + " applied": 5, "reprise_processes run": 0,
	} {
		if got, ok := values[name]; !ok || got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
}

var (
	described = regexp.MustCompile(`fqName: "([^"]+)"`)
	asked     = regexp.MustCompile(`\breprise_[a-z_]+`)
)

// TestMonitoring_MetricsExist: the alert rules and the dashboard ask for metrics that the program has.
func TestMonitoring_MetricsExist(t *testing.T) {
	t.Parallel()
	descs := make(chan *prometheus.Desc, 100)
	query.NewCollector(nil).Describe(descs)
	new(status.Collector).Describe(descs)
	close(descs)
	exists := map[string]bool{}
	for d := range descs {
		exists[described.FindStringSubmatch(d.String())[1]] = true
	}
	for _, name := range []string{"alerts.yml", "grafana.json"} {
		text, err := os.ReadFile(filepath.Join("../../scripts/monitoring", name))
		if err != nil {
			t.Fatal(err)
		}
		found := asked.FindAllString(string(text), -1)
		if len(found) < 5 {
			t.Errorf("%s asks for %s only", name, strings.Join(found, ", "))
		}
		for _, metric := range found {
			if !exists[metric] {
				t.Errorf("%s asks for %s, which the program does not have", name, metric)
			}
		}
	}
}

// TestKinds_AllCounted: an alert on what needs a person hears of each kind of it.
func TestKinds_AllCounted(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("status.go")
	if err != nil {
		t.Fatal(err)
	}
	named := regexp.MustCompile(`\bKind += "([a-z-]+)"`).FindAllStringSubmatch(string(text), -1)
	for _, kind := range named {
		if !slices.Contains(status.Kinds, status.Kind(kind[1])) {
			t.Errorf("%s is not in Kinds", kind[1])
		}
	}
	if len(named) != len(status.Kinds) {
		t.Errorf("%d kinds, %d in Kinds", len(named), len(status.Kinds))
	}
}
