package cmd

import (
	"compress/gzip"
	"context"
	"io"
	"os"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP1_P8_UpgradeHalfWay: version 11 was killed in the middle of an apply. After "migrate" the apply continues:
// nothing that may have been sent is sent again, and nothing is left out.
//
// testdata/v11.sql.gz is that database from pg_dump: 80 events; a finished simulation "sim"; the apply "a" of four
// partitions; a live consumer that started behind position 70; and the checkpoint of a consumer other than Reprise.
func TestP1_P8_UpgradeHalfWay(t *testing.T) {
	t.Parallel()
	const events = 80
	s := newSiteOn(t, pgtest.NewEmptyURL(t), ledger.Keep, "")
	s.restore("testdata/v11.sql.gz")
	known := map[string]bool{}
	rows, err := s.pool.Query(context.Background(), `select chave from efeito_aplicado`)
	if err != nil {
		t.Fatal(err)
	}
	var key string
	if _, err := pgx.ForEachRow(rows, []any{&key}, func() error { known[key] = true; return nil }); err != nil {
		t.Fatal(err)
	}
	if len(known) < 20 || len(known) > events-20 {
		t.Fatalf("%d effects are known before the upgrade: not half of them", len(known))
	}

	s.want(exitDone, "migrate")
	for id, at := range map[string]int{"sim": events, "ao-vivo": events, "consumidor-da-equipe": 41} {
		if got := s.int(`select ultima_posicao from reprocessamento_checkpoint where execucao_id = $1`, id); got != at {
			t.Errorf("the checkpoint of %s is at %d, want %d", id, got, at)
		}
	}
	s.wantSettledBehindCheckpoints()
	s.cover()
	s.quiet("a")
	for i := 1; i <= events; i++ {
		want := 1
		if known[effectKey(i)] {
			want = 0
		}
		if got := s.provider.Delivered(effectKey(i)); got != want {
			t.Errorf("%s was delivered %d times after the upgrade, want %d", effectKey(i), got, want)
		}
	}
	if n := s.int(`select sum((contadores->>'Read')::int)::int from reprocessamento_particao where execucao_id = 'a'`); n != events {
		t.Errorf("%d events accounted for, want %d", n, events)
	}
}

// restore executes a dump in the site's database.
func (s *site) restore(path string) {
	s.t.Helper()
	file, err := os.Open(path)
	if err != nil {
		s.t.Fatal(err)
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		s.t.Fatal(err)
	}
	dump, err := io.ReadAll(unpacked)
	if err != nil {
		s.t.Fatal(err)
	}
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, s.url) // the dump changes settings of its session
	if err != nil {
		s.t.Fatal(err)
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, string(dump), pgx.QueryExecModeSimpleProtocol); err != nil {
		s.t.Fatal(err)
	}
}
