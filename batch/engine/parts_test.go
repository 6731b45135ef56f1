package engine_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// sellers is a handler that notifies each seller of an order, and the buyer.
type sellers struct{ orders }

const tellBuyer = "avisar-comprador"

func (sellers) Kinds() []string { return []string{batchtest.Notify, tellBuyer} }

func (sellers) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) replay.Result {
		var p struct{ Sellers []string }
		if err := json.Unmarshal(e.Payload, &p); err != nil {
			return replay.Result{Err: err}
		}
		r := replay.Result{Effects: []replay.Wanted{{Kind: tellBuyer, Content: json.RawMessage(`{}`)}}}
		for _, s := range p.Sellers {
			r.Effects = append(r.Effects,
				replay.Wanted{Kind: batchtest.Notify, Part: s, Content: json.RawMessage(fmt.Sprintf(`{"seller":%q}`, s))})
		}
		return r
	})
}

// TestP1_Parts: each part of an effect is sent once and is independent of the others, also when it is uncertain, swept
// or sent again.
func TestP1_Parts(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Handlers = record.Handlers{"pedidos": sellers{}}
	b.Rules[tellBuyer] = b.Rules[batchtest.Notify]
	b.Event(1, "P-1", 1, `{"Sellers":["loja 1","loja:2"]}`)
	b.Event(2, "P-2", 1, `{"Sellers":["loja 1"]}`)
	b.Event(3, "P-3", 1, `{"Sellers":["loja 1","loja 1"]}`)
	b.Event(4, "P-4", 1, `{"Sellers":["loja 1","loja 2"]}`)
	key := func(position int64, seller string) string {
		return ledger.PartKey(batchtest.EventID(position), batchtest.Notify, seller)
	}
	b.Provider.Script(key(1, "loja:2"), faultprovider.ActThenDrop)

	r := b.Replay(record.Apply, 3)
	b.WantState(r, record.Partial)
	if s := r.Summary; s.Poison != 1 || s.Effects[tellBuyer].Applied != 2 || s.Effects[batchtest.Notify].Applied != 2 ||
		s.Effects[batchtest.Notify].Uncertain != 1 {
		t.Errorf("%+v", s)
	}
	// A reservation that was given back before anything left is brought to its end with the content of its part.
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, livre, pode_ter_saido, atualizado_em)
		values ($1, 'ev-4', $2, 'reservado', 'x', 'manter', true, false, 'epoch')`, key(4, "loja 2"), batchtest.Notify)
	if swept := b.Sweep(); swept.Retried != 1 {
		t.Errorf("%+v", swept)
	}
	for k, want := range map[string]int{
		key(1, "loja 1"): 1, key(1, "loja:2"): 1, key(2, "loja 1"): 1, key(3, "loja 1"): 0, key(4, "loja 1"): 0,
		key(4, "loja 2"):              1,
		ledger.Key("ev-1", tellBuyer): 1, ledger.Key("ev-2", tellBuyer): 1, ledger.Key("ev-3", tellBuyer): 0,
		batchtest.Key(1): 0,
	} {
		if got := b.Provider.Delivered(k); got != want {
			t.Errorf("%s was delivered %d times, want %d", k, got, want)
		}
	}
	if body := b.Provider.Count(key(4, "loja 2")).Body; !strings.Contains(body, `"loja 2"`) {
		t.Error(body)
	}
	again := b.Replay(record.Apply, 2).Summary.Effects[batchtest.Notify]
	if again.Registered != 2 || again.Uncertain != 1 {
		t.Errorf("%+v", again)
	}
	preview, err := b.Store().Preview(t.Context(), record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 2)})
	if err != nil || preview.Kinds[0].Registered != 3 || preview.Kinds[0].Uncertain != 1 {
		t.Errorf("%v, preview %+v", err, preview.Kinds)
	}
}

// TestP1_Parts_InDoubt: a restored ledger lacks parts that were sent. No replay sends them again without a person, even
// if the ledger has another part of the event. It sends released parts, and those that are not in doubt.
func TestP1_Parts_InDoubt(t *testing.T) {
	t.Parallel()
	for _, partitioned := range []bool{false, true} {
		t.Run(fmt.Sprintf("partitioned %v", partitioned), func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			if partitioned {
				pgtest.Partition(t, b.Pool)
			}
			b.Handlers = record.Handlers{"pedidos": sellers{}}
			b.Rules[tellBuyer] = b.Rules[batchtest.Notify]
			for p := range int64(5) {
				b.Event(p+1, fmt.Sprintf("P-%d", p+1), 1, `{"Sellers":["a","b"]}`)
			}
			key := func(position int64, seller string) string {
				return ledger.PartKey(batchtest.EventID(position), batchtest.Notify, seller)
			}
			since := batchtest.Scan[time.Time](b, `select ocorrido_em from evento_arquivado where posicao = 2`)
			b.WantState(b.Replay(record.Apply, 4), record.Done)
			if err := pgtest.Unguarded(t.Context(), b.Pool, `delete from efeito_aplicado where evento_id in ('ev-3', 'ev-4')
				or chave = $1`, key(2, "b")); err != nil {
				t.Fatal(err)
			}
			b.Exec(`update evento_arquivado set ocorrido_em = now() + interval '1 hour' where posicao = 5`)
			s := b.Store()
			if err := s.Interrupt(t.Context()); err != nil {
				t.Fatal(err)
			}
			if _, err := s.Recover(t.Context(), recovery.Recovery{Since: &since, Note: "restored"}, nil); err != nil {
				t.Fatal(err)
			}

			r := b.Replay(record.Simulate, 5)
			if e := r.Summary.Effects[batchtest.Notify]; e.Uncertain != 5 || e.Registered != 3 || e.Applied != 2 {
				t.Errorf("simulated: %+v", e)
			}
			r = b.Replay(record.Apply, 5)
			if e := r.Summary.Effects[batchtest.Notify]; e.Uncertain != 5 || e.Registered != 3 || e.Applied != 2 {
				t.Errorf("%+v", e)
			}
			version := batchtest.Scan[time.Time](b, `select atualizado_em from efeito_aplicado
				where chave = $1 and estado = 'incerto' and motivo = 'restaurado'`, key(3, "a"))
			if _, err := b.Books().Decide(t.Context(), ledger.Decision{
				Key: key(3, "a"), Verdict: ledger.Resend, Note: "the seller has nothing", Seen: version, Force: true,
			}); err != nil {
				t.Fatal(err)
			}
			b.Replay(record.Apply, 5)
			for p := range int64(5) {
				for _, seller := range []string{"a", "b"} {
					want := 1
					if p+1 == 3 && seller == "a" {
						want = 2
					}
					if got := b.Provider.Delivered(key(p+1, seller)); got != want {
						t.Errorf("%s was delivered %d times, want %d", key(p+1, seller), got, want)
					}
				}
			}
		})
	}
}
