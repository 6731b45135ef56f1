package cmd

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	noteQuestion = "Note for the record"
	narrow       = 72
)

func (s *couponShop) sits(more ...string) *dialogue {
	s.t.Helper()
	return s.atTerminal(narrow, s.args(more...)...)
}

func (s *site) endQuarantines() {
	s.exec(`update efeito_aplicado set quarentena_ate = clock_timestamp() where estado = 'incerto'`)
}

// printedCommand returns the arguments of the first printed command that has some words.
func printedCommand(t *testing.T, out, words string) (args []string) {
	t.Helper()
	for line := range strings.Lines(out) {
		if command, isCommand := strings.CutPrefix(line, "  $ reprise "); isCommand && strings.Contains(line, words) {
			for _, word := range regexp.MustCompile(`'[^']*'|\S+`).FindAllString(command, -1) {
				args = append(args, strings.Trim(word, "'"))
			}
			return args
		}
	}
	t.Fatalf("no command has %q:\n%s", words, out)
	return nil
}

func TestP34_RepairFile_EndingHasGroups(t *testing.T) {
	s := newPaymentShop(t)
	s.exec(`update orders set cents = 100 * id, email = email || '@example.com' where id in (5, 6, 7)`)
	s.suffers("8", "failed")
	ending := s.want(exitPartial, s.args("--yes", "--canary", "0")...).out
	wantPhrases(t, ending,
		"refund: 3 refused, 400 amount_too_large (rows 5 k3@example.com, 6 k3@example.com, 7 k4@example.com); cents 1,800",
		"refund: 1 refused", "(row 8 k4); cents 80")
	for line := range strings.Lines(ending) {
		if !strings.HasPrefix(line, "  $") && regexp.MustCompile(`coupon[./](rows|groups|\d)`).MatchString(line) {
			t.Errorf("an inner name outside a command: %s", line)
		}
	}
	s.want(exitDone, printedCommand(t, ending, "discard --all")...)
	s.repairs(exitPartial, "refused="+keyOfStep(8, "refund")+" held-groups=k4", "--yes")
	s.review("resend", "--all", "--kind", "refund")
	s.looksAndRepairs(exitDone, "")
	s.wantRefunded("1:10 2:20 3:30 4:40 8:80")
}

func TestP34_RepairFile_CommandTakesOneGroup(t *testing.T) {
	s := newPaymentShop(t)
	s.exec(`update orders set cents = 100 * id where id in (5, 6)`)
	s.suffers("7", "disputed")
	s.suffers("8", "disputed")
	ending := s.want(exitPartial, s.args("--yes", "--canary", "0")...).out
	s.want(exitDone, printedCommand(t, ending, "discard --all --kind coupon.refund --reason 'answer 400' --answer charge_d")...)
	s.wantExported("refund outcome", "done done done done refused refused discarded discarded")
	s.want(exitUsage, "review", "discard", "--all", "--answer", "", "--note", "an unset variable")
}

func TestP34_RepairFile_CommandTakesOneUncertainGroup(t *testing.T) {
	s := newCouponShop(t)
	s.onlyRefunds()
	for row := 1; row <= 7; row += 2 {
		s.answer(fmt.Sprint(row, ":", 10*row), http.StatusInternalServerError)
	}
	s.edit(" order by id", "", "refused_statuses", "concurrency = 1\nrefused_statuses")
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.endQuarantines()
	s.exec(`update orders set refund_id = 'hand' where id = 1`)
	s.want(exitDone, printedCommand(t, s.want(exitPartial, s.args()...).out, "decide confirm --kind")...)
	s.wantExported("refund outcome", "uncertain done done done done done done done")
}

func TestP34_RepairFile_ControlCKeepsEarlierDecisions(t *testing.T) {
	s := newCouponShop(t)
	s.answer("5:50", http.StatusUnprocessableEntity)
	s.answer("8:80", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes")...)
	s.endQuarantines()
	shown := s.sits().answers("1 refused", "give up", noteQuestion, "", "1 uncertain", "arrived", "Its receipt", "give up",
		"Without a receipt", controlC).ends(exitInterrupted)
	if !strings.Contains(shown, "your decisions stand") || strings.Contains(shown, "review resend") {
		t.Errorf("the ending is outdated:\n%s", shown)
	}
	s.wantExported("refund outcome", "done done done done discarded done done uncertain")
}

func TestP34_RepairFile_TerminalSettlesRefusals(t *testing.T) {
	s := newCouponShop(t)
	s.answer("5:50", http.StatusUnprocessableEntity)
	s.exec(`alter table orders add check (refund_id <> 're_8')`)
	first := s.sits().answers("canary of 3", "y", "the rest", "y")
	first.answers("refund: 1 refused, 422", "perhaps", "one of the words", "", "note: 1 refused", controlC).ends(exitInterrupted)
	s.wantText(`select count(*)::text from efeito_revisao where decisao in ('reenviar', 'descartar')`, "0")

	s.answer("5:50", http.StatusOK)
	shown := s.sits().answers("(row 5 k3); cents 50", "resend", noteQuestion, "the card is unblocked",
		"note: 1 refused", "give up", noteQuestion, "", "Carry this out for 1 row", "y").ends(exitDone)
	wantPhrases(t, shown, "The repair is complete")
	s.wantSent(allRefunds, "k1:30 k2:70 k3:110 k4:70")
	s.wantText(`select nota from efeito_revisao where decisao = 'reenviar'`, "the card is unblocked")
}

func TestP34_RepairFile_OneYesCoversTheResend(t *testing.T) {
	s := newCouponShop(t)
	s.answer("5:50", http.StatusUnprocessableEntity)
	sitting := s.sits().answers("canary of 3", "y", "the rest", "y")
	sitting.asks("refund: 1 refused")
	s.answer("5:50", http.StatusOK)
	sitting.types("resend")
	sitting.answers(noteQuestion, "").ends(exitDone)
	s.wantRepaired()
}

func TestP34_RepairFile_PlainAnswerWaitsForTheQuarantine(t *testing.T) {
	s := newCouponShop(t)
	s.answer("5:50", http.StatusInternalServerError)
	s.sits().answers("canary of 3", "y", "the rest", "y", "may still arrive until", "resend", "too early", "").ends(exitPartial)
	s.endQuarantines()
	s.sits().answers("refund: 1 uncertain, 500", "arrived", "Its receipt", "", "Without a receipt", "arrived", "Its receipt", "re_5",
		noteQuestion, "", "Carry this out", "y").ends(exitDone)
	s.wantRepaired()
}

func TestP34_RepairFile_AnswerIsAboutWhatWasShown(t *testing.T) {
	s := newCouponShop(t)
	s.answer("5:50", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes")...)
	s.endQuarantines()
	sitting := s.sits()
	sitting.asks("refund: 1 uncertain")
	s.review("decide", keyOfStep(5, "refund"), "confirm", "--receipt", "re_5")
	sitting.types("resend")
	sitting.answers(noteQuestion, "", "Not decided: 1", "y").ends(exitDone)
	s.wantRepaired()
}

func TestP34_RepairFile_EditDuringAQuestionDecidesNothing(t *testing.T) {
	s := newCouponShop(t, rightAmount, `:\(.content.cents * 10)"`)
	s.answer("1:100", http.StatusUnprocessableEntity)
	sitting := s.sits("--canary", "1").answers("canary of 1", "y")
	sitting.asks("refund: 1 refused")
	s.edit(" * 10", "")
	sitting.types("resend")
	sitting.answers("saved during this run", "").ends(exitPartial)
	s.wantText(`select count(*)::text from efeito_revisao where decisao = 'reenviar'`, "0")
}

func TestP34_RepairFile_RoleWithoutTheRightIsNotAsked(t *testing.T) {
	s := newCouponShop(t)
	s.answer("5:50", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	runner := s.as(s.withFile().withRoles()("runner"))
	runner.config = s.config
	wantPhrases(t, runner.sits().ends(exitPartial), "reprise review resend")
}

func TestP34_RepairFile_TerminalSettlesNamedRows(t *testing.T) {
	t.Parallel()
	t.Run("redo", func(t *testing.T) {
		s := newTwinShop(t)
		s.sits().answers("canary of 3", "y", "the rest", "y", "take 1 row through all steps", "redo", "1 row to redo", "y",
			"k2:70", "y").ends(exitDone)
		s.wantRepaired()
	})
	t.Run("is right", func(t *testing.T) {
		s := newTwinShop(t)
		s.sits().answers("canary of 3", "y", "the rest", "y", askedAboutGroup, "is right").ends(exitDone)
		s.wantSent("1:10 2:20 3:30 5:50 6:60 7:70 8:80", "k1:30 k2:30 k3:110 k4:150")
	})
	t.Run("undo", func(t *testing.T) {
		s := newCouponShop(t, rightAmount, `:\(.content.cents * 10)"`, "refused_statuses = [422]", reversal)
		s.stopAfterCanary()
		s.edit(" * 10", "")
		s.sits("--canary", "0").answers("Carry this out for 5 rows", "y", "ran under an earlier file", "undo",
			"3 rows to undo", "y", "Carry this out for 3 rows", "y").ends(exitDone)
		s.wantGot("/reverse", "re_1 re_2 re_3")
		s.wantSent("1:10 1:100 2:20 2:200 3:30 3:300 4:40 5:50 6:60 7:70 8:80", allMails)
	})
}

// listOfOutage is the provider's list, with one older line of somebody else. It ends with the repair's own refunds.
func (s *outageShop) listOfOutage() string {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.isDown = false
	older := fmt.Sprintf("re_2,ch_y2,5.00,%s,succeeded", time.Now().Add(-2*time.Hour).Format(time.RFC3339))
	return seedFile(s.t, "list.csv", slices.Concat([]string{"id,Charge ID,Amount,Created,Status", older}, s.list)...)
}

// passTime moves the calls of the outage, and the provider's lines, an hour into the past.
func (s *outageShop) passTime() {
	s.t.Helper()
	s.exec(`
		set local session_replication_role = replica;
		update efeito_aplicado set tentativa_em = tentativa_em - interval '1h', quarentena_ate = quarentena_ate - interval '1h',
			primeira_tentativa_em = primeira_tentativa_em - interval '1h', atualizado_em = atualizado_em - interval '1h'`)
	s.lock.Lock()
	defer s.lock.Unlock()
	for i, line := range s.list {
		cells := strings.Split(line, ",")
		sentAt, err := time.Parse(time.RFC3339, cells[3])
		s.must(err)
		cells[3] = sentAt.Add(-time.Hour).Format(time.RFC3339)
		s.list[i] = strings.Join(cells, ",")
	}
}

func TestP34_RepairFile_OutageEndsInTwoCommands(t *testing.T) {
	s := newOutageShop(t, 12, 4, 3, 2)
	command := []string{"repair", s.path, "--nothing-sent", "--canary", "0"}
	first := s.atTerminal(narrow, command...).answers("Carry this out", "y", "2 refused, 402 insufficient_funds", "")
	first.asks("7 uncertain")
	first.types("lost.csv")
	first.answers("nor a file", s.listOfOutage(), "Confirm 4, and resend 0?", "y", noteQuestion, "", "Still open: 3", "").
		ends(exitPartial)
	s.wantText(`select count(refund_id)::text from orders`, "7")

	s.passTime()
	list := s.listOfOutage()
	s.atTerminal(narrow, command...).answers("2 refused", "resend", noteQuestion, "",
		"3 uncertain", list, "Is it complete until", "n", askedAboutGroup, list, "Is it complete until", "y",
		"Confirm 0, and resend 3?", "y", noteQuestion, "", "Carry this out for 5 rows", "y").ends(exitDone)
	s.wantEachRefundedOnce()
}

func TestP34_Match_CompleteUntil(t *testing.T) {
	s := newOutageShop(t, 12, 4, 3, 0)
	s.want(exitPartial, s.repairArguments()...)
	applies := func(code int, list string, until time.Time) result {
		return s.want(code, "review", "match", list, "--kind", "refund", "--apply", "--note", "list",
			"--complete-until", until.Format(time.RFC3339Nano))
	}
	resendsSQL := `select count(*)::text from efeito_revisao where decisao = 'reenviar'`
	now := time.Now().Add(-time.Second)
	early := s.listOfOutage()
	wantPhrases(t, applies(exitUsage, early, now.Add(time.Hour)).errout, "cannot be complete until")
	wantPhrases(t, applies(exitPartial, early, now).out, "--complete-until")
	s.wantText(`select count(*)::text from efeito_aplicado where desfecho = 'confirmado'`, "4")
	s.wantText(resendsSQL, "0")

	s.passTime()
	applies(exitPartial, s.listOfOutage(), now.Add(-time.Hour))
	s.wantText(resendsSQL, "0")
	applies(exitDone, s.listOfOutage(), now)
	s.wantEachRefundedOnce()
}

func TestP34_RepairFile_TerminalTakesTodaysValues(t *testing.T) {
	s := newCouponShop(t)
	s.write(findsBalances + setsBalance + marksOrder)
	s.sits("--canary", "0").answers("Carry this out for 8 rows", "y", "plan anew with today's values", "today",
		"Carry this out for 4 rows", "y").ends(exitDone)
	s.wantText(allCreditsSQL, "30 70 110 150")
}
