package engine_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/seedsql"
)

// leave reserves an effect for an execution, and ends the attempt with a failure.
func leave(b *batchtest.Bench, key, execution string, failure error) {
	b.T.Helper()
	event, kind, _ := ledger.SplitKey(key)
	e := ledger.Effect{
		EventID: event, Kind: kind, Part: ledger.PartOf(key), Execution: execution, Content: []byte(`0`),
		Policy: b.Rules[kind].Policy,
	}
	out := must(b.Books().Do(b.T.Context(), e, failingCall(failure)))
	if out.Attempt == 0 {
		b.T.Fatalf("%s: %+v", key, out)
	}
}

var (
	errBusy   = &ledger.NotSentError{Err: errors.New("429"), Wait: true}
	errSilent = &ledger.AmbiguousError{Reason: "sem-resposta"}
	errNo     = ledger.RefusedBy("resposta-422", nil)
)

// rowOf describes the ledger's row of an effect, and its last withdrawal.
func rowOf(b *batchtest.Bench, key string) string {
	b.T.Helper()
	return batchtest.Scan[string](b, `select concat_ws(' ',
		coalesce((select concat_ws('/', coalesce(desfecho, estado), motivo) from efeito_aplicado where chave = $1), 'absent'),
		(select detalhe from efeito_ocorrencia where chave = $1 and tipo = 'retirada' order by id desc limit 1))`, key)
}

func wantRow(b *batchtest.Bench, key, want string) {
	b.T.Helper()
	if got := rowOf(b, key); got != want {
		b.T.Errorf("%s is %q, want %q", key, got, want)
	}
}

// wantNeeds compares the kinds of the findings that need a person, a day and more later.
func wantNeeds(b *batchtest.Bench, want string) {
	b.T.Helper()
	var kinds []string
	s := must(status.Read(b.T.Context(), b.Pool, status.Query{Since: time.Now().Add(time.Hour)}))
	for _, f := range s.Needs {
		if f.Kind != status.NoRunner {
			kinds = append(kinds, string(f.Kind))
		}
	}
	if got := strings.Join(kinds, " "); got != want {
		b.T.Errorf("a person is needed for %q, want %q: %+v", got, want, s.Needs)
	}
}

// TestP20_LeftBehind_EveryRule: what the sweep or a resend finds passes the rules of a run.
func TestP20_LeftBehind_EveryRule(t *testing.T) {
	t.Parallel()
	key := batchtest.Key(1)
	change := func(b *batchtest.Bench, f func(*record.Rule)) {
		r := b.Rules[batchtest.Notify]
		f(&r)
		b.Rules[batchtest.Notify] = r
	}
	rules := map[message.Word]func(*batchtest.Bench){
		message.WithdrawnSuppressed: func(b *batchtest.Bench) {
			change(b, func(r *record.Rule) { r.Mode = record.ModeSuppress })
		},
		message.WithdrawnSuperseded: func(b *batchtest.Bench) {
			change(b, func(r *record.Rule) { r.When = record.WhenWritten })
			b.Exec(`insert into comissao values ('P-1', 1, 2)`)
		},
		message.WithdrawnUnwanted: func(b *batchtest.Bench) { tell(b, "") },
	}
	ways := []struct {
		name    string
		failure error
		resend  bool
		want    string // REASON: that of the withdrawal
	}{
		{"given back", errBusy, false, "absent REASON"},
		{"retry", errSilent, false, "incerto/REASON REASON"},
		{"uncertain and resent", errSilent, true, "incerto/REASON REASON"},
		{"refused and resent", errNo, true, "recusado/retirado REASON"},
	}
	for why, rule := range rules {
		for _, way := range ways {
			t.Run(string(why)+"/"+way.name, func(t *testing.T) {
				t.Parallel()
				b := batchtest.New(t)
				b.Archive(1)
				if way.name == "retry" {
					change(b, func(r *record.Rule) { r.OnFailure = ledger.Release })
				}
				leave(b, key, ledger.Live, way.failure)
				rule(b)
				if way.name == "retry" { // a consumer of the team has its lease to try again
					b.Sweep()
					wantRow(b, key, "reservado")
					b.Age()
				}
				if way.resend {
					settle(b, key, ledger.Resend)
					if must(b.Host().Resend(t.Context(), key)) {
						t.Error("the resend waits")
					}
				} else if r := b.Sweep(); r.Withdrawn+r.Uncertain[string(why)] != 1 || r.LeftOver > 0 {
					t.Errorf("%+v", r)
				}
				wantTotal(b, 0)
				wantRow(b, key, strings.ReplaceAll(way.want, "REASON", string(why)))
			})
		}
	}
}

// stopped returns a paused apply that has given back its second effect, and has a retry of the third to make.
func stopped(t *testing.T) (*batchtest.Bench, string) {
	t.Helper()
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{},
		ledger.Policy{OnFailure: ledger.Release, CallTimeout: 5 * time.Second})
	b.Archive(1, 2, 3)
	id := b.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 3), Partitions: 1, Limits: record.Limits{Effects: 1},
	})
	b.WantState(b.Run(id), record.Partial)
	leave(b, batchtest.Key(2), id, errBusy)
	leave(b, batchtest.Key(3), id, errSilent)
	b.Exec(`update efeito_aplicado set espera = null`)
	must(b.Store().Resume(t.Context(), id, nil))
	must(b.Store().Pause(t.Context(), id))
	return b, id
}

func TestP20_Pause_Holds(t *testing.T) {
	b, id := stopped(t)
	if report := b.Sweep(); report.LeftOver != 2 || !report.Waiting.Equal(message.HeldByPause(id)) {
		t.Errorf("%+v", report)
	}
	_, err := b.Pool.Exec(t.Context(), `select efeito_reserva('ev-9', 'x', '1', p_execucao => $1)`, id)
	if err == nil || !strings.Contains(err.Error(), "RP013") {
		t.Errorf("a reservation for the paused apply: %v", err)
	}
	wantTotal(b, 1)
	must(b.Store().Resume(t.Context(), id, nil))
	b.Sweep()
	b.WantDelivered(1, 1, 2, 3)
}

func TestP20_EndedApply_Withdraws(t *testing.T) {
	for _, end := range []string{"cancel", "revert"} {
		t.Run(end, func(t *testing.T) {
			b, id := stopped(t)
			if end == "cancel" {
				must(b.Store().Cancel(t.Context(), id))
			} else if _, _, err := b.Store().Revert(t.Context(), id); err != nil {
				t.Fatal(err)
			}
			wantRow(b, batchtest.Key(2), "absent retirado-cancelado")
			wantRow(b, batchtest.Key(3), "incerto/retirado-cancelado retirado-cancelado")
			b.Sweep()
			wantTotal(b, 1)
			wantNeeds(b, "uncertain")

			// It was never sent, for the original statements too.
			if tag := must(b.Pool.Exec(t.Context(), seedsql.Reserve, batchtest.Key(2), "ev-2", batchtest.Notify, seedsql.Live,
				false)); tag.RowsAffected() != 1 {
				t.Error("the original statements cannot reserve it")
			}
			b.Exec(seedsql.GiveBack, batchtest.Key(2))
			tell(b, "0", "0", "0")                     // The content is not outdated.
			settle(b, batchtest.Key(3), ledger.Resend) // the reviewer's own call
			b.Sweep()
			b.WantDelivered(1, 3)
			b.WantState(b.Replay(record.Apply, 3), record.Done)
			b.WantDelivered(1, 1, 2, 3)
			wantNeeds(b, "")
		})
	}
}

// TestP20_EndedApply_GivenBackLater: the call was in flight at the cancellation. An earlier resend ends too.
func TestP20_EndedApply_GivenBackLater(t *testing.T) {
	b, id := stopped(t)
	b.Exec(`update efeito_aplicado set estado = 'incerto', motivo = 'x', livre = false where chave = $1`, batchtest.Key(3))
	settle(b, batchtest.Key(3), ledger.Resend)
	b.Exec(`update efeito_aplicado set livre = false where estado = 'reservado'`)
	must(b.Store().Cancel(t.Context(), id))
	wantRow(b, batchtest.Key(2), "reservado")
	b.Exec(`update efeito_aplicado set livre = true where estado = 'reservado'`)
	b.Sweep()
	wantTotal(b, 1)
	wantRow(b, batchtest.Key(2), "absent retirado-cancelado")
	wantRow(b, batchtest.Key(3), "incerto/retirado-cancelado retirado-cancelado")
}

// TestP20_EndedApply_RefusalStays: a cancellation ends the resend, and does not say that nobody wants the effect.
func TestP20_EndedApply_RefusalStays(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay", "A2 pay")
	s.Provider.Script("A1:pay", faultprovider.Refuse)
	id := s.Run(s.queue(record.Apply, 1, 2, 1)).ID
	s.must(s.decide("A1:pay", 1, ledger.Resend))
	must(s.Store().Cancel(t.Context(), id))
	s.Sweep()
	wantRow(s.Bench, "A1:pay", "recusado retirado-cancelado")
	wantNeeds(s.Bench, "refused")
	s.must(s.decide("A1:pay", 0, ledger.Resend))
	s.Sweep()
	s.wantRequests("A1:pay A1:pay")
	wantNeeds(s.Bench, "")
}

// TestP20_Unwanted_FreesItsKey: the fixed handler skips an event whose effect was given back.
func TestP20_Unwanted_FreesItsKey(t *testing.T) {
	for _, by := range []string{"live", "sweep"} {
		t.Run(by, func(t *testing.T) {
			s := newShop(t, true)
			s.add("A1 pay", "A2 pay")
			s.Provider.SetRules(faultprovider.Rule{Fault: faultprovider.Unavailable})
			f := follower{must(s.host().Follow(t.Context(), s.Handlers[record.Original], new(int64))), s.Bench}
			must(f.Slice(t.Context(), nil))
			s.Provider.SetRules()
			s.Exec(`update evento_arquivado set payload = '""' where id = 'A1'`)
			if by == "sweep" {
				s.Sweep()
				wantRow(s.Bench, "A1:pay", "absent retirado-indesejado")
			}
			s.live(0)
			wantRow(s.Bench, "A1:pay", "absent retirado-indesejado")
			wantRow(s.Bench, "A2:pay", "aplicado")
			wantTotal(s.Bench, 1)
		})
	}
}

// TestP19_Unwanted_MayHaveLeft_Holds: until a person has said what became of it.
func TestP19_Unwanted_MayHaveLeft_Holds(t *testing.T) {
	s := newShop(t, true)
	s.rule("pay", func(r *record.Rule) { r.OnFailure, r.Provider = ledger.Release, "q" })
	s.add("A1 pay", "A2 mail")
	s.closed.Store(true)
	f := follower{must(s.host().Follow(t.Context(), s.Handlers[record.Original], new(int64))), s.Bench}
	must(f.Slice(t.Context(), nil))
	leave(s.Bench, "A1:pay", ledger.Live, errSilent)
	s.Exec(`update evento_arquivado set payload = '""' where id = 'A1'`)
	s.live(1)
	wantRow(s.Bench, "A1:pay", "incerto/retirado-indesejado retirado-indesejado")
	wantTotal(s.Bench, 0)
	s.must(s.decide("A1:pay", 1, ledger.Discard))
	s.live(0)
	s.wantRequests("A2:mail")
}

// TestP19_Unwanted_MayHaveLeft_HoldsInTheSweep: one sweep finds both versions, so only its plan keeps the order.
func TestP19_Unwanted_MayHaveLeft_HoldsInTheSweep(t *testing.T) {
	s := newShop(t, true)
	s.rule("pay", func(r *record.Rule) { r.OnFailure, r.Provider = ledger.Release, "q" })
	s.add("A1", "A2 mail")
	leave(s.Bench, "A1:pay", "another-program", errSilent)
	leave(s.Bench, "A2:mail", "another-program", errBusy)
	must(s.host().Sweep(t.Context()))
	wantRow(s.Bench, "A1:pay", "incerto/retirado-indesejado retirado-indesejado")
	wantTotal(s.Bench, 0)
}

// TestWithdrawn_Refusal_OwedAgain: a withdrawn refusal holds nothing and needs nobody, until it is wanted again.
func TestWithdrawn_Refusal_OwedAgain(t *testing.T) {
	s := newShop(t, true)
	s.add("A1", "A2 pay")
	leave(s.Bench, "A1:pay", ledger.Live, errNo)
	wantNeeds(s.Bench, "refused")
	s.must(s.decide("A1:pay", 0, ledger.Resend))
	s.Sweep()
	s.WantState(s.Run(s.queue(record.Apply, 1, 2, 1)), record.Done)
	s.wantRequests("A2:pay")
	wantNeeds(s.Bench, "")
	s.Exec(`update evento_arquivado set payload = '"pay"' where id = 'A1'`)
	s.Run(s.queue(record.Apply, 1, 2, 1))
	wantNeeds(s.Bench, "refused")
}

// TestWithdrawn_Refusal_FollowerWaits: the queue finds it wanted again. A purge leaves what a resend needs.
func TestWithdrawn_Refusal_FollowerWaits(t *testing.T) {
	s := newShop(t, false)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.add("A1 pay mail")
	s.Provider.Script("A1:pay", faultprovider.Refuse)
	s.live(1)
	s.Exec(`select efeito_retira('', '{A1:pay}', '{retirado-suprimido}')`)
	s.live(1)
	wantRow(s.Bench, "A1:pay", "recusado retirado-suprimido")
	s.Exec(`delete from efeito_espera`)
	if rows := batchtest.Scan[string](s.Bench, `select concat_ws(' ', linhas -> 'efeito_aplicado',
		expurga_payloads(now(), null, '{}', '{A1}')) from expurga_efeitos(now(), null, '{}', null, 100)`); rows != "0 0" {
		t.Errorf("a purge would take its content and payload: %s", rows)
	}
}

// TestWithdrawn_Refusal_LeadsNothing: its follower does not wait for a decision that nobody is asked for.
func TestWithdrawn_Refusal_LeadsNothing(t *testing.T) {
	s := newShop(t, false)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.add("A1 mail")
	leave(s.Bench, "A1:pay", ledger.Live, errNo)
	s.must(s.decide("A1:pay", 0, ledger.Resend))
	s.Sweep()
	r := s.Run(s.queue(record.Apply, 1, 1, 1))
	s.wantWaiting("")
	if f := must(s.Store().Failures(t.Context(), r.ID, nil, 9)); len(f) != 1 ||
		!f[0].Reason.Equal(message.NoPrerequisite("A1:mail", "pay")) {
		t.Errorf("%+v", f)
	}
	wantTotal(s.Bench, 0)
}

// TestChain_NewLeader_WhileItWaits: a deploy adds a part that the queue does not send. Its follower is listed among the
// failures, and does not wait for ever.
func TestChain_NewLeader_WhileItWaits(t *testing.T) {
	s := newShop(t, false)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.add("A1 pay~x mail")
	s.Provider.Script("A1:pay~x", faultprovider.ActThenDrop)
	s.live(1)
	s.Exec(`update evento_arquivado set payload = '"pay~x pay~y mail"'`)
	s.must(s.decide("A1:pay~x", 1, ledger.Confirm))
	s.live(0)
	wantNeeds(s.Bench, "live-poison")
	s.Run(s.queue(record.Apply, 1, 1, 1))
	s.wantRequests("A1:pay~x A1:pay~y A1:mail")
	wantNeeds(s.Bench, "")
}

// TestChain_SuppressedPart: that another part is in the ledger does not let the follower go.
func TestChain_SuppressedPart(t *testing.T) {
	s := newShop(t, false)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.add("A1 pay~x pay~y mail~x mail")
	leave(s.Bench, "A1:pay~x", ledger.Live, nil)
	s.rule("pay", func(r *record.Rule) { r.Mode = record.ModeSuppress })
	r := s.Run(s.queue(record.Apply, 1, 1, 1))
	wantEffects(t, r, "mail", record.EffectCounters{Applied: 1, Pending: 1, Barred: 1})
	s.wantRequests("A1:mail~x")
}

// silentAccounts is the fold after a deploy that has dropped its effects.
type silentAccounts struct{ accounts }

func (a silentAccounts) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	results, err := a.accounts.Project(ctx, events)
	for i := range results {
		results[i].Effects = nil
	}
	return results, err
}

// TestP20_Fold_SweepAfterADeploy: the sweep asks today's handler, not the results that the apply has stored.
func TestP20_Fold_SweepAfterADeploy(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	deploy := func(h replay.Handler, version string) {
		b.Handlers = record.Handlers{"contas": h}
		b.Meanings = map[string]record.Meaning{"contas": {"handlers.contas.program": version}}
	}
	deploy(accounts{}, "1")
	b.Exec(`create table conta (id text primary key, versao bigint not null, saldo numeric(12,2) not null,
		movimentos int not null, ultimo text)`)
	b.Event(1, "C", 1, `{"add":1}`)
	b.Event(2, "C", 2, `{"add":2}`)
	canary := b.Run(b.QueueWith(record.Request{
		Mode: record.Apply, Handler: "contas", Scope: batchtest.Positions(1, 2), Partitions: 1,
		Limits: record.Limits{Effects: 1},
	}))
	key := batchtest.Key(2)
	if b.Provider.Delivered(key) > 0 {
		key = batchtest.Key(1)
	}
	leave(b, key, canary.ID, errBusy)
	deploy(silentAccounts{}, "2")
	b.Sweep()
	wantRow(b, key, "absent retirado-indesejado")
	wantTotal(b, 1)
}

// TestP12_Discard_Waiting: a reviewer gives up effects that have no row yet, also under a stop.
func TestP12_Discard_Waiting(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay", "A2 pay", "A3 pay")
	s.Provider.Script("A1:pay", faultprovider.Refuse)
	id := s.queue(record.Apply, 1, 3, 1)
	s.Run(id)
	wantNeeds(s.Bench, "refused replay")
	must(s.Store().StopSending(t.Context(), "", "n"))
	d := ledger.Decision{Key: "A2:pay", Verdict: ledger.Discard, Note: "n", Seen: time.Now()}
	if _, err := s.Store().Decide(t.Context(), s.Books(), d); !errors.Is(err, ledger.ErrNotUncertain) {
		t.Errorf("with a version that nobody saw: %v", err)
	}
	d.Seen = must(s.Store().Effects(t.Context(), query.Effects{Outcome: "waiting"}))[0].At
	must(s.Store().Decide(t.Context(), s.Books(), d))
	must(s.Store().LiftStop(t.Context(), "", "n"))
	s.must(s.decide("A1:pay", 2, ledger.Discard))
	s.Sweep()
	s.wantRequests("A1:pay A3:pay")
	r := must(s.Store().Replay(t.Context(), id))
	s.WantState(r, record.Done)
	wantEffects(t, r, "pay", record.EffectCounters{Applied: 1, Registered: 1, Refused: 1})
	wantNeeds(s.Bench, "")
}

// TestP12_Undo_FollowerWasDropped: taking the discard back would lose the effect that came after it.
func TestP12_Undo_FollowerWasDropped(t *testing.T) {
	s := newShop(t, false)
	s.rule("mail", func(r *record.Rule) { r.After = "pay" })
	s.add("A1 pay mail")
	s.Provider.Script("A1:pay", faultprovider.Drop)
	s.live(1)
	discard := func() int64 {
		s.must(s.decide("A1:pay", 1, ledger.Discard))
		return batchtest.Scan[int64](s.Bench, `select max(id) from efeito_revisao`)
	}
	must(s.Books().Undo(t.Context(), discard(), "nothing has followed", ""))
	last := discard()
	s.live(0)
	wantRow(s.Bench, "A1:mail", "absent retirado-sem-anterior")
	if _, err := s.Books().Undo(t.Context(), last, "n", ""); !errors.Is(err, ledger.ErrBuiltOn) {
		t.Error(err)
	}
}

// TestRepairedApply_StopsAlarming: at any age an apply needs a person, until a later one has gone through its scope.
func TestRepairedApply_StopsAlarming(t *testing.T) {
	s := newShop(t, true)
	s.add("A1 pay", "A2 pay", "B1 pay mail")
	s.Run(s.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 3), Partitions: 1, Limits: record.Limits{Effects: 1},
	}))
	wantNeeds(s.Bench, "replay")
	if n := batchtest.Scan[int](s.Bench, `select expurga_payloads('infinity', null, '{}', '{A1,A2,B1}')`); n != 0 {
		t.Errorf("a purge would take %d payloads of the canary", n)
	}
	s.Run(s.queue(record.Apply, 1, 2, 1))
	wantNeeds(s.Bench, "replay")
	s.rule("mail", func(r *record.Rule) { r.Mode = record.ModeSuppress })
	s.Run(s.queue(record.Apply, 1, 3, 1))
	wantNeeds(s.Bench, "replay")
	s.rule("mail", func(r *record.Rule) { r.Mode = record.ModeApply })
	s.Run(s.queue(record.Apply, 1, 3, 1))
	wantNeeds(s.Bench, "")
	if n := batchtest.Scan[int](s.Bench, `select expurga_payloads('infinity', null, '{}', '{A1,A2,B1}')`); n != 3 {
		t.Errorf("a purge would take %d payloads", n)
	}
	wantTotal(s.Bench, 4)
}
