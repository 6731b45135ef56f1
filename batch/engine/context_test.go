package engine_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

func wantRequests(b *batchtest.Bench, key string, want ...string) {
	b.T.Helper()
	if got := string(bytes.Join(b.Provider.Bodies(key), []byte(" "))); got != strings.Join(want, " ") {
		b.T.Errorf("%s got %s, want %s", key, got, want)
	}
}

func wantOneFailure(b *batchtest.Bench, r record.Replay, want string) {
	b.T.Helper()
	b.WantState(r, record.Partial)
	list, err := b.Store().Failures(b.T.Context(), r.ID, nil, 10)
	if err != nil || len(list) != 1 || !strings.Contains(fmt.Sprint(list), want) {
		b.T.Errorf("%s: %v, %v; want %q", r.ID, list, err, want)
	}
}

func storedReceipt(b *batchtest.Bench, key string) string {
	return batchtest.Scan[string](b, `select (resultado->'recibo')::text from efeito_aplicado where chave = $1`, key)
}

func TestP2_Recipient_StoredWithAttempt(t *testing.T) {
	t.Parallel()
	b := correctingWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Release, CallTimeout: 10 * time.Second})
	rule := b.Rules[batchtest.Notify]
	rule.Recipient = "select email from seller where event = @event_id and @pedidoId::text = @event_key"
	b.Rules[batchtest.Notify], b.Config.Request = rule, "{text: recipient.email}"
	b.Archive(1, 2)
	b.Exec(`create table seller as select 'ev-1' as event, 'old' as email`)
	wantOneFailure(b, b.Replay(record.Simulate, 2), `no row for @event_id = "ev-2"`)

	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenDrop)
	b.Provider.OnRequest(func(string) { b.Exec(`delete from seller where email = 'old'`) })
	wantOneFailure(b, b.Replay(record.Apply, 2), `no row for @event_id = "ev-2"`)
	wantRequests(b, batchtest.Key(1), "old", "old")
	wantRequests(b, batchtest.Key(2))

	b.Exec(`insert into seller values ('ev-1', 'new'), ('ev-2', 'other')`)
	r := b.Replay(record.Apply, 2)
	wantEffects(t, r, batchtest.Notify, record.EffectCounters{Applied: 1, Registered: 1})
	wantEffects(t, r, correct, record.EffectCounters{})
	wantRequests(b, batchtest.Key(2), "other")
}

func TestReceipts_OfOriginal(t *testing.T) {
	t.Parallel()
	b := correctingWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 10 * time.Second})
	b.Config.Receipt = "recibo"
	b.Config.Request = `if .content.told then {body: [original_key, original_receipt]} else {} end`
	b.Archive(1, 2)
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	b.Exec(`update efeito_aplicado set resultado = null where chave = $1`, batchtest.Key(2))

	divide(b, 1000)
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		wantOneFailure(b, b.Replay(mode, 2), "the receipt of "+batchtest.Key(2)+" is missing")
	}
	wantRequests(b, correctionKey(1, 1), fmt.Sprintf(`[%q,%s]`, batchtest.Key(1), storedReceipt(b, batchtest.Key(1))))
	wantRequests(b, correctionKey(2, 1))

	d := ledger.Decision{Key: batchtest.Key(2), Verdict: ledger.Confirm, Note: "found", Receipt: "r-2"}
	if _, err := b.Books().Decide(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	wantRequests(b, correctionKey(2, 1), fmt.Sprintf(`[%q,"r-2"]`, d.Key))
}

func TestReceipts_OfChain(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	program, err := handler.Compile("chain", `{effects: [
		({kind: "invoice", part: ("a", "b")}, {kind: "mail", part: "a"}, {kind: "mail"}) + {content: {}}]}`, false)
	if err != nil {
		t.Fatal(err)
	}
	first, second := b.Rules[batchtest.Notify], b.Rules[batchtest.Notify]
	second.After = "invoice"
	b.Rules = map[string]record.Rule{"invoice": first, "mail": second}
	b.Handlers = record.Handlers{"h": handler.New("h", []string{"pedido.pago"}, []string{"invoice", "mail"}, nil, program)}
	b.Config.Receipt, b.Config.Request = "recibo", `if .kind == "mail" then {body: after_receipt} else {} end`
	b.Archive(1)
	b.WantState(b.Replay(record.Simulate, 1), record.Done)
	b.WantState(b.Replay(record.Apply, 1), record.Done)
	ofA, ofB := storedReceipt(b, "ev-1:invoice~a"), storedReceipt(b, "ev-1:invoice~b")
	wantRequests(b, "ev-1:mail~a", ofA)
	wantRequests(b, "ev-1:mail", `{"a":`+ofA+`,"b":`+ofB+`}`)
}
