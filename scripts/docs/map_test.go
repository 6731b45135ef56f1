package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// rooms returns the rooms of batch/doc.go from the top, and the packages that it names for each.
func rooms(t *testing.T) (order []string, packages map[string][]string) {
	t.Helper()
	packages = map[string][]string{}
	for _, line := range regexp.MustCompile(`(?m)^//\t(\w*) +(.*)`).FindAllStringSubmatch(read(t, "batch/doc.go"), -1) {
		if line[1] != "" {
			order = append(order, line[1])
			continue
		}
		room := order[len(order)-1]
		packages[room] = append(packages[room], strings.Fields(line[2])...)
	}
	return order, packages
}

// packagesIn returns the sorted folders of a folder, without those that only its own packages can use.
func packagesIn(t *testing.T, folder string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(root, folder))
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		sources, _ := filepath.Glob(filepath.Join(root, folder, entry.Name(), "*.go"))
		if isRoom := folder == "batch" && entry.IsDir(); isRoom || len(sources) > 0 {
			names = append(names, entry.Name())
		}
	}
	return names
}

func TestBatch_MapHasEachRoomAndPackage(t *testing.T) {
	t.Parallel()
	order, packages := rooms(t)
	if folders := packagesIn(t, "batch"); len(order) > 18 || !slices.Equal(slices.Sorted(slices.Values(order)), folders) {
		t.Errorf("the map has the rooms %v, and batch has %v; at most 18 are allowed", order, folders)
	}
	for _, room := range order {
		named := slices.Sorted(slices.Values(packages[room]))
		if folders := packagesIn(t, "batch/"+room); !slices.Equal(named, folders) {
			t.Errorf("the map gives %s the packages %v, and it has %v", room, named, folders)
		}
	}
}

func TestBatch_LinterHasTheOrderOfTheMap(t *testing.T) {
	t.Parallel()
	order, _ := rooms(t)
	slices.Reverse(order)
	settings := strings.NewReplacer("batch/{", "batch/", "}/**", "/**").Replace(read(t, ".golangci.yml"))
	for i, room := range order[1:] {
		rule := `files: ["**/batch/` + strings.Join(order[:i+1], ",") + `/**", "!$test"]` +
			"\n          deny: [{pkg: reprise.dev/reprise/batch/" + room + ","
		if !strings.Contains(settings, rule) {
			t.Errorf("the linter does not keep %v from importing %s", order[:i+1], room)
		}
	}
}

// TestWalks_NameFunctionsThatExist covers the walk of an event in CONTRIBUTING.md, and that of a repair's row.
func TestWalks_NameFunctionsThatExist(t *testing.T) {
	t.Parallel()
	for page, walk := range map[string]struct{ folder, step string }{
		"CONTRIBUTING.md":            {"", "(?m)^\\|[^|]*\\| `([^`]+\\.go)` \\| `(\\w+)` \\|$"},
		"cmd/internal/repair/doc.go": {"cmd/internal/repair/", `(?m)^//\t(\S+\.go) +(\w+)`},
	} {
		steps := regexp.MustCompile(walk.step).FindAllStringSubmatch(read(t, page), -1)
		if len(steps) < 10 {
			t.Errorf("only %d steps were found in %s", len(steps), page)
		}
		for _, step := range steps {
			file := walk.folder + step[1]
			function := step[2]
			if !regexp.MustCompile(`(?m)^func (\([^)]*\) )?` + function + `\(`).MatchString(read(t, file)) {
				t.Errorf("%s declares no %s", file, function)
			}
		}
	}
}

// TestReleases_AreNamedOnlyWhereTheirDataIsRead keeps pages and comments about today's product.
func TestReleases_AreNamedOnlyWhereTheirDataIsRead(t *testing.T) {
	t.Parallel()
	var versions []string
	for _, heading := range regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+)`).FindAllStringSubmatch(read(t, "CHANGELOG.md"), -1) {
		versions = append(versions, regexp.QuoteMeta(heading[1]))
	}
	if len(versions) == 0 {
		t.Fatal("the changelog has no release")
	}
	version := `[ v](` + strings.Join(versions, "|") + `)\b`
	patterns := map[string]*regexp.Regexp{".md": regexp.MustCompile(version), ".go": regexp.MustCompile(`//.*` + version)}
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains([]string{"testdata", "node_modules", ".git"}, entry.Name()) {
			return fs.SkipDir
		}
		pattern := patterns[filepath.Ext(name)]
		if pattern == nil || slices.Contains([]string{"CHANGELOG.md", "stored.go", "stored_test.go"}, entry.Name()) {
			return nil
		}
		if found := pattern.FindString(read(t, name)); found != "" {
			t.Errorf("%s names a release: %s", name, found)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
