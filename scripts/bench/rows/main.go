// Command rows measures the disk space per row of each table after replays of the program: in the table, in its
// indexes, and compressed or out of line.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/events/sample"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/scripts/bench/rig"
)

type result struct {
	Table   string  `json:"table"`
	Rows    int64   `json:"rows"`
	Row     float64 `json:"bytes_a_row"` // in total, as the program left it, with dead rows
	Packed  float64 `json:"packed"`      // rewritten by "vacuum full"
	Heap    float64 `json:"heap"`        // of that
	Indexes float64 `json:"indexes"`     // of that
}

func main() {
	events := flag.Int("events", 100_000, "events of the archive")
	rig.Measure("rows", func(ctx context.Context, r *rig.Rig) ([]result, error) {
		return measure(ctx, r, *events)
	}, print)
}

// sizesSQL returns the size of a row of each table. Tables with few rows are left out. reprocessamento_projetado
// is emptied at the end of a run but keeps its pages; its row count is twice the number of events.
const sizesSQL = `
	select c.relname::text, n.rows, pg_total_relation_size(c.oid)::float8 / n.rows,
		pg_total_relation_size(c.oid)::float8 / n.rows,
		pg_table_size(c.oid)::float8 / n.rows, pg_indexes_size(c.oid)::float8 / n.rows
	from pg_class c join pg_namespace s on s.oid = c.relnamespace
	cross join lateral (
		select coalesce(nullif((xpath('/row/n/text()', query_to_xml(format('select count(*) as n from %s',
			c.oid::regclass), false, true, '')))[1]::text::bigint, 0),
			case when c.relname = 'reprocessamento_projetado' then 2 * $1::bigint end) as rows) n
	where c.relkind = 'r' and (s.nspname = 'public'
		and c.relname <> 'reprise_migracao' or c.oid = 'river.river_job'::regclass) and n.rows >= 50
	order by 3 * n.rows desc`

func measure(ctx context.Context, r *rig.Rig, events int) ([]result, error) {
	provider, err := faultprovider.Start(faultprovider.Options{})
	if err != nil {
		return nil, err
	}
	defer provider.Close()
	if err := r.Configure(rig.Effects(provider.URL, 256, "")); err != nil {
		return nil, err
	}
	if _, err := sample.Insert(ctx, r.Pool,
		sample.Options{Events: events, Orders: events / 2, PoisonShare: 0.001, Seed: 1}); err != nil {
		return nil, err
	}
	if err := r.Exec(ctx, `alter table reprocessamento_projetado set (autovacuum_enabled = off)`); err != nil {
		return nil, err
	}
	provider.SetRules(faultprovider.Rule{Fault: faultprovider.ActThenFail, Share: 0.01})
	replay := func(id, mode string) error {
		if _, err := r.Run(ctx, "replay", "queue", "--id", id, "--positions", fmt.Sprintf("1:%d", events), "--"+
			mode); err != nil {
			return err
		}
		_, err := r.Run(ctx, "replay", "run", id)
		return err
	}
	if err := replay("applied", "apply"); err != nil {
		return nil, err
	}
	// A correction, so that the sent content and the current content differ.
	if err := r.Exec(ctx, `update evento_arquivado set payload = payload || '{"percentual": 7}' where tipo = 'pedido.pago' and payload ? 'percentual'`); err != nil {
		return nil, err
	}
	if err := r.Exec(ctx, `vacuum full evento_arquivado`); err != nil {
		return nil, err
	}
	if err := replay("simulated", "simulate"); err != nil {
		return nil, err
	}
	left, err := sizes(ctx, r, events)
	if err != nil {
		return nil, err
	}
	if err := r.Exec(ctx, `vacuum full`); err != nil {
		return nil, err
	}
	packed, err := sizes(ctx, r, events)
	if err != nil {
		return nil, err
	}
	for i := range left {
		for _, p := range packed {
			if p.Table == left[i].Table {
				left[i].Packed, left[i].Heap, left[i].Indexes = p.Row, p.Heap, p.Indexes
			}
		}
	}
	return left, nil
}

func sizes(ctx context.Context, r *rig.Rig, events int) ([]result, error) {
	rows, err := r.Pool.Query(ctx, sizesSQL, events)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowToStructByPos[result])
}

func print(w io.Writer, results []result) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "table\trows\tbytes a row\tpacked\theap\tindexes\t")
	for _, r := range results {
		fmt.Fprintf(t, "%s\t%d\t%.0f\t%.0f\t%.0f\t%.0f\t\n", r.Table, r.Rows, r.Row, r.Packed, r.Heap, r.Indexes)
	}
	return t.Flush()
}
