package engine_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

const (
	correct = "corrigir-notificacao"
	retract = "retirar-notificacao"
)

// correcting is a bench whose notifications have a correction and a retraction.
func correcting(t *testing.T) *batchtest.Bench {
	t.Helper()
	return correctingWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
}

func correctingWith(t *testing.T, o faultprovider.Options, policy ledger.Policy) *batchtest.Bench {
	t.Helper()
	b := batchtest.NewWith(t, o, policy)
	rule := b.Rules[batchtest.Notify]
	b.Rules[correct], b.Rules[retract] = rule, rule
	rule.Correction, rule.Retraction = correct, retract
	b.Rules[batchtest.Notify] = rule
	return b
}

// divide returns a handler that divides by n instead of 100.
func divide(b *batchtest.Bench, n int64) {
	h := commission.New(commission.Options{Divisor: n})
	b.Handlers = record.Handlers{h.Name(): h}
}

func correctionKey(position int64, n int) string {
	return ledger.PartKey(batchtest.EventID(position), correct, fmt.Sprint(n))
}

// wantEffects asserts the account of a kind of effect.
func wantEffects(t *testing.T, r record.Replay, kind string, want record.EffectCounters) {
	t.Helper()
	if got := r.Summary.Effects[kind]; got != want {
		t.Errorf("%s, %s: %+v, want %+v", r.ID, kind, got, want)
	}
}

// TestCorrections: a seller who received a wrong value receives the correct one once, however often the replay runs;
// and again after a second bug, even if the correct value is the original one.
func TestCorrections(t *testing.T) {
	t.Parallel()
	const events = 20
	b := correcting(t)
	b.Archive(batchtest.UpTo(events)...)
	divide(b, 1000)
	b.WantState(b.Replay(record.Apply, events/2), record.Done)

	divide(b, 100)
	sim := b.Replay(record.Simulate, events)
	b.WantState(sim, record.Done)
	wantEffects(t, sim, batchtest.Notify, record.EffectCounters{Applied: 10, Registered: 10, Differs: 10})
	wantEffects(t, sim, correct, record.EffectCounters{Applied: 10})
	if n := b.Provider.Totals().Deliveries; n != events/2 {
		t.Errorf("%d deliveries after a simulation, want %d", n, events/2)
	}
	for n, divisor := range []int64{100, 1000, 100} {
		divide(b, divisor)
		r := b.Replay(record.Apply, events/2)
		b.WantState(r, record.Done)
		wantEffects(t, r, batchtest.Notify, record.EffectCounters{Registered: 10, Differs: 10})
		wantEffects(t, r, correct, record.EffectCounters{Applied: 10})
		report, err := b.Verify(b.Handlers["comissao"], batchtest.Positions(1, events/2))
		if c := report.Effects[batchtest.Notify]; err != nil || c.Done != events/2 || c.Differs != 0 {
			t.Errorf("verified: %v %+v", err, c)
		}
		again := b.Replay(record.Apply, events/2)
		wantEffects(t, again, batchtest.Notify, record.EffectCounters{Registered: 10})
		wantEffects(t, again, correct, record.EffectCounters{Registered: 10})
		was := map[int64]int{100: 50, 1000: 500}[divisor]
		want := fmt.Sprintf(`{"told":{"pedidoId":"P-3","valorCentavos":%d},"true":{"pedidoId":"P-3","valorCentavos":%d}}`, was,
			550-was)
		if got := b.Provider.Count(correctionKey(3, n+1)); got.Body != want || got.Delivered != 1 {
			t.Errorf("correction %d: %+v, want %s once", n+1, got, want)
		}
	}
	if n := b.Provider.Totals(); n.Deliveries != events/2*4 || n.Twice != 0 {
		t.Errorf("%+v", n)
	}
}

// TestCorrections_NotOfWhatIsInDoubt: no correction follows an uncertain effect. After a reviewer confirms the effect,
// the next replay corrects it.
func TestCorrections_NotOfWhatIsInDoubt(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(1, 2)
	b.Provider.Script(batchtest.Key(1), faultprovider.ActThenDrop)
	divide(b, 1000)
	b.WantState(b.Replay(record.Apply, 2), record.Partial)

	divide(b, 100)
	r := b.Replay(record.Apply, 2)
	b.WantState(r, record.Partial)
	wantEffects(t, r, batchtest.Notify, record.EffectCounters{Registered: 1, Uncertain: 1, Differs: 1, Unsure: 1})
	wantEffects(t, r, correct, record.EffectCounters{Applied: 1})
	b.WantDelivered(1, 1, 2)
	if b.Provider.Delivered(correctionKey(1, 1)) != 0 || b.Provider.Delivered(correctionKey(2, 1)) != 1 {
		t.Error("the wrong one was corrected")
	}
	settle(b, batchtest.Key(1), ledger.Confirm)
	r = b.Replay(record.Apply, 2)
	b.WantState(r, record.Done)
	wantEffects(t, r, correct, record.EffectCounters{Applied: 1, Registered: 1})
}

func settle(b *batchtest.Bench, key string, v ledger.Verdict) {
	b.T.Helper()
	l := b.Books()
	seen := batchtest.Scan[time.Time](b, `select atualizado_em from efeito_aplicado where chave = $1`, key)
	if _, err := l.Decide(b.T.Context(), ledger.Decision{
		Key: key, Verdict: v, Note: "n", Seen: seen, Force: true,
	}); err != nil {
		b.T.Fatal(err)
	}
}

// buyers is a handler that mails the buyer of an order, unless it was a test.
type buyers struct{ orders }

func (buyers) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) replay.Result {
		var p struct{ To []string }
		if err := json.Unmarshal(e.Payload, &p); err != nil {
			return replay.Result{Err: err}
		}
		var r replay.Result
		for _, to := range p.To {
			r.Effects = append(r.Effects, replay.Wanted{Kind: batchtest.Notify, Part: to, Content: e.Payload})
		}
		return r
	})
}

// TestCorrections_Retraction: an effect whose event no longer wants it is retracted once, for each part; and sent again
// if the event wants it after all.
func TestCorrections_Retraction(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Handlers = record.Handlers{"pedidos": buyers{}}
	b.Event(1, "P-1", 1, `{"To":["a","b"]}`)
	b.Event(2, "P-2", 1, `{"To":["a"]}`)
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	takenBack := func(want int, part string) {
		t.Helper()
		key := ledger.PartKey("ev-1", retract, part)
		if got := b.Provider.Count(key); got.Delivered != want {
			t.Errorf("%s was delivered %d times, want %d", key, got.Delivered, want)
		} else if want > 0 && got.Body != `{"told":{"To":["a","b"]},"true":null}` {
			t.Error(got.Body)
		}
	}
	b.Exec(`update evento_arquivado set payload = '{"To":[]}' where id = 'ev-1'`)
	sim := b.Replay(record.Simulate, 2)
	wantEffects(t, sim, retract, record.EffectCounters{Applied: 2})
	list, err := b.Store().Divergences(t.Context(), sim.ID, "", 10)
	if err != nil || len(list) != 2 || list[0].WouldSend != "" || list[0].Correction != ledger.PartKey("ev-1", retract, "a.1") {
		t.Errorf("%v %+v", err, list)
	}
	for range 2 {
		b.WantState(b.Replay(record.Apply, 2), record.Done)
		takenBack(1, "a.1")
		takenBack(1, "b.1")
	}
	b.Exec(`update evento_arquivado set payload = '{"To":["b"]}' where id = 'ev-1'`)
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	takenBack(0, "a.2")
	if got := b.Provider.Count(ledger.PartKey("ev-1", correct, "b.2")); got.Body != `{"told":null,"true":{"To":["b"]}}` {
		t.Errorf("%+v", got)
	}
	if n := b.Provider.Totals(); n.Deliveries != 6 || n.Twice != 0 {
		t.Errorf("%+v", n)
	}
}

// TestP2_Corrections_RetryAfterAnotherFix: a correction that may have been sent is finished unchanged, and only then
// followed by one with the current content; by the next replay, or by the sweep.
func TestP2_Corrections_RetryAfterAnotherFix(t *testing.T) {
	t.Parallel()
	for _, swept := range []bool{false, true} {
		t.Run(fmt.Sprintf("swept %v", swept), func(t *testing.T) {
			t.Parallel()
			b := correctingWith(t, faultprovider.Options{KeepBodies: true, Dedup: true},
				ledger.Policy{OnFailure: ledger.Release, CallTimeout: 5 * time.Second})
			b.Archive(1)
			b.WantState(b.Replay(record.Apply, 1), record.Done) // sent 500
			// A replay with the bug may have sent 50 as a correction, and died.
			b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, livre, conteudo,
					conteudo_hash, atualizado_em)
				select $1, 'ev-1', $2, 'reservado', 'x', 'liberar', true, c::jsonb, sha256(c::bytea), 'epoch'
				from (select '{"pedidoId":"P-1","valorCentavos":50}') t(c)`, correctionKey(1, 1), correct)
			if swept {
				b.Sweep()
			}
			r := b.Replay(record.Apply, 1)
			b.WantState(r, record.Done)
			for n, want := range []string{
				`{"told":{"pedidoId":"P-1","valorCentavos":500},"true":{"pedidoId":"P-1","valorCentavos":50}}`,
				`{"told":{"pedidoId":"P-1","valorCentavos":50},"true":{"pedidoId":"P-1","valorCentavos":500}}`,
			} {
				got := b.Provider.Count(correctionKey(1, n+1))
				if got.Delivered != 1 || got.Bodies != 1 || got.Body != want {
					t.Errorf("%+v, want %s", got, want)
				}
			}
		})
	}
}

// TestCorrections_WantedByAnEvent: a result cannot request the kind of a correction.
func TestCorrections_WantedByAnEvent(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Rules[correct], b.Rules[batchtest.Notify] = b.Rules[batchtest.Notify], b.Rules[correct]
	rule := b.Rules[correct]
	rule.Correction = batchtest.Notify
	b.Rules[correct] = rule
	b.Archive(1)
	r := b.Replay(record.Apply, 1)
	b.WantState(r, record.Partial)
	failures, err := b.Store().Failures(t.Context(), r.ID, nil, 10)
	if err != nil || len(failures) != 1 || !strings.Contains(failures[0].Reason.String(), "a handler must not return them") {
		t.Errorf("%v %+v", err, failures)
	}
	b.WantDelivered(0, 1)
}

// TestCorrections_Thread: a reviewer sees the effect with its corrections, and the current content.
func TestCorrections_Thread(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(1)
	divide(b, 1000)
	b.WantState(b.Replay(record.Apply, 1), record.Done)
	divide(b, 100)
	b.Provider.Script(correctionKey(1, 1), faultprovider.Drop)
	fix := b.Replay(record.Apply, 1)
	b.WantState(fix, record.Partial)
	divide(b, 1000)
	sim := b.Replay(record.Simulate, 1)
	for _, key := range []string{batchtest.Key(1), correctionKey(1, 1)} {
		thread, err := b.Store().Thread(t.Context(), b.Books(), key)
		if err != nil {
			t.Fatal(err)
		}
		said := ""
		for _, e := range thread.Entries {
			said += fmt.Sprint(e.Key, " ", e.State, " ", string(e.Content), "\n")
		}
		if said != `ev-1:notificar-vendedor concluido {"pedidoId": "P-1", "valorCentavos": 50}
ev-1:corrigir-notificacao~1 incerto {"pedidoId": "P-1", "valorCentavos": 500}
` || thread.Entries[1].Execution != fix.ID {
			t.Errorf("%s:\n%s", key, said)
		}
		if now := thread.Now; now == nil || now.Replay != sim.ID {
			t.Errorf("%s: %+v", key, now)
		}
	}
	about, err := b.Store().About(t.Context(), []string{batchtest.Key(1), correctionKey(1, 1)})
	if err != nil || about[0].Instead() != nil || about[0].Corrects || !about[1].Corrects ||
		about[1].Instead() == nil || string(about[1].Instead().Content) != `{"pedidoId": "P-1", "valorCentavos": 50}` {
		t.Errorf("%+v, %v", about, err)
	}
}

// TestP1_Corrections_InDoubt: a restored ledger has lost a correction that was sent. No replay sends it again without a
// person.
func TestP1_Corrections_InDoubt(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(1, 2)
	divide(b, 1000)
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	divide(b, 100)
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	if err := pgtest.Unguarded(t.Context(), b.Pool, `delete from efeito_aplicado where chave = $1`,
		correctionKey(2, 1)); err != nil {
		t.Fatal(err)
	}
	s := b.Store()
	if err := s.Interrupt(t.Context()); err != nil {
		t.Fatal(err)
	}
	since := batchtest.Scan[time.Time](b, `select min(ocorrido_em) from evento_arquivado`)
	if _, err := s.Recover(t.Context(), recovery.Recovery{Since: &since, Note: "restored"}, nil); err != nil {
		t.Fatal(err)
	}
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		wantEffects(t, b.Replay(mode, 2), correct, record.EffectCounters{Registered: 1, Uncertain: 1, Unsure: 1})
	}
	settle(b, correctionKey(2, 1), ledger.Confirm)
	// Nobody knows what it said, so it is not taken for right. The next one may have been lost too.
	wantEffects(t, b.Replay(record.Apply, 2), correct, record.EffectCounters{Registered: 1, Uncertain: 1, Unsure: 1})
	if n := b.Provider.Totals(); n.Deliveries != 4 || n.Twice != 0 {
		t.Errorf("%+v", n)
	}
	settle(b, correctionKey(2, 2), ledger.Resend)
	b.Sweep()
	if got, want := b.Provider.Bodies(correctionKey(2, 2)),
		`{"told":"unknown","true":{"pedidoId":"P-2","valorCentavos":500}}`; len(got) != 1 || string(got[0]) != want {
		t.Errorf("the next correction is %s, want %s", got, want)
	}
	wantEffects(t, b.Replay(record.Apply, 2), correct, record.EffectCounters{Registered: 2})
}

// TestCorrections_Purged: if a purge removed the contents, no correction is sent; after another bug the correction has
// the current content, and "unknown" for the earlier one.
func TestCorrections_Purged(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	pgtest.Partition(t, b.Pool)
	b.Archive(1, 2)
	divide(b, 1000)
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	divide(b, 100)
	b.WantState(b.Replay(record.Apply, 1), record.Done)
	b.Exec(`update efeito_aplicado set conteudo = expurgo_marca()`)
	wantEffects(t, b.Replay(record.Apply, 2), correct, record.EffectCounters{Applied: 1, Registered: 1})
	if got := b.Provider.Count(correctionKey(2, 1)).Body; got !=
		`{"told":"unknown","true":{"pedidoId":"P-2","valorCentavos":500}}` {
		t.Error(got)
	}
	divide(b, 1000)
	wantEffects(t, b.Replay(record.Apply, 2), correct, record.EffectCounters{Applied: 2})
	if got := b.Provider.Count(correctionKey(1, 2)).Body; got !=
		`{"told":"unknown","true":{"pedidoId":"P-1","valorCentavos":50}}` {
		t.Error(got)
	}
}

// TestCorrections_Limit: a replay stops exactly at its limit among the corrections, and continues from there.
func TestCorrections_Limit(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(batchtest.UpTo(10)...)
	divide(b, 1000)
	b.WantState(b.Replay(record.Apply, 8), record.Done)
	divide(b, 100)
	r := b.Run(b.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 10), Limits: record.Limits{Effects: 5},
	}))
	b.WantState(r, record.Partial)
	if n := b.Provider.Totals().Deliveries; n != 8+5 {
		t.Errorf("%d deliveries at the limit", n)
	}
	if _, err := b.Store().Resume(t.Context(), r.ID, &record.Limits{}); err != nil {
		t.Fatal(err)
	}
	r = b.Run(r.ID)
	b.WantState(r, record.Done)
	wantEffects(t, r, batchtest.Notify, record.EffectCounters{Applied: 2, Registered: 8, Differs: 8})
	wantEffects(t, r, correct, record.EffectCounters{Applied: 8})
	if n := b.Provider.Totals(); n.Deliveries != 18 || n.Twice != 0 {
		t.Errorf("%+v", n)
	}
}
