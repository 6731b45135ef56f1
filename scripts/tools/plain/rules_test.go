package main

import (
	"go/parser"
	"go/token"
	"slices"
	"testing"
	"testing/fstest"
)

func TestRules(t *testing.T) {
	for statement, want := range map[string]string{
		"_ = a || b && c":                           mixedCondition,
		"_ = a && b || c":                           mixedCondition,
		"_ = a || (b && c)":                         "",
		"if a = f(); a {}":                          hiddenStatement,
		"if a++; a > 1 {}":                          hiddenStatement,
		"switch f(); {}":                            hiddenStatement,
		"if err := f(); err != nil {}":              "",
		"a, b = 1, 2":                               joinedAssignment,
		"const a, b = 1, 2":                         joinedAssignment,
		"a, b = f()":                                "",
		"a[i], a[j] = a[j], a[i]":                   "",
		"_ = `select\nx\nfrom t\nlimit $1`":         numberedParameters,
		"_ = `select\nx\n` + y + `t\n$1`":           numberedParameters,
		"_ = `select\nt.x\nfrom t\nlimit 1`":        letterAlias,
		"_ = `select t.x from t limit $1`":          "",
		"_ = `select\n'$1'\nfrom t\nlimit 1 -- $2`": "",
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p\nfunc f() {\n"+statement+"\n}", 0)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, found := range findViolations(file) {
			got += found.remedy
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", statement, got, want)
		}
	}
}

func TestNewFilesAreChecked(t *testing.T) {
	notPlain := &fstest.MapFile{Data: []byte("package p\nvar a, b = 1, 2")}
	tree := fstest.MapFS{
		"batch/fresh/a.go": notPlain, "batch/fresh/a_test.go": notPlain, "batch/fresh/testdata/a.go": notPlain,
		"batch/send/a.go": notPlain, "cmd/a.go": notPlain, "cmd/main.go": notPlain,
	}
	got, err := findCheckedFiles(tree)
	want := []string{"batch/fresh/a.go", "batch/fresh/a_test.go", "batch/send/a.go", "cmd/a.go"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
	if err := run(tree); err == nil {
		t.Error("got no error for statements that are not plain")
	}
}
