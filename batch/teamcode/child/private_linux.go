package child

import "golang.org/x/sys/unix"

// keepPrivate hides this program's environment, which may hold the database's URL, from other processes of the same
// user, who could read it under /proc.
func keepPrivate() error { return unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) }
