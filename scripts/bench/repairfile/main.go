// Command repairfile compares a repair file with the plain SQL that it replaces, and with a repair of the same rows by
// a handler that is a query. Each size of repair is planned and applied in one table, as whole commands.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/scripts/bench/rig"
)

type result struct {
	Way          string  `json:"way"`
	Rows         int     `json:"rows"`
	Seconds      float64 `json:"seconds"`
	PlainSeconds float64 `json:"plain_seconds"` // This is the time of the query and of one update.
	PeakBytes    int64   `json:"peak_bytes"`
}

const (
	tableSQL = `
		create table invoices as select id, 30 as term, repeat('x', 100) as memo from generate_series(1, %d) id;
		alter table invoices add primary key (id)`
	rowsSQL = `select id from invoices where id <= %d and term = 0`
	// fileText gives each size a statement of its own, because an equal one for the same ids would stop the repair.
	fileText = `rows = "` + rowsSQL + `"
[[step]]
name = "term"
statement = "update invoices set term = 30 where id = @id and id <= %[1]d"`

	handlerConfig = `
[handlers.terms]
events = ["pedido.pago"]
query = """select event.id as event_id, 'term' as kind, jsonb_build_object('id', invoice.id) as content
	from reprise_events event join invoices invoice on invoice.id = event.position"""
[effects.term]
mode = "apply"
provider = "terms"
[providers.terms]
statement = "update invoices set term = 30 where id = @id and id > 0"`
)

// fewRows is the size of a usual incident.
const fewRows = 300

func main() {
	tableRows := flag.Int("table", 1_000_000, "rows of the table")
	someRows := flag.Int("rows", 30_000, "rows of the repair that is compared with a handler")
	repairsAll := flag.Bool("all", false, "also repair every row of the table")
	rig.Measure("repairfile", func(ctx context.Context, r *rig.Rig) ([]result, error) {
		sizes := []int{fewRows, *someRows}
		if *repairsAll {
			sizes = append(sizes, *tableRows)
		}
		return measure(ctx, r, *tableRows, sizes)
	}, printResults)
}

func measure(ctx context.Context, r *rig.Rig, tableRows int, sizes []int) (all []result, err error) {
	folder, err := os.MkdirTemp("", "repairfile")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	if err := r.Exec(ctx, fmt.Sprintf(tableSQL, tableRows)); err != nil {
		return nil, err
	}
	for i, rows := range sizes {
		text := fmt.Sprintf(fileText, rows)
		path := filepath.Join(folder, fmt.Sprintf("terms%d.toml", i))
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return nil, err
		}
		byFile, err := repair(ctx, r, "", result{Way: "file", Rows: rows}, "repair", path)
		if err != nil {
			return nil, err
		}
		all = append(all, byFile)
		if i != 1 {
			continue
		}
		if err := r.Archive(ctx, 1, rows); err != nil {
			return nil, err
		}
		byHandler, err := repair(ctx, r, handlerConfig, result{Way: "handler", Rows: rows},
			"repair", "--positions", fmt.Sprint("1:", rows), "--nothing-sent")
		if err != nil {
			return nil, err
		}
		all = append(all, byHandler)
	}
	return all, nil
}

// spoil makes the first rows wrong.
func spoil(ctx context.Context, r *rig.Rig, rows int) error {
	for _, sql := range []string{
		fmt.Sprintf(`update invoices set term = 0 where id <= %d`, rows), `vacuum analyze`, `checkpoint`,
	} {
		if err := r.Exec(ctx, sql); err != nil {
			return err
		}
	}
	return nil
}

// repair mends the same rows twice: by plain SQL, and by a command's plan and its run with --yes.
func repair(ctx context.Context, r *rig.Rig, config string, measured result, args ...string) (result, error) {
	query := fmt.Sprintf(rowsSQL, measured.Rows)
	if err := spoil(ctx, r, measured.Rows); err != nil {
		return measured, err
	}
	began := time.Now()
	if err := r.Exec(ctx, query+`; update invoices set term = 30 where id in (`+query+`)`); err != nil {
		return measured, err
	}
	measured.PlainSeconds = time.Since(began).Seconds()
	if err := spoil(ctx, r, measured.Rows); err != nil {
		return measured, err
	}
	if err := r.Configure(config); err != nil {
		return measured, err
	}
	began = time.Now()
	for _, yes := range []string{"--yes=false", "--yes"} {
		command := r.Command(ctx, append([]string{args[0], yes}, args[1:]...)...)
		if _, err := rig.Output(command); err != nil {
			return measured, err
		}
		measured.PeakBytes = max(measured.PeakBytes, rig.Peak(command.ProcessState))
	}
	measured.Seconds = time.Since(began).Seconds()
	var wrong int
	err := r.Pool.QueryRow(ctx, `select count(*) from (`+query+`) wrong`).Scan(&wrong)
	if err == nil && wrong > 0 {
		err = fmt.Errorf("the %s has left %d of %d rows wrong", measured.Way, wrong, measured.Rows)
	}
	return measured, err
}

func printResults(w io.Writer, results []result) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "way\trows\tseconds\tof plain SQL\trows a second\tMB of memory\t")
	for _, r := range results {
		fmt.Fprintf(table, "%s\t%d\t%.2f\t%.2f\t%.0f\t%d\t\n",
			r.Way, r.Rows, r.Seconds, r.PlainSeconds, float64(r.Rows)/r.Seconds, r.PeakBytes>>20)
	}
	return table.Flush()
}
