package pgtest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestSkipIfSampled_NamesATestThatRuns fails if a covering test was renamed, or is left to the long tier itself.
func TestSkipIfSampled_NamesATestThatRuns(t *testing.T) {
	t.Parallel()
	var sources strings.Builder
	err := filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == "node_modules" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		sources.Write(source)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	skips := regexp.MustCompile(`SkipIfSampled\(t, "(\w+)"\)`).FindAllStringSubmatch(sources.String(), -1)
	if len(skips) == 0 {
		t.Fatal("found no test that is left to the long tier")
	}
	for _, skip := range skips {
		_, body, exists := strings.Cut(sources.String(), "\nfunc "+skip[1]+"(t *testing.T) {\n")
		body, _, _ = strings.Cut(body, "\n}\n")
		if isSkippedWhole := strings.Contains("\n"+body, "\n\tpgtest.SkipIfSampled("); !exists || isSkippedWhole {
			t.Errorf("%s covers nothing: it exists: %t; it is skipped itself: %t", skip[1], exists, isSkippedWhole)
		}
	}
}
