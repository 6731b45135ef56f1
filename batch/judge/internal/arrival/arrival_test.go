package arrival_test

import (
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/judge/internal/arrival"
	"reprise.dev/reprise/schema/pgtest"
)

// eventsAt archives events of the 2nd of March at the positions of the query that follows it.
const eventsAt = `insert into evento_arquivado select n, 'e' || n, 't', 'k' || n, 1, '{}', '2026-03-02 23:59Z' from `

// grownDays looks, and returns which of the first three days of March may have grown since an instant.
func grownDays(b *batchtest.Bench, counted time.Time) (days []int) {
	b.T.Helper()
	arrivals, err := arrival.Look(b.T.Context(), b.Pool)
	if err != nil {
		b.T.Fatal(err)
	}
	for day := 1; day <= 3; day++ {
		from := time.Date(2026, 3, day, 0, 0, 0, 0, time.UTC)
		if arrivals.MayHaveGrown(from, from.AddDate(0, 0, 1), counted) {
			days = append(days, day)
		}
	}
	return days
}

func now(b *batchtest.Bench) time.Time {
	return batchtest.Scan[time.Time](b, `select clock_timestamp()`)
}

func TestLook(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	its, all := []int{2}, []int{1, 2, 3}
	for _, step := range []struct {
		name, sql string
		want      []int
	}{
		{"the first look", `select`, all},
		{"nothing", `select`, nil},
		{"the first events", eventsAt + `unnest('{10,11,20}'::int[]) n`, its},
		{"nothing since", `select`, nil},
		{"a late commit", eventsAt + `unnest('{15}'::int[]) n`, its},
		{"a day later", `update evento_chegada set desde = desde - interval '25 hours'`, all},
		{"a gap from before that", eventsAt + `unnest('{16}'::int[]) n`, its},
		{"many gaps", eventsAt + `generate_series(100, 5000, 2) n`, its},
		{"a recent one of them", eventsAt + `unnest('{4999}'::int[]) n`, its},
		{"below all", eventsAt + `unnest('{-5}'::int[]) n`, its},
		{"no finite time", `insert into evento_arquivado values (6000, 'i', 't', 'i', 1, '{}', 'infinity')`, nil},
		{"a clock that was set back", `update evento_chegada set desde = desde + interval '1 hour'`, all},
		{"a reset", `insert into fonte_decisao (fonte, decisao, sobre, nota) values ('s', 'reiniciar', '', 'n')`, all},
		{"an import", `insert into importacao (arquivo, sha256, formato, operador, lidos, importados, repetidos, rejeitados)
			values ('f', '', 'csv', 'o', 1, 1, 0, 0)`, all},
		{"a backfill", eventsAt + `generate_series(10001, 110000) n`, all},
	} {
		counted := now(b)
		b.Exec(step.sql)
		for _, runner := range []string{"one runner", "the next"} {
			if got := grownDays(b, counted); !slices.Equal(got, step.want) {
				t.Fatalf("%s: for %s the days %v may have grown, want %v", step.name, runner, got, step.want)
			}
		}
	}
	if n := pgtest.Blocks(t, b.Pool, "evento_arquivado", func() { grownDays(b, now(b)) }); n > 20 {
		t.Errorf("a look that finds nothing reads %d blocks of the archive", n)
	}
}
