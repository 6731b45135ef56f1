// Platforms type-checks the program and its tests for every system and processor that it supports, without compiling
// anything: a build for each of them takes minutes, this takes seconds.
//
//	cd scripts/tools && go run ./platforms ../..
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"golang.org/x/tools/go/packages"
)

// platforms has each system once, and each processor. No file depends on a combination of the two.
var platforms = []struct{ system, processor string }{
	{"linux", "arm64"},
	{"darwin", "arm64"},
	{"freebsd", "amd64"},
}

func main() {
	debug.SetGCPercent(300) // nearly all that it allocates stays in use
	root, err := filepath.Abs(os.Args[1])
	if err != nil {
		fail(err)
	}
	bad := false
	for _, p := range platforms {
		problems, err := check(root, p.system, p.processor)
		if err != nil {
			fail(err)
		}
		for _, problem := range problems {
			fmt.Fprintf(os.Stderr, "%s/%s: %s\n", p.system, p.processor, problem)
			bad = true
		}
	}
	if bad {
		os.Exit(1)
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "platforms:", err)
	os.Exit(1)
}

// check returns the errors of a platform.
func check(root, system, processor string) (problems []string, err error) {
	all, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps | packages.NeedTypes |
			packages.NeedSyntax | packages.NeedModule,
		Dir:   root,
		Env:   append(os.Environ(), "GOOS="+system, "GOARCH="+processor, "CGO_ENABLED=0", "GOFLAGS=-mod=readonly"),
		Tests: true,
		ParseFile: func(files *token.FileSet, name string, text []byte) (*ast.File, error) {
			file, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
			if file != nil && !strings.HasPrefix(name, root) {
				withoutBodies(file)
			}
			return file, err
		},
	}, "./...")
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		if strings.HasSuffix(p.ID, ".test") { // a main function that go test generates
			continue
		}
		for _, problem := range p.Errors {
			problems = append(problems, problem.Error())
		}
	}
	return problems, nil
}

// withoutBodies removes the function bodies of a library.
func withoutBodies(file *ast.File) {
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			f.Body = nil
		}
	}
}
