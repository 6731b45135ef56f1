package docs

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// readFirstTier returns the names of the tests in scripts/first-tier.txt, by their folders.
func readFirstTier(t *testing.T) map[string][]string {
	t.Helper()
	listed := map[string][]string{}
	for line := range strings.Lines(read(t, "scripts/first-tier.txt")) {
		fields := strings.Fields(line)
		switch {
		case len(fields) == 0 || strings.HasPrefix(line, "#"):
		case len(fields) == 2:
			listed[fields[0]] = append(listed[fields[0]], fields[1])
		default:
			t.Errorf("want a folder and a test: %s", line)
		}
	}
	return listed
}

// TestFirstTier_NamesTests guards against a new name, because "go test" passes if its pattern matches no test.
func TestFirstTier_NamesTests(t *testing.T) {
	t.Parallel()
	for folder, tests := range readFirstTier(t) {
		files, err := filepath.Glob(filepath.Join(root, folder, "*_test.go"))
		if err != nil {
			t.Fatal(err)
		}
		var source strings.Builder
		for _, file := range files {
			source.WriteString(read(t, filepath.Join(folder, filepath.Base(file))))
		}
		for _, test := range tests {
			if !strings.Contains(source.String(), "\nfunc "+test+"(") {
				t.Errorf("%s has no %s", folder, test)
			}
		}
	}
}

func TestFirstTier_HasEveryPromise(t *testing.T) {
	t.Parallel()
	var names strings.Builder
	for _, tests := range readFirstTier(t) {
		names.WriteString(strings.Join(tests, "\n") + "\n")
	}
	promises := regexp.MustCompile(`(?m)^\| (P\d+) \|`).FindAllStringSubmatch(read(t, "cmd/manual/how-it-works.md"), -1)
	if len(promises) == 0 {
		t.Fatal("the manual has no table of promises")
	}
	for _, promise := range promises {
		if !strings.Contains(names.String(), promise[1]+"_") {
			t.Errorf("scripts/first-tier.txt has no test of %s", promise[1])
		}
	}
}
