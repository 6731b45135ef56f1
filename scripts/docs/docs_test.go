package docs

import (
	"cmp"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../.."

// pages returns the pages of the manual.
func pages(t *testing.T) (names []string) {
	t.Helper()
	for _, pattern := range []string{"*.md", "*/*/*.md"} {
		found, err := fs.Glob(os.DirFS(root), pattern)
		if err != nil || len(found) == 0 {
			t.Fatal(pattern, err)
		}
		names = append(names, found...)
	}
	own := regexp.MustCompile(`^((batch|cmd|ledger|schema|scripts|tui)/|README|CONTRIBUTING|CHANGELOG)`)
	return slices.DeleteFunc(names, func(name string) bool { return !own.MatchString(name) })
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var (
	link        = regexp.MustCompile(`\]\(([^)#]*)#?([^)]*)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation = regexp.MustCompile(`[^\pL\d _-]`)
)

func anchors(page string) (names []string) {
	for _, h := range heading.FindAllStringSubmatch(strings.ToLower(page), -1) {
		names = append(names, strings.ReplaceAll(punctuation.ReplaceAllString(h[1], ""), " ", "-"))
	}
	return names
}

func TestPages_Links(t *testing.T) {
	t.Parallel()
	for _, page := range pages(t) {
		for _, match := range link.FindAllStringSubmatch(read(t, page), -1) {
			if strings.Contains(match[1], "://") {
				continue
			}
			target := filepath.Join(filepath.Dir(page), cmp.Or(match[1], filepath.Base(page)))
			if _, err := os.Stat(filepath.Join(root, target)); err != nil {
				t.Errorf("%s links to %s: %v", page, target, err)
			} else if match[2] != "" && !slices.Contains(anchors(read(t, target)), match[2]) {
				t.Errorf("%s links to %s, which has no heading %s", page, target, match[2])
			}
		}
	}
}

// TestReadme_Pages: the README leads to every page, and to those of the manual through their index.
func TestReadme_Pages(t *testing.T) {
	t.Parallel()
	readme := read(t, "README.md")
	for _, page := range pages(t) {
		isInIndex := filepath.Dir(page) == manualFolder && page != manualIndex
		if page != "README.md" && !isInIndex && !strings.Contains(readme, "]("+page+")") {
			t.Errorf("the README does not list %s", page)
		}
	}
}

const (
	manualFolder = "cmd/manual"
	manualIndex  = manualFolder + "/README.md"
)

func TestManual_IndexListsEachPageOnce(t *testing.T) {
	t.Parallel()
	_, contents, _ := strings.Cut(read(t, manualIndex), "\n## Pages\n\n")
	listed := []string{manualIndex}
	for _, match := range link.FindAllStringSubmatch(contents, -1) {
		listed = append(listed, manualFolder+"/"+match[1])
	}
	slices.Sort(listed)
	if files, err := fs.Glob(os.DirFS(root), manualFolder+"/*"); err != nil || !slices.Equal(listed, files) {
		t.Errorf("the index lists %v; the folder has %v, %v", listed, files, err)
	}
}

// pageMention may begin with a heading in quotes, which a string of Go escapes.
var pageMention = regexp.MustCompile(`(?:"([^"\\\n]+)\\?" (?:in|em) )?(cmd/manual/[\w-]+\.md)`)

// TestSources_NamePagesThatExist covers messages, help and comments.
func TestSources_NamePagesThatExist(t *testing.T) {
	t.Parallel()
	mentions := 0
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if slices.Contains([]string{"testdata", "node_modules", ".git"}, entry.Name()) && entry.IsDir() {
			return fs.SkipDir
		}
		if !slices.Contains([]string{".go", ".toml", ".py", ".mjs", ".js"}, filepath.Ext(name)) {
			return nil
		}
		for _, mention := range pageMention.FindAllStringSubmatch(read(t, name), -1) {
			mentions++
			page, err := os.ReadFile(filepath.Join(root, mention[2]))
			if err != nil || !strings.Contains(string(page), "# "+mention[1]) {
				t.Errorf("%s names %s: %v", name, mention[0], err)
			}
		}
		return nil
	})
	if err != nil || mentions == 0 {
		t.Fatalf("%d mentions: %v", mentions, err)
	}
}

var path = regexp.MustCompile("`((?:batch|cmd|ledger|schema|scripts|tui)/[a-zA-Z0-9_./-]+)`")

// TestPages_Paths: every file and folder that a page names is there.
func TestPages_Paths(t *testing.T) {
	t.Parallel()
	for _, page := range pages(t) {
		for _, match := range path.FindAllStringSubmatch(read(t, page), -1) {
			if _, err := os.Stat(filepath.Join(root, match[1])); err != nil {
				t.Errorf("%s names %s: %v", page, match[1], err)
			}
		}
	}
}

// TestPackages_Comments: every package has a package comment.
func TestPackages_Comments(t *testing.T) {
	t.Parallel()
	commented := map[string]bool{}
	err := filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() && (entry.Name() == "testdata" || entry.Name() == ".git") {
			return cmp.Or(err, fs.SkipDir)
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			return err
		}
		commented[filepath.Dir(name)] = commented[filepath.Dir(name)] || file.Doc != nil
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(commented) < 50 {
		t.Errorf("only %d packages were found", len(commented))
	}
	for folder, yes := range commented {
		if !yes {
			t.Errorf("%s has no package comment", folder)
		}
	}
}
