package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/record"
)

const nightly = "[[schedule]]\nname = \"nightly\"\nspec = \"@daily\"\ntask = \"queue\"\n"

// TestP21_Code: a new build is new code for a handler in Go, although its Meaning stays. Providers are no code.
func TestP21_Code(t *testing.T) {
	code := func(text string, inGo bool) string {
		c, err := Parse(text + nightly)
		if err == nil && inGo {
			err = c.Add(commission.New(commission.Options{}))
		}
		if err != nil {
			t.Fatal(err)
		}
		return c.Codes()[record.Original]
	}
	plain, built := code("", false), code("", true)
	if plain == "" || plain != code("[ledger]\nsweep_age = \"20m\"\n", false) || plain == code("[commission]\ndivisor = 1000\n", false) {
		t.Errorf("the code of the built-in handler: %q", plain)
	}
	defer func(was func() string) { program = was }(program)
	program = func() string { return "another build" }
	if built == code("", true) || plain != code("", false) {
		t.Error("a new build must count for handlers in Go, and for no others")
	}
}

func TestHandler_OwnerAndFiles(t *testing.T) {
	folder := t.TempDir()
	file := filepath.Join(folder, "h.sh")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	cases := map[string]string{
		`owner = "no-such-user"`: "has no user", `files = []`: "at least one", `files = ["../x"]`: "inside the folder",
		`files = ["**/*.js"]`: "inside the folder", `files = ["["]`: "inside the folder", `files = ["*.sh"]`: "",
	}
	if os.Geteuid() == 0 { // only root can give a file away
		err := errors.Join(os.Chown(file, 4242, 4242), os.Chmod(folder, 0o755), os.Chmod(filepath.Dir(folder), 0o755))
		if err != nil {
			t.Fatal(err)
		}
		cases[`files = ["*.sh"]`], cases[`owner = "4243"`], cases[`owner = "4242"`] = "another user", "another user", ""
	}
	for key, want := range cases {
		name := filepath.Join(t.TempDir(), "reprise.toml")
		text := fmt.Sprintf("[handlers.h]\nevents = [\"E\"]\ncommand = [\"sh\"]\nfolder = %q\n%s", folder, key)
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Load(name)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", key, err, want)
		}
	}
}
