// Command migration writes the next migration from the files in schema/functions that have changed.
//
//	go run ./scripts/migration NAME
//
// Statements for tables and triggers are written by hand, above and below the copies. With -amend it renews the
// copies of the newest migration and keeps the rest, which is only for one that has not landed.
//
// Tables and columns go above the copies, triggers and grants below them. Use plain SQL that can run in one transaction
// with all other migrations. Spell out the name of each table that you alter, because "reprise migrate" finds the
// tables to lock in the migration's text. If you change a function's signature, add a "drop function" above the copies,
// and repeat the function's grants below them.
//
// TestFunctions_Migrated in package schema catches a function that was changed without a migration.
package main

import (
	"crypto/sha256"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// schema70 has a line for each function as migration 70 left it: no migration up to there has copies to compare with.
//
//go:embed schema70.sum
var schema70 string

// The copies stand between these lines. A function in SQL may call one that comes later.
const (
	begin = "-- Copies from schema/functions, written by scripts/migration.\nset local check_function_bodies = off;\n"
	end   = "\nreset check_function_bodies;\n-- End of the copies.\n"
	from  = "\n-- Source: "
)

var (
	validName      = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	leadingComment = regexp.MustCompile(`\A(--.*\n|\n)*`)
)

func main() {
	amend := flag.Bool("amend", false, "renew the copies in the newest migration, which must not have landed")
	flag.Parse()
	if flag.NArg() != 1 || !validName.MatchString(flag.Arg(0)) || flag.Arg(0) == "help" {
		fmt.Fprintln(os.Stderr, "usage: go run ./scripts/migration [-amend] NAME, in lower-case letters, digits and _")
		os.Exit(2)
	}
	file, copied, err := write("schema", flag.Arg(0), *amend)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Printf("wrote %s; changed functions: %d\n", file, len(copied))
	for _, source := range copied {
		fmt.Println(" ", source)
	}
	fmt.Println("add what tables and triggers need, then run scripts/docs/renew")
}

// write writes a migration into the folder of package schema, and returns the functions that it has.
func write(folder, name string, amend bool) (file string, copied []string, err error) {
	files := os.DirFS(folder)
	earlier, _ := fs.Glob(files, "migrations/*.sql") // the pattern is valid
	if len(earlier) == 0 {
		return "", nil, errors.New("no migrations here: run this at the top of the repository")
	}
	newest := earlier[len(earlier)-1]
	number, rest, _ := strings.Cut(filepath.Base(newest), "_")
	version, err := strconv.Atoi(number)
	if err != nil {
		return "", nil, err
	}
	file = fmt.Sprintf("migrations/%05d_%s.sql", version+1, name)
	var m migration
	if amend != (rest == name+".sql") {
		return "", nil, fmt.Errorf("the newest is %s: give a new name, or -amend and its name if it has not landed", newest)
	}
	if amend {
		file, earlier = newest, earlier[:len(earlier)-1]
		m, err = read(files, file)
		if err != nil {
			return "", nil, err
		}
	}
	migrated, err := migratedSums(files, earlier)
	if err != nil {
		return "", nil, err
	}
	m.copies, copied, err = changed(files, migrated)
	if err != nil {
		return "", nil, err
	}
	file = filepath.Join(folder, file)
	return file, copied, os.WriteFile(file, []byte(m.above+begin+m.copies+end+m.below), 0o644)
}

type migration struct{ above, copies, below string }

func read(files fs.FS, name string) (migration, error) {
	text, err := fs.ReadFile(files, name)
	above, rest, begins := strings.Cut(string(text), begin)
	copies, below, ends := strings.Cut(rest, end)
	if begins && !ends {
		return migration{}, fmt.Errorf("%s lacks the lines that end its copies:%s", name, end)
	}
	return migration{above, copies, below}, err
}

// migratedSums returns the checksum of each function after some migrations, by the name of its file.
func migratedSums(files fs.FS, migrations []string) (map[string]string, error) {
	sums := map[string]string{}
	for line := range strings.Lines(schema70) {
		checksum, source, _ := strings.Cut(strings.TrimSpace(line), " ")
		sums[source] = checksum
	}
	for _, name := range migrations {
		m, err := read(files, name)
		if err != nil {
			return nil, err
		}
		for _, one := range strings.Split(m.copies, from)[1:] {
			source, statements, _ := strings.Cut(one, "\n")
			sums[filepath.Base(source)] = sum(statements)
		}
	}
	return sums, nil
}

// changed returns copies of the functions that differ from the migrated ones. The comment above a function is not in
// the database, so it needs no migration.
func changed(files fs.FS, migrated map[string]string) (copies string, names []string, err error) {
	sources, _ := fs.Glob(files, "functions/*/*.sql") // the pattern is valid
	for _, source := range sources {
		text, err := fs.ReadFile(files, source)
		if err != nil {
			return "", nil, err
		}
		statements := strings.TrimSpace(leadingComment.ReplaceAllString(string(text), "")) + "\n"
		function := strings.TrimSuffix(filepath.Base(source), ".sql")
		if want := "create or replace function ESQUEMA." + function + "("; !strings.HasPrefix(statements, want) {
			return "", nil, fmt.Errorf("%s must go on after its comment with: %s", source, want)
		}
		if sum(statements) != migrated[filepath.Base(source)] {
			copies, names = copies+from+source+"\n"+statements, append(names, source)
		}
	}
	return copies, names, nil
}

func sum(statements string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(statements))) }
