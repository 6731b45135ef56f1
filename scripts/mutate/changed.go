package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// lineRange has the numbers of a first and a last line.
type lineRange struct{ first, last int }

func (r lineRange) overlaps(other lineRange) bool {
	return r.first <= other.last && other.first <= r.last
}

// changedLines has the lines of today's files that differ from an earlier revision, by their path in the repository.
type changedLines map[string][]lineRange

var hunkHeader = regexp.MustCompile(`^@@ -\S+ \+(\d+)(?:,(\d+))? @@`)

func linesChangedSince(revision string) (changedLines, error) {
	diff, err := exec.Command("git", "diff", "--unified=0", "--find-renames", "--no-color", "--no-ext-diff",
		"--no-prefix", "--end-of-options", revision, "--", "*.go", "*.sql").Output()
	if err != nil {
		return nil, fmt.Errorf("git diff %s: %w", revision, err)
	}
	return parseDiff(string(diff)), nil
}

// parseDiff takes a removed line for a change of its two neighbours.
func parseDiff(diff string) changedLines {
	changed := changedLines{}
	var file string
	for line := range strings.Lines(diff) {
		if name, isFileHeader := strings.CutPrefix(line, "+++ "); isFileHeader {
			file = strings.TrimSpace(name)
		}
		hunk := hunkHeader.FindStringSubmatch(line)
		if hunk == nil {
			continue
		}
		first, _ := strconv.Atoi(hunk[1])
		count, _ := strconv.Atoi(cmp.Or(hunk[2], "1"))
		changed[file] = append(changed[file], lineRange{first, first + cmp.Or(count, 2) - 1})
	}
	return changed
}

// touch reports whether a mutant alters a changed line of its file, whose text is source.
func (c changedLines) touch(m mutant, source string) bool {
	before, _, _ := strings.Cut(source, m.old)
	first := strings.Count(before, "\n") + 1
	mutated := lineRange{first, first + strings.Count(strings.TrimSuffix(m.old, "\n"), "\n")}
	return slices.ContainsFunc(c[path.Join("ledger", m.file)], mutated.overlaps)
}

// changedFirst sorts the mutants of the lines that have changed since a revision before the others. Both parts are
// shuffled, so that runs with a limit of time reach other mutants each time.
func changedFirst(chosen []mutant, revision string) (sorted []mutant, err error) {
	changed := changedLines{}
	if revision != "" {
		changed, err = linesChangedSince(revision)
		if err != nil {
			return nil, err
		}
	}
	var others []mutant
	for _, i := range rand.Perm(len(chosen)) {
		source, err := os.ReadFile(path.Join("ledger", chosen[i].file))
		if err != nil {
			return nil, err
		}
		if changed.touch(chosen[i], string(source)) {
			sorted = append(sorted, chosen[i])
		} else {
			others = append(others, chosen[i])
		}
	}
	fmt.Printf("%d of %d mutants alter changed lines, and come first\n", len(sorted), len(chosen))
	return append(sorted, others...), nil
}
