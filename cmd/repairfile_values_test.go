package cmd

import (
	"net/http"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

func TestP29_RepairFile_TakesEachDecimal(t *testing.T) {
	s := newCouponShop(t, "email, cents", "email, cents::numeric(9, 3)", "is null", "is null and id = 1")
	s.repairs(exitDone, "")
	s.edit("(9, 3)", "(9, 2)")
	s.looksAndRepairs(exitDone, "")
	s.wantGot("/refund", "1:10.00")
}

// newFlaggedShop has one order that has begun with a statement, and whose refund was refused.
func newFlaggedShop(t *testing.T) *couponShop {
	t.Helper()
	s := newCouponShop(t, "is null", "is null and id = 1", `name = "refund"`, `name = "flag"
		statement = "update credits set cents = cents + @cents where email = @email"
		undo = "update credits set cents = cents - @cents where email = @email"
		[[step]]
		name = "refund"`)
	s.answer("1:10", http.StatusUnprocessableEntity)
	s.prints("add --set COLUMN=VALUE", exitPartial, s.args("--yes")...)
	s.answer("1:10", http.StatusOK)
	s.exec(`update orders set cents = 7 where id = 1`)
	return s
}

func TestP29_RepairFile_ResendWithAMendedValue(t *testing.T) {
	s := newFlaggedShop(t)
	key := keyOfStep(1, "refund")
	s.review("resend", key)
	shown := s.repairsAtTerminal(exitRefused, "n", s.args()...)
	wantPhrases(t, shown, "cents is planned as 10, and the query now has 7", "--set 'cents=7'", "in spite of these warnings")
	for said, flags := range map[string][]string{
		`there is no "cent" here`:  {key, "--set", "cent=7"},
		`"7,50" is no such value`:  {key, "--set", "cents=7,50"},
		"cents cannot have that":   {key, "--set", "cents=7.50"},
		"write each column once":   {key, "--set", "cents"},
		"the id names its row":     {key, "--set", "id=2"},
		"has one row":              {key, "--set", "cents=7", "--order", "1"},
		"--set is for one refused": {"--all", "--set", "cents=7"},
		"is no step of a repair":   {"ev-1:mail", "--set", "cents=7"},
	} {
		s.prints(said, exitUsage, append([]string{"review", "resend", "--note", "mended"}, flags...)...)
	}
	s.prints("only a refused step takes new values", exitRefused,
		"review", "resend", keyOfStep(1, "flag"), "--set", "cents=7", "--note", "mended")

	s.withFile().want(exitDone, "review", "resend", key, "--set", "cents=7", "--note", "mended")
	s.withFile().run("sweep")
	s.repairs(exitPartial, "new-plan", "--yes")
	s.wantSent("", "")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:7", "k1:7")
	s.wantExported("cents", "7")
	s.repairs(exitDone, "", "--undo", "--yes")
	s.wantText(`select cents::text from credits where email = 'k1'`, "0")
}

func TestP29_RepairFile_ScriptStopsAtPlannedValues(t *testing.T) {
	s := newFlaggedShop(t)
	s.review("resend", "--all")
	s.prints("cents is planned as 10, and the query now has 7", exitPartial, s.args("--yes")...)
	s.wantSent("", "")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:changed-values")
	s.wantSent("1:10", "k1:10")
}

func TestP29_RepairFile_MendedValueInAGroup(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 5", `url = "URL/mail"`, "url = \"URL/mail\"\nrefused_statuses = [422]")
	s.answer("k1:30", http.StatusUnprocessableEntity)
	s.answer("k2:70", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	keyOf := func(email string) string {
		return s.text(`select chave from efeito_aplicado where desfecho = 'recusado' and conteudo ->> 'email' = '` + email + `'`)
	}
	keys := []string{keyOf("k1"), keyOf("k2")}
	s.review("resend", keys[0], "--set", "email=ana")
	s.prints("say which one with --order", exitUsage, "review", "resend", keys[1], "--set", "cents=1", "--note", "mended")
	s.review("resend", keys[1], "--set", "cents=1", "--order", "4")
	s.repairs(exitPartial, "new-plan", "--yes")
	for range 2 {
		s.repairs(exitDone, "", "--yes")
		s.wantSent("1:10 2:20 3:30 4:40", "ana:30 k2:31")
	}
	s.wantExported("cents", "10 20 30 40") // The refund had left before.
	s.wantExported("email", "ana ana k2 k2")
	s.wantExported("new values", `email: "k1" → "ana" email: "k1" → "ana"  cents: 40 → 1`)
}

// TestP29_RepairFile_AddedStepForARowThatIsGone: order 1 has skipped its refund, and support has paid it since.
func TestP29_RepairFile_AddedStepForARowThatIsGone(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, cents, cents > 10 as is_big from orders where refund_id is null and id < 3"
		[[step]]
		name = "flag"
		statement = "update orders set by_card = false where id = @id"
		[[step]]
		name = "refund"
		when = "is_big"
		url = "URL/refund"
		request = '{body: "\(.content.id):\(.content.cents)"}'`)
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set refund_id = 'hand' where id = 1`)
	s.edit(`when = "is_big"`, "")
	wantPhrases(t, s.repairsAtTerminal(exitRefused, "n", s.args()...), "1 row gets an added step", "in spite of these")
	s.wantGot("/refund", "2:20")
}

func TestP29_RepairFile_TimesForFinance(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal, "is null", "is null and id = 1")
	s.answer("1:10", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes")...)
	s.must(pgtest.Unguarded(t.Context(), s.pool, `update efeito_aplicado set tentativa_em = '2026-10-31T23:59:00Z'`))
	s.review("decide", keyOfStep(1, "refund"), "confirm", "--receipt", "re_1", "--force")
	s.repairs(exitDone, "", "--yes")
	s.wantExported("refund time", "2026-10-31T23:59:00Z")
	s.wantExported("refund undo time", "")
	s.edit("refund_receipt}'", "refund_receipt}'\nreceipt = \"id\"")
	s.repairs(exitDone, "", "--undo", "--yes")
	s.wantExported("refund time", "2026-10-31T23:59:00Z")
	s.wantExported("refund receipt", "re_1")
	s.wantExported("refund undo outcome", "done")
	s.wantExported("refund undo receipt", "re_re_1")
	s.wantExported("refund undo time", s.text(`select to_char(tentativa_em at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
		from efeito_aplicado where tipo_efeito = 'coupon.refund.undo'`))
}

func TestP29_RepairFile_ValueGoesWithItsResend(t *testing.T) {
	s := newFlaggedShop(t)
	s.review("resend", keyOfStep(1, "refund"), "--set", "cents=7000")
	s.prints("1: a reviewer has set cents to 7000, in place of 10", exitDone, s.args()...)
	s.review("undo", s.text(`select max(id)::text from efeito_revisao where decisao = 'reenviar'`))
	s.review("resend", keyOfStep(1, "refund"))
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:changed-values")
	s.wantSent("1:10", "k1:10")
}

// TestP29_RepairFile_ValueOfAGroupHoldsForTheNext: the mail and the export have what the charge's refund had.
func TestP29_RepairFile_ValueOfAGroupHoldsForTheNext(t *testing.T) {
	s := newChargeShop(t)
	s.review("resend", s.text(`select chave from efeito_aplicado where desfecho = 'recusado'`), "--set", "cents=4")
	s.looksAndRepairs(exitDone, "")
	s.wantSent("1:10 2:20 3:30 4:4 5:50 6:60", "k1:30 k2:34 k3:110")
	s.wantExported("cents", "10 20 30 4 50 60")
}

// TestP29_RepairFile_NewValueHasItsColumnsType: a postcode that was null stays a text, although it looks like a number.
func TestP29_RepairFile_NewValueHasItsColumnsType(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id = 1", "select id,", "select null::text as postcode, id,",
		rightAmount, `:\(.content.postcode | type)"`)
	s.answer("1:null", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.review("resend", keyOfStep(1, "refund"), "--set", "postcode=10115")
	s.looksAndRepairs(exitDone, "")
	s.wantGot("/refund", "1:string")
}
