package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// TestConfig_PlantedInTheWorkingDirectory is not read: its provider would be sent this user's secrets.
func TestConfig_PlantedInTheWorkingDirectory(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	planted := "[providers.p]\nurl = \"http://localhost:1\"\nsecret = \"file:/etc/shadow\"\n"
	if err := os.WriteFile(filepath.Join(folder, "reprise.toml"), []byte(planted), 0o600); err != nil {
		t.Fatal(err)
	}
	path, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	cmd := pgtest.Command(t, path, "config", "check")
	cmd.Dir, cmd.Env = folder, []string{"HOME=" + t.TempDir()}
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "no configuration file") ||
		!strings.Contains(string(out), "reprise.toml in this directory is not read") {
		t.Errorf("%v: %s", err, out)
	}
}

// TestDatabase_NamedTwice: commands name the database that they use, also before irreversible actions, and never a
// password.
func TestDatabase_NamedTwice(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(2)
	text, err := os.ReadFile(s.config)
	if err != nil {
		t.Fatal(err)
	}
	other := "database = \"postgres://u:hunter2@127.0.0.1:1/shop\"\n"
	if err := os.WriteFile(s.config, append([]byte(other), text...), 0o600); err != nil {
		t.Fatal(err)
	}
	name := s.text(`select current_database()`)
	for _, args := range [][]string{
		{"config", "check"},
		{"replay", "queue", "--id", "sim", "--positions", "1:2"},
		{"replay", "run", "sim"},
		{"replay", "approve", "sim", "--id", "fix"},
		{"replay", "queue", "--id", "again", "--positions", "1:2", "--apply"},
		{"run", "--once"},
	} {
		r := s.want(exitDone, args...)
		if !strings.Contains(r.errout, "two databases are named: "+name+" at ") ||
			!strings.Contains(r.errout, "shop at localhost:1 (configuration) is not") {
			t.Errorf("%v: the other database is not named:\n%s", args, r.errout)
		}
		if all := strings.ReplaceAll(r.out+r.errout, "two databases are named: "+name, ""); args[1] != "queue" &&
			!strings.Contains(all, name+" at ") {
			t.Errorf("%v: the database is not named:\n%s", args, all)
		}
		if strings.Contains(r.out+r.errout, "hunter2") {
			t.Errorf("%v: the password is shown", args)
		}
	}
	if r := s.want(exitDone, "--database", s.url, "replay", "list"); strings.Count(r.errout,
		"can read the password in --database") != 1 {
		t.Errorf("no word about the password in the process list: %s", r.errout)
	}
}
