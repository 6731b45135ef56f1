// Plain checks the rules of style for which golangci-lint has no checker. It reads every file that older.txt does
// not list, so a new file is held to the rules without further ado.
//
//	cd scripts/tools && go run ./plain ../..
package main

import (
	_ "embed"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// olderFiles has a line for each file that was written before the rules. A line may be removed, or follow its code
// to another file. New code gets none.
//
//go:embed older.txt
var olderFiles string

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: plain FOLDER")
		os.Exit(2)
	}
	if err := run(os.DirFS(os.Args[1])); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(tree fs.FS) error {
	files, err := findCheckedFiles(tree)
	if err != nil {
		return err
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

// findCheckedFiles returns the Go files that older.txt does not list.
func findCheckedFiles(tree fs.FS) ([]string, error) {
	exempt := strings.Split(olderFiles, "\n")
	var files []string
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		if entry.IsDir() && (isHidden || entry.Name() == "testdata" || entry.Name() == "node_modules") {
			return fs.SkipDir
		}
		if path.Ext(name) == ".go" && !slices.Contains(exempt, name) {
			files = append(files, name)
		}
		return nil
	})
	return files, err
}
