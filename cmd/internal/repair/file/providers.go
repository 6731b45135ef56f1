package file

import (
	"slices"

	"reprise.dev/reprise/batch/provider"
)

// connectProviders gives each provider the settings that depend on the whole file, such as the members of its answer
// that later steps read, and the rate that it shares with others.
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
