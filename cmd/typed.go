package cmd

import (
	"os"

	"golang.org/x/sys/unix"
)

// commandOrigin says who has started this process, as far as its terminal shows.
type commandOrigin int

const (
	// typedByPerson is a process group of its own, as an interactive shell starts each command.
	typedByPerson commandOrigin = iota
	// startedByScript is a process in the group of another, as a script leaves its commands.
	startedByScript
	// fedByProgram leads a session whose terminal had input before any question. A program such as script(1) makes
	// such a terminal, and passes on what it reads itself.
	fedByProgram
)

func findCommandOrigin() commandOrigin {
	if unix.Getpgrp() != os.Getpid() {
		return startedByScript
	}
	if !leadsSession() {
		return typedByPerson
	}
	ready, err := unix.Poll([]unix.PollFd{{Fd: int32(os.Stdin.Fd()), Events: unix.POLLIN}}, 0)
	if err == nil && ready > 0 {
		return fedByProgram
	}
	return typedByPerson
}

// leadsSession reports whether the terminal was made for this very command, as by "ssh -t" or "docker run -t".
func leadsSession() bool {
	session, err := unix.Getsid(0)
	return err == nil && session == os.Getpid()
}
