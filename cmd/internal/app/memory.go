package app

import (
	"os"
	"runtime/debug"
)

// TuneMemory collects garbage less often while the heap is small: it may grow by that many percent. Collecting a heap
// of a few megabytes took a sixth of the time of an effect. GOGC and GOMEMLIMIT take precedence.
func TuneMemory(percent int) {
	if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(128 << 20)
	}
}
