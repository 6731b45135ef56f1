// Command dashboard measures the dashboard on a real terminal, with a long review queue whose rows change all the time:
// the time from a key to its frame, memory, and processor time under load and idle. With -repair it
// measures instead how soon a complete repair opens, and what it costs the server to keep it on the screen.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/scripts/bench/rig"
)

type result struct {
	Rows    int           `json:"uncertain_rows"`
	Nights  int           `json:"nights"`
	Updates float64       `json:"updates_per_second"` // updates that the database executed
	Keys    int           `json:"keys"`
	Median  time.Duration `json:"key_to_frame_median_ns"`
	P95     time.Duration `json:"key_to_frame_p95_ns"`
	Worst   time.Duration `json:"key_to_frame_worst_ns"`
	// OverviewP95 and ReplaysP95 are P95 for the screens that show the nights.
	OverviewP95 time.Duration `json:"overview_key_to_frame_p95_ns"`
	ReplaysP95  time.Duration `json:"replays_key_to_frame_p95_ns"`
	PeakRSS     int64         `json:"peak_rss_bytes"`
	WorkCPU     float64       `json:"cpu_at_work"` // of one processor
	RestCPU     float64       `json:"cpu_at_rest"`
	RestTime    time.Duration `json:"rest_ns"`

	Repair *repairResult `json:"repair,omitempty"`
}

type options struct {
	rows, updates, keys int
	nights              int
	repairRows          int
	rest                time.Duration
}

func main() {
	var o options
	flag.IntVar(&o.rows, "rows", 100_000, "uncertain effects")
	flag.IntVar(&o.nights, "nights", 400, "checked nights")
	flag.IntVar(&o.updates, "updates", 50, "changes of the queue per second")
	flag.IntVar(&o.keys, "keys", 400, "keys to press")
	flag.IntVar(&o.repairRows, "repair", 0, "measure a complete repair of so many rows, and no queue")
	flag.DurationVar(&o.rest, "rest", 30*time.Second, "how long to watch it do nothing")
	rig.Measure("dashboard", o.measure, print)
}

func print(w io.Writer, r result) error {
	if r.Repair != nil {
		return r.Repair.print(w)
	}
	_, err := fmt.Fprintf(w, `%d uncertain effects, %d nights, %.0f changes a second, %d keys
key to frame   median %s, p95 %s, worst %s
               p95 %s on the overview, %s in the list of replays
memory         %.1f MB at most
processor      %.1f %% of one at work, %.2f %% at rest (over %s)
`, r.Rows, r.Nights, r.Updates, r.Keys, r.Median.Round(100*time.Microsecond), r.P95.Round(100*time.Microsecond),
		r.Worst.Round(100*time.Microsecond), r.OverviewP95.Round(100*time.Microsecond),
		r.ReplaysP95.Round(100*time.Microsecond),
		float64(r.PeakRSS)/1e6, 100*r.WorkCPU, 100*r.RestCPU, r.RestTime.Round(time.Second))
	return err
}

func (o *options) measure(ctx context.Context, bench *rig.Rig) (r result, err error) {
	if err := bench.Configure(`zone = "America/Sao_Paulo"` + "\n" + `language = "en"` + "\n"); err != nil {
		return r, err
	}
	if o.repairRows > 0 {
		r.Repair, err = o.measureRepair(ctx, bench)
		return r, err
	}
	if err := fill(ctx, bench.Pool, o.rows); err != nil {
		return r, err
	}
	if err := fillNights(ctx, bench.Pool, o.nights, o.rows); err != nil {
		return r, err
	}
	term, err := open(bench.Command(ctx, "tui"))
	if err != nil {
		return r, err
	}
	defer term.close()
	if r.OverviewP95, err = term.p95On(ctx, "", "NEXT STEP", o.keys/4); err != nil {
		return r, err
	}
	if r.ReplaysP95, err = term.p95On(ctx, "1", "repaired", o.keys/4); err != nil {
		return r, err
	}
	if err := term.press("4", "ev-"); err != nil {
		return r, err
	}

	r.Rows, r.Nights, r.Keys = o.rows, o.nights, o.keys
	churning, calm := context.WithCancel(ctx)
	var group errgroup.Group
	var changes int
	began, used := time.Now(), term.cpu()
	group.Go(func() (err error) {
		changes, err = churn(churning, bench.Pool, o.updates)
		return err
	})
	times, err := term.walk(ctx, o.keys, downTheList)
	worked := time.Since(began)
	r.WorkCPU = (term.cpu() - used).Seconds() / worked.Seconds()
	calm()
	if churned := group.Wait(); err == nil {
		err = churned
	}
	if err != nil {
		return r, err
	}
	r.Updates = float64(changes) / worked.Seconds()
	slices.Sort(times)
	r.Median, r.P95, r.Worst = times[len(times)/2], times[len(times)*95/100], times[len(times)-1]

	// Let the dashboard detect the idle queue before the measurement.
	if err := wait(ctx, 15*time.Second); err != nil {
		return r, err
	}
	began, used = time.Now(), term.cpu()
	if err := wait(ctx, o.rest); err != nil {
		return r, err
	}
	r.RestTime = time.Since(began)
	r.RestCPU = (term.cpu() - used).Seconds() / r.RestTime.Seconds()
	r.PeakRSS = term.peakRSS()
	return r, nil
}

func wait(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
