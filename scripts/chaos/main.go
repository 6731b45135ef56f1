// Command chaos runs the real program under random faults and audits it afterwards. A live consumer, two runners and
// replays work on their own database while processes are killed and frozen, the database is stopped, the network is cut
// and the provider fails. Then the faults end, all work is completed, and the provider's count is compared with the
// ledger. The control runs the same faults on an applier without a ledger: unless it delivers an effect twice, the run
// proves nothing.
//
//	scripts/chaos/run -for 10m    # -seed repeats a run
//
// It has four variants: a provider that deduplicates, one that does not, effects in sequence (-policy ordered), and
// effects that are SQL statements (-policy statement).
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"reprise.dev/reprise/ledger"
)

type plan struct {
	Policy    ledger.OnFailure // of the effects; none in the control
	Control   bool             // the applier without a ledger
	Ordered   bool             // the effects of an order must leave in the order of its versions
	Statement bool             // the provider is a statement in the database
	Seed      uint64
	Chaos     time.Duration // duration of the faults
	Patience  time.Duration // for replays to end by themselves afterwards; 0: commands resume them at once
	Events    int           // in the archive
	Binary    string        // path of the program
	Hosts     bool          // each process has its own configuration and clock
}

func (p plan) name() string {
	return result{Policy: string(p.Policy), Control: p.Control, Ordered: p.Ordered, Statement: p.Statement}.name()
}

func main() {
	if task := os.Getenv(naiveVariable); task != "" {
		exit(naive(task))
	}
	long := flag.Duration("for", 5*time.Minute, "how long things go wrong, for each policy")
	seed := flag.Uint64("seed", 0, "what happens and to whom (default: random)")
	events := flag.Int("events", 0, "events of the archive (default: 100 for each second)")
	policy := flag.String("policy", "", "manter, at a provider that does not deduplicate, liberar, at one that does, ordered or statement (default: all)")
	control := flag.Bool("control", false, "only the control: an applier without a ledger")
	asJSON := flag.Bool("json", false, "print the table as JSON")
	binary := flag.String("reprise", "bin/reprise", "the program")
	hosts := flag.Bool("hosts", false, "processes have configurations and clocks of their own; the program was built with the overlay")
	overlay := flag.String("overlay", "", "write into this folder what \"go build -overlay\" needs for such a program, and end")
	flag.Parse()
	if *overlay != "" {
		_, err := writeOverlay(*overlay)
		exit(err)
	}
	if *seed == 0 {
		*seed = rand.Uint64N(1_000_000) + 1
	}
	if *events == 0 {
		*events = max(1000, int(long.Seconds()*100))
	}
	path, err := filepath.Abs(*binary)
	if err != nil {
		exit(err)
	}
	base := plan{Seed: *seed, Chaos: *long, Patience: 5 * time.Minute, Events: *events, Binary: path, Hosts: *hosts}
	plans, err := plansFor(base, *policy, *control)
	if err != nil {
		exit(err)
	}
	fmt.Fprintf(os.Stderr, "seed %d\n", *seed)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var results []result
	for _, p := range plans {
		r, err := run(ctx, p, os.Stderr)
		if err != nil {
			exit(fmt.Errorf("seed %d: %w", p.Seed, err))
		}
		results = append(results, r)
	}
	if *asJSON {
		err = json.NewEncoder(os.Stdout).Encode(results)
	} else {
		err = printTable(os.Stdout, results)
	}
	exit(errors.Join(err, verdict(results)))
}

// plansFor returns one run for each policy, one with order, one with a statement, and a shorter control.
func plansFor(base plan, policy string, control bool) ([]plan, error) {
	var plans []plan
	ordered, booking := base, base
	ordered.Policy, ordered.Ordered = ledger.Keep, true
	booking.Policy, booking.Statement = ledger.Keep, true
	switch on := ledger.OnFailure(policy); {
	case control:
	case policy == "":
		for _, on := range []ledger.OnFailure{ledger.Keep, ledger.Release} {
			p := base
			p.Policy = on
			plans = append(plans, p)
		}
		plans = append(plans, ordered, booking)
	case policy == "ordered":
		plans = append(plans, ordered)
	case policy == "statement":
		plans = append(plans, booking)
	case on == ledger.Keep || on == ledger.Release:
		base.Policy = on
		plans = append(plans, base)
	default:
		return nil, fmt.Errorf("policy %q: manter, liberar, ordered or statement", policy)
	}
	c := base
	c.Policy, c.Control = "", true
	if !control {
		c.Chaos = min(base.Chaos, max(10*time.Second, base.Chaos/8))
	}
	return append(plans, c), nil
}

// longEnough is the duration after which a run has almost certainly met every fault.
const longEnough = 10 * time.Minute

// verdict returns an error unless every guarantee held, a long run met every fault, and the control broke a guarantee.
func verdict(results []result) error {
	var errs []error
	for _, r := range results {
		for _, v := range r.Violations {
			errs = append(errs, fmt.Errorf("%s, seed %d: %w", r.name(), r.Seed, v))
		}
		if r.Control && r.Duplicates == 0 {
			errs = append(errs, fmt.Errorf("the control delivered nothing twice: this run proves nothing (seed %d); run it for longer", r.Seed))
		}
		if !r.Control && r.Chaos >= longEnough {
			for _, what := range r.untried() {
				errs = append(errs, fmt.Errorf("%s, seed %d: %s: never happened", r.name(), r.Seed, what))
			}
		}
	}
	return errors.Join(errs...)
}

func exit(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		os.Exit(1)
	}
	os.Exit(0)
}
