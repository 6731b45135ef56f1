package query_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/schema/pgtest"
)

// TestTimeline: each event has a row and an effect, and occurs as many seconds after noon as its position says.
func TestTimeline(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(2, 3, 4, 95)
	noon := time.Date(2026, 10, 14, 12, 0, 0, 0, time.UTC)
	r := b.Run(b.QueueWith(record.Request{Mode: record.Simulate, Scope: batchtest.Window(noon.Unix(), noon.Unix()+96)}))
	want := change.Timeline{
		From: noon, To: noon.Add(96 * time.Second), First: noon.Add(2 * time.Second), Last: noon.Add(95 * time.Second),
		Counts: []int64{1: 4, 2: 2, 47: 2},
	}
	check := func(what string, inMemory int) {
		t.Helper()
		var got change.Timeline
		err := pgx.BeginFunc(t.Context(), b.Pool, func(tx pgx.Tx) (err error) {
			got, err = query.CountAffected(t.Context(), tx, r, inMemory)
			return err
		})
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, %v; want %v", what, got, err, want)
		}
	}
	check("in memory", 100)
	check("read twice", 3)
	// A look-up in the archive would now give other times.
	b.Exec(`update evento_arquivado set ocorrido_em = ocorrido_em + interval '1 day'`)
	check("kept", 100)
	err := pgtest.Unguarded(t.Context(), b.Pool, `update evento_arquivado set ocorrido_em = ocorrido_em - interval '1 day';
		update reprocessamento_diff set instante = null; update reprocessamento_efeito set instantes = null`)
	if err != nil {
		t.Fatal(err)
	}
	check("as an earlier release stored it", 100)
}
