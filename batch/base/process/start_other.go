//go:build !linux

package process

import (
	"os"
	"time"
)

var started = uint64(time.Now().UnixNano())

// startOf cannot read start times here; it only reports whether the process is alive.
func startOf(pid int) uint64 {
	if pid == os.Getpid() {
		return started
	}
	return reach(pid)
}
