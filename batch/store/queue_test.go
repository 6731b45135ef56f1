package store_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestWindow_HalfOpenInZone: exactly the local day, regardless of the server's time zone.
func TestWindow_HalfOpenInZone(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	for i, at := range []string{
		"2026-10-14T02:59:59Z", "2026-10-14T03:00:00Z", "2026-10-15T02:59:59.999999Z",
		"2026-10-15T03:00:00Z",
	} {
		b.Archive(int64(i) + 1)
		b.Exec(`update evento_arquivado set ocorrido_em = $2 where posicao = $1`, i+1, at)
	}
	zone, err := time.LoadLocation("America/Sao_Paulo")
	if err != nil {
		t.Fatal(err)
	}
	from, to := time.Date(2026, 10, 14, 0, 0, 0, 0, zone), time.Date(2026, 10, 15, 0, 0, 0, 0, zone)
	r := b.Run(b.QueueWith(record.Request{
		Mode:  record.Apply,
		Scope: record.Scope{From: &from, To: &to, Zone: zone.String()},
	}))
	if r.Summary.Read != 2 {
		t.Errorf("%d events", r.Summary.Read)
	}
	b.WantDelivered(1, 2, 3)
	b.WantDelivered(0, 1, 4)
}

// TestQueue_TwiceIsOne, and another request under the same id is refused.
func TestQueue_TwiceIsOne(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	ctx, store := context.Background(), b.Store()
	q := record.Request{ID: "x", Scope: batchtest.Positions(1, 1)}
	for range 2 {
		if _, err := store.Queue(ctx, q); err != nil {
			t.Fatal(err)
		}
	}
	q.Scope = batchtest.Positions(1, 2)
	if _, err := store.Queue(ctx, q); !errors.Is(err, record.ErrExists) {
		t.Errorf("another scope under the same id: %v", err)
	}
	if _, err := store.Queue(ctx, record.Request{ID: "ao-vivo", Scope: batchtest.Positions(1, 1)}); !errors.Is(err,
		record.ErrUsage) {
		t.Errorf("the live consumer's id: %v", err)
	}
}

// TestHolders_AreOthers: a planned apply holds its own positions, and does not wait for itself.
func TestHolders_AreOthers(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(5)...)
	id := b.Queue(record.Apply, 5)
	b.Exec(`update reprocessamento set estado = 'executando', faixa = int8range(1, 6) where id = $1`, id)
	r, err := b.Store().Replay(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	if others, err := b.Store().Holders(t.Context(), r); err != nil || len(others) > 0 {
		t.Errorf("%v, %v", others, err)
	}
}
