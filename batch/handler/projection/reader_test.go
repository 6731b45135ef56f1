package projection

import (
	"context"
	"errors"
	"slices"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

type sees func(replay.Event) replay.Result

func (sees) Name() string { return "sees" }

func (sees) Types() []string { return []string{"t"} }

func (sees) Kinds() []string { return nil }

func (sees) State() *replay.Table { return nil }

func (sees) Meaning() map[string]string { return nil }

func (f sees) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, f)
}

// TestChunk_EndsAtPayloadLimit: a chunk of large events ends early, the next one continues there, and the connection
// pool stays intact.
func TestChunk_EndsAtPayloadLimit(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const events = 50
	if _, err := pool.Exec(t.Context(), `
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, 't', 'P-' || g, 1, to_jsonb(repeat('x', 1000000)), 'epoch' from generate_series(1, $1::int) g`, events); err != nil {
		t.Fatal(err)
	}
	reader := NewReader(sees(func(replay.Event) replay.Result { return replay.Result{Err: errors.New("no")} }), nil)
	after, chunks := int64(0), 0
	for more := true; more; chunks++ {
		var chunk []Event
		var bytes int
		var err error
		chunk, bytes, more, err = reader.ReadChunk(t.Context(), pool, record.Scope{}, after, events, 1000)
		if err != nil {
			t.Fatal(err)
		}
		if bytes > ChunkBytes+1_000_100 {
			t.Errorf("a chunk of %d bytes", bytes)
		}
		for _, p := range chunk {
			if after++; p.Position != after {
				t.Fatalf("position %d follows %d", p.Position, after-1)
			}
		}
	}
	if after != events || chunks < 3 {
		t.Errorf("%d events in %d chunks, want %d in at least 3", after, chunks, events)
	}
}

// TestReadSome_MetadataIsOptional: statements that were written before events had metadata still work.
func TestReadSome_MetadataIsOptional(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const event = `select 0, 1::bigint, 'ev-1', 't', 'P-1', 1::bigint, '{}'::jsonb, now(), false`
	var seen []string
	reader := NewReader(sees(func(e replay.Event) replay.Result {
		seen = append(seen, string(e.Metadata))
		return replay.Result{}
	}), nil)
	for _, sql := range []string{event + `, '{"a": 1}'::jsonb`, event} {
		if _, _, err := reader.ReadSome(t.Context(), pool, sql, nil); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(seen, []string{`{"a": 1}`, ""}) {
		t.Errorf("the handler saw %q", seen)
	}
}
