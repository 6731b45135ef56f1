// Command exports times the commands that read a provider's export. A seed counts one with a recipient for each message,
// and one in which half of all messages go to one recipient. "review match" is compared with COPY and one join.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/scripts/bench/rig"
)

type result struct {
	Job       string  `json:"job"`
	Lines     int     `json:"lines"`
	Seconds   float64 `json:"seconds"`
	PeakBytes int64   `json:"peak_bytes"`
	Matched   int64   `json:"matched"`
	Reviews   int64   `json:"reviews"`
	// Baseline is the time of the other program for a seed, and that of plain SQL for a match. It is 0 without one.
	Baseline float64 `json:"baseline_seconds"`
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
	mostLines := flag.Int("lines", 500_000, "lines of the larger exports; the smaller ones have a tenth")
	against := flag.String("against", "", "another build, which counts the smaller seeds too")
	rig.Measure("exports", func(ctx context.Context, r *rig.Rig) (all []result, err error) {
		for _, lines := range []int{*mostLines / 10, *mostLines} {
			seeds, err := measureSeeds(ctx, r, r.Program(), lines)
			if err == nil && *against != "" && lines < *mostLines {
				var others []result
				others, err = measureSeeds(ctx, r, *against, lines)
				for i, other := range others {
					seeds[i].Baseline = other.Seconds
				}
			}
			if err != nil {
				return nil, err
			}
			matched, err := measureMatch(ctx, r, lines)
			if err != nil {
				return nil, err
			}
			all = append(append(all, seeds...), matched)
		}
		return all, nil
	}, printResults)
}

// emptySite returns a database with the schema of a program.
func emptySite(ctx context.Context, server *rig.Rig, program string) (*rig.Rig, error) {
	r, err := server.Beside(ctx, fmt.Sprint("site_", time.Now().UnixNano()), program)
	if err == nil {
		err = r.Configure("")
	}
	if err == nil {
		_, err = r.Run(ctx, "migrate")
	}
	return r, err
}

func measureSeeds(ctx context.Context, server *rig.Rig, program string, lines int) (all []result, err error) {
	r, err := emptySite(ctx, server, program)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if err := r.Exec(ctx, fmt.Sprintf(eventsSQL, 1, lines/2)); err != nil {
		return nil, err
	}
	for _, member := range []string{"spread", "skewed"} {
		if err := r.Configure(fmt.Sprintf(configText, member)); err != nil {
			return nil, err
		}
		measured := result{Job: "seed, " + member, Lines: lines}
		var report seed.Report
		err := withExport(ctx, r, fmt.Sprintf(linesSQL, member), func(path string) error {
			return measured.time(r.Command(ctx, "ledger", "seed", path, "--json"), &report)
		})
		if err != nil {
			return nil, err
		}
		measured.Matched = report.New
		measured.Reviews = report.Reviews()
		all = append(all, measured)
	}
	return all, nil
}

// withExport calls use with a file that has what a statement copies.
func withExport(ctx context.Context, r *rig.Rig, sql string, use func(path string) error) error {
	file, err := os.CreateTemp("", "export*.csv")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	err = r.Pool.AcquireFunc(ctx, func(connection *pgxpool.Conn) error {
		_, err := connection.Conn().PgConn().CopyTo(ctx, file, sql)
		return err
	})
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return use(file.Name())
}

func (r *result) time(command *exec.Cmd, report any) error {
	command.Stderr = os.Stderr
	began := time.Now()
	printed, exitErr := command.Output() // Effects in review give exit code 3.
	r.Seconds = time.Since(began).Seconds()
	if err := json.Unmarshal(printed, report); err != nil {
		return errors.Join(exitErr, err)
	}
	r.PeakBytes = rig.Peak(command.ProcessState)
	return nil
}

func printResults(w io.Writer, results []result) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "job\tlines\tseconds\tlines a second\tMB of memory\tmatched\tin review\ttimes the baseline's time\t")
	for _, r := range results {
		ratio := ""
		if r.Baseline > 0 {
			ratio = fmt.Sprintf("%.2f", r.Seconds/r.Baseline)
		}
		fmt.Fprintf(table, "%s\t%d\t%.1f\t%.0f\t%d\t%d\t%d\t%s\t\n",
			r.Job, r.Lines, r.Seconds, float64(r.Lines)/r.Seconds, r.PeakBytes>>20, r.Matched, r.Reviews, ratio)
	}
	return table.Flush()
}
