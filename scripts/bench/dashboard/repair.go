package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"reprise.dev/reprise/scripts/bench/rig"
)

// repairResult is what it costs to look at a complete repair.
type repairResult struct {
	Rows int `json:"rows"`
	// Counts and Sums are the times from the key that opens the screen Replays until each is drawn.
	Counts time.Duration `json:"key_to_counts_ns"`
	Sums   time.Duration `json:"key_to_sums_ns"`
	// Account is the time from the key that opens the repair's own screen until its frame.
	Account time.Duration `json:"key_to_account_ns"`
	// ServerBusy is the time that the server has spent on statements while the account stood on the screen.
	ServerBusy time.Duration `json:"server_busy_ns"`
	RestTime   time.Duration `json:"rest_ns"`
}

const creditFile = `rows = "select id, cents from orders where credit is null order by id"

[[step]]
name = "credit"
statement = "update orders set credit = @cents where id = @id"
`

func (r repairResult) print(w io.Writer) error {
	_, err := fmt.Fprintf(w, `a complete repair of %d rows
in the list    counts after %s, sums after %s
its account    after %s
server         busy for %s of %s at rest
`, r.Rows, r.Counts.Round(time.Millisecond), r.Sums.Round(time.Millisecond), r.Account.Round(time.Millisecond),
		r.ServerBusy.Round(time.Millisecond), r.RestTime)
	return err
}

func runRepair(ctx context.Context, bench *rig.Rig, rows int) error {
	folder, err := os.MkdirTemp("", "repair")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(folder) }()
	file := filepath.Join(folder, "goodwill.toml")
	if err := os.WriteFile(file, []byte(creditFile), 0o600); err != nil {
		return err
	}
	if err := bench.Exec(ctx, fmt.Sprintf(`
		create table orders (id int primary key, cents int not null, credit int);
		insert into orders select n, 1 + n %% 500 from generate_series(1, %d) n`, rows)); err != nil {
		return err
	}
	if _, err := bench.Run(ctx, "repair", file, "--nothing-sent", "--yes", "--canary", "0"); err != nil {
		return err
	}
	return bench.Exec(ctx, `vacuum analyze`)
}

func serverBusy(ctx context.Context, bench *rig.Rig) (busy time.Duration, err error) {
	err = bench.Pool.QueryRow(ctx, `
		select active_time * interval '1 millisecond' from pg_stat_database
		where datname = current_database()`).Scan(&busy)
	return busy, err
}

func (o *options) measureRepair(ctx context.Context, bench *rig.Rig) (*repairResult, error) {
	if err := runRepair(ctx, bench, o.repairRows); err != nil {
		return nil, err
	}
	term, err := open(bench.Command(ctx, "tui"))
	if err != nil {
		return nil, err
	}
	defer term.close()
	if err := term.press("", "All is well"); err != nil {
		return nil, err
	}
	r := &repairResult{Rows: o.repairRows, RestTime: o.rest}
	began := time.Now()
	if err := term.press("1", "complete"); err != nil {
		return nil, err
	}
	r.Counts = time.Since(began)
	if err := term.await("as planned"); err != nil {
		return nil, err
	}
	r.Sums = time.Since(began)
	began = time.Now()
	if err := term.press("\r", "repair, "); err != nil {
		return nil, err
	}
	r.Account = time.Since(began)

	// A session reports its time to the statistics up to ten seconds late.
	if err := wait(ctx, 15*time.Second); err != nil {
		return nil, err
	}
	before, err := serverBusy(ctx, bench)
	if err != nil {
		return nil, err
	}
	if err := wait(ctx, o.rest); err != nil {
		return nil, err
	}
	after, err := serverBusy(ctx, bench)
	r.ServerBusy = after - before
	return r, err
}
