package breaks

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/schema/pgtest"
)

var recordFrom = flag.String("record", "", "for scripts/fixtures: a `folder` with a release's files and its program")

const recordedExamples = "../../testdata/lastrelease/examples"

// example is a repair file of the release's docs, with what the release has made of it.
type example struct {
	// Files has fix.toml and what it needs beside it, by lines. PROVIDER stands for the provider's address.
	Files   map[string][]string
	Results results
}

func (e example) repairFile() string { return strings.Join(e.Files[repairFileName], "\n") }

// TestRelease_Examples requires that each repair file of the last release's docs ends as it did under that release.
func TestRelease_Examples(t *testing.T) {
	t.Parallel()
	if *recordFrom != "" {
		recordExamples(t, *recordFrom)
		return
	}
	paths, err := filepath.Glob(filepath.Join(recordedExamples, "*.json"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no examples are recorded: %v", err)
	}
	program := buildToday(t)
	var (
		lock   sync.Mutex
		found  []string
		played int
	)
	t.Cleanup(func() {
		// A run of some examples cannot tell which lines of the table are needless.
		if played < len(paths) {
			return
		}
		for _, complaint := range intended.judge(found, true) {
			t.Error(complaint)
		}
	})
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".json")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var released example
			must(t, json.Unmarshal([]byte(readFile(t, path)), &released))
			differing := compareExample(t, program, name, released)
			lock.Lock()
			defer lock.Unlock()
			found = append(found, differing...)
			played++
		})
	}
}

// compareExample returns the names of the results that differ, and fails for those that are not meant to. It goes by
// the release's results, because today's program may add columns to the export.
func compareExample(t *testing.T, program, name string, released example) (differing []string) {
	t.Helper()
	today := play(t, program, released)
	for _, subject := range slices.Sorted(maps.Keys(released.Results)) {
		diff := cmp.Diff(released.Results[subject], today.results[subject])
		if diff == "" {
			continue
		}
		fullName := examplePrefix + name + ": " + subject
		differing = append(differing, fullName)
		if !intended.excuses(fullName) {
			t.Errorf("%s (-release +today):\n%s", fullName, diff)
		}
	}
	if t.Failed() {
		t.Logf("%s\n%s", released.repairFile(), today.transcript)
	}
	return differing
}

// recordExamples has a release play the examples of its own docs, and writes them into its folder.
func recordExamples(t *testing.T, folder string) {
	t.Helper()
	target := filepath.Join(folder, "lastrelease", "examples")
	must(t, os.MkdirAll(target, 0o750))
	for name, found := range examplesOfDocs(t, folder) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			played := play(t, filepath.Join(folder, "reprise"), found)
			found.Results = played.results
			// Two refusals would be equal too.
			work := len(found.Results["requests after "+runAct.name]) + len(found.Results["tables after "+runAct.name])
			if work == 0 || len(found.Results[`export's column "id"`]) == 0 {
				t.Fatalf("the release does not do the job:\n%s", played.transcript)
			}
			var text strings.Builder
			encoder := json.NewEncoder(&text)
			encoder.SetEscapeHTML(false)
			encoder.SetIndent("", " ")
			must(t, encoder.Encode(found))
			must(t, os.WriteFile(filepath.Join(target, name+".json"), []byte(text.String()), 0o600))
		})
	}
}

func buildToday(t *testing.T) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "reprise")
	build := pgtest.Command(t, "go", "build", "-buildvcs=false", "-ldflags=-w", "-o", path, "../../reprise")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the program: %v\n%s", err, output)
	}
	return path
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
