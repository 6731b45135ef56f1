package app

import (
	"os"
	"os/user"
	"strings"
)

// Origin describes where a decision, approval or import came from, for the record; the database adds its role. It
// contains what this machine knows of the person: the operating-system user, the user before sudo, and the address of
// the SSH connection.
func Origin(version string) string {
	parts := []string{"reprise " + version}
	if u, err := user.Current(); err == nil {
		parts = append(parts, u.Username)
	}
	if h, err := os.Hostname(); err == nil {
		parts = append(parts, h)
	}
	if before := os.Getenv("SUDO_USER"); before != "" {
		parts = append(parts, "sudo by "+before)
	}
	if ssh := strings.Fields(os.Getenv("SSH_CONNECTION")); len(ssh) > 0 {
		parts = append(parts, "ssh from "+ssh[0])
	}
	return strings.Join(parts, " ")
}
