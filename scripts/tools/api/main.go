// Api compares the exported Go names of the module with those of each release, by apidiff. scripts/api calls it.
//
//	go run ./api store MODULE FILE     stores the names of the module in a folder as a baseline
//	go run ./api check MODULE FOLDER   compares the module with each baseline in a folder
//
// A baseline NAME.zst is the compiler's description of the packages, so the check needs no git history. NAME.txt
// beside it lists the differences that are accepted, with the reason. NAME.new stands beside the newest baseline alone,
// and gives the reason for each name that has been exported since.
package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

const baselineSuffix = ".zst"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 3 || args[0] != "store" && args[0] != "check" {
		return errors.New("usage: api store MODULE FILE | api check MODULE FOLDER")
	}
	today, err := load(args[1])
	if err != nil {
		return err
	}
	if args[0] == "store" {
		if err := store(today, args[2]); err != nil {
			return err
		}
		return beginNewNames(args[2])
	}
	baselines, err := fs.Glob(os.DirFS(args[2]), "*"+baselineSuffix)
	if err != nil {
		return err
	}
	if len(baselines) == 0 {
		return fmt.Errorf("%s has no baseline", args[2])
	}
	for _, name := range baselines {
		err = errors.Join(err, check(today, filepath.Join(args[2], name)))
	}
	return errors.Join(err, checkNewNames(today, args[2]))
}

// check fails for each break that is not accepted, and for each accepted one that is mended: it must stay mended.
func check(today *apidiff.Module, baseline string) error {
	released, err := read(baseline, today.Path)
	if err != nil {
		return fmt.Errorf("read %s: %w", baseline, err)
	}
	stem := strings.TrimSuffix(baseline, baselineSuffix)
	list, err := os.ReadFile(stem + ".txt")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	accepted := slices.DeleteFunc(strings.Split(string(list), "\n"), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "#")
	})
	var problems []error
	found := breaks(released, today)
	for _, line := range found {
		if !slices.Contains(accepted, line) {
			problems = append(problems, fmt.Errorf("breaks programs of %s: %s", filepath.Base(stem), line))
		}
	}
	for _, line := range accepted {
		if !slices.Contains(found, line) {
			problems = append(problems, fmt.Errorf("no longer true, remove it from %s.txt: %s", stem, line))
		}
	}
	return errors.Join(problems...)
}

// breaks returns the incompatible changes, one line each.
func breaks(released, today *apidiff.Module) []string {
	var lines []string
	for _, change := range apidiff.ModuleChanges(released, today).Changes {
		if !change.Compatible {
			lines = append(lines, describeChange(change, today))
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// describeChange returns apidiff's message with paths that are relative to the module.
func describeChange(change apidiff.Change, module *apidiff.Module) string {
	return strings.TrimPrefix(strings.ReplaceAll(change.Message, module.Path+"/", ""), "./")
}
