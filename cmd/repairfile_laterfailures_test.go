package cmd

import (
	"strings"
	"testing"
	"time"
)

var layoutsOfFailures = map[string]exportLayout{"Stripe": stripeLayout, "Adyen": adyenLayout}

func (s bookedShop) wantInReview(want string) {
	s.t.Helper()
	s.wantText(`select coalesce(string_agg(concat(chave, ' ', motivo), ', '), '') from efeito_aplicado where estado = 'incerto'`, want)
}

// refundsByHand books the owed refund of an order at some time from now.
func (s bookedShop) refundsByHand(order int, offset time.Duration) {
	s.books.locked(func() { s.books.add(chargeOf(order), 500+order, time.Now().Add(offset)) })
}

// failsLater lets the refund that Reprise has made for order 2 fail, clearly after it was booked.
func (s bookedShop) failsLater() {
	s.books.locked(func() {
		for _, refund := range s.books.refunds {
			if refund.charge == chargeOf(2) {
				refund.failed = time.Now().Add(10 * time.Second)
				return
			}
		}
	})
}

func TestP1_LaterFailure_IsNotSureBesideARefundByHand(t *testing.T) {
	for name, layout := range layoutsOfFailures {
		for _, offset := range []time.Duration{-10 * time.Minute, -20 * time.Second, 5 * time.Second} {
			t.Run(name+"/"+offset.String(), func(t *testing.T) {
				s := newBookedShop(t)
				s.sends(exitDone)
				s.refundsByHand(2, offset)
				s.failsLater()
				s.want(exitPartial, s.sentArgs(s.export(layout))...)
				s.wantInReview(keyOfStep(2, "refund") + " pode-ter-falhado")
			})
		}
	}
}

func TestP1_LaterFailure_AListShowsThatSupportHasMadeUpForIt(t *testing.T) {
	key := keyOfStep(2, "refund")
	for name, layout := range layoutsOfFailures {
		for order, isResent := range map[string]bool{"before the decision": false, "after the decision": true} {
			t.Run(name+"/"+order, func(t *testing.T) {
				s := newBookedShop(t)
				s.sends(exitDone)
				s.failsLater()
				s.want(exitPartial, s.sentArgs(s.export(layout))...)
				s.run("review", "match", s.export(layout), "--apply", "--note", "nothing new")
				s.wantInReview(key + " falhou-depois")
				if isResent {
					s.review("resend", key)
				}
				s.refundsByHand(2, 20*time.Second)
				wantPhrases(t, s.want(exitPartial, "review", "match", s.export(layout), "--apply", "--note", "fresh").out,
					"1 effect is in review")
				s.wantInReview(key + " pode-ter-falhado")

				// A reviewer who has seen that line is not asked again.
				s.review("resend", key)
				s.run("review", "match", s.export(layout), "--apply", "--note", "the same")
				s.wantInReview("")
			})
		}
	}
}

func TestP1_LaterFailure_AListReopensADoneRefund(t *testing.T) {
	key := keyOfStep(2, "refund")
	for name, layout := range layoutsOfFailures {
		t.Run(name, func(t *testing.T) {
			s := newBookedShop(t)
			s.books.suffers(3, "lost")
			s.sends(exitPartial)
			s.failsLater()
			s.run("review", "match", s.export(layout))
			s.wantText(`select count(*)::text from efeito_ocorrencia where tipo = 'falhou-depois'`, "0")
			s.want(exitPartial, "review", "match", s.export(layout), "--apply", "--note", "listed")
			s.wantInReview(key + " pode-ter-falhado")
			s.sends(exitPartial)
			s.review("resend", key)
			s.sends(exitDone)
			s.want(exitDone, s.sentArgs(s.export(layout))...)
			s.wantEachRefundedOnce()
		})
	}
}

func TestP1_LaterFailure_OfARefundThatWasConfirmedWithoutItsReceipt(t *testing.T) {
	key := keyOfStep(2, "refund")
	for name, layout := range layoutsOfFailures {
		t.Run(name, func(t *testing.T) {
			s := newBookedShop(t)
			s.sends(exitDone)
			s.books.fails(2)
			s.want(exitPartial, s.sentArgs(s.export(layout))...)
			s.refundsByHand(2, 3*time.Second)
			s.review("decide", key, "confirm")
			s.want(exitDone, s.sentArgs(s.export(layout))...)
			s.books.locked(func() { s.books.refunds[len(s.books.refunds)-1].failed = time.Now().Add(20 * time.Second) })
			s.want(exitPartial, s.sentArgs(s.export(layout))...)
			s.wantInReview(key + " pode-ter-falhado")
			s.review("decide", key, "confirm")
			s.want(exitDone, s.sentArgs(s.export(layout))...)
		})
	}
}

func TestP1_LaterFailure_WarnsWhoeverConfirmsWithTheFailedReceipt(t *testing.T) {
	key := keyOfStep(2, "refund")
	s := newBookedShop(t)
	s.sends(exitDone)
	s.failsLater()
	s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...)
	failed := s.text(`select refund_id from orders where id = 2`)
	for receipt, wantsWarning := range map[string]bool{
		failed: true, `{"id": "` + failed + `"}`: true, failed + "0": false, `{"id": "` + failed + `0"}`: false,
	} {
		said := s.want(exitDone, "review", "decide", key, "confirm", "--receipt", receipt, "--note", "seen")
		if strings.Contains(said.errout, "as failed") != wantsWarning {
			t.Errorf("the receipt %s got: %s%s", receipt, said.out, said.errout)
		}
		s.want(exitDone, "review", "undo", key, "--note", "wrong receipt")
	}
}

func TestP1_LaterFailure_OutlastsAnOlderList(t *testing.T) {
	s := newBookedShop(t)
	s.books.suffers(2, "lost")
	s.sends(exitPartial)
	older := s.export(stripeLayout)
	s.books.fails(2)
	s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...)
	s.want(exitPartial, "review", "match", older, "--apply", "--note", "older")
	s.want(exitPartial, s.sentArgs(older)...)

	// The quarantine alone keeps --sent from settling the refund. After it, only the known failure does.
	s.endQuarantines()
	s.want(exitPartial, "review", "match", older, "--apply", "--note", "older")
	s.want(exitPartial, s.sentArgs(older)...)
	s.wantText(`select string_agg(chave, ' ') from efeito_aplicado where estado = 'incerto'`, keyOfStep(2, "refund"))
}
