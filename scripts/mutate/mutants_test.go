package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestMutants_EachChangesOnePlace: the text that a mutant removes exists exactly once.
func TestMutants_EachChangesOnePlace(t *testing.T) {
	names := map[string]bool{}
	for _, m := range append(mutants, fromFolder) {
		source, err := os.ReadFile(filepath.Join("..", "..", "ledger", m.file))
		if err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(string(source), m.old); n != 1 {
			t.Errorf("%s: %q occurs %d times in %s", m.name, m.old, n, m.file)
		}
		if m.old == m.new {
			t.Errorf("%s: changes nothing", m.name)
		}
		if names[m.name] {
			t.Errorf("%s: is in the list twice", m.name)
		}
		names[m.name] = true
	}
}

// TestMutants_ChangeCurrentTriggers: a mutant of a trigger that a later migration replaces would change nothing.
func TestMutants_ChangeCurrentTriggers(t *testing.T) {
	trigger := regexp.MustCompile(`create (?:or replace )?trigger (\w+)[^;]*?\son (?:\S+\.)?(\w+)[^;]*;\n`)
	migrations, err := filepath.Glob("../../schema/migrations/*.sql")
	if err != nil {
		t.Fatal(err)
	}
	mutantsOf := map[string][]string{}
	for _, migration := range migrations {
		source, err := os.ReadFile(migration)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range trigger.FindAllStringSubmatch(string(source), -1) {
			name := found[1] + " on " + found[2]
			if outdated := mutantsOf[name]; len(outdated) > 0 {
				t.Errorf("%q: %s replaces their trigger %s", outdated, migration, name)
			}
			for _, m := range mutants {
				if filepath.Base(m.file) == filepath.Base(migration) && strings.Contains(found[0], m.old) {
					mutantsOf[name] = append(mutantsOf[name], m.name)
				}
			}
		}
	}
	if len(mutantsOf) == 0 {
		t.Error("found no mutant of any trigger")
	}
}

// TestLikely_NamesTests fails if a pattern lost its tests to a new name: each mutant would then take a run of all
// tests.
func TestLikely_NamesTests(t *testing.T) {
	for file, patterns := range likely {
		tests := testsOf(t, filepath.Join("..", "..", home(file)))
		if strings.HasSuffix(file, ".sql") {
			tests += testsOf(t, "../../ledger") + testsOf(t, "../../schema")
		}
		for pattern := range strings.SplitSeq(patterns, "|") {
			if !strings.Contains(tests, "\nfunc "+pattern) {
				t.Errorf("%s: no test of %s begins with %s", file, home(file), pattern)
			}
		}
	}
}

// TestCatchers_AreTried fails if a mutant's known tests are gone, or are in a package that is not tried for its file.
// The mutant would then survive, but only a long run would show that.
func TestCatchers_AreTried(t *testing.T) {
	testsByPackage := map[string]string{}
	for _, m := range mutants {
		known := knownToCatch(m)
		isTried := false
		for _, pkg := range packagesToTry(m) {
			if testsByPackage[pkg] == "" {
				testsByPackage[pkg] = testsOf(t, filepath.Join("..", "..", pkg))
			}
			for _, name := range known {
				isTried = isTried || strings.Contains(testsByPackage[pkg], "\nfunc "+name+"(")
			}
		}
		if len(known) > 0 && !isTried {
			t.Errorf("%s: none of %v is in %v", m.name, known, packagesToTry(m))
		}
	}
}

func testsOf(t *testing.T, dir string) string {
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no tests in %s: %v", dir, err)
	}
	var all strings.Builder
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(source)
	}
	return all.String()
}

// TestMutants_OfCommandsNameTheirTests: with an empty pattern, the program would run all tests instead of listing some.
func TestMutants_OfCommandsNameTheirTests(t *testing.T) {
	for _, m := range mutants {
		if home(m.file) == commands && commandTestsFor(m) == "" {
			t.Errorf("%s: neither its file has likely tests, nor it a line in catchers.tsv", m.name)
		}
	}
}
