package slips

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestP35_Table_EachNameStopsUntilAccepted(t *testing.T) {
	for _, line := range append(slices.Clone(table), slip{name: "doubt:of-a-later-release"}) {
		record := Record{Found: []Finding{{Name: line.name}}, Accepted: []string{"doubt:another"}}
		if len(record.Stopping()) == 0 {
			t.Errorf("%s does not stop", line.name)
		}
		record.Accepted = []string{string(line.name)}
		if stops := len(record.Stopping()) > 0; stops != (line.name == MissingMember) {
			t.Errorf("%s: stops is %t once it is accepted", line.name, stops)
		}
	}
}

func TestTable_IsInTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../cmd/manual/slips.md")
	if err != nil {
		t.Fatal(err)
	}
	var described, want []string
	for _, found := range regexp.MustCompile("(?m)^\\| `((?:fault|doubt):[a-z-]+)` \\|").FindAllSubmatch(page, -1) {
		described = append(described, string(found[1]))
	}
	for _, line := range table {
		want = append(want, string(line.name))
	}
	slices.Sort(described)
	slices.Sort(want)
	if !slices.Equal(described, want) {
		t.Errorf("the manual describes %v, want %v", described, want)
	}
}

// TestTable_HasEachDetectedName catches a misspelt name, which would compile, and which nobody could accept.
func TestTable_HasEachDetectedName(t *testing.T) {
	spelt := map[Name]bool{}
	isName := regexp.MustCompile(`^"(fault|doubt):[\w-]+"$`)
	visit := func(path string, _ fs.DirEntry, err error) error {
		isProduct := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if err != nil || !isProduct || path == "../../record/slips/table.go" || path == "../../record/slips/stored.go" {
			return err
		}
		source, err := os.ReadFile(path)
		var words scanner.Scanner
		words.Init(token.NewFileSet().AddFile(path, -1, len(source)), source, nil, 0)
		for _, kind, text := words.Scan(); kind != token.EOF; _, kind, text = words.Scan() {
			if kind == token.STRING && isName.MatchString(text) {
				spelt[Name(strings.Trim(text, `"`))] = true
			}
		}
		return err
	}
	for _, root := range []string{"../..", "../../../cmd", "../../../tui"} {
		if err := filepath.WalkDir(root, visit); err != nil {
			t.Fatal(err)
		}
	}
	for _, line := range table {
		if !spelt[line.name] || line.english == "" || line.portuguese == "" {
			t.Errorf("%s stands in the table twice, or lacks its detector or an explanation", line.name)
		}
		delete(spelt, line.name)
	}
	for name := range spelt {
		t.Errorf("%s has no line in the table", name)
	}
}
