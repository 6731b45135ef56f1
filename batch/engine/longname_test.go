package engine_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP8_LongName_IsPoison: an event that a live archive holds under a name longer than the ledger's indexes is one
// poison event. The others are sent.
func TestP8_LongName_IsPoison(t *testing.T) {
	t.Parallel()
	for column, size := range map[string]int{"id": ledger.MaxName + 1, "pedido_id": 2600} {
		t.Run(column, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Archive(batchtest.UpTo(10)...)
			// Random, so that the archive's own index holds it compressed or not at all.
			b.Exec(`update evento_arquivado set `+column+` = (
				select string_agg(chr(33 + (random() * 90)::int), '') from generate_series(1, $1)) where posicao = 4`,
				size)
			r := b.Replay(record.Apply, 10)
			b.WantState(r, record.Partial)
			if r.Summary.Poison != 1 || r.Summary.Effects[batchtest.Notify].Applied != 9 {
				t.Errorf("%+v", r.Summary)
			}
			reason := batchtest.Scan[string](b,
				`select motivo from reprocessamento_falha where execucao_id = $1 and posicao = 4`, r.ID)
			if !strings.Contains(reason, column+" of the event has") {
				t.Error(reason)
			}
			b.WantDelivered(1, 1, 2, 3, 5, 6, 7, 8, 9, 10)
		})
	}
}
