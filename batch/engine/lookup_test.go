package engine_test

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP1_LookUp_SettlesOrEscalates: a look-up settles known keys, leaves unknown ones to a person, and changes nothing
// during an outage.
func TestP1_LookUp_SettlesOrEscalates(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{},
		ledger.Policy{OnFailure: ledger.LookUp, CallTimeout: 5 * time.Second})
	b.Config.LookUpURL, b.Config.LookUpProof = b.Provider.URL+"/lookup/{key}", "delivered"
	b.Archive(1, 2)
	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenDrop)
	b.Provider.Script(batchtest.Key(2), faultprovider.Drop)
	b.WantState(b.Replay(record.Apply, 2), record.Partial)
	b.WantEffect(1, ledger.Uncertain)
	b.WantEffect(2, ledger.Uncertain)
	due := func() {
		b.Exec(`update efeito_aplicado set consultar_em = clock_timestamp() where consultar_em is not null`)
	}

	reachable := b.Config.LookUpURL
	b.Config.LookUpURL = "http://127.0.0.1:1/lookup/{key}"
	due()
	if r := b.Sweep(); r.LookedUp != 0 {
		t.Errorf("during the outage: %+v", r)
	}
	b.WantEffect(1, ledger.Uncertain)
	b.WantEffect(2, ledger.Uncertain)

	b.Config.LookUpURL = reachable
	b.Exec(`update efeito_aplicado set quarentena_ate = clock_timestamp()`) // no request can still arrive
	due()
	if r := b.Sweep(); r.LookedUp != 2 {
		t.Errorf("once it is back: %+v", r)
	}
	b.WantEffect(1, ledger.Done)
	b.WantEffect(2, ledger.Uncertain)
	if got := batchtest.Scan[string](b, `select motivo from efeito_aplicado where chave = $1`,
		batchtest.Key(2)); got != ledger.ReasonNotFound {
		t.Errorf("reason %s", got)
	}
	if n := batchtest.Scan[int](b, `select count(*)::int from efeito_aplicado where consultar_em is not null`); n != 0 {
		t.Errorf("%d effects are still asked about", n)
	}
	b.WantDelivered(1, 1)
	b.WantDelivered(0, 2)
}
