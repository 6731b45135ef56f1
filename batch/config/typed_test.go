package config

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
)

const typedFile = `[handlers.h]
events = ["paid"]
program = '''
{effects: [{kind: "mail",
  content: "a b"}]}
'''
[effects.mail]
mode = "aplicar"
when = "se-gravado"
on_failure = "liberar"
provider = "p"
[providers.p]
url = "http://127.0.0.1:1"
deduplicates = true
dedup_window = "168h"
request = '''
{body: .content}
'''
[[schedule]]
name = "night"
task = "queue"
spec = "0 3 * * *"
mode = "simular"
deadline = "90m"
tolerate_lag = 0
`

func TestTyped_SpellingsMeanTheSame(t *testing.T) {
	want := loadValid(t, typedFile)
	got := loadValid(t, strings.NewReplacer("aplicar", "apply", "se-gravado", "if written", "liberar", "retry",
		"simular", "simulate", "168h", "7d", "90m", "1 h 30 min").Replace(typedFile))
	if !reflect.DeepEqual(got.Meanings(), want.Meanings()) || got.Schedules[0].Deadline != 90*time.Minute {
		t.Errorf("got %v\nwant %v", got.Meanings(), want.Meanings())
	}
}

func TestTyped_ChoicesInTheReadersLanguage(t *testing.T) {
	wrong := strings.NewReplacer("aplicar", "APPLY", "se-gravado", "x", "liberar", "x", "simular", "x")
	c, err := Parse(wrong.Replace(typedFile))
	if err == nil {
		err = c.Validate()
	}
	for _, want := range []string{
		`"APPLY": apply or suppress`, "always or if-written", "retry, review or look-up", "simulate or apply",
	} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestTyped_DurationNeedsUnit(t *testing.T) {
	for text, want := range map[string]string{
		"[providers.p]\nacts_within = 3600":         `providers.p.acts_within = "3600" has no unit: write it like 30s`,
		"run = { slice = '10' }":                    `run.slice = "10" has no unit`,
		"[Ledger]\nMargin = 1.5":                    `Ledger.Margin = "1.5" has no unit`,
		"[[schedule]]\n[[schedule]]\ndeadline = 60": `schedule[2].deadline = "60" has no unit`,
		"schedule = [{ deadline = '1y' }]":          "write days",
		"[sources.s]\noverlap = true":               "is not a duration",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestTyped_NanosecondsFromOneSecond(t *testing.T) {
	c := loadValid(t, strings.Replace(typedFile, `"90m"`, "1000000000", 1))
	if want := `deadline = 1000000000 has no unit, and is read as nanoseconds: write "1s"`; c.Schedules[0].Deadline != time.Second ||
		!strings.Contains(fmt.Sprint(c.Warnings), want) {
		t.Errorf("%v, with the warnings %v", c.Schedules[0].Deadline, c.Warnings)
	}
	if _, err := Parse(strings.Replace(typedFile, `"90m"`, "999999999", 1)); err == nil {
		t.Error("less than a second needs a unit")
	}
}

func TestTyped_Warnings(t *testing.T) {
	const health = "[health]\nping = 'http://127.0.0.1:1/{schedule}'\n"
	if warnings := loadValid(t, typedFile+health).Warnings; len(warnings) > 0 {
		t.Error(warnings)
	}
	t.Setenv("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc")
	c := loadValid(t, strings.NewReplacer("night", "Noite Diária", "when", "When", "events", "memory_mb = 64\nevents").
		Replace(typedFile)+health+"[telemetry]\nendpoint = 'http://127.0.0.1:1'")
	for _, want := range []string{"slug", "write when, in lower case", "memory_mb", "PROTOCOL=grpc"} {
		if !strings.Contains(fmt.Sprint(c.Warnings), want) {
			t.Errorf("no %q in %v", want, c.Warnings)
		}
	}
}

func TestMeaning_LineEnds(t *testing.T) {
	meaning := func(text, end string) record.Meaning {
		return loadValid(t, strings.ReplaceAll(text, "\n", end)).Meanings()["h"]
	}
	unix, windows := meaning(typedFile, "\n"), meaning(typedFile, "\r\n")
	if d := append(unix.Differences(windows), windows.Differences(unix)...); len(d) > 0 {
		t.Error(d)
	}
	released := meaning(typedFile, "\n") // a release stored the line ends of the file
	released["providers.p.request"] = "{body: .content}\r\n"
	if d := released.Differences(windows); len(d) > 0 {
		t.Error(d)
	}
	inText := strings.Replace(typedFile, "a b", "a\nb", 1)
	if d := meaning(inText, "\n").Differences(meaning(inText, "\r\n")); len(d) != 1 {
		t.Errorf("a line end that is sent: %v", d)
	}
}
