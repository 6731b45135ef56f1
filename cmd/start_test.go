package cmd

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/lazy"
)

func TestStart_EveryPatternCompiles(t *testing.T) {
	t.Parallel()
	if compiled := lazy.CompileAll(); compiled < 100 {
		t.Errorf("only %d patterns are declared", compiled)
	}
}

// TestStart_CompilesNoPattern keeps the value of a package's variable from adding to the start of every command.
func TestStart_CompilesNoPattern(t *testing.T) {
	t.Parallel()
	err := filepath.WalkDir("..", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && (entry.Name() == "scripts" || entry.Name() == ".git") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		places := token.NewFileSet()
		file, err := parser.ParseFile(places, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if name, isName := node.(*ast.SelectorExpr); isName && name.Sel.Name == "MustCompile" {
				t.Errorf("%s: use lazy.Regexp", places.Position(name.Pos()))
			}
			_, isFunction := node.(*ast.BlockStmt)
			return !isFunction
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
