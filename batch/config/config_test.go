package config

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/provider"
)

func example(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../config.example.toml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestExampleIsValid loads the example with the environment variables that it names.
func TestExampleIsValid(t *testing.T) {
	t.Setenv("DATABASE_URL", "postgres://localhost/x")
	t.Setenv("NOTIFICACOES_AUTHORIZATION", "Bearer x")
	c, err := Load("../../config.example.toml")
	if err != nil {
		t.Fatal(err)
	}
	if len(c.Rules()) != 2 || len(c.Schedules) != 2 || c.Location().String() != "America/Sao_Paulo" {
		t.Fatalf("read %+v", c)
	}
	if _, err := c.OpenProviders(nil, nil); err != nil {
		t.Fatal(err)
	}
}

var commented = regexp.MustCompile(`(?m)^# (\[(?:handlers|sources|effects|providers).*\]|[a-z_]+ = .*)$`)

// TestExample_EveryKeyWithItsDefault uncomments every default of the example: the configuration must not change, and
// the example must list every key.
func TestExample_EveryKeyWithItsDefault(t *testing.T) {
	text := example(t)
	with, err := Parse(commented.ReplaceAllString(text, "$1"))
	if err != nil {
		t.Fatal(err)
	}
	without, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	for i := range with.Schedules { // an empty list is no list
		if len(with.Schedules[i].Types) == 0 {
			with.Schedules[i].Types = nil
		}
	}
	if h := with.Described["order-mails"]; h.Timeout != defaultHandler.Timeout ||
		h.MemoryMB != defaultHandler.MemoryMB {
		t.Errorf("a documented default of a handler is not the default: %+v", h)
	}
	notify := with.Effects["notificar-vendedor"]
	if problems := notify.Log.Problems("log"); problems != nil || notify.Log.Within != seed.DefaultWithin {
		t.Errorf("the documented log is %+v: %v", notify.Log, problems)
	}
	with.Described, with.Sources, notify.Log = nil, nil, nil // examples
	with.Effects["notificar-vendedor"] = notify
	if diff := cmp.Diff(without, with, cmpopts.IgnoreUnexported(Config{}, provider.Config{}),
		cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("a documented default is not the default (-default +documented):\n%s", diff)
	}
	for _, key := range knownKeys() {
		if !regexp.MustCompile(`(?m)^(# )?(\[+([a-z.-]+\.)?)?` + key + `( = |\.|\])`).MatchString(text) {
			t.Errorf("config.example.toml does not document %s", key)
		}
	}
}

func TestUnknownKeys_RefusedWithSuggestion(t *testing.T) {
	_, err := Parse("[run]\nworker = 3\n")
	if err == nil || !strings.Contains(err.Error(), "run.worker") || !strings.Contains(err.Error(), "workers") {
		t.Fatalf("got %v", err)
	}
}

// TestWrongTypes_NamedAsInTOML: the parser's own errors name types of Go.
func TestWrongTypes_NamedAsInTOML(t *testing.T) {
	for text, want := range map[string]string{
		`events = "x"`:       "line 2: handlers.h.events must be a list, in [ ]",
		`program = 7`:        "line 2: handlers.h.program must be a text, in quotes",
		`memory_mb = "1"`:    "line 2: handlers.h.memory_mb must be a whole number",
		`state = "x"`:        "line 2: handlers.h.state must be a table, in { }",
		`state.fold = "yes"`: "line 2: handlers.h.state.fold must be true or false",
	} {
		if _, err := Parse("[handlers.h]\n" + text); err == nil || err.Error() != want {
			t.Errorf("%s: got %v\nwant %s", text, err, want)
		}
	}
}

// TestAccepted_LedgerTakesIt: every policy of a configuration that is accepted is one that the ledger accepts.
func TestAccepted_LedgerTakesIt(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		duration := func(name string, seconds ...int) time.Duration {
			return time.Duration(rapid.SampledFrom(seconds).Draw(rt, name)) * time.Second
		}
		c := Default()
		c.Ledger = Ledger{SweepAge: duration("sweep age", 20, 60, 300), Margin: duration("margin", 0, 10)}
		c.Review.Quarantine = duration("quarantine", 0, 1, 20, 300, -1)
		p, e := provider.Default(), defaultEffect
		p.URL, p.LookUpURL, p.Timeout, p.DedupWindow = "http://127.0.0.1:1", "http://127.0.0.1:1/{key}",
			duration("time-out", 1, 10, 60, 0), duration("window", 0, 20, 60, 330, -1)
		p.Deduplicates = rapid.Bool().Draw(rt, "deduplicates")
		e.Mode, e.Provider, e.MaxAttempts = "aplicar", "p", rapid.IntRange(-1, 5).Draw(rt, "attempts")
		e.OnFailure = rapid.SampledFrom([]string{"liberar", "manter", "consultar"}).Draw(rt, "on failure")
		c.Providers, c.Effects = map[string]provider.Config{"p": p}, map[string]Effect{"avisar": e}
		if c.Validate() != nil {
			return
		}
		rule := c.Rules()["avisar"]
		if err := rule.Validate("avisar", c.Ledger.SweepAge, c.Ledger.Margin); err != nil {
			rt.Fatal(err)
		}
	})
}

func TestProblems_ReportedTogether(t *testing.T) {
	c, err := Parse("zone = \"Mars/Base\"\n[run]\nworkers = 0\n[commission]\ndivisor = 7\n")
	if err != nil {
		t.Fatal(err)
	}
	err = c.Validate()
	for _, want := range []string{"zone", "run.workers", "commission.divisor"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s is not reported: %v", want, err)
		}
	}
}

func TestEnvironmentOverrides(t *testing.T) {
	c := Default()
	if err := overrideFromEnvironment(&c,
		[]string{
			"REPRISE_RUN_WORKERS=7", "REPRISE_LEDGER_SWEEP_AGE=90s", "REPRISE_ZONE=Europe/Lisbon",
			"REPRISE_REVIEW_FOUR_EYES=true", "REPRISE_HOME=/x",
		}); err != nil {
		t.Fatal(err)
	}
	want := Default()
	want.Run.Workers, want.Ledger.SweepAge, want.Zone, want.Review.FourEyes = 7, 90*time.Second, "Europe/Lisbon", true
	if !reflect.DeepEqual(c, want) {
		t.Error(cmp.Diff(want, c))
	}
	for _, bad := range []string{"REPRISE_RUN_WORKER=7", "REPRISE_RUN_WORKERS=many"} {
		if err := overrideFromEnvironment(&c, []string{bad}); err == nil {
			t.Errorf("%s was accepted", bad)
		}
	}
}

func TestScheduledDay_Local(t *testing.T) {
	c, err := Parse("zone = \"America/Sao_Paulo\"\n[[schedule]]\nname = \"noite\"\nspec = \"30 2 * * *\"\ntask = \"queue\"\n")
	if err != nil {
		t.Fatal(err)
	}
	q := c.request(c.Schedules[0], time.Date(2026, 10, 15, 5, 30, 0, 0, time.UTC)) // 02:30 in São Paulo
	if q.ID != "noite-2026-10-14" || !q.Scope.From.Equal(time.Date(2026, 10, 14, 3, 0, 0, 0, time.UTC)) ||
		!q.Scope.To.Equal(time.Date(2026, 10, 15, 3, 0, 0, 0, time.UTC)) {
		t.Fatalf("got %+v", q)
	}
}

// TestScheduledDaysMeet: of zones that have no midnight on some day, of slots that fall into the jump, and of those
// that come after it.
func TestScheduledDaysMeet(t *testing.T) {
	for _, tc := range []struct{ zone, spec, first string }{
		{"America/Santiago", "30 2 * * *", "2026-09-04"},
		{"America/Santiago", "15 0 * * *", "2026-09-04"},
		{"Atlantic/Azores", "30 0 * * *", "2026-03-27"},
		{"America/Havana", "0 0 * * *", "2026-03-06"},
		{"America/Sao_Paulo", "5 0 * * *", "2018-11-02"},
		{"America/Sao_Paulo", "30 23 * * *", "2018-02-16"},
		{"America/Nuuk", "30 23 * * *", "2024-03-28"},
		{"America/St_Johns", "0 0 * * *", "2010-11-05"},
	} {
		c, err := Parse(fmt.Sprintf("zone = %q\n[[schedule]]\nname = \"noite\"\nspec = %q\ntask = \"queue\"\n", tc.zone,
			tc.spec))
		if err != nil {
			t.Fatal(err)
		}
		first, err := schedule.ParseDay(tc.first, c.Location())
		if err != nil {
			t.Fatal(err)
		}
		slot := c.NextFirings(first.Start().Add(-1))[0].Next
		for n := range 5 {
			q := c.request(c.Schedules[0], slot)
			from, to := first.Add(n - 1).Window()
			if want := "noite-" + first.Add(n-1).String(); q.ID != want || !q.Scope.From.Equal(from) ||
				!q.Scope.To.Equal(to) {
				t.Errorf("%s, %s, slot %s: %s from %s to %s, want %s", tc.zone, tc.spec, slot, q.ID, q.Scope.From,
					q.Scope.To, want)
			}
			slot = c.NextFirings(slot)[0].Next
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("zone = \"UTC\"\n[effects.x]\nmode = \"aplicar\"\n")
	f.Add("[[schedule]]\nspec = \"TZ=\"\n")
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := Parse(text); err == nil {
			_ = c.Validate() // must not panic
		}
	})
}

// TestHandlers_Configured: the built-in handler gives way to handlers of the file's own, unless the file names it too.
func TestHandlers_Configured(t *testing.T) {
	const own = "[handlers.mails]\nevents = [\"a\"]\nprogram_file = \"mails.jq\"\n"
	for text, want := range map[string]string{"": "comissao", own: "mails", own + "[commission]\n": "comissao mails"} {
		folder := t.TempDir()
		for name, content := range map[string]string{"reprise.toml": text, "mails.jq": `{skip: "x"}`} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		c, err := Load(filepath.Join(folder, "reprise.toml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(slices.Sorted(maps.Keys(c.Handlers())), " "); got != want {
			t.Errorf("%q has handlers %s, want %s", text, got, want)
		}
	}
}
