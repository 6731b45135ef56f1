package main

import (
	"errors"
	"fmt"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

const newNamesSuffix = ".new"

const newNamesHeading = `# The next release keeps each exported name for good. A name that is exported after this release therefore needs a line
# that says why a user's program needs it, such as "ledger.Options.Clock: consumers test their own timeouts with it".
`

// beginNewNames makes a baseline the newest one. The names of the former list are part of it now.
func beginNewNames(baseline string) error {
	formerLists, err := findNewNames(filepath.Dir(baseline))
	if err != nil {
		return err
	}
	for _, list := range formerLists {
		if err := os.Remove(list); err != nil {
			return err
		}
	}
	return os.WriteFile(strings.TrimSuffix(baseline, baselineSuffix)+newNamesSuffix, []byte(newNamesHeading), 0o644)
}

func findNewNames(folder string) ([]string, error) {
	return filepath.Glob(filepath.Join(folder, "*"+newNamesSuffix))
}

// checkNewNames fails for each new name that has no reason, and for each reason whose name is not new.
func checkNewNames(today *apidiff.Module, folder string) error {
	lists, err := findNewNames(folder)
	if err != nil {
		return err
	}
	if len(lists) != 1 {
		return fmt.Errorf("%s needs one file NAME%s, beside the newest baseline", folder, newNamesSuffix)
	}
	list := lists[0]
	explained, err := readExplainedNames(list)
	if err != nil {
		return err
	}
	released, err := read(strings.TrimSuffix(list, newNamesSuffix)+baselineSuffix, today.Path)
	if err != nil {
		return err
	}
	added := findAddedNames(released, today)
	var problems []error
	for _, name := range added {
		if !slices.Contains(explained, name) {
			problems = append(problems, fmt.Errorf(
				"%s would be a promise for good: move it under internal/, or give its reason in %s", name, list))
		}
	}
	for _, name := range explained {
		if !slices.Contains(added, name) {
			problems = append(problems, fmt.Errorf("%s is no new name: remove it from %s", name, list))
		}
	}
	return errors.Join(problems...)
}

func readExplainedNames(list string) ([]string, error) {
	text, err := os.ReadFile(list)
	if err != nil {
		return nil, err
	}
	var names []string
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		name, _, hasReason := strings.Cut(line, ": ")
		if !hasReason {
			return nil, fmt.Errorf("%s: write the line %q as NAME: REASON", list, line)
		}
		names = append(names, name)
	}
	return names, nil
}

// findAddedNames returns the functions, types, values, fields and methods that a release lacks.
func findAddedNames(released, today *apidiff.Module) []string {
	// A new package is compared with an empty one, so that each of its names needs a reason of its own.
	for _, current := range today.Packages {
		isSame := func(earlier *types.Package) bool { return earlier.Path() == current.Path() }
		if !slices.ContainsFunc(released.Packages, isSame) {
			released.Packages = append(released.Packages, types.NewPackage(current.Path(), current.Name()))
		}
	}
	var names []string
	for _, change := range apidiff.ModuleChanges(released, today).Changes {
		name, isAdded := strings.CutSuffix(describeChange(change, today), ": added")
		if isAdded && change.Compatible {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
