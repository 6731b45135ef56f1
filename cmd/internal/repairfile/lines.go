package repairfile

import (
	"fmt"
	"strings"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/schema/bilingual"
)

// linesOfKeys returns the line on which each key of a valid file begins, by paths such as "rows" and "step 2.undo.url".
// The parser does not tell, so it is given one line more each time. A key begins after the last part that was valid
// without it.
func linesOfKeys(text string) map[string]int {
	lines := map[string]int{}
	var validLines, knownKeys, steps, end, number int
	for line := range strings.Lines(text) {
		end += len(line)
		number++
		meta, err := toml.Decode(text[:end], new(map[string]any))
		if err != nil {
			continue
		}
		for _, key := range meta.Keys()[knownKeys:] {
			path := strings.Join(key, ".")
			if path == "step" {
				steps++
			}
			if key[0] == "step" {
				path = pathOfStep(steps) + strings.TrimPrefix(path, "step")
			}
			lines[path] = validLines + 1
		}
		knownKeys = len(meta.Keys())
		validLines = number
	}
	return lines
}

func pathOfStep(number int) string { return fmt.Sprint("step ", number) }

// errorAt puts the file and the line of a key before an error. A key that the file lacks gets the line of its table.
func (f *File) errorAt(path string, err error) error {
	for f.lines[path] == 0 && strings.Contains(path, ".") {
		path = path[:strings.LastIndex(path, ".")]
	}
	return bilingual.Errorf("%s, line %d: %w", "%s, linha %d: %w", f.Path, max(f.lines[path], 1), err)
}
