package process

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
)

// The identity is machine, process id and start time, so that a reused process id is a different process.

// Substitutes for an unknown start time.
const (
	dead  uint64 = 0
	alive uint64 = 1
)

// New returns the identity of this process.
func New() string {
	machine, err := os.Hostname()
	if err != nil {
		machine = "unknown"
	}
	return identity(machine, os.Getpid(), startOf(os.Getpid()))
}

func identity(machine string, pid int, start uint64) string {
	return fmt.Sprintf("%s:%d:%x", machine, pid, start)
}

// Split separates the machine, which may hold colons itself, from the rest.
func Split(id string) (machine, rest string, ok bool) {
	end := strings.LastIndexByte(id, ':')
	if end < 0 {
		return "", "", false
	}
	if end = strings.LastIndexByte(id[:end], ':'); end < 0 {
		return "", "", false
	}
	return id[:end], id[end+1:], true
}

// IsDead reports whether a process of this machine has certainly ended. For other machines it returns false.
func IsDead(id string) bool {
	var pid int
	var start uint64
	machine, rest, ok := Split(id)
	if !ok {
		return false
	}
	if _, err := fmt.Sscanf(rest, "%d:%x", &pid, &start); err != nil {
		return false
	}
	if here, err := os.Hostname(); err != nil || here != machine {
		return false
	}
	now := startOf(pid)
	return now == dead || now != start && now != alive && start != alive
}

// reach checks whether a process exists. A process of another user cannot be signalled, but exists.
func reach(pid int) uint64 {
	if err := syscall.Kill(pid, 0); err == nil || errors.Is(err, syscall.EPERM) {
		return alive
	}
	return dead
}
