// Command bench compares Reprise with what a team could use instead, on the same data, server and provider, in
// alternating runs. Only the ratios are comparable between machines.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/scripts/bench/rig"
)

type options struct {
	events, effects, serial           int // sizes, in events
	rounds, kills, workers            int
	only, inFlight                    string
	against                           []string // other builds
	applierFile, peersFile, serveFile string
}

type bench struct {
	options
	server *rig.Rig
	log    io.Writer
	rows   []row

	databases map[string]*rig.Rig // by the build that migrated them
	archived  int                 // events in each of them
	paid      int                 // those with an effect
	sequence  int
}

var suites = map[string]func(*bench, context.Context) error{
	"effects": (*bench).send, "slow": (*bench).sendSlowly, "peers": (*bench).peers, "kills": (*bench).killed,
	"simulate": (*bench).simulate, "state": (*bench).writeState, "scale": (*bench).scale, "compare": (*bench).compare,
	"rotation": (*bench).rotation, "loop": (*bench).repairBesideLoop, "readings": (*bench).lastReadings,
	"repair": (*bench).repair, "verify": (*bench).verify, "night": (*bench).night,
	"lines": (*bench).writeLines, "node": (*bench).withNode,
	"query": (*bench).simulateQuery, "statements": (*bench).bookByStatements, headlineSuite: (*bench).headline,
}

func main() {
	o := options{
		applierFile: "scripts/clients/node/applier.bench.js", peersFile: "bin/peers", serveFile: "scripts/handlers/serve.mjs",
	}
	flag.StringVar(&o.only, "only", "effects,simulate,state", "what to measure, of "+suiteNames())
	flag.IntVar(&o.events, "events", 1_000_000, "events of a simulation, and of an apply without effects")
	flag.IntVar(&o.effects, "effects", 40_000, "events of a run that sends; four in five have an effect")
	flag.IntVar(&o.serial, "rows", 10_000, "at most so many of them with one call in flight")
	flag.StringVar(&o.inFlight, "in-flight", "1,16,256", "calls in flight, on every side")
	flag.IntVar(&o.rounds, "rounds", 3, "runs of each side")
	flag.IntVar(&o.kills, "kills", 20, "kills in each run of -only kills")
	flag.IntVar(&o.workers, "workers", 0, "run.workers of Reprise; 0 is its default")
	flag.Func("against", "also measure this `program`, another build of Reprise; may be repeated; without -only, "+
		"compare the headline figures at smaller sizes", o.addBuild)
	rig.Measure("bench", func(ctx context.Context, r *rig.Rig) ([]row, error) {
		given := map[string]bool{}
		flag.Visit(func(f *flag.Flag) { given[f.Name] = true })
		o.chooseShortForm(given)
		return measure(ctx, r, o, os.Stderr)
	}, print)
}

func suiteNames() string { return strings.Join(slices.Sorted(maps.Keys(suites)), ", ") }

func (o *options) addBuild(path string) error {
	path, err := filepath.Abs(path)
	if err == nil {
		_, err = os.Stat(path)
	}
	o.against = append(o.against, path)
	return err
}

// concurrencies returns the numbers of -in-flight; 0 for one that is no number.
func (o options) concurrencies() (all []int) {
	for text := range strings.SplitSeq(o.inFlight, ",") {
		n, _ := strconv.Atoi(strings.TrimSpace(text))
		all = append(all, n)
	}
	return all
}

func (o options) check() error {
	for name := range strings.SplitSeq(o.only, ",") {
		if suites[name] == nil {
			return fmt.Errorf("-only %q: choose from %s", name, suiteNames())
		}
	}
	if min(o.events, o.effects, o.serial, o.rounds, o.kills, slices.Min(o.concurrencies())) < 1 {
		return errors.New("-events, -effects, -rows, -rounds, -kills and -in-flight take whole numbers from 1")
	}
	return nil
}

func measure(ctx context.Context, server *rig.Rig, o options, log io.Writer) ([]row, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	b := &bench{options: o, server: server, log: log, databases: map[string]*rig.Rig{}}
	defer b.dropDatabases()
	for name := range strings.SplitSeq(o.only, ",") {
		if err := suites[name](b, ctx); err != nil {
			return nil, err
		}
	}
	return b.rows, nil
}
