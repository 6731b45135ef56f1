package file

import (
	"regexp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider"
)

// connectProviders tells each provider what only the whole file shows.
func (f *File) connectProviders() {
	var all []*provider.Config
	for _, read := range f.Reads {
		all = append(all, &read.Provider)
	}
	for _, step := range f.AllSteps() {
		step.Provider.QuotedPaths = f.quotedPathsOf(step)
		all = append(all, &step.Provider)
	}
	provider.ShareRates(all)
	f.connectHandlers()
}

// quotedPathsOf returns the members of a step's answer that others read. Whatever follows a path in jq or SQL depends
// on that member alone.
func (f *File) quotedPathsOf(step *Step) (paths []string) {
	quote := regexp.MustCompile(`\b(?:` + regexp.QuoteMeta(step.Name) + `|after)` + Answer + `((?:\.[\pL_][\pL\pN_]*)*)`)
	for _, reader := range f.AllSteps() {
		for _, path := range membersIn(quote, reader.Provider.Request+" "+reader.Provider.Statement) {
			paths = append(paths, strings.TrimPrefix(path, "."))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(paths)))
}
