package engine_test

import (
	"fmt"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// Blocks that a query may read in addition to those for each returned row, and for each changed row with its index
// entries.
const (
	costAnyway = 70
	costOfRow  = 10
	costOfMove = 22
)

// history fills the tables with what many replays of a large archive leave: 100,000 archived events with an effect
// each, and diffs, failures and divergences of several replays.
func history(b *batchtest.Bench) {
	b.T.Helper()
	for _, sql := range []string{
		`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
			select i, 'ev-' || i, 'pedido.pago', 'P-' || i / 2, i, '{"valorCentavos":10000,"percentual":5}',
				'epoch'::timestamptz + i * interval '1 second'
			from generate_series(1, 100000) i`,
		`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo)
			select 'ev-' || i || ':notificar-vendedor', 'ev-' || i, 'notificar-vendedor', 'concluido', 'ao-vivo',
				'{"valorCentavos":500}'
			from generate_series(1, 100000) i`,
		`insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao)
			select 'r-' || r, 'P-' || lpad(i::text, 5, '0'), i % 97, i % 89, 1, 2 from generate_series(5, 9) r, generate_series(1, 40000) i`,
		`insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo)
			select 'r-' || r, i, 'ev-' || i, 'P-' || i, 'x' from generate_series(0, 19) r, generate_series(1, 5000) i`,
		`insert into reprocessamento_divergencia (execucao_id, chave, pedido_id, enviado, enviaria)
			select 'r-' || r, 'ev-' || i, 'P-' || i, '{}', '{}' from generate_series(0, 19) r, generate_series(1, 5000) i`,
	} {
		b.Exec(sql)
	}
}

// TestCost_WhatIsReturned: queries for people read about as many blocks as they return rows, regardless of the
// history's size and of statistics.
func TestCost_WhatIsReturned(t *testing.T) {
	if testing.Short() {
		t.Skip("volume")
	}
	t.Parallel()
	for _, analyzed := range []bool{false, true} {
		t.Run(fmt.Sprintf("analyzed %v", analyzed), func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			history(b)
			if analyzed {
				b.Exec(`vacuum analyze`)
			}
			wantDiffCosts(b)
			wantCosts(b)
		})
	}
}

func wantCost(b *batchtest.Bench, table, what string, rows int, f func() (int, error)) {
	b.T.Helper()
	wantAtMost(b, table, what, rows, costOfRow, f)
}

func wantAtMost(b *batchtest.Bench, table, what string, rows, each int, f func() (int, error)) {
	b.T.Helper()
	n := pgtest.Blocks(b.T, b.Pool, table, func() {
		if got, err := f(); err != nil || got != rows {
			b.T.Fatalf("%s: %d rows, want %d, %v", what, got, rows, err)
		}
	})
	if most := int64(costAnyway + each*rows); n > most {
		b.T.Errorf("%s: %d blocks of %s for %d rows, want at most %d", what, n, table, rows, most)
	}
}

// wantDiffCosts pages through a diff: by order a page reads only its own rows; by another column it reads and sorts the
// diff of this replay only.
func wantDiffCosts(b *batchtest.Bench) {
	b.T.Helper()
	const page = 20
	store := b.Store()
	diff := func(q record.DiffQuery) func() (int, error) {
		q.Execution, q.Limit = "r-7", page
		return func() (int, error) {
			list, err := store.Diff(b.T.Context(), q)
			return len(list), err
		}
	}
	middle := &record.DiffRow{OrderID: "P-25000", Before: new(int64), After: 16}
	for _, descending := range []bool{false, true} {
		for what, q := range map[string]record.DiffQuery{
			"first page": {}, "deep page": {After: middle}, "prefix": {Prefix: "P-399"},
			"deep in a prefix": {Prefix: "P-2", After: middle}, "changed only": {ChangedOnly: true},
		} {
			q.Descending = descending
			wantCost(b, "reprocessamento_diff", fmt.Sprintf("%s, descending %v", what, descending), page, diff(q))
		}
		for _, sort := range []record.DiffSort{
			record.ByDelta, record.ByPercent, record.ByBefore, record.ByAfter,
			record.ByVersion,
		} {
			for _, after := range []*record.DiffRow{nil, middle} {
				q := record.DiffQuery{Sort: sort, Descending: descending, After: after}
				n := pgtest.Blocks(b.T, b.Pool, "reprocessamento_diff", func() {
					if _, err := diff(q)(); err != nil {
						b.T.Fatal(err)
					}
				})
				if all := blocksOf(b, "reprocessamento_diff"); n > all/2 {
					b.T.Errorf("by %s, descending %v: %d of %d blocks for one run of 5", sort, descending, n, all)
				}
			}
		}
	}
}

func blocksOf(b *batchtest.Bench, table string) int64 {
	b.T.Helper()
	return batchtest.Scan[int64](b, `select pg_table_size($1::text::regclass) / current_setting('block_size')::bigint`,
		table)
}

func wantCosts(b *batchtest.Bench) {
	b.T.Helper()
	st, ctx := b.Store(), b.T.Context()
	wantCost(b, "reprocessamento_falha", "failures", 50, func() (int, error) {
		list, err := st.Failures(ctx, "r-7", &record.Failure{Execution: "r-7", Position: 2500}, 50)
		return len(list), err
	})
	wantCost(b, "reprocessamento_divergencia", "told otherwise", 50, func() (int, error) {
		list, err := st.Divergences(ctx, "r-7", "ev-3", 50)
		return len(list), err
	})
	wantCost(b, "evento_arquivado", "an event", 1, func() (int, error) {
		_, err := st.Event(ctx, "ev-77")
		return 1, err
	})
	wantCost(b, "evento_arquivado", "an order's history", 2, func() (int, error) {
		list, err := batchtest.History(ctx, st, "P-77")
		return len(list), err
	})
	for what, scope := range map[string]record.Scope{
		"positions": batchtest.Positions(50_000, 50_099),
		"window":    batchtest.Window(50_000, 50_100),
	} {
		preview := func() (int, error) {
			p, err := st.Preview(ctx, record.Request{Mode: record.Apply, Scope: scope})
			if err == nil && p.Kinds[0].Registered != 100 {
				b.T.Errorf("preview of %s: %+v", what, p.Kinds)
			}
			return int(p.Events), err
		}
		wantCost(b, "evento_arquivado", "preview of "+what, 100, preview)
		wantCost(b, "efeito_aplicado", "preview of "+what, 100, preview)
	}
	metrics := func() (int, error) {
		ch := make(chan prometheus.Metric, 100)
		query.NewCollector(st.Reader).Collect(ch)
		return 0, nil
	}
	wantCost(b, "efeito_aplicado", "metrics", 0, metrics)
	wantCost(b, "evento_arquivado", "metrics", 0, metrics)

	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, atualizado_em)
		select 'left-' || i || ':notificar-vendedor', 'left-' || i, 'notificar-vendedor', 'reservado', 'ao-vivo', 'manter', 'epoch' from generate_series(1, 10) i`)
	wantAtMost(b, "efeito_aplicado", "sweep", 10, costOfMove, func() (int, error) {
		report, err := b.Host().Sweep(ctx)
		return int(report.Uncertain[ledger.ReasonAbandoned]), err
	})
}
