package config

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
)

// TestSecrets_NoErrorRepeatsThem writes a canary to every key that can hold a secret, with every common mistake. No
// error contains the canary.
func TestSecrets_NoErrorRepeatsThem(t *testing.T) {
	keys := secretKeys(reflect.TypeFor[Config](), "")
	if len(keys) < 3 {
		t.Fatalf("keys that can hold a secret: %q", keys)
	}
	keys = append(keys, "providers.p.url", "providers.p.look_up_url")
	ways := []string{
		`"%s"`, `%s`, `"%s`, `["%s"]`, `{x = "%s"}`, `{x = %s}`, `"\h%s"`, `"Env:%s"`, `"${%s}"`, `"\n%s"`, `"""%s`,
		"'%s",
		`"htps://u:%s@host/"`, `"https://u:%s@host/"`, `"https://host/?token=%s"`, `"http://host/%s"`,
		`"https://host:%s/"`,
		`"postgres://u:%s@host:x/d"`, `"postgres://u:%s/@host/d"`, `"host=x password=%s port=y"`,
	}
	path := filepath.Join(t.TempDir(), "config")
	for _, key := range keys {
		for _, way := range ways {
			for _, canary := range []string{"hunter2", "true2hunter", "4242424242424242424242", "2026-99-99"} {
				text := fmt.Sprintf("%s = %s\n", key, strings.ReplaceAll(way, "%s", canary))
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				c, err := Load(path)
				if err == nil {
					_, err = c.OpenProviders(nil, nil)
				}
				said := strings.ReplaceAll(fmt.Sprint(err, c.Warnings), path, "")
				if strings.Contains(said, canary) {
					t.Errorf("%s: %s", text, said)
				}
			}
		}
	}
}

// secretKeys are the keys whose type is that of secrets; of a map, its element x or p.
func secretKeys(t reflect.Type, path string) (keys []string) {
	switch {
	case t == reflect.TypeFor[secret.Ref]():
		return []string{strings.TrimPrefix(path, ".")}
	case t.Kind() == reflect.Map:
		return secretKeys(t.Elem(), path+".p")
	case t.Kind() == reflect.Struct:
		for _, f := range reflect.VisibleFields(t) {
			if key := f.Tag.Get("toml"); key != "" && key != ignored {
				keys = append(keys, secretKeys(f.Type, path+"."+key)...)
			}
		}
	}
	return keys
}

// TestFile_OthersMayWrite is refused: such a file could send a secret to another address.
func TestFile_OthersMayWrite(t *testing.T) {
	folder := t.TempDir()
	if err := os.Chmod(filepath.Dir(folder), 0o755); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(folder, "config")
	text := "database = \"postgres://u:hunter2@localhost/d\"\n[providers.p]\nurl = \"http://localhost\"\nheaders = {X-Api-Key = \"hunter2\"}\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		mode    os.FileMode
		refused bool
		warned  string
	}{
		{mode: 0o600},
		{mode: 0o644, warned: "database, providers.p.headers.X-Api-Key"},
		{mode: 0o646, refused: true},
	} {
		if err := os.Chmod(path, tc.mode); err != nil {
			t.Fatal(err)
		}
		c, err := Load(path)
		if (err != nil) != tc.refused || tc.refused && !strings.Contains(err.Error(), "chmod go-w "+path) {
			t.Errorf("mode %o: %v", tc.mode, err)
		}
		if warned := fmt.Sprint(c.Warnings); (len(c.Warnings) == 0) != (tc.warned == "") ||
			!strings.Contains(warned, tc.warned) {
			t.Errorf("mode %o: warned of %s, want %q", tc.mode, warned, tc.warned)
		}
	}
}

// TestFile_ProgramsOthersMayWrite are refused as the configuration is: they decide what is sent, and run as this user.
func TestFile_ProgramsOthersMayWrite(t *testing.T) {
	for key, text := range map[string]string{
		"handlers.h.program_file":    `program_file = "x/file"`,
		"handlers.h.folder":          "command = [\"cat\"]\nfolder = \"x\"",
		"handlers.h.command":         "command = [\"cat\", \"FOLDER/x/file\"]\nfolder = \"empty\"",
		"providers.p.request_file":   "program = \"{}\"\n[providers.p]\nurl = \"http://localhost\"\nrequest_file = \"x/file\"",
		"providers.p.answer_file":    "program = \"{}\"\n[providers.p]\nurl = \"http://localhost\"\nanswer_file = \"x/file\"",
		"environment: no file there": `program = "{}"`,
	} {
		t.Run(key, func(t *testing.T) {
			folder := t.TempDir()
			if err := os.Chmod(filepath.Dir(folder), 0o755); err != nil {
				t.Fatal(err)
			}
			path, program := filepath.Join(folder, "config"), filepath.Join(folder, "x", "file")
			for _, sub := range []string{"x", "empty"} {
				if err := os.Mkdir(filepath.Join(folder, sub), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			text := "[handlers.h]\nevents = [\"e\"]\n" + strings.ReplaceAll(text, "FOLDER", folder) + "\n"
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(program, []byte("{}"), 0o600); err != nil {
				t.Fatal(err)
			}
			if _, err := Load(path); err != nil {
				t.Fatalf("a program that only its owner can write: %v", err)
			}
			if err := os.Chmod(program, 0o646); err != nil {
				t.Fatal(err)
			}
			_, err := Load(path)
			if harmless := strings.Contains(key, " "); harmless != (err == nil) ||
				!harmless && (!strings.Contains(err.Error(), key) || !strings.Contains(err.Error(), "chmod go-w "+program)) {
				t.Errorf("others can write it: %v", err)
			}
		})
	}
}
