package logrange

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	readOfArchive = regexp.MustCompile(`(?i)(from|join|,)\s+(ESQUEMA\.)?evento_arquivado\b`)
	endOfRead     = regexp.MustCompile(`evento_arquivado\b|\n\s*\n|;`)
	// isBounded matches a read that names its events by position, id or key, or that takes those of a replay's scope.
	isBounded = regexp.MustCompile(`\b(posicao|id|pedido_id)(, [\w.]+)*\)? (=|between|in) |= \(?[a-z_]+\.(posicao|id|pedido_id)\b|` +
		`using \((posicao|id|pedido_id)|HasEvent`)
)

// countOpenReads returns how often a source reads the archive in a way that may meet planned rows.
func countOpenReads(source string) (reads int) {
	const longestCondition = 260
	for _, place := range readOfArchive.FindAllStringIndex(source, -1) {
		after := source[place[1]:min(len(source), place[1]+longestCondition)]
		if !isBounded.MatchString(endOfRead.Split(after, 2)[0]) {
			reads++
		}
	}
	return reads
}

func TestCountOpenReads(t *testing.T) {
	for source, want := range map[string]int{
		"select max(ocorrido_em) from evento_arquivado":                    1,
		"select from evento_arquivado where posicao > 5 order by posicao":  1,
		"select from evento_arquivado where pedido_id = $1":                0,
		"select from evento_arquivado; select from other where id = 1 + 1": 1,
	} {
		if got := countOpenReads(source); got != want {
			t.Errorf("%d in %q, want %d", got, source, want)
		}
	}
}

func TestP30_ReadersOfTheLog_UseTheView(t *testing.T) {
	const root = "../../.."
	text, err := os.ReadFile("uses.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]int{}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 2 && words[0] != "#" {
			listed[words[0]], _ = strconv.Atoi(words[1])
		}
	}
	for _, folder := range []string{"batch", "cmd", "ledger", "tui", "schema/functions"} {
		err := fs.WalkDir(os.DirFS(root), folder, func(path string, _ fs.DirEntry, err error) error {
			isSource := slices.Contains([]string{".go", ".sql"}, filepath.Ext(path))
			if err != nil || !isSource || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "testdata") {
				return err
			}
			source, err := os.ReadFile(filepath.Join(root, path))
			if reads := countOpenReads(string(source)); reads != listed[path] {
				t.Errorf("%s has %d reads that may meet planned rows, and uses.txt lists %d: read View, or say there why not",
					path, reads, listed[path])
			}
			delete(listed, path)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(listed) > 0 {
		t.Errorf("uses.txt lists files that are gone: %v", slices.Sorted(maps.Keys(listed)))
	}
}
