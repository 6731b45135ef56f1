package send

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// The benchmarks measure the work for each event or effect, without the database and the handler.

const benchKind = "k"

// instant is a handler that has its answer ready.
type instant struct{ result replay.Result }

func (instant) Name() string { return "instant" }

func (instant) Types() []string { return []string{"t"} }

func (instant) Kinds() []string { return []string{benchKind} }

func (instant) State() *replay.Table { return nil }

func (instant) Meaning() map[string]string { return nil }

func (h instant) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(replay.Event) replay.Result { return h.result })
}

func wanted() []replay.Wanted {
	return []replay.Wanted{{Kind: benchKind, Content: json.RawMessage(`{"valorCentavos":500}`)}}
}

func perEvent(b *testing.B, n int) { b.ReportMetric(float64(b.N*n)/b.Elapsed().Seconds(), "events/s") }

func benchChunk(n int) []projection.Event {
	chunk := make([]projection.Event, n)
	for i := range chunk {
		chunk[i] = projection.Event{
			Position: int64(i), ID: fmt.Sprintf("ev-%d", i), Order: fmt.Sprintf("P-%d", i), Version: 1,
			Value: 500, Effects: wanted(),
		}
	}
	return chunk
}

// BenchmarkRead reads and projects a chunk.
func BenchmarkRead(b *testing.B) {
	pool := pgtest.New(b)
	const n = 10_000
	_, err := pool.Exec(b.Context(), `insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select i, 'ev-' || i, 't', 'P-' || i, 1, '{"valorCentavos":15990,"percentual":5}', '2026-10-14' from generate_series(1, $1::int) i`, n)
	if err != nil {
		b.Fatal(err)
	}
	reader := projection.NewReader(instant{replay.Result{Effects: wanted()}}, nil)
	b.ReportAllocs()
	for b.Loop() {
		chunk, _, _, err := reader.Read(b.Context(), pool, record.Scope{}, 0, n, n, func(int) bool { return false })
		if err != nil || len(chunk) != n {
			b.Fatal(len(chunk), err)
		}
	}
	perEvent(b, n)
}

// BenchmarkKeep spreads a chunk over the parts of the state and keeps it.
func BenchmarkKeep(b *testing.B) {
	pool := pgtest.New(b)
	tx, err := pool.Begin(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = tx.Rollback(b.Context()) }()
	const n = 10_000
	chunk := benchChunk(n)
	var at write.Borders
	for i := range 63 {
		at = append(at, fmt.Sprintf("P-%d", 1000+i*140))
	}
	r := &write.Target{Execution: "r", Mode: record.Apply, Borders: at}
	b.ReportAllocs()
	for b.Loop() {
		if err := write.Keep(b.Context(), tx, r, 0, chunk); err != nil {
			b.Fatal(err)
		}
	}
	perEvent(b, n)
}

// BenchmarkTasks lists a chunk's wanted effects, and counts their outcomes.
func BenchmarkTasks(b *testing.B) {
	const n = 10_000
	chunk := benchChunk(n)
	rules := map[string]record.Rule{benchKind: {
		Mode: record.ModeApply, When: record.WhenAlways, Provider: "p",
		Policy: ledger.Policy{OnFailure: ledger.Keep},
	}}
	r := &Run{Target: write.Target{Mode: record.Apply, Rules: rules}}
	b.ReportAllocs()
	for b.Loop() {
		tasks := wantedTasks("r", rules, chunk)
		r.progress.reset(tasks)
		for i := range tasks {
			tasks[i].outcome = outcomeApplied
			r.progress.countCall(&tasks[i])
		}
		settled, tasks := concludedPrefix(chunk, tasks)
		ruledOut, got := CountRuledOut(rules, chunk[:settled]), countEffects(tasks)
		if len(ruledOut) != 0 || got.Effects[benchKind].Applied != n {
			b.Fatalf("%+v", got)
		}
	}
	perEvent(b, n)
}
