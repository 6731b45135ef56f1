// Command keys compares a state table whose key has two columns with one whose key has one. Both hold the same wrong
// rows, and are simulated, repaired and verified in turns.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/scripts/bench/rig"
)

type result struct {
	Work  string  `json:"work"`
	Rate  float64 `json:"events_a_second"` // with two columns; the median
	Ratio float64 `json:"ratio"`           // to the rate with one column in the same round; the median
	Least float64 `json:"least_ratio"`
	Most  float64 `json:"most_ratio"`
}

const (
	archiveSQL = `
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select i, 'ev-' || i, 'paid', 'tenant' || i %% 50 || '/' || i, 1, '{"cents": 5000}',
			'2026-10-14'::timestamptz + i * interval '1 millisecond'
		from generate_series(1, %d) i`
	tableSQL = `
		drop table if exists fees;
		create table fees as select %s, 1::bigint as version, 0::bigint as fee from evento_arquivado order by posicao;
		alter table fees add primary key (%s), alter version set not null, alter fee set not null`
	config = `
[run]
workers = 2
[handlers.fees]
events = ["paid"]
program = '{state: {fee: (.payload.cents / 10)}}'
state = { table = "fees", %s, version = "version", columns = { fee = "" } }`
)

// layout is one way to key the table.
type layout struct{ columns, primaryKey, setting string }

var layouts = [2]layout{
	{"pedido_id as id", "id", `key = "id"`},
	{"'tenant' || posicao % 50 as tenant, posicao as id", "tenant, id", `key_columns = ["tenant", "id"]`},
}

var works = [3]string{"simulate", "repair", "verify"}

func main() {
	events := flag.Int("events", 200_000, "events of the archive")
	rounds := flag.Int("rounds", 5, "how often each table is measured")
	rig.Measure("keys", func(ctx context.Context, r *rig.Rig) ([]result, error) {
		return measure(ctx, r, *events, *rounds)
	}, printResults)
}

func measure(ctx context.Context, r *rig.Rig, events, rounds int) (all []result, err error) {
	if err := r.Exec(ctx, fmt.Sprintf(archiveSQL, events)); err != nil {
		return nil, err
	}
	var rates, ratios [len(works)][]float64
	for round := range rounds {
		var took [len(layouts)][len(works)]time.Duration
		for turn := range layouts {
			i := (round + turn) % len(layouts) // neither is always first
			if took[i], err = repair(ctx, r, layouts[i], fmt.Sprintf("round-%d-%d", round, i), events); err != nil {
				return nil, err
			}
		}
		for w := range works {
			rates[w] = append(rates[w], float64(events)/took[1][w].Seconds())
			ratios[w] = append(ratios[w], took[0][w].Seconds()/took[1][w].Seconds())
		}
	}
	for w, work := range works {
		slices.Sort(rates[w])
		slices.Sort(ratios[w])
		all = append(all, result{work, rates[w][rounds/2], ratios[w][rounds/2], ratios[w][0], ratios[w][rounds-1]})
	}
	return all, nil
}

// repair makes a table of wrong rows, and returns how long each of the works takes as a whole command.
func repair(ctx context.Context, r *rig.Rig, l layout, id string, events int) (
	took [len(works)]time.Duration, err error,
) {
	for _, sql := range []string{fmt.Sprintf(tableSQL, l.columns, l.primaryKey), `vacuum analyze`, `checkpoint`} {
		if err := r.Exec(ctx, sql); err != nil {
			return took, err
		}
	}
	if err := r.Configure(fmt.Sprintf(config, l.setting)); err != nil {
		return took, err
	}
	for w, commands := range [len(works)][2][]string{
		{{"replay", "queue", "--id", id, "--positions", fmt.Sprint("1:", events)}, {"replay", "run", id}},
		{{"replay", "approve", id, "--id", id + "-fix"}, {"replay", "run", id + "-fix"}},
		{{"config", "check"}, {"verify"}},
	} {
		if _, err := r.Run(ctx, commands[0]...); err != nil {
			return took, err
		}
		began := time.Now()
		if _, err := r.Run(ctx, commands[1]...); err != nil {
			return took, err
		}
		took[w] = time.Since(began)
	}
	var right int
	if err := r.Pool.QueryRow(ctx, `select count(*) from fees where fee = 500`).Scan(&right); err != nil {
		return took, err
	}
	if right != events {
		return took, fmt.Errorf("%s has repaired %d of %d rows", id, right, events)
	}
	return took, nil
}

func printResults(w io.Writer, results []result) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "work\tevents a second\tto a key of one column\t")
	for _, r := range results {
		fmt.Fprintf(t, "%s\t%.0f\t%.2f (%.2f–%.2f)\t\n", r.Work, r.Rate, r.Ratio, r.Least, r.Most)
	}
	return t.Flush()
}
