package check_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

type found = record.Findings

const (
	clean        = record.VerdictClean
	open         = record.VerdictOpen
	repaired     = record.VerdictRepaired
	acknowledged = record.VerdictAcknowledged

	tenth = `{"valorCentavos":10000,"percentual":0.5}`
)

func TestP16_Verdict_OpenUntilRepaired(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 6)
	s.consume(paid, 1, 6)
	s.consume(tenth, 2)
	s.consume(`{"valorCentavos":10000,"percentual":6}`, 3)
	id := s.night(14)
	s.want(id, open, found{Missing: 2, Wrong: 2, Absent: 2})
	want := "o reparo muda a soma em +R$ 13,50 (altas e baixas juntas: R$ 15,50), " +
		"eventos de 14/03/2020 00:00:02 UTC a 14/03/2020 00:00:05 UTC"
	if got := message.Join(s.needs()[0].Details).In(message.Portuguese, time.UTC); got != want {
		t.Errorf("details: %s", got)
	}
	if first, second := s.reports(), s.reports(); first != 1 || second != 1 {
		t.Errorf("%d reports, then %d", first, second)
	}

	s.Replay(record.Apply, 4)
	s.want(id, open, found{Missing: 1, Absent: 1})
	apply := s.repair(id)
	if v := s.want(id, repaired, found{}); v.Found.Count() != 6 || v.Found.Amount != "1350" {
		t.Errorf("it forgot what it found: %+v", v.Found)
	}
	s.WantDelivered(1, 4, 5)

	_, _, err := s.Store().Revert(t.Context(), apply)
	s.must(err)
	s.want(id, open, found{Absent: 1})
}

func TestP16_Verdict_NeitherSuppressingNorPurgingRepairs(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 2)
	id := s.night(14)
	sends := s.Rules
	s.Rules = map[string]record.Rule{batchtest.Notify: {Mode: record.ModeSuppress}}
	s.Run(s.QueueWith(record.Request{Mode: record.Apply, Scope: window(day(14))}))
	s.want(id, open, found{Missing: 2})
	s.Exec(`delete from reprocessamento_efeito`)
	s.revisit()
	s.want(id, open, found{Missing: 2})
	s.Rules = sends
	s.repair(id) // without its list the approval holds everything
	s.want(id, open, found{Missing: 2})
	s.Run(s.QueueWith(record.Request{Mode: record.Apply, Scope: window(day(14))}))
	s.want(id, repaired, found{})
}

// The second event is sent wrongly only after the check has counted it as lag.
func TestP16_Verdict_OtherValueNeedsCorrection(t *testing.T) {
	s := newShop(t)
	right, wrong := s.Handlers, record.Handlers{record.Original: commission.New(commission.Options{Divisor: 1000})}
	sendWrongly := func(last int64) {
		s.Handlers = wrong
		s.Replay(record.Apply, last)
		s.Handlers = right
	}
	s.sell(14, 1, 2)
	sendWrongly(1)
	s.checkpoint(1)
	id := s.night(14)
	s.want(id, open, found{OtherValue: 1, Wrong: 1, Lag: 1})
	sendWrongly(2)
	s.repair(id)
	s.want(id, open, found{OtherValue: 2})

	rule := s.Rules[batchtest.Notify]
	s.Rules["corrigir"], rule.Correction = rule, "corrigir"
	s.Rules[batchtest.Notify] = rule
	again := s.Run(s.fire("again", day(14).Add(-time.Hour))).ID
	s.want(again, open, found{OtherValue: 2})
	s.repair(again)
	s.want(id, repaired, found{})
	s.want(again, repaired, found{})
}

func TestP16_Lag(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		then    func(*shop)
		state   record.VerdictState
		left    found
		reports int
	}{
		"caught up":   {func(s *shop) { s.consume(paid, 2, 3) }, clean, found{}, 0},
		"with a bug":  {func(s *shop) { s.consume(tenth, 2) }, open, found{Wrong: 1, Lag: 1}, 1},
		"passed over": {func(s *shop) { s.checkpoint(2) }, open, found{Missing: 1, Absent: 1, Lag: 1}, 1},
		"never": {func(s *shop) {
			s.Exec(`update verificacao set julgada_em = julgada_em - interval '13 hours'`)
		}, open, found{Missing: 2, Absent: 2}, 1},
		"history": {func(s *shop) {
			s.Exec(`update evento_arquivado set historico = true where posicao = 3`)
			_, err := s.Host().Follow(s.T.Context(), s.Handlers[record.Original], nil)
			s.must(err)
		}, open, found{Missing: 1, Absent: 1, Lag: 1}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.sell(14, 1, 3)
			s.consume(paid, 1)
			s.checkpoint(1)
			id := s.night(14)
			s.want(id, clean, found{Lag: 2})
			c.then(s)
			s.revisit()
			s.want(id, c.state, c.left)
			if got := s.reports(); got != c.reports {
				t.Errorf("%d reports", got)
			}
		})
	}
}

func TestP16_Lag_WithoutCheckpoint(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 2)
	s.Exec(`update evento_arquivado set ocorrido_em = now()`)
	id := s.Run(s.fire("today", time.Now().Add(-12*time.Hour))).ID
	s.want(id, clean, found{Lag: 2})
	s.Exec(`update evento_arquivado set ocorrido_em = now() - interval '61 minutes' where posicao = 1`)
	s.revisit()
	s.want(id, open, found{Missing: 1, Absent: 1, Lag: 1})
	s.consume(paid, 1, 2)
	s.revisit()
	s.want(id, repaired, found{})
}

func TestP16_Acknowledge(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 2)
	s.checkpoint(1)
	id := s.night(14)
	seen := s.want(id, open, found{Missing: 1, Absent: 1, Lag: 1}).Left
	ask := func(id, note string, want error) {
		t.Helper()
		if err := s.Store().Acknowledge(t.Context(), id, note, &seen); !errors.Is(err, want) {
			t.Fatalf("acknowledge %s with %q: %v, want %v", id, note, err, want)
		}
	}
	ask(id, " ", record.ErrUsage)
	ask("other", "test order", record.ErrNotFound)
	ask(id, "test order", nil)
	ask(id, "twice", record.ErrState)
	s.revisit()
	v := s.want(id, acknowledged, found{Missing: 1, Absent: 1, Lag: 1})
	if !batchtest.Scan[bool](s.Bench, `select count(*) = 1 from efeito_revisao
		where decisao = 'reconhecer' and chave = $1 and revisor = $2 and nota = 'test order'`, id, v.AcknowledgedBy) {
		t.Errorf("not in the chain: %+v", v)
	}
	if _, err := s.Pool.Exec(t.Context(), `update verificacao set nota = 'another reason'`); err == nil {
		t.Error("the note was rewritten")
	}

	s.checkpoint(2) // nobody acknowledged what was lag
	s.revisit()
	if v = s.want(id, open, found{Missing: 2, Absent: 2}); !v.Left.Last.Equal(at(2)) {
		t.Errorf("last affected: %s", v.Left.Last)
	}
	ask(id, "test order", record.ErrState)
	if _, err := s.Pool.Exec(t.Context(), `update verificacao set estado = 'reconhecida', nota = ' '`); err == nil {
		t.Error("acknowledged without a note")
	}
}

// A person has acknowledged what a repair did not mend, and not what its revert brings back.
func TestP16_Acknowledge_ThenRevert(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 4)
	id := s.night(14)
	before := s.Replay(record.Apply, 3)
	seen := s.want(id, open, found{Missing: 1, Absent: 1}).Left
	s.must(s.Store().Acknowledge(t.Context(), id, "a test order", &seen))

	// This apply changes nothing, so its revert brings no fault back.
	after := s.Replay(record.Apply, 3)
	_, _, err := s.Store().Revert(t.Context(), after.ID)
	s.must(err)
	if needs := s.needs(); len(needs) != 0 {
		t.Fatalf("got the findings %+v, want none", needs)
	}

	_, _, err = s.Store().Revert(t.Context(), before.ID)
	s.must(err)
	s.revisit()
	s.want(id, open, found{Missing: 1, Absent: 4})
}

func TestP16_Verdict_Failures(t *testing.T) {
	s := newShop(t)
	s.sell(13, 1, 1)
	s.sell(14, 2, 3)
	s.Exec(`update evento_arquivado set payload = '{}'`)
	s.tolerance.Failures = 1
	s.want(s.night(13), clean, found{Failures: 1})
	id := s.night(14)
	s.repair(id)
	s.want(id, open, found{Failures: 2})
	s.Exec(`update evento_arquivado set payload = $1`, paid)
	s.Replay(record.Apply, 2)
	s.want(id, repaired, found{Failures: 1})
}

func TestTolerance(t *testing.T) {
	tolerance := record.Tolerance{Missing: 1, OtherValue: 2, State: 3, Failures: 4, Amount: 100}
	if f := (found{Missing: 1, OtherValue: 2, Wrong: 2, Absent: 1, Failures: 4, Absolute: "100"}); !tolerance.Allows(f) {
		t.Errorf("%+v is refused", f)
	}
	for _, f := range []found{
		{Missing: 2},
		{OtherValue: 3},
		{Wrong: 2, Absent: 2},
		{Failures: 5},
		{Usual: 1},
		{Unfinished: true},
		{Wrong: 2, Amount: "0", Absolute: "18446744073709551616"},
	} {
		if tolerance.Allows(f) {
			t.Errorf("%+v is allowed", f)
		}
	}
}

// past adds clean verdicts of removed simulations. Sundays have no events.
func (s *shop) past(first, last int) {
	s.Exec(`insert into verificacao (execucao_id, agenda, dia, estado, eventos, julgada_em, removida_em)
		select 'past', 'nightly', d, 'em-ordem', case extract(dow from d at time zone 'UTC') when 0 then 0 else 800 end,
			d, d
		from generate_series($1::timestamptz, $2::timestamptz, '24 hours') d`, day(first), day(last))
}

func TestP16_EmptyDay(t *testing.T) {
	s := newShop(t)
	s.want(s.night(1), clean, found{}) // nothing is usual yet
	s.past(2, 4)
	s.want(s.night(5), open, found{Usual: 800})
	s.want(s.night(8), clean, found{})           // Sunday
	s.want(s.night(12), open, found{Usual: 800}) // the outage does not become usual
	s.repair("n5")
	s.want("n5", open, found{Usual: 800})
	s.sell(12, 1, 1)
	s.repair("n12")
	s.want("n12", open, found{Usual: 800}) // Its simulation did not show that event, so the apply has held the effect.
	s.tolerance.EmptyDay = true
	s.want(s.night(16), clean, found{Usual: 800})
}

func TestP16_Verdict_FailedCheckStaysOpen(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 1)
	id := s.fire("n14", day(14))
	s.must(s.Store().Fail(t.Context(), id, message.Text("disk full")))
	s.revisit()
	s.want(id, open, found{Unfinished: true})
	before := s.reports()
	s.Exec(`update reprocessamento set terminado_em = terminado_em - interval '2 days'`)
	s.want(id, open, found{Unfinished: true})
	s.Run(id)
	s.want(id, open, found{Missing: 1, Absent: 1})
	if after := s.reports(); before != 1 || after != 2 {
		t.Errorf("%d reports of the failure, %d with the finding", before, after)
	}
}

func TestVerdict_OneFindingADay(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 1)
	first := s.night(14)
	s.want(s.Run(s.fire("again", day(14))).ID, open, found{Missing: 1, Absent: 1})
	s.want(first, record.VerdictReplaced, found{Missing: 1, Absent: 1})
	if r := s.Replay(record.Simulate, 1); r.Verdict != nil {
		t.Errorf("a simulation by hand has the verdict %+v", r.Verdict)
	}
}

func TestVerdict_NewerVersionSupersedes(t *testing.T) {
	s := newShop(t)
	rule := s.Rules[batchtest.Notify]
	rule.When = record.WhenWritten
	s.Rules[batchtest.Notify] = rule
	s.sell(14, 1, 2)
	id := s.night(14)
	s.Exec(`insert into comissao values ('P-1', 7, 2)`)
	s.revisit()
	s.want(id, open, found{Missing: 1, Absent: 1, Ahead: 1})
}

// From a few hundred nights on, an index has one more level; nothing else grows.
func TestCost_Verdicts(t *testing.T) {
	s := newShop(t)
	s.Exec(`alter table verificacao set (autovacuum_enabled = false)`)
	cost := func(first, last int) int64 {
		s.past(first, last)
		s.Exec(`update verificacao set restante = jsonb_build_object('Amount', repeat('1', 250)) where restante = '{}'`)
		s.Exec(`vacuum analyze verificacao`)
		look := func() { s.needs(); s.revisit(); s.reports() }
		look()
		blocks := func() int64 { return pgtest.Blocks(t, s.Pool, "verificacao", look) }
		return min(blocks(), blocks(), blocks()) // a session with cold caches reads more
	}
	ten, thousand, more := cost(1, 10), cost(11, 1000), cost(1001, 10000)
	t.Logf("blocks after 10, 1,000 and 10,000 nights: %d, %d, %d", ten, thousand, more)
	if max(thousand, more) > ten+8 {
		t.Error("the cost grows with the nights")
	}
}

// TestP16_Verdict_UncertainWithAnotherValue stays open after the confirmation, until the correction is sent.
func TestP16_Verdict_UncertainWithAnotherValue(t *testing.T) {
	s := newShop(t)
	rule, right := s.Rules[batchtest.Notify], s.Handlers
	s.Rules["corrigir"], rule.Correction = rule, "corrigir"
	s.Rules[batchtest.Notify] = rule
	s.sell(14, 1, 1)
	s.Handlers = record.Handlers{record.Original: commission.New(commission.Options{Divisor: 1000})}
	s.Provider.Script(batchtest.Key(1), faultprovider.ActThenDrop)
	s.Replay(record.Apply, 1)
	s.Handlers = right
	id := s.night(14)
	s.repair(id)
	s.decide(batchtest.Key(1), ledger.Confirm)
	s.revisit()
	s.want(id, open, found{OtherValue: 1})
	s.Replay(record.Apply, 1)
	s.want(id, repaired, found{})
}

// twoSteps sends a mail after each notification.
type twoSteps struct{ replay.Handler }

func (twoSteps) Kinds() []string { return []string{batchtest.Notify, "mail"} }

func (h twoSteps) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	results, err := h.Handler.Project(ctx, events)
	for i := range results {
		results[i].Effects = append(results[i].Effects, replay.Wanted{Kind: "mail", Content: []byte(`1`)})
	}
	return results, err
}

func TestP16_Verdict_FollowerOfADiscard(t *testing.T) {
	s := newShop(t)
	mail := s.Rules[batchtest.Notify]
	mail.After = batchtest.Notify
	s.Rules["mail"], s.Handlers[record.Original] = mail, twoSteps{s.Handlers[record.Original]}
	s.sell(14, 1, 1)
	id := s.night(14)
	s.Provider.Script(batchtest.Key(1), faultprovider.Drop)
	s.repair(id)
	s.want(id, open, found{Missing: 1})
	if n := batchtest.Scan[int](s.Bench, `select expurga_payloads('infinity', null, '{}', '{ev-1}')`); n != 0 {
		t.Error("a purge would take the event of an open verdict")
	}
	s.decide(batchtest.Key(1), ledger.Discard)
	s.Sweep()
	s.revisit()
	s.want(id, repaired, found{})
}

func (s *shop) decide(key string, v ledger.Verdict) {
	s.T.Helper()
	seen := batchtest.Scan[time.Time](s.Bench, `select atualizado_em from efeito_aplicado where chave = $1`, key)
	_, err := s.Store().Decide(s.T.Context(), s.Books(), ledger.Decision{Key: key, Verdict: v, Note: "n", Seen: seen, Force: true})
	s.must(err)
}
