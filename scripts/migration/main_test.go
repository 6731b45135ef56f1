package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestWrite(t *testing.T) {
	folder := t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(os.CopyFS(folder, os.DirFS("../../schema")))
	edit := func(file, old, new string) {
		t.Helper()
		text, err := os.ReadFile(file)
		must(err)
		if strings.Count(string(text), old) != 1 {
			t.Fatalf("%s must have %q once:\n%s", file, old, text)
		}
		must(os.WriteFile(file, []byte(strings.Replace(string(text), old, new, 1)), 0o600))
	}
	writes := func(name string, want ...string) string {
		t.Helper()
		name, amend := strings.CutPrefix(name, "-amend ")
		file, copied, err := write(folder, name, amend)
		must(err)
		if !slices.Equal(copied, want) {
			t.Fatalf("migration %s has %v, want %v", name, copied, want)
		}
		return file
	}
	const function = "functions/ledger/somente_acrescimo.sql"
	source := filepath.Join(folder, function)

	edit(source, "create or", "-- A comment.\ncreate or")
	writes("nothing")
	edit(source, "append-only", "first")
	file := writes("one", function)

	edit(file, begin, "select 'above';\n"+begin)
	edit(file, end, end+"select 'below';\n")
	edit(source, "first", "second")
	if _, _, err := write(folder, "one", false); err == nil {
		t.Error("a migration was rewritten unasked")
	}
	if again := writes("-amend one", function); again != file {
		t.Errorf("the same name wrote %s and %s", file, again)
	}
	for _, kept := range []string{"'above';\n" + begin, end + "select 'below'", "is second"} {
		edit(file, kept, kept)
	}
	writes("two")
	edit(source, "ESQUEMA.somente", "ESQUEMA.outra")
	if _, _, err := write(folder, "misnamed", false); err == nil {
		t.Error("a file with another function than its name says was copied")
	}
	edit(source, "ESQUEMA.outra", "ESQUEMA.somente")
	edit(source, "second", "append-only")
	edit(writes("back", function), end, "")
	if _, _, err := write(folder, "back", true); err == nil {
		t.Error("a migration without the end of its copies was overwritten")
	}
}
