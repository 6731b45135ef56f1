package process

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// relay answers each batch with what a file says at that moment, and skips every event.
const relay = `while read -r line; do
	if test -z "$line"; then cat "$0"; echo; else echo '{"id":"a","result":{"skip":"x"}}'; fi
done`

func openRelay(t *testing.T, first string) (p *Program, state func(line string)) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "says")
	state = func(line string) {
		if err := os.WriteFile(file, []byte(line), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	state(first)
	p, err := Open(Options{Command: []string{"sh", "-c", relay, file}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p, state
}

// TestP13_Version_OtherAnswersAreNotUsed: neither those of a running process nor those of a new one, and no event is
// blamed for them.
func TestP13_Version_OtherAnswersAreNotUsed(t *testing.T) {
	const first, second = `{"version":"v1"}` + "\n", `{"version":"v2"}` + "\n"
	p, state := openRelay(t, first)
	if version := p.Meaning()["version"]; version != "v1" {
		t.Fatalf("the version is %q", version)
	}
	for _, step := range []struct {
		says   string
		isUsed bool
	}{{first, true}, {second, false}, {second, false}, {first, true}} {
		state(step.says)
		results, err := p.Project(t.Context(), events("a"))
		isUsed := err == nil && results[0].Err == nil
		if isUsed != step.isUsed || (!isUsed && !errors.Is(err, errOtherVersion)) {
			t.Fatalf("under %s: %+v, %v", step.says, results, err)
		}
	}
}

func TestVersion_Refused(t *testing.T) {
	for says, want := range map[string]string{
		"":                             "states no version",
		`{"version":""}` + "\n":        "must be a text",
		`{"version":7}` + "\n":         "must be a text",
		`{"version":"a\u001b"}` + "\n": "must be a text",
		`{"version":"v1"}` + "\n" + `{"version":"v2"}` + "\n": "does not answer an empty batch",
	} {
		p, state := openRelay(t, says)
		if version := p.Meaning()["version"]; version != unknownVersion {
			t.Errorf("%q: the version is %q", says, version)
		}
		state(`{"version":"v1"}` + "\n") // too late: the settings are out
		if _, err := p.Project(t.Context(), events("a")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", says, err, want)
		}
	}
}
