package query_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// TestLists_CountedUpToLimit: the cost of counting is limited, however long the list is.
func TestLists_CountedUpToLimit(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	st, ctx := b.Store(), t.Context()
	lists := map[string]struct {
		fill, table string
		count       func() (query.Count, error)
	}{
		"replays": {
			`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, criado_em)
			select 'r-' || i, 'comissao', 'simular', 'concluido', 1, '{}', '2026-01-01'::timestamptz + i * interval '1 minute' from generate_series($1::int, $2::int) i`,
			"reprocessamento", func() (query.Count, error) { return st.ReplayCount(ctx, query.Replays{}) },
		},
		"slots": {
			`insert into agenda_disparo (tarefa, previsto_para, estado, executor)
			select 't', '2026-01-01'::timestamptz + i * interval '1 minute', 'concluido', 'h' from generate_series($1::int, $2::int) i`,
			"agenda_disparo", func() (query.Count, error) { return st.FiringCount(ctx) },
		},
		"failures": {
			`insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo)
			select r, i, 'ev-' || i, 'P-' || i, 'x' from generate_series($1::int, $2::int) i, unnest('{r-7,r-8}'::text[]) r`,
			"reprocessamento_falha", func() (query.Count, error) { return st.FailureCount(ctx, "r-7") },
		},
	}
	for name, l := range lists {
		cost := func(first, last int, want query.Count) int64 {
			b.Exec(l.fill, first, last)
			b.Exec(`vacuum analyze ` + l.table)
			return pgtest.Blocks(t, b.Pool, l.table, func() {
				if got, err := l.count(); err != nil || got != want {
					t.Fatalf("%s: %+v, want %+v, %v", name, got, want, err)
				}
			})
		}
		cost(1, 42, query.Count{Rows: 42})
		full := cost(43, query.CountLimit+1, query.Count{Rows: query.CountLimit, More: true})
		if double := cost(query.CountLimit+2, 3*query.CountLimit,
			query.Count{Rows: query.CountLimit, More: true}); double > full*3/2+10 {
			t.Errorf("%s: %d blocks to count to the limit, %d in a list three times as long", name, full, double)
		}
	}
}

// TestReplays_FoundByText: by part of the id, the state, the mode or a person's name, ignoring case, or by translated
// states and modes. Pages follow one another, and the count covers all of them.
func TestReplays_FoundByText(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	err := pgtest.Unguarded(t.Context(), b.Pool,
		`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, pedido_por, aprovado_por, criado_em) values
		('sim-1', 'comissao', 'simular', 'concluido', 1, '{}', 'ana', null, '2026-01-01'),
		('fix-1', 'comissao', 'aplicar', 'parcial', 1, '{}', 'ana', 'Bruno', '2026-01-02'),
		('fix-2', 'comissao', 'aplicar', 'pausado', 1, '{}', 'carla', 'ana', '2026-01-03'),
		('sim-2', 'comissao', 'simular', 'falhou', 1, '{}', 'carla', null, '2026-01-04')`)
	if err != nil {
		t.Fatal(err)
	}
	st, ctx := b.Store(), t.Context()
	for i, c := range []struct {
		q    query.Replays
		want []string
	}{
		{query.Replays{}, []string{"sim-2", "fix-2", "fix-1", "sim-1"}},
		{query.Replays{Text: "FIX"}, []string{"fix-2", "fix-1"}},
		{query.Replays{Text: "bruno"}, []string{"fix-1"}},
		{query.Replays{Text: "ana"}, []string{"fix-2", "fix-1", "sim-1"}},
		{query.Replays{Text: "pausa"}, []string{"fix-2"}},
		{query.Replays{Text: "simula"}, []string{"sim-2", "sim-1"}},
		{query.Replays{Text: "done", States: []record.State{record.Done}}, []string{"sim-1"}},
		{query.Replays{Text: "apply", Modes: []record.Mode{record.Apply}}, []string{"fix-2", "fix-1"}},
		{query.Replays{Text: "%"}, nil},
		{query.Replays{Text: "nobody"}, nil},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			var found []string
			for q := c.q; ; {
				q.Limit = 2
				page, err := st.Replays(ctx, q)
				if err != nil {
					t.Fatal(err)
				}
				for _, r := range page {
					found = append(found, r.ID)
				}
				if len(page) < q.Limit {
					break
				}
				q.Before = page[len(page)-1].CreatedAt
			}
			if !slices.Equal(found, c.want) {
				t.Errorf("found %v, want %v", found, c.want)
			}
			if n, err := st.ReplayCount(ctx, c.q); err != nil || n != (query.Count{Rows: int64(len(c.want))}) {
				t.Errorf("counted %+v, want %d, %v", n, len(c.want), err)
			}
		})
	}
	if page, err := st.Replays(ctx, query.Replays{Before: time.Date(2026, 1, 2, 0, 0, 0, 0,
		time.UTC)}); err != nil || len(page) != 1 {
		t.Errorf("before the second: %d, %v", len(page), err)
	}
}
