package secret_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
)

// TestExposure: each way in which another user could put other text where a file is read, or read it.
func TestExposure(t *testing.T) {
	const other = 4711
	for name, tc := range map[string]struct {
		change      func(t *testing.T, folder, file string)
		write, read string // places named in the remedy; "": no exposure
	}{
		"for this user alone":         {change: func(*testing.T, string, string) {}},
		"file that all may write":     {change: mode("", 0o602), write: "chmod go-w FILE"},
		"file that all may read":      {change: mode("", 0o604), read: "chmod o-r FILE"},
		"folder that all may write":   {change: mode("..", 0o757), write: "chmod go-w FOLDER"},
		"folder in which all may add": {change: mode("..", os.ModeSticky|0o777)},
		"folder that nobody passes":   {change: both(mode("", 0o666), mode("..", 0o700))},
		"file of another user":        {change: owner("", other), write: "FILE belongs to another user"},
		"folder of another user":      {change: owner("..", other), write: "FOLDER belongs to another user"},
		"link in a folder for all":    {change: both(linked, mode("..", 0o777)), write: "chmod go-w FOLDER"},
		"link of another user, sticky": {
			change: both(linked, mode("..", os.ModeSticky|0o777), owner("", other)),
			write:  "FILE belongs to another user",
		},
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			if err := os.Chmod(filepath.Dir(folder), 0o755); err != nil { // the folder hides its content
				t.Fatal(err)
			}
			folder = filepath.Join(folder, "folder")
			file := filepath.Join(folder, "file")
			if err := os.Mkdir(folder, 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, nil, 0o600); err != nil {
				t.Fatal(err)
			}
			tc.change(t, folder, file)
			got, err := secret.ExposureOf(file)
			if err != nil {
				t.Fatal(err)
			}
			places := strings.NewReplacer("FILE", file, "FOLDER", folder)
			for _, way := range []struct {
				got  error
				want string
			}{{got.Write, tc.write}, {got.Read, tc.read}} {
				if want := places.Replace(way.want); (way.got == nil) != (want == "") ||
					way.got != nil && !strings.Contains(way.got.Error(), want) {
					t.Errorf("%v, want %q", way.got, want)
				}
			}
		})
	}
}

type change = func(t *testing.T, folder, file string)

func both(changes ...change) change {
	return func(t *testing.T, folder, file string) {
		for _, c := range changes {
			c(t, folder, file)
		}
	}
}

func mode(of string, mode os.FileMode) change {
	return func(t *testing.T, _, file string) {
		if err := os.Chmod(filepath.Join(file, of), mode); err != nil {
			t.Fatal(err)
		}
	}
}

func owner(of string, uid int) change {
	return func(t *testing.T, _, file string) {
		if os.Geteuid() != 0 {
			t.Skip("left out: only root gives files away")
		}
		if err := os.Lchown(filepath.Join(file, of), uid, uid); err != nil {
			t.Fatal(err)
		}
	}
}

// linked puts a link in the file's place.
func linked(t *testing.T, folder, file string) {
	target := filepath.Join(filepath.Dir(folder), "target")
	if err := os.Rename(file, target); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("../target", file); err != nil {
		t.Fatal(err)
	}
}

// TestReference_Misspelt: a misspelt reference is never sent as text.
func TestReference_Misspelt(t *testing.T) {
	for _, ref := range []secret.Ref{
		"ENV:TOKEN", "env :TOKEN", "env: TOKEN", "env:", " env:TOKEN", "environment:TOKEN", "File:/run/token", "file:",
		"credentials:token",
		"$TOKEN", "${TOKEN}", "$(cat token)", "vault:secret/data/token", "secret:token", "op://vault/token",
	} {
		if err := ref.Check(); err == nil || strings.Contains(strings.ToLower(err.Error()), "token") {
			t.Errorf("%q: %v", string(ref), err)
		}
	}
	for _, ref := range []secret.Ref{
		"env:TOKEN", "file:/run/token", "credential:token", "reprise", "Bearer x",
		"application/json", "urn:tenant:5", "https://x", "5$",
	} {
		if err := ref.Check(); err != nil {
			t.Errorf("%q: %v", string(ref), err)
		}
	}
}
