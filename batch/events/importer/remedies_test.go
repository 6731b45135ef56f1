package importer_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/schema/pgtest"
)

// TestRemedies_Commands: the command that an error advises gives what an import reads.
func TestRemedies_Commands(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for program, pack := range map[string]string{
		"jq": "jq '{result: {events: [.]}}' day > packed",
	} {
		t.Run(program, func(t *testing.T) {
			if _, err := exec.LookPath(program); err != nil {
				t.Skip("left out: this machine has no " + program)
			}
			folder := filepath.Dir(write(t, "day", event(1, paid)))
			shell := func(line string) []byte {
				command := pgtest.Command(t, "sh", "-c", line)
				command.Dir = folder
				out, err := command.Output()
				if err != nil {
					t.Fatal(line, err)
				}
				return out
			}
			shell(pack)
			_, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{filepath.Join(folder, "packed")}})
			advice := regexp.MustCompile(`: (` + program + ` .*) \| reprise import -`).FindStringSubmatch(fmt.Sprint(err))
			if advice == nil {
				t.Fatal(err)
			}
			piped := importer.Options{Files: []string{"-"}, Stdin: bytes.NewReader(shell(advice[1])), DryRun: true}
			if r := do(t, pool, piped); r.Imported != 1 || r.Partial() {
				t.Errorf("%+v", r)
			}
		})
	}
}

// A file that Reprise cannot unpack is not taken for a text in some code page.
func TestRemedies_OtherPackers(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for program, pack := range map[string]string{
		"tar": "tar -cf packed day", "xz": "xz -0c day > packed", "lz4": "lz4 -c day > packed",
	} {
		t.Run(program, func(t *testing.T) {
			if _, err := exec.LookPath(program); err != nil {
				t.Skip("left out: this machine has no " + program)
			}
			command := pgtest.Command(t, "sh", "-c", pack)
			command.Dir = filepath.Dir(write(t, "day", event(1, paid)))
			if err := command.Run(); err != nil {
				t.Fatal(err)
			}
			o := importer.Options{Files: []string{filepath.Join(command.Dir, "packed")}}
			_, err := importer.Import(t.Context(), pool, o)
			if !strings.Contains(fmt.Sprint(err), "Reprise reads JSON") {
				t.Error(err)
			}
		})
	}
}
