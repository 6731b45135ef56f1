package engine_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// correctable returns an ordered shop that has sent A1 with a content that is wrong by now.
func correctable(t *testing.T) *shop {
	t.Helper()
	s := newShop(t, true)
	s.Rules["fix"] = s.Rules["pay"]
	s.rule("pay", func(r *record.Rule) { r.Correction = "fix" })
	s.add("B1 mail", "A1 pay")
	s.live(0)
	s.Handlers[record.Original] = listing{ordered: true, content: 7}
	return s
}

// TestP19_Correction_HoldsLive: an apply that has begun owes the correction, so the next version waits for it.
func TestP19_Correction_HoldsLive(t *testing.T) {
	s := correctable(t)
	s.Exec(`update evento_arquivado set payload = '"mail sms"' where id = 'B1'`) // it takes the canary's one permit
	canary := s.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 2), Partitions: 1, Limits: record.Limits{Effects: 1},
	})
	s.WantState(s.Run(canary), record.Partial)
	s.add("A2 pay")
	s.live(1)
	must(s.Store().Resume(t.Context(), canary, &record.Limits{}))
	s.Run(canary)
	s.live(0)
	s.wantRequests("A1:pay A1:fix~1 A2:pay B1:mail B1:sms")
}

// TestP19_Correction_HoldsLive_InItsChunk: the live consumer reads both versions at once, and corrects nothing itself.
func TestP19_Correction_HoldsLive_InItsChunk(t *testing.T) {
	s := correctable(t)
	s.Exec(`update evento_arquivado set payload = '"mail sms"' where id = 'B1'`)
	s.Run(s.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 2), Partitions: 1, Limits: record.Limits{Effects: 1},
	}))
	s.add("A2 pay")
	s.Exec(`update reprocessamento_checkpoint set ultima_posicao = 1 where execucao_id = 'ao-vivo'`)
	s.live(1)
	s.wantRequests("A1:pay B1:mail B1:sms")
}

// TestP19_HeldCorrection_HoldsOtherPartitions: version 1's correction lacks its approval.
func TestP19_HeldCorrection_HoldsOtherPartitions(t *testing.T) {
	s := correctable(t)
	s.add("C1", "A2 pay")
	s.Exec(`update reprocessamento_checkpoint set ultima_posicao = 4 where execucao_id = 'ao-vivo'`)
	sim := s.Run(s.queue(record.Simulate, 1, 4, 2))
	s.Exec(`update reprocessamento_efeito set conteudos = '{8}' where tipo_efeito = 'fix'`)
	s.WantState(applyOf(s.Bench, sim), record.Partial)
	s.wantRequests("A1:pay B1:mail")
	s.wantWaiting("A2:pay")
	s.Exec(`delete from efeito_espera`) // the failure alone keeps the event of the held correction
	if n := batchtest.Scan[int](s.Bench, `select (linhas ->> 'evento_arquivado')::int
		from expurga_efeitos(now(), null, '{}', null, 100)`); n != 1 {
		t.Errorf("a purge would take %d payloads, want only that of B1", n)
	}
}

// TestP19_OutdatedCorrection_HoldsNothing: one that was refused and overtaken, or given back and not needed any more.
func TestP19_OutdatedCorrection_HoldsNothing(t *testing.T) {
	t.Run("refused", func(t *testing.T) {
		s := correctable(t)
		s.Provider.Script("A1:fix~1", faultprovider.Refuse)
		s.Run(s.queue(record.Apply, 2, 2, 1))
		s.Handlers[record.Original] = listing{ordered: true, content: 8}
		s.Run(s.queue(record.Apply, 2, 2, 1))
		s.add("A2 pay")
		s.live(0)
		s.wantRequests("A1:pay A1:fix~1 A1:fix~2 A2:pay B1:mail")
		wantRow(s.Bench, "A1:fix~1", "recusado/retirado retirado-indesejado")
	})
	t.Run("given back", func(t *testing.T) {
		s := correctable(t)
		leave(s.Bench, "A1:fix~1", "another-program", errBusy)
		s.Handlers[record.Original] = listing{ordered: true}
		s.Sweep()
		s.add("A2 pay")
		s.live(0)
		s.wantRequests("A1:pay A2:pay B1:mail")
		wantRow(s.Bench, "A1:fix~1", "absent retirado-indesejado")
	})
}

// TestP20_Correction_ItsOwnRule: the effect is sent always, its correction or retraction only for the newest state.
func TestP20_Correction_ItsOwnRule(t *testing.T) {
	t.Parallel()
	for kind, content := range map[string]string{correct: "2", retract: ""} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			b := correcting(t)
			rule := b.Rules[kind]
			rule.When = record.WhenWritten
			b.Rules[kind] = rule
			b.Event(1, "P", 1, `{"valorCentavos":10000,"percentual":5}`)
			b.Event(2, "P", 2, `{"valorCentavos":10000,"percentual":5}`)
			tell(b, "1", "1")
			inOne(b, record.Apply)
			tell(b, content, content)
			wantEffects(t, inOne(b, record.Apply), kind, record.EffectCounters{Applied: 1, Superseded: 1})
			if b.Provider.Delivered(ledger.PartKey("ev-2", kind, "1")) != 1 {
				t.Error("the newest version was not put right")
			}
			wantTotal(b, 3)
		})
	}
}

// TestResend_OtherContent_WithoutARunner: the apply sends what the reviewer released, and then the correction.
func TestResend_OtherContent_WithoutARunner(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(1)
	leave(b, batchtest.Key(1), ledger.Live, errSilent)
	settle(b, batchtest.Key(1), ledger.Resend)
	tell(b, "2")
	b.WantState(inOne(b, record.Apply), record.Done)
	if got := b.Provider.Bodies(batchtest.Key(1)); len(got) != 1 || string(got[0]) != "2" {
		t.Errorf("the provider got %s, want today's content", got)
	}
	wantTotal(b, 1)
}

// TestP17_ListGone_HoldsEverything: also the effect of an event that came later, which nothing tells from the others.
func TestP17_ListGone_HoldsEverything(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2)
	tell(b, "1", "1", "1")
	sim := inOne(b, record.Simulate)
	apply := must(batchtest.Approve(t.Context(), b.Store(), sim.ID, "")).ID
	if spared := batchtest.Scan[string](b, `select expurgo_poupa()::text`); !strings.Contains(spared, sim.ID) {
		t.Errorf("a purge spares %s, and not the list of the approval", spared)
	}
	b.Exec(`delete from reprocessamento_efeito`)
	b.Archive(3)
	wantDrift(b, sim, message.ListGone(sim.ID))
	b.WantState(b.Run(apply), record.Partial)
	wantHeld(b, apply, 1, 2, 3)
	wantTotal(b, 0)
}

// TestCanary_LimitAfterADecision: the summary names the limit, so that nobody waits for the provider.
func TestCanary_LimitAfterADecision(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay", "A2 pay", "A3 pay")
	s.Provider.Script("A1:pay", faultprovider.ActThenDrop)
	id := s.Run(s.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 3), Partitions: 1, Limits: record.Limits{Effects: 2},
	})).ID
	s.must(s.decide("A1:pay", 2, ledger.Confirm))
	s.Sweep()
	s.Sweep()
	s.wantRequests("A1:pay A2:pay")
	missing := must(s.Store().Replay(t.Context(), id)).Summary.Missing
	if !missing[0].IsLimit() || missing[1].IsLimit() {
		t.Errorf("it lacks %v", missing)
	}
}

// TestP17_DroppedFollower_NeedsNoApproval: no simulation would ever show it as one to send.
func TestP17_DroppedFollower_NeedsNoApproval(t *testing.T) {
	s := newShop(t, false)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.add("A1 pay mail")
	leave(s.Bench, "A1:pay", ledger.Live, errNo)
	s.must(s.decide("A1:pay", 0, ledger.Discard))
	r := applyOf(s.Bench, s.Run(s.queue(record.Simulate, 1, 1, 1)))
	s.WantState(r, record.Done)
	wantEffects(t, r, "mail", record.EffectCounters{Suppressed: 1})
	wantTotal(s.Bench, 0)
}

// TestUncertainCorrection_NextOneIsOwed: once it is confirmed, the recipient may still lack the truth. The apply that
// passed it says so until another has followed.
func TestUncertainCorrection_NextOneIsOwed(t *testing.T) {
	for name, doubt := range map[string]func(*shop){
		"another content": func(s *shop) { leave(s.Bench, "A1:fix~1", ledger.Live, errSilent) },
		"restored": func(s *shop) {
			s.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo)
				values ('A1:fix~1', 'A1', 'fix', 'incerto', 'ao-vivo', 'restaurado')`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := correctable(t)
			doubt(s)
			s.Run(s.queue(record.Apply, 2, 2, 1))
			settle(s.Bench, "A1:fix~1", ledger.Confirm)
			wantNeeds(s.Bench, "replay")
			s.Run(s.queue(record.Apply, 2, 2, 1))
			s.wantRequests("A1:pay A1:fix~2 B1:mail")
			wantNeeds(s.Bench, "")
		})
	}
}
