package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/seedsql"
)

func failingCall(failure error) ledger.Call {
	return func(context.Context, ledger.Attempt) (json.RawMessage, error) { return nil, failure }
}

// TestP20_Stop_InTheMiddle: the call in flight finishes, no other begins, and nothing is lost or in doubt.
func TestP20_Stop_InTheMiddle(t *testing.T) {
	for _, kind := range []string{"", "pay"} {
		t.Run("kind "+kind, func(t *testing.T) {
			s := newShop(t, false)
			s.Config.Concurrency = 1
			s.add("A1 pay mail", "B1 pay mail", "C1 pay mail")
			var once sync.Once
			s.Provider.OnRequest(func(string) { once.Do(func() { must(s.Store().StopSending(t.Context(), kind, "n")) }) })
			ended := s.start(s.queue(record.Apply, 1, 3, 1))
			s.Until(`select (espera = $1) is true from reprocessamento`, message.EmergencyStop(kind).String())
			wantTotal(s.Bench, map[string]int64{"": 1, "pay": 4}[kind])
			if open := batchtest.Scan[int](s.Bench, `select count(*) from efeito_aplicado where estado <> 'concluido'`); open > 0 {
				t.Errorf("%d effects are not done", open)
			}
			wantNeeds(s.Bench, "stopped")
			must(s.Store().LiftStop(t.Context(), kind, "n"))
			r := ended()
			s.WantState(r, record.Done)
			wantEffects(t, r, "pay", record.EffectCounters{Applied: 3})
			wantTotal(s.Bench, 6)
			if got := batchtest.Scan[string](s.Bench,
				`select string_agg(decisao, ' ' order by id) from efeito_revisao`); got != "parar suspender-parada" {
				t.Errorf("on record: %s", got)
			}
		})
	}
}

func TestP20_Stop_EveryPathAndClient(t *testing.T) {
	s := newShop(t, false)
	s.add("A1 pay", "B1 pay", "C1 pay mail")
	leave(s.Bench, "A1:pay", ledger.Live, errBusy)
	leave(s.Bench, "B1:pay", ledger.Live, errSilent)
	s.must(s.decide("B1:pay", 0, ledger.Resend))
	if !must(s.Store().StopSending(t.Context(), "pay", "n")) || must(s.Store().StopSending(t.Context(), "pay", "again")) ||
		must(s.Store().LiftStop(t.Context(), "", "there is no stop of all")) {
		t.Error("a stop is made once, and lifted by its own name")
	}
	if report := s.Sweep(); report.LeftOver != 2 || !report.Waiting.Equal(message.EmergencyStop("pay")) {
		t.Errorf("%+v", report)
	}
	if !must(s.Host().Resend(t.Context(), "B1:pay")) {
		t.Error("the resend does not wait")
	}
	s.live(3)
	s.wantRequests("C1:mail")

	e := ledger.Effect{EventID: "Z", Kind: "pay", Execution: ledger.Live, Content: []byte(`1`), Policy: s.Rules["pay"].Policy}
	if _, err := s.Books().Do(t.Context(), e, failingCall(nil)); !errors.Is(err, ledger.ErrStopped) {
		t.Errorf("package ledger: %v", err)
	}
	_, function := s.Pool.Exec(t.Context(), `select efeito_reserva('Z', 'pay', '1')`)
	_, original := s.Pool.Exec(t.Context(), seedsql.Reserve, "Z:pay", "Z", "pay", seedsql.Live, false)
	for _, err := range []error{function, original} {
		if err == nil || !strings.Contains(err.Error(), "RP012") {
			t.Errorf("a consumer of the team: %v", err)
		}
	}

	must(s.Store().LiftStop(t.Context(), "pay", "n"))
	s.live(0)
	s.wantRequests("A1:pay B1:pay C1:mail C1:pay")
}

// TestP20_Stop_KnownEffects: a redelivered event and a reservation whose reply was lost get their answers.
func TestP20_Stop_KnownEffects(t *testing.T) {
	s := newShop(t, false)
	const reserve = `select situacao from efeito_reserva($1, 'pay', '1', '00000000-0000-0000-0000-000000000001')`
	leave(s.Bench, "A1:pay", ledger.Live, nil)
	s.Exec(reserve, "B1")
	must(s.Store().StopSending(t.Context(), "", "n"))
	for event, want := range map[string]string{"A1": "ja-registrado", "B1": "minha"} {
		if got := batchtest.Scan[string](s.Bench, reserve, event); got != want {
			t.Errorf("%s: %s, want %s", event, got, want)
		}
	}
	if _, err := s.Pool.Exec(t.Context(), reserve, "C1"); err == nil || !strings.Contains(err.Error(), "RP012") {
		t.Errorf("a new effect: %v", err)
	}
	s.Exec(`select efeito_falha('B1:pay', '00000000-0000-0000-0000-000000000001', 'nao-enviado')`)
}

// TestP20_Stop_EachRowAndStatement: neither another row nor an earlier statement of a transaction opens the gate.
func TestP20_Stop_EachRowAndStatement(t *testing.T) {
	s := newShop(t, false)
	tx := must(s.Pool.Begin(t.Context()))
	defer func() { _ = tx.Rollback(t.Context()) }()
	must(tx.Exec(t.Context(), `select efeito_reserva('A1', 'pay', '1')`))
	must(s.Store().StopSending(t.Context(), "pay", "n"))
	_, err := tx.Exec(t.Context(), `select efeito_reserva('B1', kind, '1') from unnest('{mail,pay}'::text[]) kind`)
	if err == nil || !strings.Contains(err.Error(), "RP012") {
		t.Error(err)
	}
}
