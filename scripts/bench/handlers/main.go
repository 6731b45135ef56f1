// Command handlers compares three kinds of handlers: the built-in commission, the same rule in jq, and the same rule as
// a process in Go. Each simulates the archive several times, with payloads of several sizes.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"reprise.dev/reprise/batch/events/sample"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/scripts/bench/rig"
)

type result struct {
	Handler string        `json:"handler"`
	Payload int           `json:"payload_bytes"`
	Took    time.Duration `json:"took_ns"` // the median
	Rate    float64       `json:"events_a_second"`
	Ratio   float64       `json:"ratio"` // to the built-in one
}

// All handlers must produce the state of the built-in one, in the same table.
const (
	suppress = "[effects.notificar-vendedor]\nmode = \"suprimir\"\n"
	state    = `
[handlers.own.state]
table = "comissao"
key = "pedido_id"
version = "versao_evento"
touched = "atualizado_em"
columns = { valor_centavos = "" }
measure = "valor_centavos"
`
	program = suppress + `
[handlers.own]
events = ["pedido.pago"]
program = '''
  (.payload.valorCentavos * .payload.percentual / 100 | round_half_up) as $value
  | {state: {valor_centavos: $value},
     effects: [{kind: "notificar-vendedor", content: {pedidoId: .key, valorCentavos: $value}}]}'''
` + state
	command = suppress + `
[handlers.own]
events = ["pedido.pago"]
command = ["./replay"]
folder = %q
` + state
)

func main() {
	events := flag.Int("events", 200_000, "events of the archive")
	rounds := flag.Int("rounds", 3, "how often each handler simulates it")
	rig.Measure("handlers", func(ctx context.Context, r *rig.Rig) ([]result, error) {
		return measure(ctx, r, *events, *rounds)
	}, print)
}

func measure(ctx context.Context, r *rig.Rig, events, rounds int) (all []result, err error) {
	folder, err := os.MkdirTemp("", "reprise-handler")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	if err := buildProcess(ctx, folder); err != nil {
		return nil, err
	}
	if _, err := sample.Insert(ctx, r.Pool, sample.Options{Events: events, Seed: 1}); err != nil {
		return nil, err
	}
	ways := []struct{ name, config string }{
		{"built-in", suppress}, {"jq", program}, {"process", fmt.Sprintf(command, folder)},
	}
	runs := 0
	for _, size := range []int{0, 1 << 10, 10 << 10} {
		if size > 0 {
			// The text does not compress, so that the payload has its nominal size.
			if err := r.Exec(ctx, fmt.Sprintf(`
				update evento_arquivado set payload = payload || jsonb_build_object('itens',
					(select string_agg(md5(posicao::text || i), '') from generate_series(1, %d) i))`, size/32)); err != nil {
				return nil, err
			}
			if err := r.Exec(ctx, `vacuum full analyze evento_arquivado`); err != nil {
				return nil, err
			}
		}
		took := make([][]time.Duration, len(ways))
		for range rounds {
			for i, way := range ways {
				runs++
				d, err := simulate(ctx, r, way.config, fmt.Sprintf("bench-%d", runs), events)
				if err != nil {
					return nil, fmt.Errorf("%s, payloads of %d bytes: %w", way.name, size, err)
				}
				took[i] = append(took[i], d)
				fmt.Fprintf(os.Stderr, "%-8s %6d bytes %s\n", way.name, size, d.Round(time.Millisecond))
			}
		}
		for i, way := range ways {
			slices.Sort(took[i])
			median := took[i][rounds/2]
			all = append(all, result{
				Handler: way.name, Payload: size, Took: median, Rate: float64(events) / median.Seconds(),
				Ratio: took[0][rounds/2].Seconds() / median.Seconds(),
			})
		}
	}
	return all, nil
}

// buildProcess builds the Go handler that the protocol's tests use.
func buildProcess(ctx context.Context, folder string) error {
	const source = "scripts/handlers"
	if err := os.CopyFS(folder, os.DirFS(filepath.Join(source, "testdata/go"))); err != nil {
		return err
	}
	adapter, err := os.ReadFile(filepath.Join(source, "serve.go"))
	if err != nil {
		return err
	}
	for name, text := range map[string][]byte{
		"handlers/serve.go": adapter, "go.mod": []byte("module example.org/replay\n\ngo 1.27\n"),
	} {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, text, 0o600); err != nil {
			return err
		}
	}
	build := exec.CommandContext(ctx, "go", "build", "-o", "replay", ".")
	build.Dir = folder
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build the process: %w: %s", err, out)
	}
	return nil
}

func simulate(ctx context.Context, r *rig.Rig, config, id string, events int) (time.Duration, error) {
	if err := r.Configure("[run]\nworkers = 2\n" + config); err != nil {
		return 0, err
	}
	if _, err := r.Run(ctx, "replay", "queue", "--id", id, "--positions", fmt.Sprintf("1:%d", events)); err != nil {
		return 0, err
	}
	out, err := r.Run(ctx, "replay", "run", id)
	if err != nil {
		return 0, err
	}
	var done record.Replay
	if err := json.Unmarshal(out, &done); err != nil {
		return 0, err
	}
	if done.State != record.Done || done.Summary.Read != int64(events) || done.Summary.Orders == 0 {
		return 0, fmt.Errorf("%s is %s: %+v", id, done.State, done.Summary)
	}
	return done.Summary.Elapsed, nil
}

func print(w io.Writer, results []result) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "handler\tpayload beside its own\tseconds\tevents a second\tto the built-in one\t")
	for _, r := range results {
		fmt.Fprintf(t, "%s\t%d\t%.2f\t%.0f\t%.2f\t\n", r.Handler, r.Payload, r.Took.Seconds(), r.Rate, r.Ratio)
	}
	return t.Flush()
}
