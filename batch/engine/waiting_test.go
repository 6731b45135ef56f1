package engine_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// twoProviders archives six events with an effect at each provider, for chunks of two.
func twoProviders(t *testing.T) *shop {
	t.Helper()
	s := newShop(t, false)
	s.rule("sms", func(r *record.Rule) { r.Provider = "q" })
	s.Engine.Chunk, s.Engine.Workers = 2, 1
	s.add("A1 sms mail", "B1 sms mail", "C1 sms mail", "D1 sms mail", "E1 sms mail", "F1 sms mail")
	return s
}

const mailsSQL = `select count(*) = 6 from efeito_aplicado where tipo_efeito = 'mail' and estado = 'concluido'`

func TestWaiting_ClosedProvider_Replay(t *testing.T) {
	s := twoProviders(t)
	s.closed.Store(true)
	id := s.queue(record.Apply, 1, 6, 2)
	ended := s.start(id)
	s.Until(mailsSQL)
	s.Until(`select (espera like '%sending hours%') is true from reprocessamento`)
	if p := must(s.Store().Progress(t.Context(), id)); p.Settled != 0 || checkpointOf(s.Bench, id) != 0 {
		t.Errorf("%d events count as settled", p.Settled)
	}
	s.closed.Store(false)
	r := ended()
	s.WantState(r, record.Done)
	wantEffects(t, r, "sms", record.EffectCounters{Applied: 6})
	wantEffects(t, s.Run(id), "mail", record.EffectCounters{Applied: 6})
	wantTotal(s.Bench, 12)
}

// TestWaiting_Cancelled_CountsWhatLeft: a process sent an effect from the queue, and died before it counted it.
func TestWaiting_Cancelled_CountsWhatLeft(t *testing.T) {
	s := twoProviders(t)
	s.closed.Store(true)
	id := s.queue(record.Apply, 1, 6, 1)
	ended := s.start(id)
	s.Until(`select count(*) = 6 from efeito_espera where tipo_efeito = 'sms'`)
	must(s.Store().Pause(t.Context(), id))
	ended()
	s.Exec(`insert into efeito_aplicado values ('B1:sms', 'B1', 'sms', 'concluido', $1)`, id)
	wantEffects(t, must(s.Store().Cancel(t.Context(), id)), "sms",
		record.EffectCounters{Applied: 1, Pending: 5, Waiting: 5})
	wantRow(s.Bench, "A1:sms", "absent retirado-cancelado")
	wantRow(s.Bench, "B1:sms", "concluido")
}

// TestWaiting_ClosedProvider_Live: what waited is sent as the handler computes it in the morning.
func TestWaiting_ClosedProvider_Live(t *testing.T) {
	s := twoProviders(t)
	s.closed.Store(true)
	s.live(6)
	wantTotal(s.Bench, 6)
	s.Exec(`update efeito_espera set desde = desde - interval '1 hour'`)
	wantOfLive(s.Bench, "sending hours")
	s.Exec(`update evento_arquivado set payload = '"sms~new mail"' where id = 'B1';
		update evento_arquivado set payload = '"mail"' where id = 'C1';
		update evento_arquivado set payload = '"poison"' where id = 'D1';
		delete from evento_arquivado where id = 'E1';
		update efeito_espera set vez = now() + interval '1 day' where chave = 'F1:sms'`) // the clock was ahead
	s.Handlers[record.Original] = listing{content: 7}
	s.closed.Store(false)
	s.live(0)
	s.wantRequests("A1:mail A1:sms B1:mail B1:sms~new C1:mail D1:mail E1:mail F1:mail F1:sms")
	if got := string(s.Provider.Bodies("A1:sms")[0]); got != "7" {
		t.Errorf("sent %s", got)
	}
	if failures := must(s.Store().LiveFailures(t.Context(), 9)); len(failures) != 2 {
		t.Errorf("%+v", failures)
	}
}

func TestWaiting_SlowProvider(t *testing.T) {
	for _, mode := range []string{"replay", "live"} {
		t.Run(mode, func(t *testing.T) {
			s := twoProviders(t)
			s.Config.Concurrency = 1
			slow, answer := context.WithCancel(t.Context())
			defer answer()
			s.Provider.OnRequest(func(key string) {
				if strings.HasSuffix(key, ":sms") {
					<-slow.Done()
				}
			})
			if mode == "replay" {
				ended := s.start(s.queue(record.Apply, 1, 6, 2))
				s.Until(mailsSQL)
				answer()
				wantEffects(t, ended(), "sms", record.EffectCounters{Applied: 6})
			} else {
				go func() { defer answer(); s.Until(mailsSQL) }()
				s.live(0)
			}
			wantTotal(s.Bench, 12)
		})
	}
}

// TestWaiting_EndlessFailure: with one place and no breaker, an effect that never leaves holds up no other.
func TestWaiting_EndlessFailure(t *testing.T) {
	s := newShop(t, false)
	s.Config.Concurrency, s.Engine.Chunk, s.Engine.GiveUpAfter = 1, 1, time.Nanosecond
	s.add("A1 pay", "B1 pay", "C1 pay")
	s.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.Unavailable, Match: "A1"})
	ended := s.start(s.queue(record.Apply, 1, 3, 1))
	s.Until(`with u as (update efeito_espera set voltas = 9) select estado = 'parcial' from reprocessamento`)
	wantEffects(t, ended(), "pay", record.EffectCounters{Applied: 2, Pending: 1, Waiting: 1})
}

func TestWaiting_Retry_LiveReadsOn(t *testing.T) {
	s := newShop(t, false)
	s.rule("pay", func(r *record.Rule) { r.OnFailure = ledger.Release })
	s.add("A1 pay", "B1 pay")
	s.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, livre, espera)
		values ('A1:pay', 'A1', 'pay', 'reservado', 'ao-vivo', 'liberar', true, '30 minutes')`)
	if s.live(1); checkpointOf(s.Bench, ledger.Live) != 2 {
		t.Error("the retry holds the checkpoint")
	}
	s.wantRequests("B1:pay")
	s.Age()
	s.live(0)
	s.wantRequests("A1:pay B1:pay")
}

// TestWaiting_Pages: a decision is found behind more waiting effects than one look takes.
func TestWaiting_Pages(t *testing.T) {
	s := newShop(t, true)
	s.Engine.Chunk = 2
	s.add("A1 pay", "B1 pay", "C1 pay", "A2 pay mail sms", "A3 pay", "A4 pay", "B2 pay", "B3 pay", "B4 pay", "C2 pay")
	s.inDoubt("A1:pay", "B1:pay", "C1:pay")
	s.Run(s.queue(record.Apply, 1, 10, 1))
	s.must(s.decide("B1:pay", 3, ledger.Confirm))
	s.Sweep()
	s.wantRequests("B2:pay B3:pay B4:pay")
	s.live(6)
	s.must(s.decide("C1:pay", 1, ledger.Confirm))
	s.live(5)
	s.wantRequests("B2:pay B3:pay B4:pay C2:pay")
}

func TestWaiting_ForData(t *testing.T) {
	s := newShop(t, true)
	s.rule("mail", func(r *record.Rule) { r.Recipient = `select id from seller where id = @event_key` })
	s.rule("sms", func(r *record.Rule) { r.After = "pay" })
	s.Config.Receipt, s.Config.Request = "recibo", `if .kind == "sms" then {body: after_receipt} else {} end`
	s.Exec(`create table seller (id text); insert into efeito_aplicado values ('C1:pay', 'C1', 'pay', 'concluido', 'x')`)
	s.add("A1 mail", "A2 pay", "B1 mail", "C1 sms")
	follow(s.Bench, new(int64)).catchUp()
	s.wantWaiting("A1:mail A2:pay B1:mail C1:sms")
	s.Exec(`insert into seller values ('A')`)
	s.live(2)
	s.Exec(`update efeito_espera set voltas = 1000, vez = now()`)
	s.live(0)
	s.wantRequests("A1:mail A2:pay")
	if failures := must(s.Store().LiveFailures(t.Context(), 9)); len(failures) != 2 {
		t.Errorf("%+v", failures)
	}
}
