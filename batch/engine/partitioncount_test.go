package engine_test

import (
	"testing"

	"reprise.dev/reprise/batch/batchtest"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
)

// TestPlan_PartitionsFollowTheScope plans with the default of four workers in a process.
func TestPlan_PartitionsFollowTheScope(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select number, 'ev-' || number, 'other', 'P-' || number, 1, '{}', now() from generate_series(1, 20000) number`)
	for name, c := range map[string]struct {
		events                   int64
		requested, runners, want int
	}{
		"fewer events than workers":         {events: 3, want: 3},
		"a small scope":                     {events: 100, want: 4},
		"just too small for a second round": {events: 19_999, want: 4},
		"two rounds":                        {events: 20_000, want: 8},
		"three runners":                     {events: 100, runners: 3, want: 12},
		"more workers than the default":     {events: 100, runners: 9, want: replay.DefaultPartitions},
		"a number that was asked for":       {events: 100, requested: 50, want: 50},
	} {
		b.Exec(`delete from executor`)
		b.Exec(`insert into executor (id, maquina, pid, papel, versao, visto_em)
			select 'alive-' || pid, 'host', pid, 'run', 'test', now() from generate_series(1, $1) pid
			union all values ('dead', 'host', 0, 'run', 'test', now() - interval '1 hour'), ('live', 'host', 0, 'live', 'test', now())`,
			c.runners)
		queued, err := b.Store().Queue(t.Context(),
			replay.Request{Mode: replay.Simulate, Scope: batchtest.Positions(1, c.events), Partitions: c.requested})
		if err != nil {
			t.Fatal(err)
		}
		if err := b.Host().Plan(t.Context(), store.PlanArgs{Execution: queued.ID, Generation: queued.Generation}); err != nil {
			t.Fatal(err)
		}
		got := batchtest.Scan[int](b, `select count(*) from reprocessamento_particao where execucao_id = $1`, queued.ID)
		if got != c.want {
			t.Errorf("%s: %d partitions, want %d", name, got, c.want)
		}
	}
}
