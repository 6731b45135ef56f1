package process

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// proc is the root of the process file system.
var proc = "/proc"

// startOf returns the start time of a process; dead if it does not exist or is a zombie; alive if the system hides
// other users' processes (hidepid, ProtectProc=).
func startOf(pid int) uint64 {
	stat, err := os.ReadFile(filepath.Join(proc, strconv.Itoa(pid), "stat"))
	if err != nil {
		return reach(pid)
	}
	// The name (field 2) may hold spaces and parentheses: fields are counted from the last parenthesis.
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	if len(fields) < 20 || fields[0] == "Z" {
		return dead
	}
	ticks, err := strconv.ParseUint(fields[19], 10, 64)
	if err != nil {
		return alive
	}
	return ticks
}
