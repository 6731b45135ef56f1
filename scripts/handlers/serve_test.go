package handlers_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"reprise.dev/reprise/batch/events/sample"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/handler/process"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// paid are the payments of a sample day, some of which no handler can use.
func paid(t *testing.T, n int) (events []replay.Event) {
	t.Helper()
	day, err := sample.Events(sample.Options{Events: n * 5 / 4, Seed: 14, PoisonShare: 0.01})
	if err != nil {
		t.Fatal(err)
	}
	for e := range day {
		if e.Type == commission.OrderPaid {
			events = append(events, replay.Event{
				Position: e.Position, ID: e.ID, Type: e.Type, OrderID: e.OrderID, Version: e.Version,
				Payload: slices.Clone(e.Payload), OccurredAt: e.OccurredAt,
			})
		}
	}
	events[0].ID = `a "quoted" id with a \`
	return events
}

// way is a handler in one language: a folder in testdata, and the adapter that a team copies beside its code.
type way struct {
	folder, adapter string
	command         []string
}

var ways = []way{
	{"node", "serve.mjs", []string{"node", "replay.mjs"}},
	{"python", "serve.py", []string{"python3", "replay.py"}},
	{"go", "handlers/serve.go", []string{"./replay"}},
}

// options copies the handler and its adapter to a folder of their own.
func (w way) options(t *testing.T) process.Options {
	t.Helper()
	if _, err := exec.LookPath(w.command[0]); err != nil && w.folder != "go" {
		t.Skipf("left out: the adapter %s is not tried, because this machine has no %s", w.adapter, w.command[0])
	}
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS(filepath.Join("testdata", w.folder))); err != nil {
		t.Fatal(err)
	}
	adapter, err := os.ReadFile(filepath.Base(w.adapter))
	if err == nil {
		err = os.MkdirAll(filepath.Dir(filepath.Join(folder, w.adapter)), 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, w.adapter), adapter, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	if w.folder == "go" {
		build(t, folder)
	}
	return process.Options{Command: w.command, Folder: folder}
}

// TestAdapters_AgreeWithBuiltIn: the same logic in any language gives the same states, effects and poison events. The
// one in JavaScript is a live consumer's own function, unchanged.
func TestAdapters_AgreeWithBuiltIn(t *testing.T) {
	for _, w := range ways {
		t.Run(w.folder, func(t *testing.T) {
			events := 5000
			if w.folder == "node" {
				events = 100_000
			}
			compare(t, w.options(t), paid(t, events))
		})
	}
}

// TestAdapters_StateTheirVersion: each adapter can run code that has no folder here.
func TestAdapters_StateTheirVersion(t *testing.T) {
	const version = `v"1`
	t.Setenv("GIT_COMMIT", version)
	for _, w := range ways {
		t.Run(w.folder, func(t *testing.T) {
			o := w.options(t)
			o.Command = append([]string{"sh", "-c", `cd "$0" && exec "$@"`, o.Folder}, o.Command...)
			o.Folder, o.Env = "", []string{"GIT_COMMIT"}
			compare(t, o, paid(t, 1000))
			p, err := process.Open(o)
			if err != nil || p.StatedVersion() != version {
				t.Errorf("it states %q: %v", p.StatedVersion(), err)
			}
		})
	}
}

func build(t *testing.T, folder string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(folder, "go.mod"), []byte("module example.org/replay\n\ngo 1.27\n"),
		0o600); err != nil {
		t.Fatal(err)
	}
	build := pgtest.Command(t, "go", "build", "-o", "replay", ".")
	build.Dir = folder
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

func compare(t *testing.T, o process.Options, events []replay.Event) {
	t.Helper()
	p, err := process.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	results, err := p.Project(t.Context(), events)
	if err != nil {
		t.Fatal(err)
	}
	builtIn, err := commission.New(commission.Options{}).Project(t.Context(), events)
	if err != nil {
		t.Fatal(err)
	}
	poison := 0
	for i, got := range results {
		want, err := builtIn[i], builtIn[i].Err
		if err != nil || got.Err != nil {
			if poison++; err == nil || got.Err == nil {
				t.Errorf("%s: %v, the built-in handler says %v", events[i].Payload, got.Err, err)
			}
			continue
		}
		state := fmt.Sprintf(`{"valor_centavos":%d}`, want.State)
		if fmt.Sprintf("%s", got.State) != state || string(got.Effects[0].Content) != string(want.Effects[0].Content) {
			t.Errorf("%s: %s and %s, the built-in handler says %s and %s",
				events[i].Payload, got.State, got.Effects[0].Content, state, want.Effects[0].Content)
		}
	}
	t.Logf("%d events, %d of them poison: no difference", len(events), poison)
	if poison == 0 || poison > len(events)/50 {
		t.Errorf("%d of %d events are poison", poison, len(events))
	}
}

// A handler may print, also before it calls serve.
func TestAdapters_TakeOverTheConsole(t *testing.T) {
	sources := map[string]string{
		"node": `import { serve } from './serve.mjs';
			console.log('starting');
			serve(() => {
				for (const way of ['log', 'info', 'debug', 'dir', 'table', 'count']) console[way]('said');
				process.stdout.write('said\n');
				return { skip: 'printed' };
			});`,
		"python": "from serve import serve\nprint('starting')\nserve(lambda event: print('said') or {'skip': 'printed'})",
	}
	for _, w := range ways {
		if sources[w.folder] == "" {
			continue
		}
		t.Run(w.folder, func(t *testing.T) {
			o := w.options(t)
			script := filepath.Join(o.Folder, w.command[len(w.command)-1])
			if err := os.WriteFile(script, []byte(sources[w.folder]), 0o600); err != nil {
				t.Fatal(err)
			}
			p, err := process.Open(o)
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			if got, err := p.Project(t.Context(), paid(t, 20)[:1]); err != nil || got[0].Skip != "printed" {
				t.Errorf("%+v, %v", got, err)
			}
		})
	}
}
