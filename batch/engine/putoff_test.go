package engine_test

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// puttingOff has a provider that never takes a mail, and a breaker that would stay open.
func puttingOff(t *testing.T) *shop {
	t.Helper()
	s := newShop(t, false)
	s.Config.BreakerAfter, s.Config.BreakerWait = 2, time.Hour
	s.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.Unavailable, Match: ":mail"})
	return s
}

func (s *shop) follower() follower {
	return follower{must(s.host().Follow(s.T.Context(), s.Handlers[record.Original], new(int64))), s.Bench}
}

// slices works the live consumer until a condition holds.
func (f follower) slices(b *batchtest.Bench, until string) {
	b.T.Helper()
	for end := time.Now().Add(time.Minute); !batchtest.Scan[bool](b, until); time.Sleep(10 * time.Millisecond) {
		if must(f.Slice(b.T.Context(), nil)); time.Now().After(end) {
			b.T.Fatalf("never: %s", until)
		}
	}
}

func TestP8_PutOff_Live_WaitsAlone(t *testing.T) {
	s := puttingOff(t)
	s.add("A1 mail")
	f := s.follower()
	f.slices(s.Bench, `with due as (update efeito_espera set vez = now() where voltas < 7)
		select exists (select from efeito_espera where voltas = 7)`)
	if pause := batchtest.Scan[time.Duration](s.Bench, `select vez - now() from efeito_espera`); pause < 3*time.Minute || pause > 5*time.Minute {
		t.Errorf("the next try is in %s", pause)
	}
	s.add("B1 pay", "C1 pay")
	f.slices(s.Bench, `select count(*) = 2 from efeito_aplicado where estado = 'concluido'`)
	s.wantRequests(strings.Repeat("A1:mail ", 8) + "B1:pay C1:pay")

	s.Exec(`update efeito_espera set desde = desde - interval '6 minutes'`)
	wantOfLive(s.Bench, "keeps putting off effect A1:mail")
	wantOfLive(s.Bench, "answered 503")
	s.must(s.decide("A1:mail", 0, ledger.Discard))
	s.live(0) // long before its next try
	wantTotal(s.Bench, 2)
}

// With a single effect no call is turned away, and the status must still blame the provider.
func TestP8_PutOff_ByAProviderThatFails(t *testing.T) {
	s := puttingOff(t)
	s.Config.BreakerAfter = 3
	s.Provider.Close()
	s.add("A1 mail")
	s.follower().slices(s.Bench, `with due as (update efeito_espera set vez = now() where voltas < 2)
		select exists (select from efeito_espera where voltas = 2)`)
	s.Exec(`update efeito_espera set desde = desde - interval '6 minutes'`)
	wantOfLive(s.Bench, "failed 3 times in a row; last answer: ")
}

func TestPutOff_Discarded_FollowersAreNotMissing(t *testing.T) {
	s := puttingOff(t)
	s.rule("sms", func(r *record.Rule) { r.After = "mail" })
	s.rule("pay", func(r *record.Rule) { r.After = "sms" })
	s.add("A1 mail sms pay")
	s.follower().slices(s.Bench, `select count(*) = 3 from efeito_espera`)
	s.must(s.decide("A1:mail", 2, ledger.Discard))
	s.live(0)
	c := must(s.Verify(s.Handlers[record.Original], record.Scope{})).Comparison
	if c.Differences.Missing != 0 || c.Omitted.Suppressed != 2 {
		t.Errorf("%+v", c)
	}
}

// More effects than the breaker counts are put off, and each process forgets what the one before knew.
func TestP8_PutOff_Live_ManyAndRestarts(t *testing.T) {
	s := puttingOff(t)
	s.Config.Concurrency = 1
	s.add("A1 mail", "B1 mail", "C1 mail", "D1 mail", "E1 mail", "F1 pay")
	for range 3 {
		s.Exec(`update efeito_espera set vez = now()`)
		must(s.follower().Slice(t.Context(), nil))
	}
	s.Exec(`update efeito_espera set vez = now()`)
	s.add("G1 pay")
	s.follower().slices(s.Bench, `select count(*) = 2 from efeito_aplicado where estado = 'concluido'`)
	s.wantWaiting("A1:mail B1:mail C1:mail D1:mail E1:mail")
}

// Effects that were put off stay known as such while their provider is closed.
func TestP8_PutOff_AcrossClosedHours(t *testing.T) {
	s := puttingOff(t)
	s.rule("mail", func(r *record.Rule) { r.Provider = "q" })
	s.rule("sms", func(r *record.Rule) { r.Provider = "q" })
	f := s.follower()
	s.add("A1 mail")
	f.slices(s.Bench, `select count(*) = 1 from efeito_espera`)
	s.add("B1 sms")
	f.slices(s.Bench, `select count(*) = 1 from efeito_aplicado where estado = 'concluido'`)
	s.add("C1 mail")
	f.slices(s.Bench, `select count(*) = 2 from efeito_espera`)
	s.closed.Store(true)
	f.slices(s.Bench, `with due as (update efeito_espera set vez = now())
		select bool_and(motivo = 'aguarda-provedor') from efeito_espera`)
	s.closed.Store(false)
	s.add("D1 sms")
	s.follower().slices(s.Bench, `select count(*) = 2 from efeito_aplicado where estado = 'concluido'`)
}

func TestP8_PutOff_Replay_WaitsForTheHoursOfOthers(t *testing.T) {
	s := puttingOff(t)
	s.Engine.GiveUpAfter = time.Nanosecond
	s.rule("sms", func(r *record.Rule) { r.Provider = "q" })
	s.closed.Store(true)
	s.add("A1 mail", "B1 sms")
	ended := s.start(s.queue(record.Apply, 1, 2, 1))
	s.Until(`with due as (update efeito_espera set vez = now() where motivo = 'nao-enviado')
		select exists (select from efeito_espera where voltas > 4) or estado = 'parcial' from reprocessamento`)
	s.closed.Store(false)
	r := ended()
	s.WantState(r, record.Partial)
	wantEffects(t, r, "sms", record.EffectCounters{Applied: 1})
}

func TestP8_PutOff_Sweep_ClosesNoProvider(t *testing.T) {
	s := puttingOff(t)
	s.add("A1 mail", "B1 mail", "C1 mail", "D1 pay")
	s.Config.Concurrency = 1
	s.Exec(`select efeito_falha(chave, dono, 'nao-enviado')
		from evento_arquivado e, efeito_reserva(e.id, e.payload #>> '{}', '0')`)
	s.Sweep()
	s.wantRequests("A1:mail B1:mail C1:mail D1:pay")
}

// A reviewer's resend has no queue, and counts for the breaker only once all the same.
func TestP8_PutOff_Resend_ClosesNoProvider(t *testing.T) {
	s := puttingOff(t)
	s.Config.Concurrency = 1
	s.add("A1 mail", "B1 mail", "C1 pay")
	s.Exec(`select efeito_falha(chave, dono, 'recusado') from evento_arquivado e, efeito_reserva(e.id, e.payload #>> '{}', '0')`)
	for _, key := range []string{"A1:mail", "B1:mail", "C1:pay"} {
		s.must(s.decide(key, 0, ledger.Resend))
	}
	must(s.host().Resend(t.Context(), "A1:mail"))
	must(s.host().Resend(t.Context(), "B1:mail"))
	s.Sweep()
	s.wantRequests(strings.Repeat("A1:mail ", 4) + strings.Repeat("B1:mail ", 4) + "C1:pay")
}

func TestP8_Refusals_PauseTheProvider(t *testing.T) {
	s := newShop(t, false)
	s.Config.BreakerAfter, s.Config.BreakerWait, s.Config.Concurrency = 2, time.Hour, 1
	s.Engine.GiveUpAfter = time.Nanosecond
	s.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.Refuse})
	s.add("A1 pay", "B1 pay", "C1 pay", "D1 pay", "E1 pay", "F1 pay")
	id := s.queue(record.Apply, 1, 6, 1)
	r := s.start(id)()
	if s.WantState(r, record.Partial); !strings.Contains(r.Lacks()[0].String(), "refused 4 effects in a row") {
		t.Error(r.Lacks())
	}
	s.Provider.SetRules()
	s.wantRequests("A1:pay B1:pay C1:pay D1:pay")
	must(s.Store().Cancel(t.Context(), id))
	wantEffects(t, s.Run(s.queue(record.Apply, 1, 6, 1)), "pay",
		record.EffectCounters{Applied: 2, Refused: 4, RefusedBefore: 4})
}
