package process

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

func events(ids ...string) []replay.Event {
	all := make([]replay.Event, len(ids))
	for i, id := range ids {
		all[i] = replay.Event{
			Position: int64(i), ID: id, Type: "order.paid", OrderID: "O-1", Version: 1,
			Payload: []byte(`{}`),
		}
	}
	return all
}

// behaving is the tests' own program, behaving so.
func behaving(t *testing.T, o Options, how ...string) *Program {
	t.Helper()
	if o.Folder == "" {
		o.Folder = t.TempDir()
	}
	o.Command = append([]string{os.Args[0], "handler"}, how...)
	p, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

// TestMisbehaviour_CostsOneEvent: if a process misbehaves on one event, only that event becomes poison, with the
// reason.
func TestMisbehaviour_CostsOneEvent(t *testing.T) {
	if build, _ := debug.ReadBuildInfo(); slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("left out: under the race detector a program needs more memory than a handler may have")
	}
	const alone = "the handler's process fails on this event alone: "
	for how, want := range map[string]string{
		"answers":      "",
		"crashes late": "",
		"repeats late": "",
		"leaves out":   "the handler's process gave no answer for this event",
		"repeats":      alone + "it gave several answers; it said: here is the bad one",
		"answers for another": alone +
			`{"id":"stranger","result":{"effects":[{"kind":"mail","content":"stranger"}]}} does not answer any event of the batch: print nothing else to standard output; it said: here is the bad one`,
		"answers malformed": alone +
			`{"id":"bad does not answer any event of the batch: print nothing else to standard output; it said: here is the bad one`,
		"answers nothing":       "invalid result: result is missing",
		"answers beside":        "invalid result: effects is unknown; known members: id, result, error",
		"answers two results":   "invalid result: result occurs twice",
		"answers another shape": "invalid result: effects[0].kind is 7, not a text of 1 to 512 bytes",
		"refuses":               "the program failed: no such seller",
		"crashes":               alone + "it ended; it said: here is the bad one\nexit status 7",
		"hangs":                 alone + "no answer within 1s; it said: here is the bad one",
		"floods":                alone + "its answer exceeds 16 MB; it said: here is the bad one",
		"floods lines":          alone + "it gave several answers; it said: here is the bad one",
		"takes memory":          alone + "it ended; it said: ",
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			o, rounds := Options{Memory: 300, Timeout: 30 * time.Second}, 2
			if how == "hangs" {
				o.Timeout, rounds = time.Second, 1
			}
			p := behaving(t, o, how)
			for range rounds { // the second round is independent of the first
				asked := events("a", "b", "bad", "c", "d")
				got, err := p.Project(t.Context(), asked)
				if err != nil {
					t.Fatal(err)
				}
				for i, r := range got {
					id := asked[i].ID
					if id == "bad" && want != "" {
						text := message.Of(r.Err).In(message.English, nil)
						if r.Err == nil || !strings.HasPrefix(text, want) || how != "takes memory" && text != want {
							t.Errorf("got %s\nwant %s", text, want)
						}
						if r.Effects != nil {
							t.Errorf("something is left of it: %+v", r)
						}
					} else if r.Err != nil || len(r.Effects) != 1 ||
						string(r.Effects[0].Content) != fmt.Sprintf("%q", id) {
						t.Errorf("event %s: %+v", id, r)
					}
				}
			}
		})
	}
}

// TestBrokenProgram_BlamesNoEvent: events are not poison because a host lacks a program.
func TestBrokenProgram_BlamesNoEvent(t *testing.T) {
	p := behaving(t, Options{}, "does not start")
	got, err := p.Project(t.Context(), events("a"))
	if err == nil || !strings.Contains(err.Error(), "SyntaxError") || got != nil {
		t.Errorf("%v, %v", got, err)
	}
	err = p.Check(t.Context())
	if lines := strings.Split(fmt.Sprint(err), "\n"); len(lines) != 3 || lines[1] != "SyntaxError" || lines[2] != "exit status 1" {
		t.Errorf("got %q", lines)
	}
}

// TestEvents_AskedInBatches, also if one id is there twice, as on standard input it may be.
func TestEvents_AskedInBatches(t *testing.T) {
	p := behaving(t, Options{}, "answers")
	var ids []string
	for i := range 1700 {
		ids = append(ids, fmt.Sprint(i%900))
	}
	got, err := p.Project(t.Context(), events(ids...))
	if err != nil || len(got) != len(ids) {
		t.Fatalf("%d results, %v", len(got), err)
	}
	for i, r := range got {
		if r.Err != nil || string(r.Effects[0].Content) != fmt.Sprintf("%q", ids[i]) {
			t.Fatalf("event %s: %+v", ids[i], r)
		}
	}
}

// TestProcessesEnd: with all that they started, whether the program closes them or is killed.
func TestProcessesEnd(t *testing.T) {
	t.Run("after a time-out", func(t *testing.T) {
		t.Parallel()
		lock := filepath.Join(t.TempDir(), "lock")
		p := behaving(t, Options{Timeout: time.Second}, "has a child", lock)
		got, err := p.Project(t.Context(), events("bad"))
		if err != nil || got[0].Err == nil || !strings.Contains(got[0].Err.Error(), "the child holds the lock") {
			t.Fatalf("%+v, %v", got, err)
		}
		free(t, lock)
	})
	t.Run("when the program is killed", func(t *testing.T) {
		t.Parallel()
		lock := filepath.Join(t.TempDir(), "lock")
		program := pgtest.Command(t, os.Args[0], "handler", "asks", lock, t.TempDir())
		if err := program.Start(); err != nil {
			t.Fatal(err)
		}
		await(t, "the child takes the lock", func() bool { return !isFree(t, lock) })
		if err := program.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = program.Wait()
		free(t, lock)
	})
}

// TestProcess_SeesNoSecrets: a handler process receives only the configured variables.
func TestProcess_SeesNoSecrets(t *testing.T) {
	t.Setenv("REPRISE_DATABASE_URL", "postgres://secret")
	t.Setenv("RATE", "5")
	folder := t.TempDir()
	script := `while read -r line; do test -z "$line" || { env >seen; pwd >>seen; echo '{"id":"a","error":"x"}'; }; test -n "$line" || echo; done`
	p, err := Open(Options{Command: []string{"sh", "-c", script}, Folder: folder, Env: []string{"RATE"}})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if _, err := p.Project(t.Context(), events("a")); err != nil {
		t.Fatal(err)
	}
	seen, err := os.ReadFile(filepath.Join(folder, "seen"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"RATE=5\n", "TZ=UTC\n", "\n" + folder + "\n"} {
		if !strings.Contains(string(seen), want) {
			t.Errorf("%q is not in %s", want, seen)
		}
	}
	if strings.Contains(string(seen), "secret") || strings.Contains(string(seen), "HOME=/root") {
		t.Errorf("the process sees %s", seen)
	}
	if _, err := Open(Options{Command: []string{"sh"}, Folder: folder, Env: []string{"NOT_SET"}}); err == nil {
		t.Error("a variable that is not set is not missed")
	}
}

// TestMeaning_CoversResults: another file, content, argument or variable is another meaning.
func TestMeaning_CoversResults(t *testing.T) {
	folder := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	seen := map[string]string{}
	look := func(what string, o Options) *Program {
		t.Helper()
		o.Folder = folder
		p, err := Open(o)
		if err != nil {
			t.Fatal(err)
		}
		meaning := fmt.Sprint(p.Meaning())
		if other, ok := seen[meaning]; ok {
			t.Errorf("%s means the same as %s", what, other)
		}
		seen[meaning] = what
		return p
	}
	o := Options{Command: []string{"sh", "-c", "cat"}}
	write("replay.mjs", "1")
	first := look("the first", o)
	write("replay.mjs", "2")
	look("another content", o)
	if _, err := first.Project(t.Context(), events("a")); err == nil ||
		!strings.Contains(err.Error(), "changed since") {
		t.Errorf("files that changed under the program are not noticed: %v", err)
	}
	write("lib/commission.js", "1")
	look("another file", o)
	look("another argument", Options{Command: []string{"sh", "-c", "cat -"}})
	t.Setenv("RATE", "5")
	o.Env = []string{"RATE"}
	look("a variable", o)
	t.Setenv("RATE", "6")
	p := look("another value", o)
	write("__pycache__/x", "1")
	if again, err := Open(Options{Command: o.Command, Folder: folder, Env: o.Env}); err != nil ||
		fmt.Sprint(again.Meaning()) != fmt.Sprint(p.Meaning()) {
		t.Errorf("what Python keeps beside the code changes the meaning: %v", err)
	}
}

func TestProject_EndsWithContext(t *testing.T) {
	p := behaving(t, Options{}, "hangs")
	if err := p.Check(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if got, err := p.Project(ctx, events("bad")); err == nil || got != nil {
		t.Errorf("%v, %v", got, err)
	}
}

// free waits until the lock is free.
func free(t *testing.T, path string) {
	t.Helper()
	await(t, "the lock's holder ends", func() bool { return isFree(t, path) })
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("it does not come about that %s", what)
		}
	}
}

func isFree(t *testing.T, path string) bool {
	t.Helper()
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	return tryLock(file)
}

// TestProject_AfterCallerGaveUp: a slice of work has not the time to find many events on which processes hang.
func TestProject_AfterCallerGaveUp(t *testing.T) {
	t.Parallel()
	const hanging = 4
	p := behaving(t, Options{Timeout: 200 * time.Millisecond}, "hangs")
	asked := events("a", "bad", "bad", "bad", "bad", "b")
	for i := range hanging {
		asked[i+1].Payload = fmt.Appendf(nil, `{"n":%d}`, i)
	}
	for calls := 1; ; calls++ {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		got, err := p.Project(ctx, asked)
		cancel()
		if err != nil {
			continue
		}
		for i := range hanging {
			if got[i+1].Err == nil {
				t.Errorf("event %d: %+v", i, got[i+1])
			}
		}
		t.Logf("done after %d calls", calls)
		return
	}
}
