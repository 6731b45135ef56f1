package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/scripts/bench/rig"
)

// TestJobs_CoverEveryCommand: a command without subcommands has a job, or a reason to have none.
func TestJobs_CoverEveryCommand(t *testing.T) {
	jobs, err := readJobs()
	if err != nil {
		t.Fatal(err)
	}
	var covered []string
	for _, names := range jobs.Untimed {
		covered = append(covered, regexp.MustCompile(`,\s*`).Split(names, -1)...)
	}
	for _, one := range jobs.Job {
		command, _, _ := strings.Cut(one.Name, ":")
		covered = append(covered, command)
	}
	page, err := os.ReadFile("../../../cmd/manual/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	headings := regexp.MustCompile("(?m)^#+ `?reprise ([a-z -]+)").FindAllStringSubmatch(string(page), -1)
	for _, heading := range headings {
		isGroup := slices.ContainsFunc(headings, func(other []string) bool { return strings.HasPrefix(other[1], heading[1]+" ") })
		if !isGroup && !slices.Contains(covered, heading[1]) {
			t.Errorf("jobs.toml lacks %q", heading[1])
		}
	}
	if len(headings) < 50 {
		t.Errorf("the manual has only %d commands", len(headings))
	}
}

func TestPrint_WorstRatioFirst(t *testing.T) {
	job := func(name string, events int, own ...float64) result {
		return result{Job: name, Events: events, Reprise: own, Plain: []float64{1, 2, 4}}
	}
	results := []result{job("quick", 1, 9, 9, 9), job("slow", 1, 1, 2, 4), job("quick", 10, 1, 2, 4), job("slow", 10, 2, 8, 12)}
	results[3].Other = []float64{4, 16, 24}
	var table strings.Builder
	if err := print(&table, results); err != nil {
		t.Fatal(err)
	}
	const want = "slow 2.00 2.00 1.0 8.00 2.00 3.0 0.50 quick 9.00 2.00 4.5 2.00 2.00 1.0"
	if !strings.HasSuffix(strings.Join(strings.Fields(table.String()), " "), want) {
		t.Errorf("no %q in\n%s", want, &table)
	}
}

// TestJobs_AllWork takes a tiny shop through all jobs.
func TestJobs_AllWork(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestJobs_CoverEveryCommand")
	if testing.Short() || os.Getenv("REPRISE_PYTHON") == "" {
		t.Skip("left out: the benchmark of all commands needs time, and Python")
	}
	program := filepath.Join(t.TempDir(), "reprise")
	if out, err := pgtest.Command(t, "go", "build", "-o", program, "reprise.dev/reprise/cmd/reprise").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	server, err := rig.Start(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	t.Chdir("../../..")
	results, err := measure(t.Context(), server, options{rounds: 1}, 1000)
	if err != nil || slices.ContainsFunc(results, func(r result) bool { return median(r.Reprise) <= 0 }) {
		t.Errorf("%+v, %v", results, err)
	}
}
