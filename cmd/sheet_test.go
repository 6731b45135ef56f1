package cmd

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

// TestSheet_BothLanguages: each line that a command prints has its words, and as many values, in both languages.
func TestSheet_BothLanguages(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	below, _ := filepath.Glob("internal/*/*.go")
	files = append(files, below...)
	lines := 0
	count := func(n ast.Node) bool {
		words, ok := n.(*ast.CompositeLit)
		if !ok || len(words.Elts) != 2 {
			return true
		}
		english, ok1 := words.Elts[0].(*ast.BasicLit)
		portuguese, ok2 := words.Elts[1].(*ast.BasicLit)
		if ok1 && ok2 && english.Kind == token.STRING {
			lines++
			if strings.Count(english.Value, "%s") != strings.Count(portuguese.Value, "%s") {
				t.Errorf("%s and %s hold another number of values", english.Value, portuguese.Value)
			}
		}
		return true
	}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, count)
	}
	if lines < 100 {
		t.Errorf("only %d lines were found", lines)
	}
}

// TestSheet_Portuguese: the output that an operator reads at night is in the terminal's language.
func TestSheet_Portuguese(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(3)
	s.env = append(s.env, "LANG=pt_BR.UTF-8")
	for _, step := range []struct {
		want string
		args []string
	}{
		{"eventos   3, de 3 pedidos, posições 1 a 3", []string{"replay", "queue", "--id", "a", "--positions", "1:3", "--apply", "-v"}},
		{"eventos   3 lidos = 3 gravados", []string{"replay", "run", "a"}},
		{"aplicar  concluído", []string{"replay", "list"}},
		{"Nada precisa de uma pessoa", []string{"run", "--once"}},
		{"a fila de revisão está vazia", []string{"review", "list"}},
		{"3 eventos lidos em", []string{"verify"}},
	} {
		if r := s.want(exitDone, step.args...); !strings.Contains(r.out, step.want) {
			t.Errorf("no %q in\n%s", step.want, r.out)
		}
	}
}

// TestErrors_BothLanguages: errors of commands and the configuration exist in both languages.
func TestErrors_BothLanguages(t *testing.T) {
	t.Parallel()
	sentence := regexp.MustCompile(`(?:errors\.New|fmt\.Errorf)\(\s*"[^"]*[a-z]{3,} [a-z]{2,}.*`)
	for _, folder := range []string{
		".", "internal/help", "../batch/config", "internal/app", "internal/daemon", "internal/demo", "internal/doctor",
		"internal/flags", "internal/repair/runfile", "internal/repair/runevents", "internal/repair/session",
		"internal/repair/show", "internal/repair/doubts", "internal/service", "internal/sheet",
	} {
		files, err := filepath.Glob(filepath.Join(folder, "*.go"))
		if err != nil || len(files) == 0 {
			t.Fatal(folder, err)
		}
		for _, name := range files {
			source, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			for _, found := range sentence.FindAllString(string(source), -1) {
				t.Errorf("%s: in English alone: %s", name, found)
			}
		}
	}
}
