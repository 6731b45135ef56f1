// Command exports measures how the cost of matching a provider's export grows with its lines, as whole commands. Each
// size is read once with a recipient for each message, and once with half of all messages going to one recipient.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/scripts/bench/rig"
)

type result struct {
	Lines     int     `json:"lines"`
	Member    string  `json:"member"`
	Seconds   float64 `json:"seconds"`
	PeakBytes int64   `json:"peak_bytes"`
	Matched   int64   `json:"matched"`
	Reviews   int64   `json:"reviews"`
}

const (
	eventsSQL = `
		insert into evento_arquivado select number, number, 'billed', number, 1, jsonb_build_object('spread', number || '@example.com',
			'skewed', number %% 2 * number || '@example.com'), '2026-10-14Z'::timestamptz + number * interval '100 ms'
		from generate_series(%d, %d) number; analyze evento_arquivado`
	// linesSQL has two lines for each message. One message in 19 bounces, and one in 21 goes to a stranger.
	linesSQL = `
		copy (select ocorrido_em + step * interval '1 s' as time, md5(id) as message_id,
			case when posicao %% 21 = 0 then 'x' else '' end || (payload ->> '%s') as email,
			case when step = 1 then 'processed' when posicao %% 19 = 0 then 'bounce' else 'delivered' end as event
		from evento_arquivado, generate_series(1, 2) step) to stdout with (format csv, header)`
	configText = `
[handlers.bills]
events = ["billed"]
program = '{effects: [{kind: "mail", content: .payload}]}'
[effects.mail]
mode = "apply"
provider = "unused"
log = { match = { %s = "email" } }
[providers.unused]
url = "http://127.0.0.1:1/"`
)

func main() {
	mostLines := flag.Int("lines", 1_000_000, "lines of the larger export; the smaller one has a tenth")
	rig.Measure("exports", func(ctx context.Context, r *rig.Rig) (all []result, err error) {
		archived := 0
		for _, lines := range []int{*mostLines / 10, *mostLines} {
			if err := r.Exec(ctx, fmt.Sprintf(eventsSQL, archived+1, lines/2)); err != nil {
				return nil, err
			}
			archived = lines / 2
			for _, member := range []string{"spread", "skewed"} {
				measured, err := measure(ctx, r, result{Lines: lines, Member: member})
				if err != nil {
					return nil, err
				}
				all = append(all, measured)
			}
		}
		return all, nil
	}, printResults)
}

func writeExport(ctx context.Context, r *rig.Rig, member string, file io.Writer) error {
	connection, err := r.Pool.Acquire(ctx)
	if err != nil {
		return err
	}
	defer connection.Release()
	_, err = connection.Conn().PgConn().CopyTo(ctx, file, fmt.Sprintf(linesSQL, member))
	return err
}

func measure(ctx context.Context, r *rig.Rig, measured result) (result, error) {
	file, err := os.CreateTemp("", "export*.csv")
	if err != nil {
		return measured, err
	}
	defer os.Remove(file.Name())
	err = errors.Join(writeExport(ctx, r, measured.Member, file), file.Close(),
		r.Configure(fmt.Sprintf(configText, measured.Member)))
	if err != nil {
		return measured, err
	}
	command := r.Command(ctx, "ledger", "seed", file.Name(), "--json")
	command.Stderr = os.Stderr
	began := time.Now()
	printed, exitErr := command.Output() // Effects in review give exit code 3.
	measured.Seconds = time.Since(began).Seconds()
	var report seed.Report
	if err := json.Unmarshal(printed, &report); err != nil {
		return measured, errors.Join(exitErr, err)
	}
	measured.PeakBytes = rig.Peak(command.ProcessState)
	measured.Matched = report.New
	measured.Reviews = report.Reviews()
	return measured, nil
}

func printResults(w io.Writer, results []result) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "lines\trecipients\tseconds\tlines a second\tMB of memory\tmatched\tin review\t")
	for _, r := range results {
		fmt.Fprintf(table, "%d\t%s\t%.1f\t%.0f\t%d\t%d\t%d\t\n",
			r.Lines, r.Member, r.Seconds, float64(r.Lines)/r.Seconds, r.PeakBytes>>20, r.Matched, r.Reviews)
	}
	return table.Flush()
}
