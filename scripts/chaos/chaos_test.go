package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/schema/pgtest"
)

// TestMain is the naive applier where the control starts it.
func TestMain(m *testing.M) {
	if task := os.Getenv(naiveVariable); task != "" {
		exit(naive(task))
	}
	os.Exit(m.Run())
}

// TestChaos is the short form: both policies, and the control that shows that a run without a ledger fails.
func TestChaos(t *testing.T) {
	if testing.Short() {
		t.Skip("chaos")
	}
	binary := filepath.Join(t.TempDir(), "reprise")
	build := pgtest.Command(t, "go", "build", "-ldflags=-w", "-o", binary, "../../cmd/reprise")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	plans, err := plansFor(plan{Seed: 14, Chaos: 6 * time.Second, Events: 1500, Binary: binary}, "", false)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range plans {
		p.Chaos = 6 * time.Second
		t.Run(p.name(), func(t *testing.T) {
			t.Parallel()
			var log strings.Builder
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute) // for the processes that it starts
			defer cancel()
			r, err := run(ctx, p, &log)
			// On a busy machine the control may send too little for a kill to meet a call. Then it needs more time.
			for err == nil && p.Control && r.Duplicates == 0 && p.Chaos < time.Minute {
				p.Chaos *= 2
				r, err = run(ctx, p, &log)
			}
			if err != nil {
				t.Fatalf("%v\n%s", err, &log)
			}
			if err := verdict([]result{r}); err != nil {
				t.Errorf("%v\n%s", err, &log)
			}
			// Who finds nothing must have looked at something.
			for what, n := range map[string]int64{
				killed:     r.Counts[killed] + r.Counts[frozen],
				deliveries: r.Counts[deliveries], backends: r.Counts[backends],
			} {
				if n == 0 {
					t.Errorf("no %s", what)
				}
			}
			t.Log(fmt.Sprintln(r.Counts))
		})
	}
}

// TestChaos_LongRunMeetsEveryFault: what never happened in a long run proves nothing.
func TestChaos_LongRunMeetsEveryFault(t *testing.T) {
	r := result{Policy: "manter", Chaos: longEnough, Counts: map[string]int64{}}
	all := r.untried()
	for _, what := range all {
		r.Counts[what] = 1
	}
	if err := verdict([]result{r}); err != nil {
		t.Errorf("everything happened: %v", err)
	}
	for _, what := range all {
		r.Counts[what] = 0
		if err := verdict([]result{r}); err == nil || !strings.Contains(err.Error(), what) {
			t.Errorf("%s did not happen: %v", what, err)
		}
		r.Counts[what] = 1
	}
	r.Chaos, r.Counts = longEnough-1, nil
	if err := verdict([]result{r}); err != nil {
		t.Errorf("a short run: %v", err)
	}
	if want := 8 + len(toxics) + 8; len(all) != want {
		t.Errorf("%d kinds of faults, want %d: %q", len(all), want, all)
	}
}

// TestSteppedClock: in a program built with the overlay the wall clock follows the file, and the monotonic clock
// continues.
func TestSteppedClock(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the standard library again")
	}
	dir := t.TempDir()
	overlay, err := writeOverlay(filepath.Join(dir, "overlay"))
	if err != nil {
		t.Fatal(err)
	}
	const source = `package main

import "time"

func main() {
	began := time.Now()
	println(began.Unix(), time.Since(began) < time.Minute)
}
`
	main, clock := filepath.Join(dir, "main.go"), filepath.Join(dir, "clock")
	if err := os.WriteFile(main, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "program")
	if out, err := pgtest.Command(t, "go", "build", "-overlay", overlay, "-o", binary, main).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, step := range steps {
		if err := (&process{clock: clock}).setClock(step); err != nil {
			t.Fatal(err)
		}
		cmd := pgtest.Command(t, binary)
		cmd.Env = []string{clockVariable + "=" + clock}
		from := time.Now().Add(step).Truncate(time.Second)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		var shown int64
		var monotonic bool
		_, err = fmt.Sscan(string(out), &shown, &monotonic)
		if at := time.Unix(shown, 0); err != nil || !monotonic || at.Before(from) || at.After(time.Now().Add(step)) {
			t.Errorf("stepped by %s it shows %s, not %s or a little later (%v)", step, at, from, err)
		}
	}
}

// TestHost_EveryLocalKey: each key of a runner or a provider that hosts may have otherwise is drawn, or is here with
// the reason why not.
func TestHost_EveryLocalKey(t *testing.T) {
	apart := []string{
		"max_replica_lag", // the run has no replica, so any value would hold each apply
		"pool_size",       // follows from the workers
		"pass_every",      // only status reads it
		"give_up_after",   // a replay must not end because things went wrong for long
		"allow_http", "headers", "secret", "signing_keys", "token_url", "client_id", "client_secret", "scopes", "ca",
		"token_params", "tls", "user", "password", "auth", "helo", "folder", "env",
		"client_certificate", "client_key", "proxy", // the provider here wants none
		"request_file", "answer_file", // names of files
		"look_up",               // the provider here can be asked only by key
		"allow_hosts", "tenant", // the provider here has one URL and one account
		"formerly", // part of the provider's name
	}
	s := &site{gateway: &proxy{url: "http://127.0.0.1:1"}, plan: plan{Policy: "manter"}}
	path := filepath.Join(t.TempDir(), "reprise.toml")
	for seed := range uint64(200) {
		if err := s.writeConfig(path, drawn(rightDivisor, rand.New(rand.NewPCG(seed, 0)))); err != nil {
			t.Fatal(err)
		}
		if _, err := config.Load(path); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, of := range []reflect.Type{reflect.TypeFor[config.Run](), reflect.TypeFor[provider.Config]()} {
		for _, f := range reflect.VisibleFields(of) {
			key := f.Tag.Get("toml")
			local := of == reflect.TypeFor[config.Run]() || f.Tag.Get("local") != ""
			if key != "-" && local && !slices.Contains(apart, key) && !strings.Contains(string(text), "\n"+key+" = ") {
				t.Errorf("%s is not drawn", key)
			}
		}
	}
}
