// Command beside measures what an apply and its revert do to an application that writes the same table.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/scripts/bench/rig"
)

// row is the application's latency beside one command.
type row struct {
	Build   string        `json:"build"`
	Work    string        `json:"work"`
	Held    time.Duration `json:"row_held_ns"`
	Took    time.Duration `json:"took_ns"`
	Writes  int           `json:"writes"`
	P99     time.Duration `json:"p99_ns"`
	Slowest time.Duration `json:"slowest_ns"`
}

type options struct {
	orders  int
	rounds  int
	hold    time.Duration
	against string
}

func main() {
	var o options
	flag.IntVar(&o.orders, "orders", 300_000, "orders that the apply changes")
	flag.IntVar(&o.rounds, "rounds", 1, "runs of each build, in turns")
	flag.DurationVar(&o.hold, "hold", 45*time.Second, "how long the application holds one row")
	flag.StringVar(&o.against, "against", "", "also measure this `program`, another build of Reprise")
	rig.Measure("beside", func(ctx context.Context, server *rig.Rig) (rows []row, err error) {
		programs := map[string]string{"Reprise": server.Program()}
		names := []string{"Reprise"}
		if o.against != "" {
			names = append(names, "against")
			if programs["against"], err = filepath.Abs(o.against); err != nil {
				return nil, err
			}
		}
		for _, name := range slices.Repeat(names, max(o.rounds, 1)) {
			measured, err := o.measure(ctx, server, name, programs[name])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			rows = append(rows, measured...)
		}
		return rows, nil
	}, show)
}

func show(w io.Writer, rows []row) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "build\twork\trow held\ttook\twrites\t99th percentile\tslowest")
	for _, r := range rows {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d\t%s\t%s\n", r.Build, r.Work, r.Held, r.Took.Round(100*time.Millisecond),
			r.Writes, r.P99.Round(time.Millisecond), r.Slowest.Round(time.Millisecond))
	}
	return table.Flush()
}

const (
	wrongStateSQL = `
		alter table comissao add column visits bigint not null default 0;
		insert into comissao (pedido_id, valor_centavos, versao_evento) select pedido_id, 1, versao from evento_arquivado`
	repairedSQL = `select count(*) from comissao where valor_centavos <> 1`
)

// measure applies and reverts twice on a database of its own: without a held row, and with one.
func (o options) measure(ctx context.Context, server *rig.Rig, name, program string) (rows []row, err error) {
	r, err := server.Beside(ctx, "beside", program)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if err := r.Configure(""); err != nil {
		return nil, err
	}
	if _, err := r.Run(ctx, "migrate"); err != nil {
		return nil, err
	}
	if err := errors.Join(r.Archive(ctx, 1, o.orders), r.Exec(ctx, wrongStateSQL)); err != nil {
		return nil, err
	}
	for i, hold := range []time.Duration{0, o.hold} {
		id := fmt.Sprint("fix-", i)
		if _, err := r.Run(ctx, "replay", "queue", "--apply", "--id", id, "--positions", fmt.Sprint("1:", o.orders)); err != nil {
			return nil, err
		}
		for _, work := range []struct {
			name     string
			args     []string
			repaired int
		}{
			{"apply", []string{"replay", "run", id}, o.orders},
			{"revert", []string{"replay", "revert", id, "--confirm", id}, 0},
		} {
			if err := errors.Join(r.Exec(ctx, `vacuum analyze`), r.Exec(ctx, `checkpoint`)); err != nil {
				return nil, err
			}
			measured, err := application{r.Pool, o.orders}.beside(ctx, hold, func() error {
				_, err := r.Run(ctx, work.args...)
				return err
			})
			var repaired int
			if err = errors.Join(err, r.Pool.QueryRow(ctx, repairedSQL).Scan(&repaired)); err != nil {
				return nil, err
			}
			if repaired != work.repaired {
				return nil, fmt.Errorf("after the %s %d orders are repaired, and not %d", work.name, repaired, work.repaired)
			}
			measured.Build, measured.Work = name, work.name
			rows = append(rows, measured)
		}
	}
	measured, err := o.measureRepairFile(ctx, r)
	measured.Build = name
	return append(rows, measured), err
}
