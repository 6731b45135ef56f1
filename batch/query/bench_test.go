package query

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// BenchmarkProgress measures the dashboard's query of each second, for a replay with the maximum of partitions.
func BenchmarkProgress(b *testing.B) {
	pool := pgtest.New(b)
	s := NewReader(pool, nil, nil)
	const n = 4096
	for _, sql := range []string{
		`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica) values ('r', 'comissao', 'aplicar', 'executando', 4096, '{}')`,
		`insert into reprocessamento_particao (execucao_id, particao, ultima_posicao, posicao_de, posicao_ate, eventos, projetada_ate, contadores, projecao)
			select 'r', i, i * 1000, i * 1000, i * 1000 + 999, 1000, i * 1000 + 999,
				'{"Read":1000,"Written":900,"Unchanged":100,"Effects":{"notificar-vendedor":{"Applied":900,"Registered":100}}}', '{"Read":1000,"Effects":{}}'
			from generate_series(0, 4095) i`,
	} {
		if _, err := pool.Exec(b.Context(), sql); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportAllocs()
	for b.Loop() {
		p, err := s.Progress(b.Context(), "r")
		if err != nil || p.Total.Effects["notificar-vendedor"].Applied != 900*n {
			b.Fatal(p.Total, err)
		}
	}
}

// BenchmarkFold adds up the partitions alone.
func BenchmarkFold(b *testing.B) {
	parts := make([]record.Partition, 4096)
	for i := range parts {
		parts[i].Counters = record.Counters{Read: 1000, Effects: map[string]record.EffectCounters{"k": {Applied: 1000}}}
	}
	b.ReportAllocs()
	for b.Loop() {
		if sum := record.Total(parts); sum.Read != 4096_000 || sum.Effects["k"].Applied != sum.Read {
			b.Fatalf("%+v", sum)
		}
	}
}

// BenchmarkDiff reads a page of a diff and the keys that the next one carries on after.
func BenchmarkDiff(b *testing.B) {
	pool := pgtest.New(b)
	s := NewReader(pool, nil, nil)
	const n = 10_000
	rows := make([][]any, n)
	for i := range rows {
		rows[i] = []any{"r", fmt.Sprintf("P-%05d", i), int64(i), int64(i * 10), int64(1), int64(2)}
	}
	columns := []string{"execucao_id", "pedido_id", "antes", "depois", "antes_versao", "depois_versao"}
	if _, err := pool.CopyFrom(b.Context(), pgx.Identifier{"reprocessamento_diff"}, columns,
		pgx.CopyFromRows(rows)); err != nil {
		b.Fatal(err)
	}
	for _, sort := range []record.DiffSort{record.ByOrder, record.ByDelta, record.ByPercent} {
		b.Run(string(sort), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				q := record.DiffQuery{Execution: "r", Sort: sort, Limit: n}
				page, err := s.Diff(b.Context(), q)
				if err != nil || len(page) != n || sortKey(q, page[n-1]) == "" {
					b.Fatal(len(page), err)
				}
			}
			b.ReportMetric(float64(b.N*n)/b.Elapsed().Seconds(), "orders/s")
		})
	}
}
