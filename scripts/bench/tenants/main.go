// Command tenants measures what a dead and a slow tenant cost the others, and the memory that many tenants take.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/scripts/bench/rig"
)

type row struct {
	Work string `json:"work"`
	// Rate counts the webhooks of the healthy tenants, and Ratio compares it with that of the row before.
	Rate  float64 `json:"per_second"`
	Ratio float64 `json:"ratio,omitempty"`
	RSS   int64   `json:"peak_rss_bytes"`
}

// The first two tenants are the ones that may be dead and slow, so no rate counts them.
const (
	deadTenant = iota
	slowTenant
	firstHealthy
)

const (
	usualAnswer = 20 * time.Millisecond
	slowAnswer  = 2 * time.Second
)

// work is one repair to measure.
type work struct {
	name, orderBy string
	tenants       int
	hasFaults     bool
}

type bench struct {
	*rig.Rig
	folder        string
	rows, repairs int
}

func main() {
	rows := flag.Int("rows", 10_000, "webhooks of each repair")
	rounds := flag.Int("rounds", 3, "runs of each side")
	rig.Measure("tenants", func(ctx context.Context, r *rig.Rig) ([]row, error) {
		folder, err := os.MkdirTemp("", "tenants")
		if err != nil {
			return nil, err
		}
		defer func() { _ = os.RemoveAll(folder) }()
		b := &bench{Rig: r, folder: folder, rows: *rows}
		return b.measure(ctx, max(*rounds, 1))
	}, show)
}

func show(w io.Writer, rows []row) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "work\twebhooks/s\tpeak MB\tratio")
	for _, r := range rows {
		ratio := ""
		if r.Ratio > 0 {
			ratio = fmt.Sprintf("%.2f", r.Ratio)
		}
		fmt.Fprintf(table, "%s\t%.0f\t%d\t%s\n", r.Work, r.Rate, r.RSS>>20, ratio)
	}
	return table.Flush()
}

// measure runs the two sides of each pair in turns, and keeps the median of each.
func (b *bench) measure(ctx context.Context, rounds int) (rows []row, err error) {
	const sequence = "order by id"
	for _, pair := range [][2]work{
		{{name: "10 tenants", tenants: 10}, {name: "one dead, one slow", tenants: 10, hasFaults: true}},
		{
			{name: "10 tenants in sequence", tenants: 10, orderBy: sequence},
			{name: "one dead, one slow", tenants: 10, orderBy: sequence, hasFaults: true},
		},
		{{name: "100 tenants", tenants: 100}, {name: "a tenant for each row", tenants: b.rows}},
	} {
		var runs [2][]row
		for i := range 2 * rounds {
			measured, err := b.repair(ctx, pair[i%2])
			if err != nil {
				return nil, err
			}
			runs[i%2] = append(runs[i%2], measured)
		}
		for _, side := range runs {
			slices.SortFunc(side, func(a, b row) int { return int(a.Rate - b.Rate) })
			rows = append(rows, side[rounds/2])
		}
		rows[len(rows)-1].Ratio = rows[len(rows)-1].Rate / rows[len(rows)-2].Rate
	}
	return rows, nil
}

const tablesSQL = `
	drop table if exists endpoints, deliveries;
	create table endpoints as select g as id, case when g = %[4]d and %[5]t then 'http://127.0.0.1:1' else '%[1]s/' || g end as url,
		encode(sha256(g::text::bytea), 'base64') as secret from generate_series(0, %[2]d - 1) g;
	create table deliveries as select g as id, g %% %[2]d as endpoint, jsonb_build_object('n', g) as payload
		from generate_series(%[6]d, %[6]d + %[3]d - 1) g;
	alter table endpoints add primary key (id);
	alter table deliveries add primary key (id);
	analyze endpoints, deliveries`

const repairFile = `
rows = "select id, endpoint, payload from deliveries %s"
[[step]]
name = "deliver"
tenant = "endpoint"
recipient = "select url, secret from endpoints where id = @endpoint"
url = "recipient:url"
signing_keys = ["recipient:secret"]
request = '{body: .content.payload}'
allow_hosts = ["127.0.0.1"]
`

// receiver notes when the healthy tenants have got their first and their last webhook.
type receiver struct {
	hasFaults bool
	wanted    int
	// hasAll is closed at the last one.
	hasAll chan struct{}

	mu          sync.Mutex
	got         int
	first, last time.Time
}

func (r *receiver) ServeHTTP(_ http.ResponseWriter, request *http.Request) {
	tenant, _ := strconv.Atoi(request.URL.Path[1:]) // The table has written it.
	if tenant == slowTenant && r.hasFaults {
		time.Sleep(slowAnswer)
	}
	time.Sleep(usualAnswer)
	if tenant < firstHealthy {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.got++
	r.last = time.Now()
	if r.got == 1 {
		r.first = r.last
	}
	if r.got == r.wanted {
		close(r.hasAll)
	}
}

// repair ends the program once the healthy tenants have all their webhooks, because the slow one would take an hour.
func (b *bench) repair(ctx context.Context, w work) (row, error) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	rows := b.rows / w.tenants * w.tenants
	wanted := rows - rows/w.tenants*firstHealthy
	counter := &receiver{hasFaults: w.hasFaults, wanted: wanted, hasAll: make(chan struct{})}
	server := httptest.NewServer(counter)
	defer server.Close()
	b.repairs++
	path := filepath.Join(b.folder, fmt.Sprintf("hooks%d.toml", b.repairs))
	tables := fmt.Sprintf(tablesSQL, server.URL, w.tenants, rows, deadTenant, w.hasFaults, b.repairs*b.rows)
	if err := errors.Join(b.Exec(ctx, tables), b.Configure(""), os.WriteFile(path, fmt.Appendf(nil, repairFile, w.orderBy), 0o600)); err != nil {
		return row{}, err
	}
	go func() {
		select {
		case <-counter.hasAll:
			end()
		case <-ctx.Done():
		}
	}()
	// The earlier repairs have an equal step, and were cut short.
	program := b.Command(ctx, "repair", path, "--nothing-sent", "--yes", "--canary", "0",
		"--accept", "doubt:other-repair")
	printed, err := program.CombinedOutput()
	counter.mu.Lock()
	defer counter.mu.Unlock()
	if counter.got != counter.wanted {
		return row{}, fmt.Errorf("%s: %d of %d webhooks have arrived: %w\n%s", w.name, counter.got, counter.wanted, err, printed)
	}
	rate := float64(counter.got) / counter.last.Sub(counter.first).Seconds()
	return row{Work: w.name, Rate: rate, RSS: rig.Peak(program.ProcessState)}, nil
}
