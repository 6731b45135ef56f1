package engine_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestP8_NoRequest: an effect of which the provider's program makes no request is listed with its reason, by a
// simulation too. It has no row in the ledger, so a replay with a better program sends it.
func TestP8_NoRequest(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(5)...)
	b.Config.Request = `if .content.pedidoId == "P-3" then error("no address") else {form: {order: .content.pedidoId}} end`
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		r := b.Replay(mode, 5)
		b.WantState(r, record.Partial)
		if got := batchtest.Scan[string](b, `select string_agg(evento_id || ': ' || motivo, '; ') from reprocessamento_falha
			where execucao_id = $1`, r.ID); got != "ev-3: no request can be made of its effect notificar-vendedor: "+
			"the program failed: no address" {
			t.Errorf("%s lists %s", mode, got)
		}
	}
	b.WantDelivered(1, 1, 2, 4, 5)
	b.WantDelivered(0, 3)
	b.WantEffect(3, "no row")
	if got := b.Provider.Bodies(batchtest.Key(1)); len(got) != 1 || string(got[0]) != "order=P-1" {
		t.Errorf("sent %q", got)
	}
	b.Config.Request = `{form: {order: .content.pedidoId}}`
	b.WantState(b.Replay(record.Apply, 5), record.Done)
	b.WantDelivered(1, batchtest.UpTo(5)...)
}
