// Command hosts measures how several runners share one replay: how the rate grows with their number, and the cost when
// one of them is killed, terminated or added in the middle. The provider is slow and each runner has a limit of
// concurrent calls, so that more runners are faster even if they share the processors.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"syscall"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/scripts/bench/rig"
)

const (
	latency     = 50 * time.Millisecond
	concurrency = 16 // of each runner
	slice       = 5 * time.Second
	partitions  = 12
)

// result is one line of the table. Its numbers come from the provider.
type result struct {
	Hosts   int           `json:"hosts"`
	Signal  string        `json:"signal,omitempty"` // to one of them, in the middle
	Effects int64         `json:"effects"`
	Took    time.Duration `json:"took_ns"` // from the provider's first request to its last
	Rate    float64       `json:"per_second"`
	Ratio   float64       `json:"ratio"` // to one host
	// rate of the last third, relative to the first, before another host joined
	Joined     float64 `json:"joined,omitempty"`
	Keys       int64   `json:"keys"`
	Deliveries int64   `json:"deliveries"`
	Twice      int64   `json:"keys_delivered_twice"`
	Doubt      int64   `json:"in_doubt"`        // effects that need a review
	Partitions int     `json:"partitions_lost"` // partitions of the signalled host at that moment
	// from the signal until other hosts had claimed all of them
	Idle time.Duration `json:"longest_idle_ns,omitempty"`
	Exit time.Duration `json:"exit_ns,omitempty"` // from the signal until the process had ended
}

func main() {
	events := flag.Int("events", 6_000, "effects of each replay")
	rig.Measure("hosts", func(ctx context.Context, r *rig.Rig) ([]result, error) {
		return measure(ctx, r, *events)
	}, print)
}

func measure(ctx context.Context, r *rig.Rig, events int) ([]result, error) {
	provider, err := faultprovider.Start(faultprovider.Options{Delay: latency})
	if err != nil {
		return nil, err
	}
	defer provider.Close()
	err = r.Configure(rig.Effects(provider.URL, concurrency, fmt.Sprintf(
		"[run]\nslice = %q\ngap_wait = \"1s\"\n[ledger]\nsweep_age = \"10s\"\nmargin = \"1s\"\n", slice)))
	if err != nil {
		return nil, err
	}
	var results []result
	for i, fleet := range []*fleet{
		{hosts: 1},
		{hosts: 2},
		{hosts: 3},
		{hosts: 1, joins: true},
		{hosts: 2, signal: syscall.SIGKILL},
		{hosts: 3, signal: syscall.SIGKILL},
		{hosts: 3, signal: syscall.SIGTERM},
	} {
		fleet.rig, fleet.provider = r, provider
		fleet.first, fleet.last = i*events+1, (i+1)*events
		got, err := fleet.run(ctx)
		if err != nil {
			return nil, fmt.Errorf("%d hosts: %w", fleet.hosts, err)
		}
		if got.Ratio = 1; i > 0 {
			got.Ratio = got.Rate / results[0].Rate
		}
		results = append(results, got)
		fmt.Fprintf(os.Stderr, "%d hosts %-8s %8.0f/s  idle %s\n", got.Hosts, got.Signal, got.Rate,
			got.Idle.Round(time.Millisecond))
	}
	return results, nil
}

func print(w io.Writer, results []result) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "hosts\tin the middle\teffects\tseconds\tper second\tratio\tkeys\tdeliveries\ttwice\tin doubt\tspeeds up\tpartitions\tidle\tended in\t")
	for _, r := range results {
		signal, joined, lost, idle, exit := "", "", "", "", ""
		if r.Joined > 0 {
			signal, joined = "one joins", fmt.Sprintf("%.2f", r.Joined)
		}
		if r.Signal != "" {
			signal, lost, idle, exit = r.Signal, fmt.Sprint(r.Partitions), fmt.Sprintf("%.2f s", r.Idle.Seconds()),
				fmt.Sprintf("%.2f s", r.Exit.Seconds())
		}
		fmt.Fprintf(t, "%d\t%s\t%d\t%.2f\t%.0f\t%.2f\t%d\t%d\t%d\t%d\t%s\t%s\t%s\t%s\t\n",
			r.Hosts, signal, r.Effects, r.Took.Seconds(), r.Rate, r.Ratio, r.Keys, r.Deliveries, r.Twice, r.Doubt,
			joined, lost, idle, exit)
	}
	return t.Flush()
}
