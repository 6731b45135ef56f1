package cmd

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/exports/seed"
)

// withLine is a layout in which the refund of order 3 has other cells.
func withLine(layout exportLayout, replacements ...string) exportLayout {
	return exportLayout{layout.head, func(refund *bookedRefund) []string {
		lines := layout.linesOf(refund)
		if refund.charge == chargeOf(3) {
			lines[0] = strings.NewReplacer(replacements...).Replace(lines[0])
		}
		return lines
	}}
}

// judgedLayouts are the exports of five refunds, of which the one for order 3 may not be what is owed. doubt is what
// both commands have to say then.
var judgedLayouts = []struct {
	name     string
	layout   exportLayout
	hasFault bool
	doubt    string
}{
	{name: "right", layout: stripeLayout},
	{name: "Twilio's price", layout: exportLayout{"Refund ID,Charge ID,Created,Price,Status", func(r *bookedRefund) []string {
		return []string{r.line(r.bookedAt, "-0.0075", "delivered")}
	}}},
	{name: "net beside gross", layout: exportLayout{"Refund ID,Charge ID,Created,Gross,Net", func(r *bookedRefund) []string {
		return []string{r.line(r.bookedAt, "-"+r.amount(), "-"+strings.Replace(r.amount(), "5.03", "4.73", 1))}
	}}},
	{name: "another amount", layout: withLine(stripeLayout, "5.03", "1.25"), doubt: "amount"},
	{name: "another amount under another heading", doubt: "amount", layout: exportLayout{
		strings.Replace(stripeLayout.head, "Amount", "Refunded", 1), withLine(stripeLayout, "5.03", "1.25").linesOf,
	}},
	{name: "a part of a charge", doubt: "amount", layout: exportLayout{"Refund ID,Charge ID,Created,Charge amount,Refunded", func(r *bookedRefund) []string {
		return []string{r.line(r.bookedAt, r.amount(), strings.Replace(r.amount(), "5.03", "1.25", 1))}
	}}},
	{name: "a hundred times", layout: withLine(stripeLayout, "5.03", "503.00"), doubt: "amount"},
	{name: "payments", layout: paymentsLayout, doubt: "amount"},
	{name: "all a hundred times", layout: exportLayout{stripeLayout.head, func(r *bookedRefund) []string {
		return []string{r.line(r.bookedAt, fmt.Sprint(r.cents, ".00"), "usd", "succeeded")}
	}}, doubt: "amount"},
	{name: "yen and fees", layout: exportLayout{"Refund ID,Charge ID,Created,Amount,Currency,Fee", func(r *bookedRefund) []string {
		if r.cents%2 == 1 {
			return []string{r.line(r.bookedAt, fmt.Sprint(r.cents), "jpy", "0.00")}
		}
		return []string{r.line(r.bookedAt, r.amount(), "usd", "0.30")}
	}}},
	{name: "Adyen's two steps", layout: exportLayout{adyenLayout.head, func(r *bookedRefund) []string {
		return append(adyenLayout.linesOf(r), r.line(r.bookedAt, r.amount(), "USD", "Refunded"))
	}}},
	{name: "Adyen's payments", layout: withBookings("Record Type", "Settled", "", ""), doubt: "Record Type=Settled"},
	{name: "payments that are refunded in full", layout: withBookings("Type", "Charge", "", ""), doubt: "Type=Charge"},
	{name: "failed", layout: stripeLayout, hasFault: true},
	{name: "compound status", layout: withStatus("succeeded", "RefundFailed"), hasFault: true},
	{name: "Adyen", layout: adyenLayout, hasFault: true},
	{name: "reversal with an id", layout: withBookings("Record Type", "Refunded", "RefundedReversed", "rv"), hasFault: true},
	{name: "unknown column", layout: withBookings("Booking", "Payout", "PayoutFailed", ""), hasFault: true, doubt: "Booking=PayoutFailed"},
}

// No line that is in doubt counts as a refund, for either command.
func TestP1_Lines_BothCommandsJudgeAlike(t *testing.T) {
	for _, test := range judgedLayouts {
		isRight := !test.hasFault && test.doubt == ""
		t.Run(test.name+"/sent before", func(t *testing.T) {
			s := newBookedShop(t)
			for order := 1; order <= bookedOrders; order++ {
				s.books.byHand(order, 500+order)
			}
			if test.hasFault {
				s.books.fails(3)
			}
			got := s.run(s.sentArgs(s.export(test.layout))...)
			wantPhrases(t, got.out, test.doubt)
			if test.doubt != "" {
				s.wantText(`select count(*)::text from efeito_aplicado`, "0")
			}
			if (got.code == exitDone) != (s.books.standing(3, 503) == 1 && test.doubt == "") || got.code == exitUsage {
				t.Errorf("exit %d with %d refunds for order 3:\n%s%s", got.code, s.books.standing(3, 503), got.out, got.errout)
			}
			if got.code == exitDone {
				s.wantEachRefundedOnce()
			}
		})
		t.Run(test.name+"/review", func(t *testing.T) {
			s := newBookedShop(t)
			s.books.suffers(3, "lost")
			s.sends(exitPartial)
			if test.hasFault {
				s.books.fails(3)
			}
			got := s.run("review", "match", s.export(test.layout), "--apply", "--note", "listed")
			s.wantText(`select count(*)::text from efeito_aplicado where estado = 'incerto'`, map[bool]string{true: "0", false: "1"}[isRight])
			wantPhrases(t, got.out+got.errout, test.doubt)
		})
		if !test.hasFault {
			continue
		}
		t.Run(test.name+"/nothing else is new", func(t *testing.T) {
			s := newBookedShop(t)
			s.sends(exitDone)
			s.books.fails(3)
			wantPhrases(t, s.want(exitPartial, s.sentArgs(s.export(test.layout))...).out, test.doubt)
			if test.doubt != "" {
				s.want(exitPartial, s.sentArgs(s.export(test.layout), "--not-sent", test.doubt)...)
			}
			s.wantText(`select string_agg(chave, ' ') from efeito_aplicado where estado = 'incerto'`, keyOfStep(3, "refund"))
			s.review("resend", keyOfStep(3, "refund"))
		})
	}
}

func TestP1_Lines_AnotherCurrencyIsAnotherAmount(t *testing.T) {
	s := newBookedShop(t, "select id,", "select id, 'usd' as currency,")
	s.books.byHand(1, 501)
	s.books.byHand(3, 503)
	wantPhrases(t, s.want(exitPartial, s.sentArgs(s.export(withLine(stripeLayout, "usd", "eur")))...).out, "5.03 EUR ≠ amount 503 USD")
}

// The query's column is not named cents, so only the export's other lines show that 503.00 is a hundred times too much.
func TestP1_Lines_TheOtherLinesTellTheUnit(t *testing.T) {
	s := newBookedShop(t, "charge, cents,", "charge, cents as amount,", ".content.cents", ".content.amount")
	for order := 1; order <= 3; order++ {
		s.books.byHand(order, 500+order)
	}
	got := s.want(exitPartial, s.sentArgs(s.export(withLine(stripeLayout, "5.03", "503.00")))...)
	wantPhrases(t, got.out, "doubt:export-amount", "Amount 503.00 USD ≠ amount 503")
	s.wantText(`select count(*)::text from efeito_aplicado`, "0")
	s.want(exitDone, s.sentArgs(s.export(stripeLayout))...)
	s.wantEachRefundedOnce()
}

func TestP1_Lines_TheAmountIsThatOfTheRequest(t *testing.T) {
	ofTotals := exportLayout{stripeLayout.head, func(r *bookedRefund) []string {
		return []string{r.line(r.bookedAt, "9"+r.amount(), "usd", "succeeded")}
	}}
	s := newBookedShop(t, "amount: .content.cents", "amount: (.content.total - 9000)")
	s.books.byHand(1, 501)
	s.books.byHand(2, 502)
	wantPhrases(t, s.want(exitPartial, s.sentArgs(s.export(ofTotals))...).out, "Amount 95.01 USD ≠ amount 501")
	s.books.suffers(3, "lost")
	s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...)
	wantPhrases(t, s.want(exitPartial, "review", "match", s.export(ofTotals), "--apply", "--note", "listed").out, "another amount")
	s.books.fails(4)
	got := s.want(exitPartial, "review", "match", s.export(stripeLayout), "--apply", "--note", "listed")
	wantPhrases(t, got.out, "a failure for effects that are done (1, such as "+keyOfStep(4, "refund"), "1 effect is in review")
}

// A list of failures has none of the successes, so only the receipt or the amount shows whose failure it is.
func TestP1_Lines_AnotherRefundsFailureIsNotSure(t *testing.T) {
	for name, test := range map[string]struct {
		cents  int
		prefix string
	}{"receipt": {502, ""}, "amount": {125, "txn"}} {
		t.Run(name, func(t *testing.T) {
			s := newBookedShop(t)
			s.sends(exitDone)
			s.books.byHand(2, test.cents)
			s.books.fails(2)
			failures := exportLayout{stripeLayout.head, func(r *bookedRefund) (lines []string) {
				if !r.failed.IsZero() {
					lines = append(lines, test.prefix+r.line(r.failed, r.amount(), "usd", "failed"))
				}
				return lines
			}}
			s.want(exitPartial, s.sentArgs(s.export(failures))...)
			s.wantText(`select motivo from efeito_aplicado where estado = 'incerto'`, "pode-ter-falhado")
		})
	}
}

func TestP1_Lines_AnotherRefundsReversalIsNotSure(t *testing.T) {
	s := newBookedShop(t)
	s.sends(exitDone)
	s.books.byHand(2, 502)
	s.books.fails(2)
	s.run(s.sentArgs(s.export(adyenLayout))...)
	s.wantText(`select count(*)::text from efeito_aplicado where motivo = 'falhou-depois'`, "0")
	s.wantEachRefundedOnce()
}

func TestP1_Lines_AStepMayTakePayments(t *testing.T) {
	s := newBookedShop(t, `within = "7d"`, `sent = ["Type=charge"], within = "7d"`)
	s.books.byHand(1, 501)
	s.want(exitDone, s.sentArgs(s.export(withBookings("Type", "charge", "", "")))...)
	s.wantEachRefundedOnce()
}

func TestP1_Lines_AToldAmountMayDiffer(t *testing.T) {
	s := newBookedShop(t, `within = "7d"`, `told = { cents = "Amount" }, within = "7d"`)
	s.books.byHand(3, 125)
	if said := s.want(exitDone, s.sentArgs(s.export(withLine(stripeLayout, "1.25", "125")))...).out; strings.Contains(said, "export-amount") {
		t.Errorf("a told amount is doubted:\n%s", said)
	}
	s.wantText(`select conteudo ->> 'cents' from efeito_aplicado where chave = '`+keyOfStep(3, "refund")+`'`, "125")
}

func TestP27_Lines_AToldAmountMayHaveWholeUnits(t *testing.T) {
	s := newBookedShop(t, `within = "7d"`, `told = { cents = "Amount" }, within = "7d"`)
	s.books.byHand(1, 501)
	s.books.byHand(3, 125)
	s.want(exitDone, s.sentArgs(s.export(stripeLayout))...)
	s.wantText(`select conteudo ->> 'cents' from efeito_aplicado where chave = '`+keyOfStep(3, "refund")+`'`, "125")
}

func TestP27_Lines_ASecondRefundNeedsAPerson(t *testing.T) {
	s := newBookedShop(t)
	s.books.suffers(3, "lost")
	s.sends(exitPartial)
	s.books.byHand(2, 502)
	wantPhrases(t, s.want(exitPartial, "review", "match", s.export(stripeLayout), "--apply", "--note", "listed").out, keyOfStep(2, "refund"))
	wantPhrases(t, s.want(exitPartial, s.sentArgs(s.export(stripeLayout))...).out, "doubt:sent-twice")
	s.want(exitDone, s.sentArgs(s.export(stripeLayout), "--accept", "doubt:sent-twice")...)
}

func TestP27_Lines_AnotherTextIsNotTheOwedOne(t *testing.T) {
	for name, test := range map[string]struct{ first, inReview string }{
		"one line agrees":      {"Your refund is on its way", "2"},
		"a bug has changed it": {"Your refund is on its wy", "2"},
		"none agrees":          {"Hello from our support", "3"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newBookedShop(t, "select id,", "select id, 'Your refund is on its way' as text,", ".content.cents", ".content.cents, text: .content.text")
			for order := 1; order <= 3; order++ {
				s.books.byHand(order, 500+order)
			}
			s.want(exitPartial, s.sentArgs(s.export(exportLayout{"Refund ID,Charge ID,Created,Body", func(r *bookedRefund) []string {
				return []string{r.line(r.bookedAt, cmp.Or(map[int]string{501: test.first}[r.cents], "Your code for the login was 12"))}
			}}))...)
			s.wantText(`select count(*)::text from efeito_aplicado where estado = 'incerto'`, test.inReview)
		})
	}
}

func TestP27_Lines_DayFirstDatesFitAgain(t *testing.T) {
	s := newShopWithLog(t)
	s.edit(`"Order" }`, `"Order" }, receipt = "Refund"`)
	s.exec(`update orders set placed_at = '2026-10-02T12:00:00Z'`)
	flags := s.withExport("Order,Date,Refund", "1,02/10/2026 12:10,re_1", "3,02/10/2026 12:10,re_3")
	s.repairs(exitDone, "", flags[1:]...)
	s.repairs(exitDone, "", flags...)
	s.wantGot("/refund", "2:20 4:40")
}

func byAddress(address func(order int) string) exportLayout {
	return exportLayout{"Refund ID,To,Created", func(refund *bookedRefund) []string {
		return []string{strings.Replace(refund.line(refund.bookedAt), refund.charge, address(refund.cents-500), 1)}
	}}
}

func TestP1_Lines_TheCaseOfAnAddressCountsOnlyBetweenTwoRows(t *testing.T) {
	s := newBookedShop(t, "select id,", "select id, email,", `charge = "Charge ID"`, `email = "To"`)
	s.exec(`update orders set email = (array['Ana@shop.test', 'bo@shop.test', 'Cy@shop.test', 'cy@shop.test', 'di@shop.test'])[id]`)
	for order := 1; order <= 4; order++ {
		s.books.byHand(order, 500+order)
	}
	written := []string{"", "ana@shop.test", "BO@Shop.test", "Cy@shop.test", "cy@shop.test"}
	s.want(exitDone, s.sentArgs(s.export(byAddress(func(order int) string { return written[order] })))...)
	s.wantEachRefundedOnce()
}

func TestP1_Lines_ALogMatchesOnTheRecipient(t *testing.T) {
	for _, member := range []string{"address", `"recipient.address"`} {
		t.Run(member, func(t *testing.T) {
			s := newBookedShop(t, `charge = "Charge ID"`, member+` = "To"`, "rate = 0",
				"rate = 0\nrecipient = \"select 'c' || id || '@shop.test' as address from orders where id = @id\"",
				"amount:", "receipt_email: recipient.address, amount:")
			layout := byAddress(func(order int) string { return fmt.Sprintf("c%d@shop.test", order) })
			s.books.byHand(2, 502)
			s.want(exitDone, s.sentArgs(s.export(layout))...)
			s.wantEachRefundedOnce()
			s.wantText(`select count(*)::text from efeito_aplicado where conteudo::text like '%@shop%'`, "0")
		})
	}
}

func TestP1_Lines_ASkippedRowExplainsItsLine(t *testing.T) {
	s := newReadingShop(t, "select id,", "select placed_at as time, id,", "rate = 0",
		`rate = 0`+"\n"+`log = { match = { charge = "Charge", cents = "Cents" }, within = "7d" }`)
	s.byHand("2", 20)
	export := s.path + ".csv"
	s.must(os.WriteFile(export, []byte("Charge,Cents,Created\n2,20,2026-10-14T13:00:00Z\n"), 0o600))
	wantPhrases(t, s.want(exitDone, "repair", s.path, "--sent", export, "--sent-is-complete", "--nothing-sent", "--yes").out,
		"of rows that a read has skipped")
	s.wantRefunded(allRefunds)
}

var (
	drawnBooks     = flag.Int("books.cases", 6, "number of drawn repairs with their exports")
	firstDrawnBook = flag.Int("books.from", 1, "seed of the first one")
)

// Support has refunded some orders, with the owed amounts or others. Answers get lost, and refunds fail. The operator
// does what Reprise advises, and looks into the provider's books only for what Reprise leaves to a person.
func TestP1_Lines_DrawnExports(t *testing.T) {
	for number := *firstDrawnBook; number < *firstDrawnBook+*drawnBooks; number++ {
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			skipUnlessDrawn(t, number < *firstDrawnBook+2)
			s := newBookedShop(t)
			draw := rand.New(rand.NewPCG(uint64(number), 1))
			layout := []exportLayout{stripeLayout, adyenLayout, withStatus("succeeded", "refund_failed")}[draw.IntN(3)]
			s.books.byHand(9, 100+draw.IntN(900))
			s.books.byHand(1, 501)
			for order := 2; order <= bookedOrders; order++ {
				switch draw.IntN(6) {
				case 0:
					s.books.byHand(order, 500+order)
				case 1:
					s.books.byHand(order, []int{125, 501}[draw.IntN(2)])
				case 2:
					s.books.byHand(order, 500+order)
					s.books.fails(order)
				}
				s.books.suffers(order, []string{"", "", "pending", "lost", "lost", "unheard", "lost short"}[draw.IntN(7)])
			}
			if draw.IntN(4) == 0 {
				s.want(exitPartial, s.sentArgs(s.export(paymentsLayout))...)
			}
			var foreign []string
			s.settles(layout, &foreign)
			s.wantEachRefundedOnce()
			if draw.IntN(2) == 0 {
				s.books.fails(1 + draw.IntN(bookedOrders))
				s.settles(layout, &foreign)
				s.wantEachRefundedOnce()
			}
		})
	}
}

// settles runs the repair until it is complete. foreign collects the refunds that it has had taken out of the export.
func (s bookedShop) settles(layout exportLayout, foreign *[]string) {
	s.t.Helper()
	const mostRuns = 8
	var last result
	for range mostRuns {
		export := s.export(layout, *foreign...)
		last = s.run(s.sentArgs(export, "--json")...)
		if last.code != exitPartial {
			break
		}
		log := decode[struct{ Seed seed.Report }](s.t, last.out).Seed.Logs["coupon.refund"]
		for _, found := range log.FirstOtherAmounts {
			id, _, _ := strings.Cut(strings.Split(textOfFile(s.t, export), "\n")[found.Line-1], ",")
			*foreign = append(*foreign, id)
		}
		if log.OtherAmounts == 0 {
			s.decidesOpenSteps(layout)
		}
	}
	if last.code != exitDone {
		s.t.Fatalf("the repair has ended with %d:\n%s%s", last.code, last.out, last.errout)
	}
}

func (s bookedShop) decidesOpenSteps(layout exportLayout) {
	s.t.Helper()
	s.endQuarantines()
	s.run("review", "match", s.export(layout), "--apply", "--note", "listed")
	open := strings.Fields(s.text(`select coalesce(string_agg(chave, ' '), '') from efeito_aplicado
		where estado = 'incerto' or desfecho = 'recusado'`))
	for order := 1; order <= bookedOrders; order++ {
		key := keyOfStep(order, "refund")
		switch {
		case !slices.Contains(open, key):
		case s.books.standing(order, 500+order) == 0:
			s.review("decide", key, "resend")
		default:
			var receipt string
			s.books.locked(func() {
				for _, refund := range s.books.refunds {
					if refund.charge == chargeOf(order) && refund.cents == 500+order && refund.failed.IsZero() {
						receipt = refund.id
					}
				}
			})
			s.review("decide", key, "confirm", "--receipt", receipt)
		}
	}
}
