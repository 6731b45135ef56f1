package engine_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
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
		"more workers than the default":     {events: 100, runners: 9, want: record.DefaultPartitions},
		"a number that was asked for":       {events: 100, requested: 32, want: 32},
	} {
		b.Exec(`delete from executor`)
		b.Exec(`insert into executor (id, maquina, pid, papel, versao, visto_em)
			select 'alive-' || pid, 'host', pid, 'run', 'test', now() from generate_series(1, $1) pid
			union all values ('dead', 'host', 0, 'run', 'test', now() - interval '1 hour'), ('live', 'host', 0, 'live', 'test', now())`,
			c.runners)
		queued, err := b.Store().Queue(t.Context(),
			record.Request{ID: strings.ReplaceAll(name, " ", "-"), Scope: batchtest.Positions(1, c.events), Partitions: c.requested})
		if err != nil {
			t.Fatal(err)
		}
		queued, err = b.Store().Replay(t.Context(), queued.ID) // Its first job has raised the generation.
		if err != nil {
			t.Fatal(err)
		}
		job := job.PlanArgs{Execution: queued.ID, Generation: queued.Generation}
		if err := b.Host().Plan(t.Context(), job); err != nil {
			t.Fatal(err)
		}
		got := batchtest.Scan[int](b, `select count(*) from reprocessamento_particao where execucao_id = $1`, queued.ID)
		if got != c.want {
			t.Errorf("%s: %d partitions, want %d", name, got, c.want)
		}
	}
}

func TestPlan_ApplyIsCutLikeItsSimulation(t *testing.T) {
	t.Parallel()
	for requested, want := range map[int]int{0: 4, record.DefaultPartitions: 6} {
		b := batchtest.New(t)
		b.Archive(batchtest.UpTo(6)...)
		request := record.Request{Scope: batchtest.Positions(1, 6), Partitions: requested}
		simulation, err := b.Store().Queue(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		b.Run(simulation.ID)
		apply, err := batchtest.Approve(t.Context(), b.Store(), simulation.ID, "apply")
		if err != nil {
			t.Fatal(err)
		}
		b.WantState(b.Run(apply.ID), record.Done)
		got := batchtest.Scan[int](b, `select count(*) from reprocessamento_particao where execucao_id = $1`, apply.ID)
		if got != want || apply.Partitions != record.DefaultPartitions {
			t.Errorf("asked for %d: %d partitions of %d, want %d", requested, got, apply.Partitions, want)
		}
	}
}
