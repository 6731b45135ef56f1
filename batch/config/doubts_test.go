package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const shortQuarantine = "[effects.avisar]\nmode = \"aplicar\"\nprovider = \"p\"\n" +
	"[providers.p]\nurl = \"http://127.0.0.1:1\"\n[review]\nquarantine = \"1m\"\n"

func loadValid(t *testing.T, text string) *Config {
	t.Helper()
	path := filepath.Join(t.TempDir(), "reprise.toml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return &c
}

// TestP6_QuarantineCoversTheCall, also where the configured one is shorter.
func TestP6_QuarantineCoversTheCall(t *testing.T) {
	if got := loadValid(t, shortQuarantine).Rules()["avisar"].Quarantine; got != 320*time.Second {
		t.Errorf("the quarantine is %s", got)
	}
}

// TestDoubts_AreWarnings: files that a release accepted stay valid.
func TestDoubts_AreWarnings(t *testing.T) {
	const queue = "[[schedule]]\nname = \"x\"\ntask = \"queue\"\nspec = \"0 3,5 * * *\"\n"
	for name, tc := range map[string]struct {
		text string
		want []string
		mend [2]string // the correction
	}{
		"quarantine": {shortQuarantine, []string{"1m0s is extended to 5m20s", "acts_within"}, [2]string{"1m", "320s"}},
		"no window of deduplication": {
			"[providers.p]\nurl = \"http://127.0.0.1:1\"\ndeduplicates = true\n",
			[]string{"providers.p.dedup_window is not set"},
			[2]string{"true", "true\ndedup_window = \"6h\""},
		},
		"a catch-all of uncertain answers": {
			"[providers.p]\nurl = \"http://127.0.0.1:1\"\nnot_sent_statuses = [429]\nuncertain_answers = [\"ok=false\"]\n" +
				"not_sent_answers = [\"error=ratelimited\"]\n",
			[]string{"providers.p.uncertain_answers", `"ok=false"`, "fits not_sent_answers, not_sent_statuses"},
			[2]string{"ok=false", "error=internal_error"},
		},
		"one answer in two lists": {
			"[providers.p]\nurl = \"http://127.0.0.1:1\"\nuncertain_answers = [\"error=late|busy\"]\n" +
				"refused_answers = [\"ok=false\", \"error=busy\"]\n",
			[]string{"fits refused_answers"},
			[2]string{"late|busy", "late"},
		},
		"one id for every slot": {
			queue + "id = \"nightly\"\n",
			[]string{"schedule 1 (x)", `id = "nightly"`, "{day}"},
			[2]string{"nightly", "nightly-{slot}"},
		},
		"one id for several slots of a day": {
			queue + "id = \"x-{day}\"\n", []string{`spec = "0 3,5 * * *"`, "{slot}"}, [2]string{"x-{day}", "x-{slot}"},
		},
		"the usual id for several slots of a day": {
			queue, []string{`spec = "0 3,5 * * *"`, `id = "x-{day}"`, "{slot}"}, [2]string{"3,5", "3"},
		},
		"one id for two schedules": {
			strings.Replace(queue, "3,5", "3", 1) + "id = \"n-{day}\"\n" +
				strings.NewReplacer("3,5", "5", `"x"`, `"y"`).Replace(queue) + "id = \"n-{day}\"#\n",
			[]string{"schedule 2 (y)", `id = "n-{day}"`, "schedule 1 (x)"},
			[2]string{`"n-{day}"#`, `"m-{day}"`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			said := fmt.Sprint(errors.Join(loadValid(t, tc.text).Warnings...))
			for _, want := range tc.want {
				if !strings.Contains(said, want) {
					t.Errorf("no %q in: %s", want, said)
				}
			}
			if left := loadValid(t, strings.Replace(tc.text, tc.mend[0], tc.mend[1], 1)).Warnings; len(left) > 0 {
				t.Errorf("corrected: %v", left)
			}
		})
	}
}
