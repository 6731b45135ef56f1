package main

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/schema/pgtest" //nolint:depguard // this tool runs tests, and keeps their server
)

// trial tries mutants one after the other.
type trial struct {
	dir     string
	all     bool                     // do not stop at the first test that fails
	built   map[string]bool          // test programs that serve many mutants
	catches map[string][]string      // by file: the tests that caught its mutants, the latest first
	took    map[string]time.Duration // by test
}

// fromFolder makes test programs read the migrations from a folder, so that their mutants need no compiler.
var fromFolder = mutant{
	file: "../schema/migrate.go", old: `must(fs.Sub(embedded, "migrations"))`, new: "mutated()",
}

// blind tests say nothing about a condition: the model check does not use the statements, and the generated schema
// differs for every mutant.
var blind = regexp.MustCompile(`^(TestModel_(TheProtocol|EveryGuard)|TestCurrent$|TestFunctions_Migrated$)`)

var volume = regexp.MustCompile(`^Test(Cost|Indexes)_`)

// catchers has a line for each mutant: its name, a tab, and tests that catch it. It only orders the tests,
// so a missing or outdated line costs time and nothing else.
//
//go:embed catchers.tsv
var catchers string

func knownToCatch(m mutant) []string {
	_, rest, _ := strings.Cut("\n"+catchers, "\n"+m.name+"\t")
	line, _, _ := strings.Cut(rest, "\n")
	return strings.Fields(line)
}

// commandTestsFor returns a pattern for the tests of the commands that may catch a mutant, or "" if none is known.
func commandTestsFor(m mutant) string {
	if strings.HasPrefix(m.file, matcherFolder) {
		return "TestP1_Lines|TestP27_Lines|TestP1_LaterFailure|TestP1_StoredAnswer"
	}
	return strings.Trim(likely[m.file]+"|"+strings.Join(knownToCatch(m), "|"), "|")
}

// packagesToTry returns the packages whose tests may catch a mutant.
func packagesToTry(m mutant) []string {
	packages := []string{home(m.file)}
	if m.inDatabase() && packages[0] != "./scripts/clients" {
		packages = append(packages, cmp.Or(map[string]string{"./schema": "./ledger"}[packages[0]], "./schema"))
	}
	if m.file == gateDoubts { // The commands test some of its conditions, and the engine tests the others.
		packages = append(packages, "./batch/engine")
	}
	if strings.HasPrefix(m.file, matcherFolder) { // Each of its users tests some of its conditions.
		packages = []string{"./batch/exports/match", "./batch/exports/seed", commands}
	}
	if m.file == judgeRevisits { // Only a test inside the program can make two transactions overlap.
		packages = append(packages, "./batch/judge/check")
	}
	if m.file == changeLikeness { // In the commands, other guards doubt the same code.
		packages = slices.Insert(packages, 0, "./batch/judge/past")
	}
	return packages
}

// try returns the tests that fail.
func (t *trial) try(m mutant) (caught []string, err error) {
	var tests []test
	for _, pkg := range packagesToTry(m) {
		more, err := t.build(m, pkg)
		if err != nil {
			return nil, err
		}
		tests = append(tests, more...)
	}
	// Neighbours in the list are often caught by the same test. Of equally likely tests, the quick ones come first.
	known := knownToCatch(m)
	recent, usual := slices.Concat(known, t.catches[m.file]), regexp.MustCompile(likely[m.file])
	rank := func(of test) int {
		switch i := slices.Index(recent, of.name); {
		case slices.Contains(known, of.name):
			return i - len(recent)
		case volume.MatchString(of.name) && !usual.MatchString(of.name):
			return 3
		case volume.MatchString(of.name):
			return 1
		case i >= 0:
			return i - len(recent)
		case usual.MatchString(of.name):
			return 0
		}
		return 2
	}
	slices.SortStableFunc(tests, func(a, b test) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(t.took[a.name], t.took[b.name]))
	})
	for _, test := range tests {
		began := time.Now()
		failed, err := test.fails()
		t.took[test.name] = time.Since(began)
		if err != nil {
			return nil, err
		}
		if failed {
			if caught = append(caught, test.name); !t.all {
				break
			}
		}
	}
	t.catches[m.file] = slices.Concat(caught, t.catches[m.file])
	return caught, nil
}

// build returns the tests of a package with the mutant in it.
func (t *trial) build(m mutant, pkg string) ([]test, error) {
	program, overlay, listed := filepath.Join(t.dir, "mutant.test"), map[string]string{}, "^Test"
	if pkg == commands { // each of its tests links the program, and all of them take an hour
		listed = commandTestsFor(m)
	}
	if m.inDatabase() {
		folder, source := filepath.Join(t.dir, "migrations"), filepath.Join(t.dir, "mutated.go")
		err := errors.Join(os.RemoveAll(folder), os.CopyFS(folder, os.DirFS("schema/migrations")),
			m.migrate(folder),
			os.WriteFile(source, fmt.Appendf(nil,
				`package schema; import ("io/fs"; "os"); func mutated() fs.FS { return os.DirFS(%q) }`, folder), 0o600))
		if err != nil {
			return nil, err
		}
		m, program, overlay["schema/mutated.go"] = fromFolder, filepath.Join(t.dir, filepath.Base(pkg)+".test"), source
	}
	// The tests of the commands build the program that they run, so their own program need not have the mutant.
	isUnmutated := pkg == commands && m != fromFolder
	if isUnmutated {
		program = filepath.Join(t.dir, "unmutated.test")
	}
	source, list := program+".go", program+".json"
	overlay[filepath.Join("ledger", m.file)] = source
	replace, err := overlayOf(overlay)
	if err := errors.Join(err, m.write(source), os.WriteFile(list, replace, 0o600)); err != nil {
		return nil, err
	}
	if !t.built[program] {
		args := []string{"test", "-c", "-vet=off", "-gcflags=-N -l -dwarf=false", "-ldflags=-s -w", "-o", program}
		if !isUnmutated {
			args = append(args, "-overlay", list)
		}
		if out, err := exec.Command("go", append(args, pkg)...).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("the mutant does not compile: %w: %s", err, out)
		}
		t.built[program] = m == fromFolder || isUnmutated
	}
	names, err := exec.Command(program, "-test.list", listed).Output()
	var tests []test
	for _, name := range slices.DeleteFunc(strings.Fields(string(names)), blind.MatchString) {
		tests = append(tests, test{name, pkg, program, list})
	}
	return tests, err
}

// overlayOf returns the overlay for the go command. Its paths are absolute, because tests run in their own folders.
func overlayOf(files map[string]string) ([]byte, error) {
	replace := map[string]string{}
	for file, mutated := range files {
		path, err := filepath.Abs(file)
		if err != nil {
			return nil, err
		}
		replace[path] = mutated
	}
	return json.Marshal(map[string]any{"Replace": replace})
}

// test is one test in a compiled program. Each runs alone, because "go test -failfast" finishes all parallel tests.
type test struct{ name, pkg, program, overlay string }

func (t test) fails() (bool, error) {
	cmd := exec.Command(t.program, "-test.failfast", "-test.timeout=3m", "-test.run=^"+t.name+"$")
	if cmd.Dir = t.pkg; t.pkg == "./ledger" {
		cmd.Args = append(cmd.Args, "-rapid.nofailfile", "-rapid.shrinktime=0s")
	}
	cmd.Env = append(cmd.Environ(), "REPRISE_TEST_SAMPLE=1") // A mutant must die under "scripts/test --full".
	if t.pkg == commands {                                   // its tests build the program that they run
		cmd.Env = append(cmd.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" -overlay="+t.overlay)
	}
	out, err := cmd.CombinedOutput()
	if err == nil {
		return false, nil
	}
	if bytes.Contains(out, []byte("pgtest: shared server")) ||
		bytes.Contains(out, []byte("build: exit status")) ||
		!bytes.Contains(out, []byte("--- FAIL")) && !bytes.Contains(out, []byte("panic: ")) {
		return false, fmt.Errorf("%s did not run: %w: %s", t.name, err, out)
	}
	return true, nil
}

// keepServer gives the tests a database server of their own, because each mutant of a migration leaves a template. Its
// lock keeps that server running between tests.
func keepServer(dir string) (stop func() error, err error) {
	if err := errors.Join(os.Chmod(dir, 0o711), os.Setenv("TMPDIR", dir)); err != nil { // the server's user enters it
		return nil, err
	}
	server, err := devserver.New(devserver.Options{Dir: pgtest.SharedDir()})
	if err != nil {
		return nil, err
	}
	users, err := os.Create(filepath.Join(server.Dir(), "users.lock"))
	if err != nil {
		return nil, err
	}
	stop = func() error { return errors.Join(server.Stop(context.Background()), users.Close()) }
	return stop, syscall.Flock(int(users.Fd()), syscall.LOCK_SH)
}
