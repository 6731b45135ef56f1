package cmd

import (
	"os"
	"path/filepath"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

func TestFiles_RespectTheUmask(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewURL(t))
	s.exec(shopSQL)
	report := filepath.Join(t.TempDir(), "night.txt")
	s.wantPrivateFile(s.config, "init")
	s.wantPrivateFile(report, "report", "--night", "--output", report)
}

// wantPrivateFile runs a command under a strict umask, and wants a file that only its owner can read.
func (s *site) wantPrivateFile(file string, args ...string) {
	s.t.Helper()
	process := s.command(args...)
	process.Path = "/bin/sh"
	process.Args = append([]string{"sh", "-c", `umask 077 && exec "$@"`, "sh"}, process.Args...)
	if said, err := process.CombinedOutput(); err != nil {
		s.t.Fatalf("%v: %v\n%s", args, err, said)
	}
	info, err := os.Stat(file)
	s.must(err)
	if info.Mode() != 0o600 {
		s.t.Errorf("%v: got mode %s, want -rw-------", args, info.Mode())
	}
}
