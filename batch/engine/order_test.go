package engine_test

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/ledger"
)

func TestP19_Replay_HoldsOnlyItsKey(t *testing.T) {
	s := newShop(t, true)
	s.add("A3 pay", "B1 pay", "B2 pay", "C1 pay", "A2 mail", "D2 pay", "D1 pay", "C2", "B3 mail", "C3 pay", "A1 pay")
	s.Provider.Script("A1:pay", faultprovider.Unavailable)
	s.Provider.Script("B1:pay", faultprovider.ActThenDrop)
	s.Provider.Script("C1:pay", faultprovider.Refuse)
	r := applyOf(s.Bench, s.Run(s.queue(record.Simulate, 1, 11, 3)))
	s.WantState(r, record.Partial)
	s.wantRequests("A1:pay A1:pay A2:mail A3:pay B1:pay C1:pay D1:pay D2:pay")
	s.wantWaiting("B2:pay B3:mail C3:pay")
	wantEffects(t, r, "pay", record.EffectCounters{Applied: 4, Uncertain: 1, Refused: 1, Pending: 2, Waiting: 2})
	if at := checkpointOf(s.Bench, r.ID); at != 2 ||
		!slices.ContainsFunc(r.Summary.Missing, message.EffectsWait(3).Equal) {
		t.Errorf("checkpoint %d, missing %v", at, r.Summary.Missing)
	}
	if n := batchtest.Scan[int](s.Bench, `select expurga_payloads('infinity', null, '{}', '{A1,B2,C3}')`); n != 0 {
		t.Errorf("a purge would take %d payloads that a resume reads again", n)
	}

	s.must(s.decide("B1:pay", 2, ledger.Confirm))
	if n := batchtest.Scan[int](s.Bench,
		`select count(*) from river.river_job where kind = 'reenviar'`); n != 1 {
		t.Errorf("%d jobs follow the decision", n)
	}
	must(s.Host().Resend(t.Context(), "B1:pay"))
	s.wantWaiting("C3:pay")
	s.WantState(s.Run(r.ID), record.Partial) // counts anew, and C3 waits again
	s.must(s.decide("C1:pay", 1, ledger.Discard))
	if got := s.Sweep(); got.Released != 1 {
		t.Errorf("%+v", got)
	}
	s.wantRequests("A1:pay A1:pay A2:mail A3:pay B1:pay B2:pay B3:mail C1:pay C3:pay D1:pay D2:pay")
	s.WantState(must(s.Store().Replay(t.Context(), r.ID)), record.Done)
	wantEffects(t, s.Run(r.ID), "pay", record.EffectCounters{Applied: 7, Refused: 1})
	if at := checkpointOf(s.Bench, r.ID); at != 11 {
		t.Errorf("checkpoint %d", at)
	}
}

func TestP19_Stopped_SendsNothingMore(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay", "A2 pay", "A3 pay")
	s.Provider.Script("A1:pay", faultprovider.Drop)
	r := s.Run(s.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 3), Partitions: 1, Limits: record.Limits{Effects: 2},
	}))
	s.must(s.decide("A1:pay", 2, ledger.Discard))
	s.Exec(`update reprocessamento set revertido_em = now()`)
	s.Sweep()
	s.wantRequests("A1:pay")
	s.Exec(`update reprocessamento set terminado_em = now()`) // resumed after the revert
	s.Sweep()
	s.wantRequests("A1:pay A2:pay") // its limit
	must(s.Store().Cancel(t.Context(), r.ID))
	s.Exec(`update reprocessamento set efeitos_tomados = 0`)
	s.Sweep()
	s.wantRequests("A1:pay A2:pay")
	s.wantWaiting("")
}

// An apply waits for the answer to an effect, which it then has to correct.
func TestP19_CorrectionOfAnEffectInFlight_HoldsItsKey(t *testing.T) {
	s := newShop(t, true)
	s.Rules["fix"] = s.Rules["pay"]
	s.rule("pay", func(r *record.Rule) { r.Correction = "fix" })
	s.add("A1 pay")
	s.Exec(`select efeito_reserva('A1', 'pay', '7')`)
	id := s.queue(record.Apply, 1, 1, 1)
	ended := s.start(id)
	s.Until(`select count(*) = 1 from efeito_espera`)
	must(s.Store().Pause(t.Context(), id))
	ended()
	s.Exec(`select efeito_conclui(chave, dono::uuid) from efeito_aplicado`)
	s.add("A2 pay")
	s.live(1)
	s.wantRequests("")
	must(s.Store().Resume(t.Context(), id, nil))
	s.Run(id)
	s.live(0)
	s.wantRequests("A1:fix~1 A2:pay")
}

func TestP19_Live(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay~x", "B1 poison", "B2 pay", "C2 pay", "C1 pay", "D1 pay")
	s.Provider.Script("A1:pay~x", faultprovider.Drop)
	s.Provider.Script("D1:pay", faultprovider.Refuse)
	s.live(1)
	s.add("A2 mail", "A3 pay")
	s.live(3)
	s.wantRequests("A1:pay~x C1:pay C2:pay D1:pay")
	s.Exec(`update efeito_espera set desde = desde - interval '1 hour'`)
	wantOfLive(s.Bench, "3 events wait")
	s.must(s.decide("D1:pay", 0, ledger.Discard))                      // refused, and it holds nothing
	s.Exec(`update reprocessamento_checkpoint set ultima_posicao = 6`) // by another program
	s.live(3)
	wantOfLive(s.Bench, "3 events wait")

	s.must(s.decide("A1:pay~x", 2, ledger.Resend))
	must(s.Store().DismissFailures(t.Context(), record.Original, 2, 2, "n"))
	s.live(2) // released is not sent
	s.Sweep()
	s.live(0)
	s.wantRequests("A1:pay~x A1:pay~x A2:mail A3:pay B2:pay C1:pay C2:pay D1:pay")
	wantOfLive(s.Bench, "")
}

// TestP19_Live_HistoryThatWasNews: such an event is a failure, and holds the news of the same chunk too.
func TestP19_Live_HistoryThatWasNews(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay")
	s.live(0)
	s.add("A2 pay", "A3 pay", "B1 pay")
	s.Exec(`update evento_arquivado set historico = true where id = 'A2'`)
	s.live(1)
	s.wantRequests("A1:pay B1:pay")
	s.WantState(s.Run(s.queue(record.Apply, 2, 2, 1)), record.Done)
	s.live(0)
	s.wantRequests("A1:pay A2:pay A3:pay B1:pay")
}

// TestP19_AcrossRuns: a replay and the live consumer wait for what the other owes, and for nothing else.
func TestP19_AcrossRuns(t *testing.T) {
	s := newShop(t, true)
	s.Cover("pay")
	s.add("A1 pay", "A2", "A3", "B1", "C1 pay")
	s.Exec(`update evento_arquivado set historico = true`)
	paused := must(s.Store().Replay(t.Context(), s.queue(record.Apply, 1, 4, 1)))
	s.must(s.Host().Plan(t.Context(), job.PlanArgs{Execution: paused.ID, Generation: paused.Generation}))
	must(s.Store().Pause(t.Context(), paused.ID))
	s.add("A4 pay", "B2 pay", "C2 pay")
	s.live(1)
	s.wantRequests("B2:pay C2:pay")

	s.add("D1 pay", "E1 pay", "A5 pay", "D2 pay", "E2 pay")
	s.Exec(`update evento_arquivado set historico = true where posicao > 10;
		update reprocessamento_checkpoint set atualizado_em = now() - interval '1 hour', ultima_posicao = 9
			where execucao_id = 'ao-vivo';
		insert into ao_vivo_lacuna values ('ao-vivo', 9, 9);
		update ao_vivo set em_dia_em = now() - interval '1 hour'`)
	must(s.Store().Resume(t.Context(), paused.ID, nil))
	s.WantState(s.Run(paused.ID), record.Done)
	s.WantState(s.Run(s.queue(record.Apply, 11, 13, 1)), record.Partial)
	s.wantRequests("A1:pay B2:pay C2:pay")
	s.live(0)
	s.Sweep()
	s.wantRequests("A1:pay A4:pay A5:pay B2:pay C2:pay D1:pay D2:pay E1:pay E2:pay")
}

func (s *shop) inDoubt(keys ...string) {
	s.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo)
		select k, left(k, 2), substr(k, 4), 'incerto', 'other', 'restaurado' from unnest($1::text[]) k`, keys)
}

func TestP19_Resends_KeepTheOrder(t *testing.T) {
	s := newShop(t, true)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.add("A1 pay mail", "A2 pay")
	keys := []string{"A2:pay", "A1:mail", "A1:pay"}
	s.inDoubt(keys...)
	for _, key := range keys {
		s.must(s.decide(key, 0, ledger.Resend))
	}
	s.Provider.Script("A1:mail", faultprovider.Refuse)
	host := s.Host()
	for _, key := range slices.Repeat(keys, 3) {
		must(host.Resend(t.Context(), key))
	}
	s.wantRequests("A1:pay A1:mail")
	s.must(s.decide("A1:mail", 0, ledger.Discard))
	s.Sweep()
	s.wantRequests("A1:pay A1:mail A2:pay")
}

func TestP19_Simulation_CountsTheExceptions(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay", "B1", "A2 pay", "A3 pay", "B2 pay", "C1 pay", "D1", "D2 pay", "C2 pay")
	s.inDoubt("D1:mail") // which the handler does not return
	s.Exec(`insert into efeito_aplicado values ('C2:pay', 'C2', 'pay', 'concluido', 'other')`)
	var sim record.Replay
	for _, partitions := range []int{6, 1} {
		sim = s.Run(s.queue(record.Simulate, 3, 8, partitions))
		wantEffects(t, sim, "pay", record.EffectCounters{Applied: 5, Blocked: 1, EarlierMissing: 2, LaterSent: 1})
	}
	wantDrift(s.Bench, sim, message.OrderWarnings(0, 0, 1)[0])
	applyOf(s.Bench, sim)
	s.wantRequests("A2:pay A3:pay B2:pay C1:pay")
}

func TestP19_Corrections_KeepTheOrder(t *testing.T) {
	s := newShop(t, true)
	s.Rules["fix"], s.Rules["void"] = s.Rules["pay"], s.Rules["pay"]
	s.rule("pay", func(r *record.Rule) { r.Correction, r.Retraction = "fix", "void" })
	s.add("A1 pay", "A2 pay", "A3 pay", "A4 pay")
	s.Run(s.queue(record.Apply, 1, 3, 1))
	s.Handlers[record.Original] = listing{ordered: true, content: 1}
	s.Exec(`update evento_arquivado set payload = '""' where id = 'A3'`)
	s.Provider.Script("A1:fix~1", faultprovider.Refuse)
	r := applyOf(s.Bench, s.Run(s.queue(record.Simulate, 1, 4, 1)))
	s.must(s.decide("A1:fix~1", 3, ledger.Resend))
	s.Sweep()
	s.wantRequests("A1:pay A2:pay A3:pay A1:fix~1 A1:fix~1 A2:fix~1 A3:void~1 A4:pay")
	r = must(s.Store().Replay(t.Context(), r.ID))
	wantEffects(t, r, "pay", record.EffectCounters{Applied: 1, Registered: 2, Differs: 2})
	wantEffects(t, r, "void", record.EffectCounters{Applied: 1})
}

func TestP19_RefusedCorrection_HoldsItsKeyWhenAnApprovalLeavesItOut(t *testing.T) {
	s := newShop(t, true)
	s.Rules["fix"] = s.Rules["pay"]
	s.rule("pay", func(r *record.Rule) { r.Correction = "fix" })
	s.add("A1 pay", "A2 pay")
	s.Run(s.queue(record.Apply, 1, 1, 1))
	s.Handlers[record.Original] = listing{ordered: true, content: 1}
	s.Provider.Script("A1:fix~1", faultprovider.Refuse)
	applyOf(s.Bench, s.Run(s.queue(record.Simulate, 1, 1, 1)))

	approval := record.Approval{
		Simulation: s.Run(s.queue(record.Simulate, 1, 2, 1)).ID, LeftOut: record.Exclusion{Kinds: []string{"fix"}},
	}
	s.WantState(s.Run(must(s.Store().ApproveAs(t.Context(), approval)).ID), record.Partial)
	s.wantRequests("A1:pay A1:fix~1")
	s.wantWaiting("A2:pay")

	s.must(s.decide("A1:fix~1", 1, ledger.Discard))
	s.Sweep()
	s.wantRequests("A1:pay A1:fix~1 A2:pay")
}

type orderedAccounts struct{ accounts }

func (orderedAccounts) Name() string  { return record.Original }
func (orderedAccounts) Ordered() bool { return true }

// TestP19_Fold: an effect that waited has the state of its own version, in an ended replay and live.
func TestP19_Fold(t *testing.T) {
	s := newShop(t, true)
	s.Handlers[record.Original] = orderedAccounts{}
	s.Exec(`create table conta (id text primary key, versao bigint not null, saldo numeric(12,2) not null,
		movimentos int not null, ultimo text); insert into reprocessamento_checkpoint values ('ao-vivo', 4)`)
	for i, version := range []int64{2, 3, 1, 4, 5, 6} {
		s.Event(int64(i+1), "A", version, `{"Add":100}`)
	}
	s.Provider.Script(batchtest.Key(2), faultprovider.ActThenDrop)
	s.Engine.Workers = 1
	s.Run(s.queue(record.Apply, 1, 4, 2))
	s.live(2)
	s.must(s.decide(batchtest.Key(2), 3, ledger.Confirm))
	s.Sweep()
	s.live(0)
	for i, want := range []float64{2, 3, 1, 4, 5, 6} {
		var got struct{ Saldo float64 }
		bodies := s.Provider.Bodies(batchtest.Key(int64(i + 1)))
		if len(bodies) != 1 || json.Unmarshal(bodies[0], &got) != nil || got.Saldo != want {
			t.Errorf("position %d: %s, want a balance of %v", i+1, bodies, want)
		}
	}
}

func TestChain(t *testing.T) {
	s := newShop(t, false)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.rule("sms", func(r *record.Rule) { r.After = "mail" })
	s.add("A1 sms mail pay", "B1 sms mail pay", "C1 sms mail pay", "D1 mail sms", "E1 mail", "F1 pay~x pay~y mail~y mail")
	s.Exec(`insert into efeito_aplicado values ('E1:pay', 'E1', 'pay', 'concluido', 'other');
		insert into efeito_aplicado values ('F1:pay~x', 'F1', 'pay', 'incerto', 'other')`)
	s.Provider.Script("B1:pay", faultprovider.ActThenDrop)
	s.Provider.Script("C1:pay", faultprovider.Refuse)
	sim := s.Run(s.queue(record.Simulate, 1, 6, 1))
	wantEffects(t, sim, "mail", record.EffectCounters{Applied: 6, Blocked: 1, Pending: 1, Barred: 1})
	r := s.Run(s.queue(record.Apply, 1, 6, 1))
	s.wantWaiting("B1:mail B1:sms C1:mail C1:sms F1:mail")
	if f := must(s.Store().Failures(t.Context(), r.ID, nil, 9)); len(f) != 1 ||
		!f[0].Reason.Equal(message.NoPrerequisite("D1:mail", "pay")) {
		t.Errorf("%+v", f)
	}
	s.must(s.decide("B1:pay", 2, ledger.Confirm))
	s.must(s.decide("C1:pay", 2, ledger.Discard))
	s.Sweep()
	s.wantRequests("A1:pay A1:mail A1:sms B1:pay B1:mail B1:sms C1:pay E1:mail F1:pay~y F1:mail~y")
	r = must(s.Store().Replay(t.Context(), r.ID))
	wantEffects(t, r, "sms", record.EffectCounters{Applied: 2, Suppressed: 1, Pending: 1, Barred: 1})
	wantEffects(t, r, "pay", record.EffectCounters{Applied: 2, Uncertain: 2, Refused: 1})
}

// TestP19_LaterEventNamesCharge runs the manual's query.
func TestP19_LaterEventNamesCharge(t *testing.T) {
	s := newShop(t, true)
	text := strings.Split(string(must(os.ReadFile("../../cmd/manual/sending.md"))), "'''")[1]
	s.rule("mail", func(r *record.Rule) {
		r.Recipient = strings.NewReplacer(":charge", ":pay", "'id'", "'recibo'").Replace(text)
	})
	s.Config.Receipt, s.Config.Request = "recibo", `if .kind == "mail" then {body: recipient.charge} else {} end`
	s.add("A1 pay", "A2 mail", "B2 mail", "B1 pay", "C1 pay", "C2 mail")
	s.WantState(applyOf(s.Bench, s.Run(s.queue(record.Simulate, 1, 2, 1))), record.Partial)
	s.WantState(applyOf(s.Bench, s.Run(s.queue(record.Simulate, 1, 2, 1))), record.Done)
	s.inDoubt("C1:pay")
	s.live(1)
	must(s.Books().Decide(t.Context(), ledger.Decision{
		Key: "C1:pay", Verdict: ledger.Confirm, Note: "n", Force: true, Receipt: "ch_1",
		Seen: batchtest.Scan[time.Time](s.Bench, `select atualizado_em from efeito_aplicado where chave = 'C1:pay'`),
	}))
	s.live(0)
	wantRequests(s.Bench, "A2:mail", storedReceipt(s.Bench, "A1:pay"))
	wantRequests(s.Bench, "B2:mail", storedReceipt(s.Bench, "B1:pay"))
	wantRequests(s.Bench, "C2:mail", `"ch_1"`)
}
