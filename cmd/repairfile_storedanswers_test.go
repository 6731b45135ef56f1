package cmd

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"
)

const resendWorksFrom = "It can work from"

func (s bookedShop) exportedColumn(title string) string {
	s.t.Helper()
	lines, err := csv.NewReader(strings.NewReader(s.exportedRows())).ReadAll()
	s.must(err)
	at := slices.Index(lines[0], title)
	if at < 0 {
		s.t.Fatalf("the export has no column %q: %q", title, lines[0])
	}
	var cells []string
	for _, line := range lines[1:] {
		cells = append(cells, line[at])
	}
	return strings.Join(cells, ",")
}

func TestP1_StoredAnswer_AFailedReceiptRenewsTheKey(t *testing.T) {
	s := newBookedShop(t)
	s.books.suffers(2, "pending")
	s.sends(exitDone)
	if got := s.exportedColumn("refund status"); got != "succeeded,pending,succeeded,succeeded,succeeded" {
		t.Errorf("the export has the statuses %s", got)
	}
	for round := 1; round <= 2; round++ {
		failed := s.books.fails(2)
		said := s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...).out
		said += s.want(exitDone, "review", "resend", "--all", "--reason", "failed later", "--note", "again").out
		if strings.Contains(said, resendWorksFrom) {
			t.Errorf("a resend under a new key need not wait:\n%s", said)
		}
		said = s.want(exitDone, s.sentArgs(s.export(stripeLayout))...).out
		if round == 1 {
			wantPhrases(t, said, "step note has used receipts of refund", "2 ("+failed+")")
		}
		s.wantEachRefundedOnce()
		s.wantKeys(2, 1+round)
	}
	s.want(exitDone, s.sentArgs(s.export(stripeLayout))...)
	s.want(exitDone, "verify")
}

// The export's ids are not the receipts, so nothing proves that the one act under the key has failed.
func TestP1_StoredAnswer_AFailedReceiptIsNotDone(t *testing.T) {
	for policy, keys := range map[string]string{"review": "", "retry": "", "look-up": "look_up_url = 'http://127.0.0.1:1/{key}'"} {
		t.Run(policy, func(t *testing.T) {
			s := newBookedShop(t, `"review"`, `"`+policy+`"`+"\n"+keys)
			foreignIDs := exportLayout{stripeLayout.head, func(refund *bookedRefund) []string {
				return []string{"txn" + stripeLayout.linesOf(refund)[0]}
			}}
			s.sends(exitDone)
			beforeFailure := s.export(foreignIDs)
			s.books.fails(2)
			wantPhrases(t, s.want(exitPartial, s.sentArgs(s.export(foreignIDs))...).out, resendWorksFrom)
			wantPhrases(t, s.want(exitDone, "review", "resend", keyOfStep(2, "refund"), "--note", "again").out, resendWorksFrom)
			wantPhrases(t, s.want(exitPartial, s.sentArgs(s.export(foreignIDs))...).out, "failed receipt", resendWorksFrom)
			s.books.locked(func() {
				if requests := s.books.keys[chargeOf(2)]; len(requests) != 2 || requests[0] != requests[1] {
					t.Errorf("the provider has got the keys %q", requests)
				}
			})

			// An older list still shows that refund as a success.
			s.run("review", "match", beforeFailure, "--apply", "--note", "old")
			s.want(exitPartial, s.sentArgs(beforeFailure)...)
			s.wantText(`select motivo from efeito_aplicado where estado = 'incerto' and consultar_em is null`, "recibo-falhou")

			s.books.locked(func() { clear(s.books.stored) })
			s.endQuarantines()
			s.review("decide", keyOfStep(2, "refund"), "resend")
			s.want(exitDone, s.sentArgs(s.export(foreignIDs))...)
			s.wantEachRefundedOnce()
		})
	}
}

func TestP1_StoredAnswer_AWordIsNoReceipt(t *testing.T) {
	s := newBookedShop(t, `like = "stripe"`, `receipt = "status"`, "@refund_receipt", "'paid'")
	s.sends(exitDone)
	s.books.fails(2)
	s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...)
	s.books.locked(func() { clear(s.books.stored) })
	s.review("resend", keyOfStep(2, "refund"))
	s.want(exitDone, s.sentArgs(s.export(stripeLayout))...)
	s.wantEachRefundedOnce()
}

func TestP1_StoredAnswer_AReplayedRefusalRenewsTheKey(t *testing.T) {
	s := newBookedShop(t)
	key := keyOfStep(3, "refund")
	s.books.suffers(3, "lost short")
	s.sends(exitPartial)
	s.endQuarantines()
	s.review("decide", key, "resend")
	wantPhrases(t, s.sends(exitPartial), "balance_insufficient")
	s.wantKeys(3, 1)
	s.review("resend", key)
	s.sends(exitDone)
	s.wantKeys(3, 2)
	s.wantEachRefundedOnce()
}

func TestP27_StoredAnswer_ARefundThatFailsAtOnceSpendsItsKey(t *testing.T) {
	s := newBookedShop(t)
	s.books.suffers(3, "failed")
	s.sends(exitPartial)
	s.review("resend", keyOfStep(3, "refund"))
	s.sends(exitDone)
	s.wantKeys(3, 2)
	s.wantEachRefundedOnce()
}

func TestP1_StoredAnswer_AbsenceKeepsTheKey(t *testing.T) {
	s := newBookedShop(t)
	key := keyOfStep(3, "refund")
	s.books.suffers(3, "broken")
	s.books.suffers(4, "lost")
	wantPhrases(t, s.sends(exitPartial), resendWorksFrom)
	s.endQuarantines()
	wantPhrases(t, s.want(exitDone, "review", "decide", key, "resend", "--note", "absent").out, resendWorksFrom)
	if said := s.want(exitDone, "review", "decide", keyOfStep(4, "refund"), "resend", "--note", "absent").out; strings.Contains(said, resendWorksFrom) {
		t.Errorf("nothing is known of a stored answer:\n%s", said)
	}
	wantPhrases(t, s.sends(exitPartial), resendWorksFrom)
	s.wantKeys(3, 1)
	s.wantKeys(4, 1)
}

// The ledger has no receipt of a request whose answer was lost, so only a list can tell it which one has failed.
func TestP1_StoredAnswer_ALostAnswerWhoseRefundFails(t *testing.T) {
	for name, showList := range map[string]func(s bookedShop){
		"sent before": func(s bookedShop) { s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...) },
		"review": func(s bookedShop) {
			wantPhrases(s.t, s.want(exitPartial, "review", "match", s.export(stripeLayout)).out, "before you resend")
			s.wantText(`select count(*)::text from efeito_ocorrencia where tipo = 'falha-listada'`, "0")
			s.want(exitPartial, "review", "match", s.export(stripeLayout), "--apply", "--note", "listed")
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newBookedShop(t)
			key := keyOfStep(3, "refund")
			s.books.suffers(3, "lost")
			s.sends(exitPartial)
			failed := s.books.fails(3)
			showList(s)
			s.wantText(`select string_agg(resposta ->> 'recibo', ' ') from efeito_ocorrencia where tipo = 'falha-listada'`, failed)
			s.endQuarantines()
			wantPhrases(t, s.want(exitDone, "review", "decide", key, "resend", "--note", "failed").out, resendWorksFrom)
			wantPhrases(t, s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...).out, "failed receipt")
			s.wantKeys(3, 1)
			s.wantText(`select count(*)::text from orders where id = 3 and refund_id is null`, "1")

			s.books.locked(func() { clear(s.books.stored) })
			s.endQuarantines()
			s.review("decide", key, "resend")
			s.want(exitDone, s.sentArgs(s.export(stripeLayout))...)
			s.wantEachRefundedOnce()
		})
	}
}

func TestP1_StoredAnswer_AListAfterTheResendShowsItsFailure(t *testing.T) {
	s := newBookedShop(t)
	key := keyOfStep(3, "refund")
	s.books.suffers(3, "lost")
	s.sends(exitPartial)
	s.books.fails(3)
	s.endQuarantines()
	s.review("decide", key, "resend")
	s.sends(exitDone)
	s.exec(`update efeito_aplicado set tentativa_em = tentativa_em + interval '1 hour' where chave = '` + key + `'`)
	s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...)
	s.review("resend", key)
	s.want(exitDone, s.sentArgs(s.export(stripeLayout))...)
	s.wantEachRefundedOnce()
}

func TestP1_StoredAnswer_AConfirmedRefundFailsToo(t *testing.T) {
	s := newBookedShop(t)
	key := keyOfStep(2, "refund")
	s.sends(exitDone)
	s.books.fails(2)
	bySupport := s.books.byHand(2, 502)
	s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...)
	s.wantText(`select motivo from efeito_aplicado where estado = 'incerto'`, "pode-ter-falhado")
	s.review("decide", key, "confirm", "--receipt", bySupport.id)
	s.want(exitDone, s.sentArgs(s.export(stripeLayout))...)
	if receipts := s.exportedColumn("refund receipt"); !strings.Contains(receipts, bySupport.id) {
		t.Errorf("the export has the receipts %s, and not %s", receipts, bySupport.id)
	}

	s.books.fails(2)
	s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...)
	s.wantText(`select string_agg(chave, ' ') from efeito_aplicado where estado = 'incerto'`, key)
}
