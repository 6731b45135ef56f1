// Command commands times every command and both clients beside the simplest SQL or script for the same job.
//
// It takes a shop through the jobs of jobs.toml, one after the other, at a usual size and at ten times that. Both sides
// of a job are processes, so both pay for their start and their connection.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"text/tabwriter"

	"reprise.dev/reprise/scripts/bench/rig"
)

type options struct {
	events, rounds int
	against        string
}

// result has the seconds of one job at one size, by round. Other is empty if the other build could not do the job.
type result struct {
	Job     string    `json:"job"`
	Events  int       `json:"events"`
	Reprise []float64 `json:"seconds"`
	Plain   []float64 `json:"plain_seconds"`
	Other   []float64 `json:"other_build_seconds,omitempty"`
}

func main() {
	var o options
	flag.IntVar(&o.events, "events", 10_000, "events of the usual size; the large one has ten times as many")
	flag.IntVar(&o.rounds, "rounds", 3, "runs of each job")
	flag.StringVar(&o.against, "against", "", "also measure this `program`, another build of Reprise")
	rig.Measure("commands", func(ctx context.Context, server *rig.Rig) ([]result, error) {
		usual, err := measure(ctx, server, o, o.events)
		if err != nil {
			return nil, err
		}
		large, err := measure(ctx, server, o, 10*o.events)
		return append(usual, large...), err
	}, print)
}

func measure(ctx context.Context, server *rig.Rig, o options, events int) ([]result, error) {
	jobs, err := readJobs()
	if err != nil {
		return nil, err
	}
	results := make([]result, len(jobs.Job))
	for round := range o.rounds {
		fmt.Fprintf(os.Stderr, "%d events, round %d of %d\n", events, round+1, o.rounds)
		err := inShop(ctx, server, server.Program(), events, func(s *shop) error {
			for i, one := range jobs.Job {
				plain, own, err := s.doBothSides(ctx, one)
				if err != nil {
					return fmt.Errorf("%s: %w", one.Name, err)
				}
				results[i].Job = one.Name
				results[i].Events = events
				results[i].Plain = append(results[i].Plain, plain)
				results[i].Reprise = append(results[i].Reprise, own)
			}
			return nil
		})
		if err == nil && o.against != "" {
			err = inShop(ctx, server, o.against, events, func(s *shop) error {
				for i, one := range jobs.Job {
					if took, err := s.doOwnSide(ctx, one); err == nil {
						results[i].Other = append(results[i].Other, took)
					}
				}
				return ctx.Err()
			})
		}
		if err != nil {
			return nil, err
		}
	}
	return results, nil
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// timesAsLong takes the ratio within each round, when the machine was most alike. It is 0 without a full comparison.
func timesAsLong(own, others []float64) float64 {
	if len(others) != len(own) {
		return 0
	}
	ratios := make([]float64, len(own))
	for round := range own {
		ratios[round] = own[round] / others[round]
	}
	return median(ratios)
}

// print has the usual size and the large one side by side, and the worst ratio of the large one first.
func print(to io.Writer, results []result) error {
	half := len(results) / 2
	var pairs [][2]result
	for i := range half {
		pairs = append(pairs, [2]result{results[i], results[half+i]})
	}
	slices.SortStableFunc(pairs, func(a, b [2]result) int {
		return cmp.Compare(timesAsLong(b[1].Reprise, b[1].Plain), timesAsLong(a[1].Reprise, a[1].Plain))
	})
	table := tabwriter.NewWriter(to, 0, 0, 2, ' ', 0)
	const columns = "\ts for %d events\tplain s\t× plain\t× other build"
	fmt.Fprintf(table, "job"+columns+columns+"\n", results[0].Events, results[half].Events)
	for _, pair := range pairs {
		fmt.Fprint(table, pair[0].Job)
		for _, r := range pair {
			fmt.Fprintf(table, "\t%.2f\t%.2f\t%.1f\t", median(r.Reprise), median(r.Plain), timesAsLong(r.Reprise, r.Plain))
			if ratio := timesAsLong(r.Reprise, r.Other); ratio > 0 {
				fmt.Fprintf(table, "%.2f", ratio)
			}
		}
		fmt.Fprintln(table)
	}
	return table.Flush()
}
