package app

import (
	"math"
	"os"
	"runtime/debug"
)

// TuneMemory collects garbage less often while the heap is small: it may grow by that many percent. Collecting a heap
// of a few megabytes took a sixth of the time of an effect. GOGC and GOMEMLIMIT take precedence.
func TuneMemory(percent int) {
	if !isTunedByUser() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(128 << 20)
	}
}

// LiftMemoryLimit is for work that holds more than the limit of [TuneMemory]. Above that limit the collector runs
// without a pause, so that the time grows with the square of the data. The result puts the limit back.
func LiftMemoryLimit() (restore func()) {
	if isTunedByUser() {
		return func() {}
	}
	percent := debug.SetGCPercent(50)
	limit := debug.SetMemoryLimit(math.MaxInt64)
	return func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}
}

func isTunedByUser() bool { return os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" }
