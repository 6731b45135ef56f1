// Package earlygc keeps the collector from running while the program's packages initialize, which would take a sixth of
// its start. It imports nothing else of ours, so that it comes before them. The program then sets its own limits.
package earlygc

import (
	"os"
	"runtime/debug"
)

func init() { //nolint:gochecknoinits // It has to run before main.
	if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetGCPercent(400)
	}
}
