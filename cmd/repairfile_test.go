package cmd

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

func TestP1_RepairFile_Once(t *testing.T) {
	s := newCouponShop(t)
	wantPhrases(t, s.want(exitUsage, "repair", s.path, "--yes").out, "Say --nothing-sent")
	plan := s.want(exitDone, s.args()...).out
	wantCells(t, plan, "8 found; 8 rows to go", "refund 8 cents 360", "mail 4 cents 360", `body = "1:10"`,
		`@refund_receipt = "(refund_receipt)"`, `body = "k1:30"`, "Cannot be undone: refund, mail.", "only the plan")
	s.wantSent("", "")
	s.prints("The repair is complete", exitDone, s.args("--yes")...)
	s.wantRepaired()
	if report := s.repairs(exitDone, "", "--yes"); report.Outcome != "nothing-to-do" {
		t.Errorf("the outcome is %s", report.Outcome)
	}
	s.wantRepaired()
	s.want(exitDone, "status")
	s.want(exitDone, "verify")
	s.prints("coupon/3", exitDone, "replay", "diff", "apply-coupon.rows-2")
}

// TestP25_RepairFile_RowsChangeAfterThePlan: support refunds one order, another gets a new amount, and a third comes.
func TestP25_RepairFile_RowsChangeAfterThePlan(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.exec(`update orders set refund_id = 'hand' where id = 1; update orders set cents = 33 where id = 3;
		insert into orders (id, email, cents) values (9, 'k3', 90)`)
	s.repairs(exitPartial, "left-rows=1,3 new-rows=9 held-groups=k2,k3", "--yes")
	s.wantSent("2:20 4:40 5:50 6:60 7:70 8:80", "k1:20 k4:150")
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("2:20 3:33 4:40 5:50 6:60 7:70 8:80 9:90", "k1:20 k2:73 k3:200 k4:150")
}

// TestP25_RepairFile_BegunRowIsOwedTheRest: the first step takes the row out of the query, and the second one fails.
func TestP25_RepairFile_BegunRowIsOwedTheRest(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, email, cents from orders where refund_id is null and id = 1"
		[[step]]
		name = "claim"
		statement = "update orders set refund_id = 'x', cents = 0 where id = @id"
		[[step]]
		name = "credit"
		statement = "update credits set cents = cents + @cents where email = @email"`)
	s.exec(`update credits set cents = 999`)
	s.repairs(exitPartial, "refused="+keyOfStep(1, "credit"), "--yes")
	s.exec(`update credits set cents = 0; update orders set refund_id = null, cents = 77 where id = 1`)
	s.review("resend", keyOfStep(1, "credit"))
	s.repairs(exitPartial, "doubt:changed-values", "--yes")
	s.repairs(exitPartial, "other-values=1", "--yes", "--accept", "doubt:changed-values")
	s.wantText(`select cents::text from credits where email = 'k1'`, "10")
	s.repairs(exitDone, "", "--is-right", "1")
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set cents = 78 where id = 1`)
	s.repairs(exitPartial, "other-values=1", "--yes")
}

func TestP25_RepairFile_UndecidedRowHoldsItsGroup(t *testing.T) {
	s := newCouponShop(t)
	s.answer("4:40", http.StatusUnprocessableEntity)
	s.answer("6:60", http.StatusUnprocessableEntity)
	s.answer("8:80", http.StatusInternalServerError)
	s.repairs(exitPartial, "refused="+keyOfStep(4, "refund")+","+keyOfStep(6, "refund")+" uncertain="+
		keyOfStep(8, "refund")+" held-groups=k2,k3,k4", "--yes")
	s.wantGot("/mail", "k1:30")
	s.review("discard", keyOfStep(4, "refund"))
	s.exec(`update orders set cents = 66 where id = 6`)
	s.review("resend", keyOfStep(6, "refund"))
	s.review("decide", keyOfStep(8, "refund"), "confirm", "--receipt", "re_8", "--force")
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:10 2:20 3:30 5:50 6:66 7:70 8:80", "k1:30 k2:30 k3:116 k4:150")
	s.wantNotes("re_1 re_2 re_3 - re_5 re_6 re_7 re_8")
	s.want(exitDone, "status")
	wantPhrases(t, s.want(exitDone, s.args("--export", "csv")...).out,
		`"id","cents","email","refund outcome","refund receipt","refund time","note outcome"`,
		`"4",40,"k2","discarded","","20`, `"discarded","","","not-told"`, `"6",66,"k3","done","re_6","20`)
}

// TestP25_RepairFile_ResendAsksForTheRow: support has refunded by hand what the provider had refused.
func TestP25_RepairFile_ResendAsksForTheRow(t *testing.T) {
	t.Parallel()
	for name, sender := range map[string][]string{"a repair": nil, "a sweep": {"sweep"}} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t)
			s.answer("8:80", http.StatusUnprocessableEntity)
			s.want(exitPartial, s.args("--yes", "--canary", "0")...)
			s.answer("8:80", http.StatusOK)
			s.review("resend", keyOfStep(8, "refund"))
			s.exec(`update orders set refund_id = 'hand' where id = 8`)
			if sender != nil {
				s.withFile().run(sender...)
			}
			s.run(s.args("--yes")...)
			s.repairs(exitDone, "", "--yes")
			s.wantSent("1:10 2:20 3:30 4:40 5:50 6:60 7:70", "k1:30 k2:70 k3:110 k4:70")
			s.want(exitDone, "status")
		})
	}
}

// withFile returns the site whose configuration is the repair file.
func (s *couponShop) withFile() *site {
	other := *s.site
	other.env = append(other.env, "REPRISE_CONFIG="+s.config)
	other.config = s.path
	return &other
}

// TestP1_RepairFile_ResendAfterDoubt: the request had not arrived, and support has refunded by hand since.
func TestP1_RepairFile_ResendAfterDoubt(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id = 1")
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterReserve}
	s.want(-1, s.args("--yes")...)
	s.env = nil
	s.age()
	key := keyOfStep(1, "refund")
	s.repairs(exitPartial, "uncertain="+key+" held-groups=k1", "--yes")
	s.review("decide", key, "resend", "--force")
	s.exec(`update orders set refund_id = 'hand' where id = 1`)
	s.repairs(exitPartial, "uncertain="+key+" overtaken-rows=1 held-groups=k1", "--yes")
	s.review("decide", key, "discard", "--force")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("", "")
}

// TestP25_RepairFile_SkippedRowIsNotTold: a condition on the mail never adds a row for which nothing has happened.
func TestP25_RepairFile_SkippedRowIsNotTold(t *testing.T) {
	s := newCouponShop(t, "select id,", "select cents > 30 as is_big, true as has_email, id,",
		`name = "refund"`, "name = \"refund\"\nwhen = \"is_big\"", `name = "note"`, "name = \"note\"\nwhen = \"is_big\"",
		`per = "email"`, "per = \"email\"\nwhen = \"has_email\"")
	s.repairs(exitDone, "", "--yes", "--canary", "0", "--accept", "doubt:empty-groups")
	s.wantSent("4:40 5:50 6:60 7:70 8:80", "k2:40 k3:110 k4:150")
	s.exec(`update orders set cents = 31 where id = 1`)
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:empty-groups")
	s.wantGot("/mail", "k1:31 k2:40 k3:110 k4:150")
}

func TestRepairFile_WarnsOfNumbers(t *testing.T) {
	s := newCouponShop(t, "email, cents", "email, nullif(cents, 80) * 0.01 as cents")
	wantCells(t, s.want(exitDone, s.args()...).out, "cents 2.80", "cents is null in 1 row of step refund")
}

func TestP1_RepairFile_GroupIsToldOnce(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.exec(`insert into orders (id, email, cents) values (9, 'k1', 90)`)
	s.repairs(exitDone, "")
	s.repairs(exitPartial, "late-rows=9", "--yes")
	s.wantSent(allRefunds+" 9:90", allMails)
	s.repairs(exitDone, "", "--is-right", "all")
	s.edit(`per = "email"`, `per = "id"`, ".content.email", ".content.id")
	s.prints(`has run with per = "email"`, exitUsage, s.args("--yes")...)
}

// TestP25_RepairFile_OnlyGroups: rows without a step of their own are asked for again before their group is told.
func TestP25_RepairFile_OnlyGroups(t *testing.T) {
	s := newCouponShop(t)
	rows, _, _ := strings.Cut(couponFile, "[[step]]")
	s.write(rows + couponFile[strings.LastIndex(couponFile, "[[step]]"):])
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.groups-1")
	s.exec(`update orders set cents = 11 where id = 1`)
	s.repairs(exitPartial, "unfinished=k1", "--yes")
	s.wantGot("/mail", "k2:70 k3:110 k4:150")
	s.exec(`update orders set cents = 33 where id = 3`)
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitPartial, "other-values=3", "--yes")
	s.wantGot("/mail", "k1:31 k2:70 k3:110 k4:150")
}

func TestP20_RepairFile_SkippedSteps(t *testing.T) {
	s := newCouponShop(t, "select id,", "select by_card and id < 8 as by_card, not by_card as by_credit, id,",
		`name = "refund"`, "name = \"refund\"\nwhen = \"by_card\"",
		`name = "note"`, `name = "credit"
			when = "by_credit"
			statement = "update credits set cents = cents + @cents where email = @email returning 'credit'::text"
			[[step]]
			name = "note"`,
		"= @refund_receipt", "= coalesce(@refund_receipt, coalesce(@credit_receipt, 'none'))",
		`per = "email"`, "per = \"email\"\nwhen = \"by_card\"", ".content.rows[].cents", ".content.rows[].refund_receipt")
	s.exec(`update orders set by_card = id not in (4, 5, 6)`)
	s.prints("4 credit: done", exitDone, s.args("--yes")...) // The canary has each step.
	s.wantSent("1:10 2:20 3:30 7:70", "k1:re_1re_2 k2:re_3 k4:re_7")
	s.wantNotes("re_1 re_2 re_3 credit credit credit re_7 none")
	s.wantText(`select string_agg(cents::text, ' ' order by email) from credits`, "0 40 110 0")
}

func TestP14_RepairFile_Canary(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create function audit() returns trigger language plpgsql as
			'begin update credits set cents = 1 where email = new.email; return new; end';
		create trigger audit after update on orders for each row execute function audit()`)
	s.repairsAtTerminal(exitRefused, "n", s.args()...)
	s.wantSent("", "")
	shown := s.repairsAtTerminal(exitPartial, "yn", s.args()...)
	wantPhrases(t, shown, `2 refund: done, receipt "re_2"`, "orders: refund_id null → re_2", "also written: credits")
	s.wantSent("1:10 2:20 3:30", "")
	s.wantNotes("re_1 re_2 re_3 - - - - -")
	s.repairsAtTerminal(exitDone, "y", s.args()...)
	s.wantRepaired()
}

func TestP14_RepairFile_BadCanaryStopsTheRest(t *testing.T) {
	s := newCouponShop(t)
	s.answer("2:20", http.StatusUnprocessableEntity)
	for range 2 {
		s.repairs(exitPartial, "refused="+keyOfStep(2, "refund")+" canary", "--yes")
		s.wantSent("1:10 3:30", "")
	}
	s.answer("2:20", http.StatusOK)
	s.review("resend", keyOfStep(2, "refund"))
	s.repairs(exitDone, "", "--yes")
	s.wantRepaired()
	s.want(exitDone, "status")
}

// TestP25_RepairFile_JoinedTableIsEmpty: a plan whose rows are all gone for a moment is not complete.
func TestP25_RepairFile_JoinedTableIsEmpty(t *testing.T) {
	s := newCouponShop(t, "from orders where", "from orders join (select email from credits) c using (email) where")
	s.repairs(exitDone, "")
	s.exec(`delete from credits`)
	s.repairs(exitPartial, "left-rows", "--yes")
	s.repairs(exitUsage, "no-effects", "--yes")
	s.exec(`insert into credits select distinct email, 0 from orders`)
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitDone, "", "--yes")
	s.wantRepaired()
}

// TestP1_P8_RepairFile_Killed kills the canary, the rest and the groups. A person decides by what the provider counted.
func TestP1_P8_RepairFile_Killed(t *testing.T) {
	t.Parallel()
	// Statements may share a transaction and its record, so the twenty effects are sure of only fourteen records.
	const afterLateRecord = failpoint.AfterRecord + ":14"
	const beforeGroupsCheckpoint = failpoint.BeforeCheckpoint + ":7"
	representatives := []string{
		failpoint.AfterCall + ":9", failpoint.RequestWritten + ":10", afterLateRecord, beforeGroupsCheckpoint,
	}
	for _, step := range []string{
		failpoint.AfterPlan, failpoint.AfterPlan + ":3", failpoint.AfterPlan + ":4", failpoint.AfterPlan + ":7",
		failpoint.BeforeReserve, failpoint.AfterReserve, failpoint.AfterReserve + ":9", failpoint.RequestWritten + ":5",
		failpoint.AfterCall, failpoint.AfterCall + ":9", failpoint.RequestWritten + ":10", failpoint.AfterRecord + ":2",
		afterLateRecord, failpoint.BeforeCheckpoint + ":4", beforeGroupsCheckpoint, failpoint.BeforeConclude + ":3",
		failpoint.BeforeConclude + ":4",
	} {
		t.Run(step, func(t *testing.T) {
			matrixCase(t, slices.Contains(representatives, step))
			s := couponShopOn(newStorySite(t, ledger.Keep, ""))
			s.env = []string{"REPRISE_FAILPOINT=" + step}
			s.want(-1, s.args("--yes")...)
			s.env = nil
			s.age()
			if s.run(s.args("--yes")...).code != exitDone {
				s.decideByProvider()
				s.repairs(exitDone, "", "--yes")
			}
			s.wantRepaired()
			s.want(exitDone, "status")
		})
	}
}

func (s *couponShop) decideByProvider() {
	s.t.Helper()
	const uncertainSQL = `
		select chave || ' ' || coalesce(conteudo ->> 'id', conteudo ->> 'email') from efeito_aplicado where estado = 'incerto'`
	for _, uncertain := range column(s.t, s.pool, uncertainSQL) {
		key, name, _ := strings.Cut(uncertain, " ")
		switch {
		case strings.HasSuffix(key, ".note"):
			s.t.Errorf("the statement %s is uncertain", key)
		case strings.Contains(" "+s.got("/refund")+" "+s.got("/mail"), " "+name+":"):
			s.review("decide", key, "confirm", "--receipt", "re_"+name, "--force")
		default:
			s.review("decide", key, "resend", "--force")
		}
	}
}
