// Package apptest opens the program's resources inside a test.
package apptest

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/cmd/internal/app"
)

// New returns a run of the program on a database, with a configuration in English. What it prints is in out.
func New(t *testing.T, url, configuration string) (a *app.App, out *strings.Builder) {
	t.Helper()
	out = new(strings.Builder)
	a = &app.App{
		ConfigPath: filepath.Join(t.TempDir(), "reprise.toml"), DatabaseFlag: url, Version: "test", Stdout: out,
		Log: slog.New(slog.DiscardHandler), Tell: func(note error) { t.Log(note) },
	}
	Configure(t, a, configuration)
	t.Cleanup(a.Close)
	return a, out
}

// Configure replaces the file of the configuration, as a deploy does.
func Configure(t *testing.T, a *app.App, configuration string) {
	t.Helper()
	if err := os.WriteFile(a.ConfigPath, []byte("language = \"en\"\n"+configuration), 0o600); err != nil {
		t.Fatal(err)
	}
}
