package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"reprise.dev/reprise/scripts/bench/rig"
)

// contest is one work that several sides do in turn. The first side is the baseline.
type contest struct {
	name    string
	events  int
	fixture []string // fills state and ledger once; without it they are emptied before each run
	sides   []side
}

// side is one way to do the work. Only run is timed; before and after may be nil.
type side struct {
	name               string
	build              string // the program that migrates its database; "": the five original tables
	isOtherBuild       bool   // it is compared with this build, whose side comes before it
	before, run, after step
}

type step func(context.Context, *trial) error

// trial is one run of one side.
type trial struct {
	*rig.Rig
	events int

	took, serverCPU, ownCPU time.Duration
	peak, stored            int64 // bytes
	harm                    *harm // nil: nothing was killed
}

// charge adds what a process of the side has used.
func (t *trial) charge(process *os.ProcessState) {
	if process == nil {
		return // it did not start
	}
	t.ownCPU += process.UserTime() + process.SystemTime()
	t.peak = max(t.peak, rig.Peak(process))
}

// hold runs the rounds of a contest. Each begins with another side, so that none always follows the same one.
func (b *bench) hold(ctx context.Context, c contest) error {
	if err := b.prepare(ctx, c); err != nil {
		return fmt.Errorf("%s: %w", c.name, err)
	}
	trials := make([][]trial, len(c.sides))
	for round := range b.rounds {
		for turn := range c.sides {
			i := (round + turn) % len(c.sides)
			if len(trials[i]) < round {
				continue // It has failed.
			}
			t, err := b.try(ctx, c, c.sides[i])
			mayLackFeature := b.only == headlineSuite && c.sides[i].isOtherBuild && round == 0
			if err != nil && mayLackFeature && ctx.Err() == nil {
				fmt.Fprintf(b.log, "%s: %s is not compared: %v\n", c.name, c.sides[i].name, err)
				continue
			}
			if err != nil {
				return fmt.Errorf("%s: %s: %w", c.name, c.sides[i].name, err)
			}
			trials[i] = append(trials[i], t)
			fmt.Fprintf(b.log, "%s, round %d of %d: %s, %.0f/s\n", c.name, round+1, b.rounds, c.sides[i].name, t.rate())
		}
	}
	b.rows = append(b.rows, summarize(c, trials)...)
	return nil
}

func (b *bench) try(ctx context.Context, c contest, s side) (trial, error) {
	t := trial{Rig: b.databases[s.build], events: c.events}
	if err := inTurn(c.reset, s.before, statement("checkpoint"), timed(s.run), weigh, s.after)(ctx, &t); err != nil {
		return t, err
	}
	// Otherwise the server would vacuum these rows in the time of the next side.
	return t, c.reset(ctx, &t)
}

// inTurn joins steps, of which any may be nil.
func inTurn(steps ...step) step {
	return func(ctx context.Context, t *trial) error {
		for _, step := range steps {
			if step == nil {
				continue
			}
			if err := step(ctx, t); err != nil {
				return err
			}
		}
		return nil
	}
}

func timed(run step) step {
	return func(ctx context.Context, t *trial) error {
		cpu, began := serverCPU(t.DataDir()), time.Now()
		err := run(ctx, t)
		t.took, t.serverCPU = time.Since(began), serverCPU(t.DataDir())-cpu
		return err
	}
}

// statement runs SQL with the server's own settings.
func statement(sql string) step {
	return func(ctx context.Context, t *trial) error { return t.Exec(ctx, sql) }
}
