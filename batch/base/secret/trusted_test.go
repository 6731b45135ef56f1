package secret_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
)

// TestTrusted_Folder: what runs as this user, or decides what is sent, is refused if others can change any part of it.
func TestTrusted_Folder(t *testing.T) {
	for name, tc := range map[string]struct {
		path    string // in the folder
		mode    os.FileMode
		refused bool
	}{
		"as it should be":         {"sub/code.py", 0o644, false},
		"a file":                  {"sub/code.py", 0o646, true},
		"a folder":                {"sub", 0o757, true},
		"what Python keeps":       {"__pycache__/code.pyc", 0o666, true},
		"where a link leads":      {"../elsewhere", 0o666, true},
		"the folder itself":       {".", 0o757, true},
		"a folder nobody gets to": {"private/code.py", 0o666, false},
	} {
		t.Run(name, func(t *testing.T) {
			above := t.TempDir()
			if err := os.Chmod(filepath.Dir(above), 0o755); err != nil { // it hides what is in it
				t.Fatal(err)
			}
			folder := filepath.Join(above, "handler")
			for _, file := range []string{"sub/code.py", "__pycache__/code.pyc", "private/code.py", "../elsewhere"} {
				file = filepath.Join(folder, file)
				if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(file, []byte("x"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.Chmod(filepath.Join(folder, "private"), 0o700); err != nil {
				t.Fatal(err)
			}
			for link, target := range map[string]string{"link": "../elsewhere", "dangling": "nowhere"} {
				if err := os.Symlink(target, filepath.Join(folder, link)); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.Chmod(filepath.Join(folder, tc.path), tc.mode); err != nil {
				t.Fatal(err)
			}
			err := secret.TrustedWith(folder, 0)
			if (err != nil) != tc.refused || tc.refused && !strings.Contains(err.Error(), "chmod go-w "+above) {
				t.Errorf("refused %v, want %v: %v", err != nil, tc.refused, err)
			}
		})
	}
}
