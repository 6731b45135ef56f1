package engine_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/ledger"
)

// restore interrupts the ledger, and dates the archive back to before the backup.
func (s *shop) restore() (backup time.Time) {
	s.Exec(`update evento_arquivado set ocorrido_em = now() - interval '1 day'`)
	s.Exec(`select efeito_continuidade_vista()`)
	s.must(s.Store().Interrupt(s.T.Context()))
	return time.Now().Add(-time.Hour)
}

// wantInDoubt recovers, and compares the effects that are put in doubt, and their number.
func (s *shop) wantInDoubt(r recovery.Recovery, want string) {
	s.T.Helper()
	r.Note = "restored"
	marked := must(s.Store().Recover(s.T.Context(), r, nil))
	got := batchtest.Scan[string](s.Bench, `select coalesce(string_agg(chave, ' ' order by chave), '') from efeito_aplicado
		where motivo = 'restaurado' and pode_ter_saido having count(*) = $1 union all select 'another number'`, marked)
	if got != want {
		s.T.Errorf("in doubt (%d): %q, want %q", marked, got, want)
	}
}

// TestP1_Recover_WhatWasOwed: however old their events are, effects that waited, were given back or were uncertain may
// have left since.
func TestP1_Recover_WhatWasOwed(t *testing.T) {
	for _, flag := range []string{"since", "backup"} {
		t.Run(flag, func(t *testing.T) {
			s := newShop(t, true)
			s.add("A1 pay", "A2 pay~x", "B1 pay", "B2 pay", "C1 pay", "D1 pay", "E1 pay", "F1 pay")
			s.Exec(`update evento_arquivado set historico = true where posicao > 2`)
			s.Provider.Script("A1:pay", faultprovider.Drop)
			s.live(1)
			canary := func(first, last int64) string {
				return s.Run(s.QueueWith(record.Request{
					Mode: record.Apply, Scope: batchtest.Positions(first, last), Partitions: 1,
					Limits: record.Limits{Effects: 1},
				})).ID
			}
			canary(3, 4)
			cancelledLater := canary(5, 6)
			leave(s.Bench, "E1:pay", cancelledLater, errBusy)
			leave(s.Bench, "F1:pay", ledger.Live, errNo) // a reviewer may have resent it
			at := s.restore()
			must(s.Store().Cancel(t.Context(), cancelledLater)) // the lost server knew nothing of this
			r := recovery.Recovery{Since: &at}
			if flag == "backup" {
				r = recovery.Recovery{Backup: &at}
			}
			s.wantInDoubt(r, "A1:pay A2:pay~x B2:pay D1:pay E1:pay F1:pay")
		})
	}
}

// TestP1_Recover_Backup: the live consumer's lag, events that the archive lacks, and a replay that it cannot know of.
func TestP1_Recover_Backup(t *testing.T) {
	s := newShop(t, false)
	s.rule("sms", func(r *record.Rule) { r.Mode = record.ModeSuppress })
	s.add("A1 pay", "B1 pay", "C1 pay", "D1 mail~a mail~b sms", "E1", "F1 pay")
	s.Exec(`insert into reprocessamento_checkpoint values ('ao-vivo', 3);
		insert into ao_vivo_lacuna (execucao_id, de, ate) values ('ao-vivo', 3, 3);
		update evento_arquivado set historico = true where id = 'F1'`)
	at := s.restore()
	s.wantInDoubt(recovery.Recovery{Backup: &at, Replayed: &[]record.Scope{batchtest.Positions(2, 2)}},
		"B1:pay C1:pay D1:mail~a D1:mail~b F1:pay")

	s.add("G1 pay", "H1 pay")
	s.Exec(`update evento_arquivado set ocorrido_em = now() - interval '1 day', historico = true where id = 'G1'`)
	s.rule("sms", func(r *record.Rule) { r.Mode = record.ModeApply })
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		r := s.Run(s.queue(mode, 1, 8, 1))
		wantEffects(t, r, "pay", record.EffectCounters{Applied: 2, Uncertain: 4})
		wantEffects(t, r, "sms", record.EffectCounters{Uncertain: 1})
	}
	s.wantRequests("A1:pay H1:pay")
}

// TestP1_Recover_WithoutCheckpoint: nothing tells how far the consumer was behind.
func TestP1_Recover_WithoutCheckpoint(t *testing.T) {
	s := newShop(t, false)
	s.add("A1 pay", "B1 pay")
	at := s.restore()
	s.Exec(`update evento_arquivado set ocorrido_em = $1 where id = 'B1'`, at.Add(-recovery.Disorder))
	s.wantInDoubt(recovery.Recovery{Backup: &at}, "B1:pay")
}

// anyKind is a handler that declares no kinds.
type anyKind struct{ listing }

func (anyKind) Kinds() []string { return nil }

func TestP1_Recover_UndeclaredKinds(t *testing.T) {
	s := newShop(t, false)
	s.Handlers[record.Original] = anyKind{}
	s.add("A1 pay mail", "B1 pay")
	leave(s.Bench, "B1:pay", ledger.Live, nil)
	at := s.restore().Add(-48 * time.Hour)
	s.wantInDoubt(recovery.Recovery{Since: &at}, "A1:mail A1:pay")
}

// absent is a handler whose program this host lacks.
type absent struct{ listing }

func (absent) Project(context.Context, []replay.Event) ([]replay.Result, error) {
	return nil, errors.New("no such program")
}

func TestP1_Recover_HandlerCannotRun(t *testing.T) {
	s := newShop(t, false)
	delete(s.Rules, batchtest.Notify)
	s.Handlers[record.Original] = absent{}
	s.add("A1 pay")
	at := s.restore().Add(-48 * time.Hour)
	s.wantInDoubt(recovery.Recovery{Since: &at}, "A1:mail A1:pay A1:sms")
}

// TestResend_Restored_OtherKindOfCorrection: a restore has lost the content, and the truth has changed since. No
// retraction may leave with a content, and no correction without one.
func TestResend_Restored_OtherKindOfCorrection(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ inDoubt, truth, needed string }{{retract, "2", correct}, {correct, "", retract}} {
		t.Run(c.inDoubt, func(t *testing.T) {
			t.Parallel()
			b := correcting(t)
			b.Archive(1)
			tell(b, "1")
			inOne(b, record.Apply)
			key := ledger.PartKey("ev-1", c.inDoubt, "1")
			b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo)
				values ($1, 'ev-1', $2, 'incerto', 'ao-vivo', 'restaurado')`, key, c.inDoubt)
			tell(b, c.truth)
			settle(b, key, ledger.Resend)
			b.Sweep()
			wantTotal(b, 1)
			wantRow(b, key, "incerto/retirado-indesejado retirado-indesejado")
			settle(b, key, ledger.Discard)
			b.WantState(inOne(b, record.Apply), record.Done)
			if b.Provider.Delivered(ledger.PartKey("ev-1", c.needed, "2")) != 1 {
				t.Error("the truth was not told")
			}
			wantTotal(b, 2)
		})
	}
}

// TestP1_Recover_FromLastEffect: a consumer without a checkpoint had stopped paying a day before the backup.
func TestP1_Recover_FromLastEffect(t *testing.T) {
	s := newShop(t, false)
	s.add("A1 pay", "B1 pay", "C1 pay mail", "D1 pay", "E1 mail")
	leave(s.Bench, "B1:pay", "their-own-name", nil)
	leave(s.Bench, "E1:mail", ledger.Live, nil)
	s.Run(s.queue(record.Apply, 4, 4, 1)) // A replay's effect says nothing about the consumer.
	s.restore()
	s.Exec(`update evento_arquivado set ocorrido_em = now() - (6 - posicao) * interval '6 hours'`)
	s.wantInDoubt(recovery.Recovery{Backup: new(must(s.Store().Now(t.Context())))}, "C1:pay")
}

// TestP1_Recover_TypeWithoutHandler: the runners may have a handler that neither this host nor the database knows.
func TestP1_Recover_TypeWithoutHandler(t *testing.T) {
	s := newShop(t, false)
	s.add("A1 pay", "B1 pay")
	at := s.restore()
	s.Exec(`update evento_arquivado set tipo = 'unknown' where id = 'B1'`)
	s.wantInDoubt(recovery.Recovery{Backup: &at}, "")
	held := batchtest.Scan[bool](s.Bench, `
		select exists (select from efeito_duvida doubted, evento_arquivado event
			where event.id = 'B1' and event.tipo = any(doubted.tipos)
				and efeito_duvida_cobre(doubted, event.ocorrido_em, event.posicao, event.pedido_id))`)
	if !held {
		t.Error("no range in doubt covers the event")
	}
}

// TestP1_Recover_AwaitedApproval: a person may have approved a recent simulation in the lost time.
func TestP1_Recover_AwaitedApproval(t *testing.T) {
	s := newShop(t, false)
	s.add("A1 pay", "B1 pay", "C1 pay")
	s.Run(s.queue(record.Simulate, 1, 1, 1))
	s.Exec(`update reprocessamento set criado_em = now() - interval '30 days'`)
	s.Run(s.queue(record.Simulate, 2, 2, 1))
	at := s.restore()
	s.wantInDoubt(recovery.Recovery{Backup: &at}, "B1:pay")
}
