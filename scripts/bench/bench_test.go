package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/scripts/bench/rig"
)

func TestTable_RatioWithinRounds(t *testing.T) {
	runs := func(seconds ...int) (trials []trial) {
		for _, s := range seconds {
			trials = append(trials, trial{events: 120, took: time.Duration(s) * time.Second})
		}
		return trials
	}
	c := contest{name: "work", events: 120, sides: []side{{name: "base"}, {name: "other"}}}
	var table strings.Builder
	if err := print(&table, summarize(c, [][]trial{runs(2, 4, 12), runs(1, 4, 3)})); err != nil {
		t.Fatal(err)
	}
	got := strings.Join(strings.Fields(table.String()), " ")
	for _, want := range []string{"base 120 30 (10–60) 0.0 s", "other 120 40 (30–120) 2.00 (1.00–4.00)"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, &table)
		}
	}
}

func TestTable_MarksSlips(t *testing.T) {
	run := func(seconds int) []trial { return []trial{{events: 100, took: time.Duration(seconds) * time.Second}} }
	c := contest{name: "work", sides: []side{
		{name: "base"},
		{name: "Reprise"},
		{name: "faster", isOtherBuild: true},
		{name: "alike", isOtherBuild: true},
		{name: "old", isOtherBuild: true},
	}}
	var table strings.Builder
	if err := print(&table, summarize(c, [][]trial{run(1), run(100), run(89), run(91), nil})); err != nil {
		t.Fatal(err)
	}
	const want = "work: faster 0.89 (0.89–0.89) SLIPPED below 0.9 work: alike 0.91 (0.91–0.91) work: old not compared"
	if !strings.Contains(strings.Join(strings.Fields(table.String()), " "), want) {
		t.Errorf("no %q in\n%s", want, &table)
	}
}

func TestOptions_ShortForm(t *testing.T) {
	o := small
	if o.chooseShortForm(map[string]bool{"against": true, "only": true}); o.only != small.only {
		t.Errorf("-only was overruled: %+v", o)
	}
	o.chooseShortForm(map[string]bool{"against": true, "events": true})
	if o.only != headlineSuite || o.events != small.events || o.effects != headlineEffects {
		t.Errorf("got %+v, want the short form with the given events", o)
	}
}

func TestHarm(t *testing.T) {
	for _, c := range []struct {
		deliveries int
		shown      bool
		want       harm
	}{
		{1, false, harm{}},
		{0, false, harm{Lost: 1}},
		{3, false, harm{Twice: 1}},
		{1, true, harm{Shown: 1}},
		{0, true, harm{Shown: 1, Undelivered: 1}},
	} {
		var got harm
		if got.count(c.deliveries, c.shown); got != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

var small = options{
	events: 200, effects: 200, serial: 200, rounds: 1, kills: 2, only: "state", inFlight: "4",
	applierFile: "../clients/node/applier.bench.js", serveFile: "../handlers/serve.mjs",
}

func TestOptions_Refused(t *testing.T) {
	for flag, spoil := range map[string]func(*options){
		"-only":      func(o *options) { o.only = "state,simulation" },
		"-in-flight": func(o *options) { o.inFlight = "1,many" },
		"-rounds":    func(o *options) { o.rounds = 0 },
	} {
		o := small
		spoil(&o)
		if err := o.check(); err == nil || !strings.Contains(err.Error(), flag) {
			t.Errorf("%s: %v", flag, err)
		}
	}
}

func build(t *testing.T, folder string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), filepath.Base(folder))
	if out, err := pgtest.Command(t, "go", "-C", folder, "build", "-o", program, ".").CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", folder, err, out)
	}
	return program
}

// startRig starts a server for a build of this checkout. The context ends the processes that the test starts.
func startRig(t *testing.T) (context.Context, *rig.Rig) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	t.Cleanup(cancel)
	server, err := rig.Start(ctx, build(t, "../../cmd/reprise"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	return ctx, server
}

// TestSides_WriteTheState holds one contest from its beginning to its table. It judges no speed.
func TestSides_WriteTheState(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the program")
	}
	ctx, server := startRig(t)
	if rows, err := measure(ctx, server, small, t.Output()); err != nil || len(rows) != 2 {
		t.Fatalf("%d rows, want 2: %v", len(rows), err)
	}
}

// TestSides_DoTheWork judges no speed. A contest fails by itself if a side leaves out an event or an effect.
func TestSides_DoTheWork(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestSides_WriteTheState")
	ctx, server := startRig(t)
	o, sides := small, 8+2+2+2+3+2+2+3+3
	o.only, o.peersFile = "simulate,state,lines,compare,peers,query,statements,loop,readings", build(t, "peers")
	if _, err := os.Stat("../clients/node/node_modules"); err == nil { // scripts/test says if it is missing
		o.only, sides = o.only+",effects,headline", sides+2+19
	}
	if rows, err := measure(ctx, server, o, t.Output()); err != nil || len(rows) != sides {
		t.Fatalf("%d rows, want %d: %v", len(rows), sides, err)
	}

	b := &bench{options: o, server: server, log: t.Output(), databases: map[string]*rig.Rig{}}
	defer b.dropDatabases()
	l := load{events: o.effects, inFlight: 4, kills: o.kills, latency: 20 * time.Millisecond}
	if err := b.race(ctx, "kills", l, b.dbos); err != nil {
		t.Fatal(err)
	}
	peer, own := b.rows[0].Harm[0], b.rows[1].Harm[0]
	if peer.Kills == 0 || own.Kills == 0 || peer.Lost+own.Lost+own.Twice > 0 || own.Shown > own.Kills*l.inFlight {
		t.Errorf("DBOS: %+v; Reprise: %+v", peer, own)
	}
}
