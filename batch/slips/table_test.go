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

// releasedSlips are the names of release 0.7.0, whose files have strict = true or no such key. The list never grows.
const releasedSlips = `fault:shared-rows fault:missing-member doubt:null-number doubt:absent-member doubt:equal-requests
	doubt:no-change doubt:many-rows doubt:unstable-id doubt:placeholder doubt:path-value doubt:json-text
	doubt:changed-values doubt:export-column doubt:added-step doubt:late-row doubt:undone-group doubt:other-repair
	doubt:answer-member doubt:changed-reading doubt:changed-id doubt:replaced-step doubt:empty-groups
	doubt:converted-value doubt:forgotten-run doubt:checked-provider doubt:sent-by-replay`

func TestP26_Table_StopsNoReleasedFileAnew(t *testing.T) {
	for _, line := range append(slices.Clone(table), slip{name: "doubt:of-a-later-release"}) {
		name := line.name
		isReleased := slices.Contains(strings.Fields(releasedSlips), string(name))
		for strictness, want := range map[Strictness]bool{
			Lenient: isReleased && name.IsFault(), Strict: isReleased, StrictAll: true,
		} {
			record := Record{IsStrict: strictness >= Strict, IsAllStrict: strictness == StrictAll}
			record.Found = []Finding{{Name: name}}
			if stops := len(record.Stopping()) > 0; stops != want {
				t.Errorf("%s under strictness %d: stops is %t, want %t", name, strictness, stops, want)
			}
			record.Accepted = []string{string(name)}
			if stops := len(record.Stopping()) > 0; stops != (name == MissingMember) {
				t.Errorf("%s under strictness %d: stops is %t once it is accepted", name, strictness, stops)
			}
		}
	}
}

func TestTable_IsInTheManual(t *testing.T) {
	page, err := os.ReadFile("../../cmd/manual/slips.md")
	if err != nil {
		t.Fatal(err)
	}
	released, later, _ := strings.Cut(string(page), "### Doubts since 0.7.0")
	paragraph := regexp.MustCompile("(?m)^\\| `((?:fault|doubt):[a-z-]+)` \\|")
	for isLater, part := range map[bool]string{false: released, true: later} {
		var described, want []string
		for _, found := range paragraph.FindAllStringSubmatch(part, -1) {
			described = append(described, found[1])
		}
		for _, line := range table {
			if (line.stopsFrom == StrictAll) == isLater {
				want = append(want, string(line.name))
			}
		}
		slices.Sort(described)
		slices.Sort(want)
		if !slices.Equal(described, want) {
			t.Errorf("a part of the manual describes %v, want %v", described, want)
		}
	}
}

// TestTable_HasEachDetectedName catches a misspelt name, which would compile, and which nobody could accept.
func TestTable_HasEachDetectedName(t *testing.T) {
	spelt := map[Name]bool{}
	isName := regexp.MustCompile(`^"(fault|doubt):[\w-]+"$`)
	visit := func(path string, _ fs.DirEntry, err error) error {
		isProduct := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if err != nil || !isProduct || path == "../slips/table.go" {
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
	for _, root := range []string{"..", "../../cmd", "../../tui"} {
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
