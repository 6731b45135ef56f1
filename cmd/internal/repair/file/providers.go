package file

import (
	"slices"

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

// quotedPathsOf returns the members of a step's answer that others read.
func (f *File) quotedPathsOf(step *Step) (paths []string) {
	for _, reader := range f.AllSteps() {
		paths = slices.Concat(paths, reader.pathsInto(step.Name+Answer), reader.pathsInto("after"+Answer))
	}
	return slices.Compact(slices.Sorted(slices.Values(paths)))
}
