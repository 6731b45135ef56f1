package engine_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

// wantCounted compares a replay's summary, its progress and its list of applied effects with the provider's count.
func wantCounted(b *batchtest.Bench, id string, want int64) {
	b.T.Helper()
	p, err := b.Store().Progress(b.T.Context(), id)
	list, other := b.Store().Effects(b.T.Context(), query.Effects{Execution: id, Outcome: "applied"})
	if err != nil || other != nil {
		b.T.Fatal(err, other)
	}
	for what, n := range map[string]int64{
		"delivered": b.Provider.Totals().Deliveries, "listed": int64(len(list)),
		"counted": p.Counted().Effects[batchtest.Notify].Applied, "shown": p.Total.Effects[batchtest.Notify].Applied,
	} {
		if n != want {
			b.T.Errorf("%s: %d, want %d", what, n, want)
		}
	}
	if v, err := b.Verify(b.Handlers[record.Original], record.Scope{}); err != nil || len(v.Runs) > 0 {
		b.T.Errorf("verify: %v, %v", v.Runs, err)
	}
}

// givesBack makes the ledger give an effect back after the answer 503.
func givesBack(b *batchtest.Bench) {
	b.Config.NotSentStatuses = []int{503}
	b.Ledger.SweepAge = b.Config.Timeout + b.Ledger.Margin + 2*time.Second
}

func canary(b *batchtest.Bench, limit int64) string {
	b.T.Helper()
	return b.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 9), Partitions: 1, Limits: record.Limits{Effects: limit},
	})
}

// TestP8_GivenUp_CountsAllThatWasSent: the first effect waits while the others go out.
func TestP8_GivenUp_CountsAllThatWasSent(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	givesBack(b)
	b.Config.BreakerAfter, b.Config.BreakerWait = 5, time.Hour
	b.Config.RefusedStatuses, b.Engine.GiveUpAfter = []int{422}, time.Nanosecond
	b.Archive(batchtest.UpTo(9)...)
	simulation := b.Replay(record.Simulate, 9)
	b.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.Unavailable, Match: "ev-1:"},
		faultprovider.Rule{Fault: faultprovider.Refuse, Match: "ev-2:"},
		faultprovider.Rule{Fault: faultprovider.Drop, Match: "ev-3:"})
	r := b.Run(canary(b, 0))
	b.WantState(r, record.Partial)
	want := record.EffectCounters{Applied: 6, Refused: 1, Uncertain: 1, Pending: 1, Waiting: 1}
	if got := r.Summary.Effects[batchtest.Notify]; got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	wantCounted(b, r.ID, 6)
	c, err := compare.Read(t.Context(), b.Pool, b.Store().Reader, simulation.ID, r.ID, 10)
	if err != nil || len(c.Unkept) > 0 || len(c.EffectRows) != 1 || c.EffectRows[0].Key != batchtest.Key(1) {
		t.Errorf("compared with its simulation: %v %+v %v", c.Unkept, c.EffectRows, err)
	}
	b.Provider.SetRules()
	wantCounted(b, b.Run(r.ID).ID, 7)
}

// TestP8_LostCheckpoint_CountsAllThatWasSent when the replay fails, and when it is cancelled then.
func TestP8_LostCheckpoint_CountsAllThatWasSent(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(9)...)
	r := b.Run(canary(b, 4))
	if again, err := b.Store().Resume(t.Context(), r.ID, nil); err != nil || again.Summary != nil {
		t.Fatalf("resumed with the summary %+v, %v", again.Summary, err)
	}
	b.Exec(`update reprocessamento_particao set ultima_posicao = 0, contadores = '{}';
		delete from reprocessamento_efeito`)
	if err := b.Store().Fail(t.Context(), r.ID, r.Summary.Missing[0]); err != nil {
		t.Fatal(err)
	}
	wantCounted(b, r.ID, 4)
	if _, err := b.Store().Cancel(t.Context(), r.ID); err != nil {
		t.Fatal(err)
	}
	wantCounted(b, r.ID, 4)
}

// TestP1_Limit_CoversEffectsGivenBack: a sweep or the resumed replay sends them later, and no others.
func TestP1_Limit_CoversEffectsGivenBack(t *testing.T) {
	t.Parallel()
	for name, later := range map[string]func(*batchtest.Bench, string){
		"sweep":  func(b *batchtest.Bench, _ string) { b.Sweep() },
		"replay": func(b *batchtest.Bench, id string) { b.Run(id) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			givesBack(b)
			b.Config.Concurrency, b.Engine.Slice = 1, time.Minute
			b.Archive(batchtest.UpTo(9)...)
			b.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.Unavailable, Match: "ev-1:"})
			r := b.Run(canary(b, 3))
			b.Provider.SetRules()
			later(b, r.ID)
			b.WantDelivered(1, 1, 2, 3)
			b.WantDelivered(0, 4, 5, 6, 7, 8, 9)
		})
	}
}

// TestCanary_DoneAfterReview: an effect that was uncertain when the canary stopped is counted anew.
func TestCanary_DoneAfterReview(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(9)...)
	b.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.ActThenFail, Match: "ev-1:"})
	id := b.Run(canary(b, 3)).ID
	b.Exec(`select efeito_decide(chave, 'confirmar', 'it arrived', atualizado_em, true, '', '0')
		from efeito_aplicado where estado = 'incerto'`)
	if _, err := b.Store().Resume(t.Context(), id, &record.Limits{}); err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Run(id), record.Done)
	wantCounted(b, id, 9)
}

// TestP8_InterruptedApply_HoldsItsHandlerOnly.
func TestP8_InterruptedApply_HoldsItsHandlerOnly(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(9)...)
	b.Exec(`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, faixa)
		values ('unrelated', 'mails', 'aplicar', 'executando', 1, '{}', '[1,9]')`)
	r := b.Run(canary(b, 1))
	if others, err := b.Store().Holders(t.Context(), r); err != nil || len(others) > 0 {
		t.Errorf("held by %v, %v", others, err)
	}
	rival, err := b.Store().Replay(t.Context(), canary(b, 0))
	if err == nil {
		err = b.Host().Plan(t.Context(), job.PlanArgs{Execution: rival.ID, Generation: rival.Generation})
	}
	if err != nil {
		t.Fatal(err)
	}
	_, err = b.Store().Resume(t.Context(), r.ID, nil)
	if !errors.Is(err, record.ErrHeld) || !strings.Contains(err.Error(), "in use by "+rival.ID+" until") {
		t.Errorf("resumed beside another apply of its handler: %v", err)
	}
}
