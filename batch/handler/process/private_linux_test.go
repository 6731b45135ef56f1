package process

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// TestProcess_CannotReadParentEnvironment: neither from its variables nor under /proc. Root can read everything, so as
// root the test uses another user.
func TestProcess_CannotReadParentEnvironment(t *testing.T) {
	folder, err := os.MkdirTemp("", "reprise-handler")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(folder)
	text, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(folder, "program")
	if err := os.WriteFile(program, text, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	empty := filepath.Join(folder, "handler")
	if err := os.Mkdir(empty, 0o755); err != nil {
		t.Fatal(err)
	}
	ask := pgtest.Command(t, program, "handler", "is spied on", empty)
	ask.Dir = "/"
	ask.Env = []string{"PATH=" + os.Getenv("PATH"), "REPRISE_DATABASE_URL=the-secret"}
	if os.Getuid() == 0 {
		const nobody = 65534
		ask.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	out, err := ask.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "looked") || strings.Contains(string(out), "/environ") {
		t.Errorf("%v: %s", err, out)
	}
}
