// Package noprobe keeps bubbletea from querying the terminal's colours whenever the program starts, even for --help. On
// a slow line the terminal's answer would arrive late and appear as text. A silent terminal would cost five seconds,
// and the keys typed meanwhile.
//
// bubbletea sends the query in its init. Go initialises packages in the order of their import paths, as soon as all of
// their imports are initialised. This package imports os only, so it comes before the standard packages that bubbletea
// needs (strings, sync, time sort behind it). It makes the terminal look like one that cannot answer; [Restore], called
// from the init of the package that imports bubbletea, undoes that.
package noprobe

import "os"

var term, had = os.LookupEnv("TERM")

// A terminal without a name would be queried too.
func init() { _ = os.Setenv("TERM", "dumb") }

// Restore restores the terminal's name, or its absence, which child processes inherit.
func Restore() {
	if had {
		_ = os.Setenv("TERM", term)
	} else {
		_ = os.Unsetenv("TERM")
	}
}
