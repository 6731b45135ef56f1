// Package facts computes what a report says about a replay: its scope, what became of its events and effects, and
// the word for its keys. The command line, the dashboard and the HTML report only lay these facts out, so they cannot
// disagree.
package facts
