package console

import (
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// commandOrigin says who has started this process, as far as its terminal shows.
type commandOrigin int

const (
	// TypedByPerson is a process group of its own, as an interactive shell starts each command.
	TypedByPerson commandOrigin = iota
	// StartedByScript is a process in the group of another, as a script leaves its commands.
	StartedByScript
	// FedByProgram leads a session whose terminal had input before any question. A program such as script(1) makes
	// such a terminal, and passes on what it reads itself.
	FedByProgram
)

// dashboardVariable has the process id of a dashboard that has started a command for the person in front of it.
const dashboardVariable = "REPRISE_DASHBOARD_PID"

// DashboardEnvironment returns the environment for such a command.
func DashboardEnvironment() []string {
	return append(os.Environ(), dashboardVariable+"="+strconv.Itoa(os.Getpid()))
}

func FindCommandOrigin() commandOrigin {
	if os.Getenv(dashboardVariable) == strconv.Itoa(os.Getppid()) {
		return TypedByPerson
	}
	if unix.Getpgrp() != os.Getpid() {
		return StartedByScript
	}
	if !LeadsSession() {
		return TypedByPerson
	}
	ready, err := unix.Poll([]unix.PollFd{{Fd: int32(os.Stdin.Fd()), Events: unix.POLLIN}}, 0)
	if err == nil && ready > 0 {
		return FedByProgram
	}
	return TypedByPerson
}

// LeadsSession reports whether the terminal was made for this very command, as by "ssh -t" or "docker run -t".
func LeadsSession() bool {
	session, err := unix.Getsid(0)
	return err == nil && session == os.Getpid()
}
