package cmd

import (
	"net/http"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

func (s paymentShop) wantKeys(charge string, want int) {
	s.t.Helper()
	if keys := s.keysOf(charge); len(keys) != want {
		s.t.Errorf("charge %s has had the keys %q, want %d", charge, keys, want)
	}
}

func TestP1_RepairFile_LikeKnowsTheProvider(t *testing.T) {
	s := newPaymentShop(t, "= @refund_receipt", "= @refund_answer.status")
	for charge, mishap := range map[string]string{"4": "busy", "5": "lost", "6": "failed", "7": "pending"} {
		s.suffers(charge, mishap)
	}
	s.exec(`update orders set cents = 800 where id = 8`)
	s.repairs(exitPartial, "refused="+keyOfStep(6, "refund")+","+keyOfStep(8, "refund")+" held-groups=k3,k4", "--yes")
	s.exec(`update orders set cents = 80 where id = 8`)
	s.review("resend", "--all")
	s.suffers("8", "lost")
	s.repairs(exitDone, "")
	wantPhrases(t, s.want(exitDone, s.args("--yes")...).out, "7 done, 1 accepted")
	s.wantRefunded(allRefunds)
	s.wantNotes(strings.Repeat("succeeded ", 6) + "pending succeeded")
	for charge, keys := range map[string]int{"4": 1, "5": 1, "6": 2, "8": 2} {
		s.wantKeys(charge, keys)
	}
	wantPhrases(t, s.want(exitDone, "config", "check", "--config", s.path).out, "on failure retry",
		"is like stripe, for POST /v1/refunds", "https://docs.stripe.com/", "rate = 15, but your own key wins")
}

func TestP1_RepairFile_NoNewKeyAfterADoubt(t *testing.T) {
	s := newPaymentShop(t, "rate = 0", "rate = 0\non_failure = 'review'")
	key := keyOfStep(8, "refund")
	s.exec(`update orders set cents = 800 where id = 8`)
	s.suffers("8", "lost")
	s.repairs(exitPartial, "uncertain="+key+" held-groups=k4", "--yes")
	s.exec(`update efeito_aplicado set quarentena_ate = now() where estado = 'incerto'`)
	s.review("decide", key, "resend")
	s.repairs(exitPartial, "refused="+key+" held-groups=k4", "--yes")
	s.exec(`update orders set cents = 80 where id = 8`)
	s.review("resend", key)
	s.repairs(exitDone, "")
	s.repairs(exitPartial, "uncertain="+key+" held-groups=k4", "--yes")
	s.wantKeys("8", 1)
}

func TestP1_RepairFile_KeysTellInstallationsApart(t *testing.T) {
	first := newPaymentShop(t, "order by id", "and id = 1")
	second := paymentShopOn(couponShopOn(newStorySite(t, ledger.Keep, "")), first.payments, "order by id", "and id = 1")
	first.repairs(exitDone, "", "--yes")
	second.repairs(exitDone, "", "--yes")
	first.wantRefunded("1:20")
}

func TestP1_RepairFile_KeepsItsKeysUnderANewContract(t *testing.T) {
	s := newPaymentShop(t, "like = 'stripe'", "receipt = 'id'", "secret = 'env:STRIPE'",
		"headers = {Authorization = 'Bearer sk_made_up'}")
	s.suffers("2", "lost")
	s.want(exitPartial, s.args("--yes")...)
	s.edit("receipt = 'id'", "like = 'stripe'")
	s.review("decide", keyOfStep(2, "refund"), "resend", "--force")
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded(allRefunds)
	if sent := s.keysOf("2"); len(sent) != 1 {
		t.Errorf("the provider has got the keys %s", sent)
	}
}

func TestP1_RepairFile_LooksUpTheSentKey(t *testing.T) {
	s := newPaymentShop(t, "rate = 0", "rate = 0\non_failure = 'look-up'\nlook_up_url = 'PAY/keys/{key}'")
	s.suffers("5", "lost")
	s.want(exitPartial, s.args("--yes")...)
	s.exec(`update efeito_aplicado set consultar_em = now(), quarentena_ate = now() where estado = 'incerto'`)
	s.want(exitDone, "sweep", "--config", s.path)
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded(allRefunds)
}

func TestRepairFile_ARefusedStepCanBeConfirmed(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", `refused_answers = ["id=re_5"]`,
		`per = "email"`, "per = 'email'\nrefused_answers = ['id=re_k3']")
	key := keyOfStep(5, "refund")
	s.repairs(exitPartial, "refused="+key+" held-groups=k3", "--yes")
	s.review("decide", key, "confirm", "--receipt", "mistyped")
	s.review("undo", s.text(`select id::text from efeito_revisao where decisao = 'confirmar'`))
	s.exec(`update orders set cents = 55 where id = 5`)
	s.repairs(exitPartial, "refused="+key+" held-groups=k3", "--yes")
	wantPhrases(t, s.want(exitRefused, "review", "decide", key, "confirm", "--note", "seen").errout, "with other values")
	s.exec(`update orders set cents = 50 where id = 5`)
	s.repairs(exitPartial, "refused="+key+" held-groups=k3", "--yes")
	s.review("decide", key, "confirm", "--receipt", "re_5")
	s.repairs(exitDone, "")
	s.want(exitPartial, s.args("--yes")...)
	s.review("decide", s.text(`select chave from efeito_aplicado where desfecho = 'recusado'`), "confirm")
	s.repairs(exitDone, "", "--yes")
	s.wantRepaired()
	s.want(exitDone, "verify")
	s.want(exitDone, "status")
}

func TestRepairFile_StopsAtAnUnlistedStatus(t *testing.T) {
	s := newCouponShop(t, " order by id", "", "refused_statuses = [422]", "refused_statuses = [400]\nconcurrency = 1")
	for _, body := range []string{"1:10", "3:30", "4:40", "5:50", "6:60", "7:70"} {
		s.answer(body, http.StatusUnprocessableEntity)
	}
	wantPhrases(t, s.want(exitPartial, s.args("--yes", "--canary", "0")...).out, "after 3 equal answers in a row",
		"status 422", `{"id": "re_5"}`, "refused_statuses = [400, 422]", "refund: 4 uncertain, 422")
	s.edit("[400]", "[400, 422]")
	s.repairs(exitDone, "")
	wantPhrases(t, s.want(exitPartial, s.args("--yes", "--canary", "0")...).out, "2 done, 2 refused, 4 uncertain")
	s.wantGot("/refund", "2:20 8:80")
}

func TestRepairFile_PlanNamesTheContractOfAHost(t *testing.T) {
	s := newCouponShop(t, "URL/mail", "https://api.postmarkapp.com/email", `receipt = "id"`, "receipt = 'id'\nlike = 'stripe'")
	wantPhrases(t, s.want(exitDone, s.args()...).out, `add like = "postmark"`, "does not list this method and path")
}
