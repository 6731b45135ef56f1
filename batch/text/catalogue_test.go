package text

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestCatalogue_NoDeadTexts: every exported text of the catalogue is used by the dashboard or by a command.
func TestCatalogue_NoDeadTexts(t *testing.T) {
	files := token.NewFileSet()
	texts := map[string]bool{}
	sources, err := filepath.Glob("catalogue*.go")
	if err != nil || len(sources) == 0 {
		t.Fatal(sources, err)
	}
	for _, source := range sources {
		f, err := parser.ParseFile(files, source, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range f.Decls {
			g, ok := d.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, spec := range g.Specs {
				if v, ok := spec.(*ast.ValueSpec); ok && v.Names[0].IsExported() {
					texts[v.Names[0].Name] = false
				}
			}
		}
	}
	look := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		f, err := parser.ParseFile(files, path, nil, 0)
		if err != nil {
			return err
		}
		own := f.Name.Name == "text" && !strings.HasPrefix(filepath.Base(path), "catalogue")
		ast.Inspect(f, func(n ast.Node) bool {
			if name, ok := n.(*ast.Ident); ok && own {
				texts[name.Name] = true
			}
			if s, ok := n.(*ast.SelectorExpr); ok {
				if from, ok := s.X.(*ast.Ident); ok && from.Name == "text" {
					texts[s.Sel.Name] = true
				}
			}
			return true
		})
		return nil
	}
	for _, folder := range []string{"..", "../../tui", "../../cmd"} {
		if err := filepath.WalkDir(folder, look); err != nil {
			t.Fatal(err)
		}
	}
	for name, used := range texts {
		if !used {
			t.Errorf("nothing uses text.%s", name)
		}
	}
}

// TestCatalogue_SharedLabels: a heading that reports have too is translated once, by message.Label.
func TestCatalogue_SharedLabels(t *testing.T) {
	find := func(files, pattern string) map[string]bool {
		names, _ := filepath.Glob(files)
		found, wanted := map[string]bool{}, regexp.MustCompile(pattern)
		for _, name := range names {
			source, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range wanted.FindAllSubmatch(source, -1) {
				found[string(m[1])] = true
			}
		}
		if len(found) == 0 {
			t.Fatalf("no %s in %s", pattern, files)
		}
		return found
	}
	const reports = "../status/report/*.go"
	own := find("*.go", `= bilingual\.Text\{("[^"%]+")`)
	for english := range find(reports, `bilingual\.Text\{("[^"%]+")`) {
		if own[english] {
			t.Errorf("%s is translated here and in reports: use message.Label", english)
		}
	}
	known := find("../message/labels.go", `("[^"]+"):`)
	for _, files := range []string{"*.go", reports} {
		for english := range find(files, `\b[lL]abel\(("[^"]+")\)`) {
			if !known[english] {
				t.Errorf("message.Label does not know %s", english)
			}
		}
	}
}
