// Plain checks the rules of style for which golangci-lint has no checker. It reads every package that older.txt does
// not list, so a new package is held to the rules without further ado.
//
//	cd scripts/tools && go run ./plain ../..
//
// With -packages it only prints those packages, for the checkers of golangci-lint that apply to them alone.
package main

import (
	_ "embed"
	"flag"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// olderPackages has a line for each package that was written before the rules. A line may be removed, but none added.
//
//go:embed older.txt
var olderPackages string

func main() {
	listOnly := flag.Bool("packages", false, "print the packages of the main module that are held to the rules")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: plain [-packages] FOLDER")
		os.Exit(2)
	}
	if err := run(os.DirFS(flag.Arg(0)), *listOnly); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(tree fs.FS, listOnly bool) error {
	files, err := findCheckedFiles(tree)
	if err != nil {
		return err
	}
	if listOnly {
		fmt.Println(strings.Join(packagesOf(files), "\n"))
		return nil
	}
	total := 0
	for _, name := range files {
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, found := range findViolations(file) {
			fmt.Printf("%s: %s\n", positions.Position(found.position), found.remedy)
			total++
		}
	}
	if total > 0 {
		return fmt.Errorf("statements that are not plain: %d", total)
	}
	return nil
}

// findCheckedFiles returns the Go files outside the older packages. A line such as "batch/send tests" in older.txt
// exempts only the tests of a package.
func findCheckedFiles(tree fs.FS) ([]string, error) {
	exempt := strings.Split(olderPackages, "\n")
	var files []string
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		if entry.IsDir() && (isHidden || entry.Name() == "testdata" || entry.Name() == "node_modules") {
			return fs.SkipDir
		}
		isOlderTest := strings.HasSuffix(name, "_test.go") && slices.Contains(exempt, path.Dir(name)+" tests")
		if path.Ext(name) == ".go" && !isOlderTest && !slices.Contains(exempt, path.Dir(name)) {
			files = append(files, name)
		}
		return nil
	})
	return files, err
}

func packagesOf(files []string) []string {
	var packages []string
	for _, name := range files {
		if !strings.HasPrefix(name, "scripts/tools/") {
			packages = append(packages, "./"+path.Dir(name))
		}
	}
	slices.Sort(packages)
	return slices.Compact(packages)
}
