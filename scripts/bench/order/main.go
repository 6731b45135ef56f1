// Command order compares an ordered apply with an unordered one, and measures the memory of a process whose effects
// wait for a closed provider. With -against it compares unordered applies with those of another build instead.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os/exec"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/scripts/bench/rig"
)

type row struct {
	Work  string  `json:"work"`
	Rate  float64 `json:"per_second"`
	Ratio float64 `json:"ratio,omitempty"` // to unordered, or to the other program
	RSS   int64   `json:"peak_rss_bytes"`
}

type bench struct {
	*rig.Rig
	provider *faultprovider.Server
	last     int // position
}

func main() {
	keys := flag.Int("keys", 20_000, "keys of each apply, with three events each")
	waiting := flag.Int("waiting", 1_000_000, "effects that wait; 0: leave that out")
	other := flag.String("against", "", "another `program`")
	rounds := flag.Int("rounds", 3, "runs of each side, with -against")
	rig.Measure("order", func(ctx context.Context, r *rig.Rig) ([]row, error) {
		provider, err := faultprovider.Start(faultprovider.Options{})
		if err != nil {
			return nil, err
		}
		defer provider.Close()
		b := &bench{Rig: r, provider: provider}
		if *other != "" {
			return b.against(ctx, *other, 3**keys, max(*rounds, 1))
		}
		rows, err := b.compare(ctx, *keys)
		if err != nil || *waiting == 0 {
			return rows, err
		}
		last, err := b.wait(ctx, *waiting)
		return append(rows, last), err
	}, show)
}

func show(w io.Writer, rows []row) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "work\teffects/s\tpeak MB\tratio")
	for _, r := range rows {
		ratio := ""
		if r.Ratio > 0 {
			ratio = fmt.Sprintf("%.2f", r.Ratio)
		}
		fmt.Fprintf(table, "%s\t%.0f\t%d\t%s\n", r.Work, r.Rate, r.RSS>>20, ratio)
	}
	return table.Flush()
}

// layout says how the events of a key lie in the archive.
type layout struct {
	perKey      int
	isScattered bool
}

func (l layout) String() string {
	if l.isScattered {
		return "scattered"
	}
	return "side by side"
}

// archiveSQL appends $2 events after position $1, $4 of each key; with $3 those lie anywhere, else side by side.
const archiveSQL = `
	insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
	select p, 'ev-' || p, 'pedido.pago', 'P-' || $1 + k, row_number() over (partition by k order by p),
		'{"valorCentavos": 1000, "percentual": 5}', '2026-10-14'
	from (select i / $4::int as k, $1::int + row_number() over (order by case when $3 then md5(i::text) end, i) as p
		from generate_series(0, $2::int - 1) i) e
	order by p`

// queue archives events, and returns the command that applies them.
func (b *bench) queue(ctx context.Context, config string, events int, shape layout) (*exec.Cmd, error) {
	id, first := fmt.Sprint("after-", b.last), b.last+1
	if _, err := b.Pool.Exec(ctx, archiveSQL, b.last, events, shape.isScattered, shape.perKey); err != nil {
		return nil, err
	}
	b.last += events
	if err := errors.Join(b.Exec(ctx, `analyze evento_arquivado`), b.Configure(config)); err != nil {
		return nil, err
	}
	_, err := b.Run(ctx, "replay", "queue", "--apply", "--id", id, "--positions", fmt.Sprintf("%d:%d", first, b.last))
	return b.Command(ctx, "replay", "run", id), err
}

func (b *bench) compare(ctx context.Context, keys int) (rows []row, err error) {
	for _, shape := range []layout{{perKey: 3}, {perKey: 3, isScattered: true}} {
		plain, err := b.apply(ctx, "unordered, "+shape.String(), "", 3*keys, shape)
		if err != nil {
			return nil, err
		}
		ordered, err := b.apply(ctx, "ordered, "+shape.String(), "[commission]\nordered = true", 3*keys, shape)
		if err != nil {
			return nil, err
		}
		ordered.Ratio = ordered.Rate / plain.Rate
		rows = append(rows, plain, ordered)
	}
	return rows, nil
}

func (b *bench) apply(ctx context.Context, work, config string, events int, shape layout) (row, error) {
	b.provider.Reset()
	cmd, err := b.queue(ctx, rig.Effects(b.provider.URL, 16, config), events, shape)
	if err != nil {
		return row{}, err
	}
	var r record.Replay
	out, err := rig.Output(cmd)
	if err := cmp.Or(err, json.Unmarshal(out, &r)); err != nil {
		return row{}, err
	}
	if n := b.provider.Totals().Deliveries; r.State != record.Done || n != int64(events) {
		return row{}, fmt.Errorf("%s: %s after %d deliveries", work, r.State, n)
	}
	return row{Work: work, Rate: float64(events) / r.Summary.Elapsed.Seconds(), RSS: rig.Peak(cmd.ProcessState)}, nil
}

const nightConfig = `
[handlers.night]
events = ["pedido.pago"]
program = '{effects: [{kind: "sms", content: .key}, (select(.position %% 100 == 0) | {kind: "mail", content: .key})]}'
[effects]
sms = {mode = "aplicar", provider = "closed"}
mail = {mode = "aplicar", provider = "open"}
[providers]
closed = {url = %[1]q, hours = %[2]q, zone = "UTC"}
open = {url = %[1]q}
`

// wait runs an apply until a text message of each event waits, and the mail of every hundredth is delivered.
func (b *bench) wait(ctx context.Context, events int) (row, error) {
	const waitingSQL = `select coalesce(sum((contadores ->> 'Waiting')::int), 0) from reprocessamento_particao`
	ctx, cancel := context.WithTimeout(ctx, time.Hour)
	defer cancel()
	b.provider.Reset()
	opens := time.Now().UTC().Add(6 * time.Hour)
	hours := opens.Format("15:04-") + opens.Add(time.Hour).Format("15:04")
	cmd, err := b.queue(ctx, fmt.Sprintf(nightConfig, b.provider.URL+"/notify", hours), events, layout{perKey: 3})
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return row{}, err
	}
	began := time.Now()
	for n := 0; err == nil && (n < events || b.provider.Totals().Deliveries < int64(events/100)); {
		time.Sleep(200 * time.Millisecond)
		err = b.Pool.QueryRow(ctx, waitingSQL).Scan(&n)
	}
	rate := float64(events) / time.Since(began).Seconds()
	time.Sleep(5 * time.Second) // of looking at the full queue
	cancel()
	_ = cmd.Wait() // killed
	return row{Work: fmt.Sprint(events, " wait for a closed provider"), Rate: rate, RSS: rig.Peak(cmd.ProcessState)}, err
}
