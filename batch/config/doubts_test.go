package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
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

// A replay stores these settings. So one that was queued while 0 meant no limit must still find them unchanged.
func TestP2_DefaultWindow_KeepsTheMeaning(t *testing.T) {
	const text = "[effects.notificar-vendedor]\nmode = \"apply\"\nprovider = \"p\"\non_failure = \"retry\"\n" +
		"[providers.p]\nurl = \"http://127.0.0.1:1\"\ndeduplicates = true\n"
	c := loadValid(t, text)
	if len(c.Warnings) > 0 {
		t.Errorf("got the warnings %v, want none", c.Warnings)
	}
	if got := c.Meanings()[record.Original]["providers.p.dedup_window"]; got != "0s" {
		t.Errorf("a replay stores the window %q, want 0s", got)
	}
	late, err := Parse(text + "[ledger]\nsweep_age = \"25h\"\n")
	if err = errors.Join(err, late.Validate()); !strings.Contains(fmt.Sprint(err), "dedup_window = 24h0m0s contradict") {
		t.Errorf("got %v, want a sweep after the default window refused", err)
	}
}

func TestSources_PlainPasswordNeedsTLS(t *testing.T) {
	const topic = "[sources.orders]\nbrokers = [\"127.0.0.1:1\"]\ntopic = \"t\"\nuser = \"u\"\npassword = \"env:P\"\n"
	for keys, isRefused := range map[string]bool{
		`sasl = "plain"`: true, "sasl = \"plain\"\ntls = true": false, "sasl = \"plain\"\ntls = false": false,
		`sasl = "scram-sha-512"`: false,
	} {
		c, err := Parse(topic + keys)
		err = errors.Join(err, c.Validate())
		if (err != nil) != isRefused || (isRefused && !strings.Contains(err.Error(), "tls = true")) {
			t.Errorf("%s: got %v, want a refusal: %t", keys, err, isRefused)
		}
	}
}
