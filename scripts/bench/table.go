package main

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"
)

// row has the medians of one side in one contest.
type row struct {
	Work   string        `json:"work"`
	Events int           `json:"events"`
	Took   time.Duration `json:"took_ns"`
	Rate   float64       `json:"per_second"`
	Rates  []float64     `json:"per_second_by_round"`
	Ratio  float64       `json:"ratio,omitempty"`
	Ratios []float64     `json:"ratio_by_round,omitempty"`
	To     string        `json:"ratio_to,omitempty"`
	CPU    time.Duration `json:"server_cpu_ns,omitempty"`
	Own    time.Duration `json:"program_cpu_ns,omitempty"`
	RSS    int64         `json:"peak_rss_bytes,omitempty"` // of the program, in its worst round
	Stored int64         `json:"stored_bytes"`
	Harm   []harm        `json:"harm_by_round,omitempty"`

	Lead *lead `json:"this_build,omitempty"` // in the row of another build
}

// slipBelow is the share of another build's speed below which this build is marked.
const slipBelow = 0.9

// lead is the speed of this build, as a multiple of another's.
type lead struct {
	Ratios  []float64 `json:"ratio_by_round"` // none: the other build could not do the work
	Slipped bool      `json:"slipped"`
}

func leadOver(other, own row) *lead {
	l := new(lead)
	for round, rate := range other.Rates {
		l.Ratios = append(l.Ratios, own.Rates[round]/rate)
	}
	l.Slipped = len(l.Ratios) > 0 && median(l.Ratios) < slipBelow
	return l
}

func (l *lead) String() string {
	switch {
	case len(l.Ratios) == 0:
		return "not compared: the other build failed"
	case l.Slipped:
		return fmt.Sprintf("%s  SLIPPED below %.1f", spread(2, l.Ratios), slipBelow)
	}
	return spread(2, l.Ratios)
}

func (t trial) rate() float64 { return float64(t.events) / t.took.Seconds() }

// summarize compares each run with the baseline's run of the same round, when the machine was most alike.
func summarize(c contest, bySide [][]trial) []row {
	rows := make([]row, len(bySide))
	var thisBuild row
	for i, trials := range bySide {
		r := row{Work: c.name + ": " + c.sides[i].name, Events: c.events}
		var took, server, own []time.Duration
		var stored []int64
		for round, t := range trials {
			took, server, own = append(took, t.took), append(server, t.serverCPU), append(own, t.ownCPU)
			r.Rates, r.RSS, stored = append(r.Rates, t.rate()), max(r.RSS, t.peak), append(stored, t.stored)
			if i > 0 {
				r.To, r.Ratios = rows[0].Work, append(r.Ratios, t.rate()/rows[0].Rates[round])
			}
			if t.harm != nil {
				r.Harm = append(r.Harm, *t.harm)
			}
		}
		r.Took, r.CPU, r.Own, r.Stored = median(took), median(server), median(own), median(stored)
		r.Rate, r.Ratio = median(r.Rates), median(r.Ratios)
		if c.sides[i].isOtherBuild {
			r.Lead = leadOver(r, thisBuild)
		} else {
			thisBuild = r
		}
		rows[i] = r
	}
	return rows
}

// median returns 0 for no values.
func median[T ~int64 | ~float64](values []T) T {
	if len(values) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// spread writes the median, and the least and the greatest value.
func spread(decimals int, values []float64) string {
	if len(values) == 0 {
		return ""
	}
	return fmt.Sprintf("%.*f (%.*f–%.*f)",
		decimals, median(values), decimals, slices.Min(values), decimals, slices.Max(values))
}

func print(w io.Writer, rows []row) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "work\tevents\tevents/s\tratio\tserver CPU\town CPU\tpeak MB\tstored MB\ttook")
	for _, r := range rows {
		fmt.Fprintf(t, "%s\t%d\t%s\t%s\t%.1f s\t%.1f s\t%d\t%d\t%.2f s\n", r.Work, r.Events, spread(0, r.Rates),
			spread(2, r.Ratios), r.CPU.Seconds(), r.Own.Seconds(), r.RSS/1e6, r.Stored/1e6, r.Took.Seconds())
	}
	heading := "\nwork\tround\tkills\tlost\tdelivered twice\tshown to a person\tof those, not delivered\n"
	for _, r := range rows {
		for round, h := range r.Harm {
			fmt.Fprintf(t, "%s%s\t%d\t%d\t%d\t%d\t%d\t%d\n",
				heading, r.Work, round+1, h.Kills, h.Lost, h.Twice, h.Shown, h.Undelivered)
			heading = ""
		}
	}
	heading = "\nagainst\tspeed of this build\n"
	for _, r := range rows {
		if r.Lead != nil {
			fmt.Fprintf(t, "%s%s\t%s\n", heading, r.Work, r.Lead)
			heading = ""
		}
	}
	return t.Flush()
}
