package cmd

import (
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
)

const allStrictKey = "strict = 'all'\n"

// mendAfterFirstRefund lets support take all other orders out of the query, and holds that refund's answer until any
// earlier reading is older than a second.
func (s *couponShop) mendAfterFirstRefund() {
	s.whenAccepted(func(body string) {
		if body == "1:10" {
			s.exec(`update orders set refund_id = 'by hand' where id > 1`)
			s.exec(`select pg_sleep(1)`)
		}
	})
}

func TestP31_RepairFile_ReadsARowAtItsRequest(t *testing.T) {
	s := newCouponShop(t, " order by id", "", "receipt =", "concurrency = 1\nreceipt =")
	s.mendAfterFirstRefund()
	s.repairs(exitPartial, "left-rows=2,3,4,5,6,7,8", "--yes", "--canary", "0")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:10", "k1:10")
}

func TestP31_RepairFile_AsksTheProviderAtEachRequest(t *testing.T) {
	s := newReadingShop(t, " order by id", " and id < 4", "rate = 0", "rate = 0\nconcurrency = 1")
	s.suffers("1", "support pays 3")
	s.repairs(exitPartial, "left-rows=3", "--yes", "--canary", "0")
	s.wantRefunded("1:10 2:20 3:30")
}

func TestP31_RepairFile_AsksAgainAfterALateAnswer(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 5")
	s.suffers("5", "last read is outdated")
	s.run(s.args("--yes", "--canary", "0")...)
	s.wantRefunded("5:1")
}

// The first statement stands for support, because it commits just before the next transaction begins.
func TestP31_RepairFile_ReadsARowInItsTransaction(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id from orders where refund_id is null"
[[step]]
name = "book"
concurrency = 1
statement = "update orders set cents = cents + 1, refund_id = 'booked' where id = @id or (@id = 1 and id = 5)"`)
	s.repairs(exitPartial, "left-rows=5", "--yes", "--canary", "0")
	s.repairs(exitDone, "", "--yes")
	s.wantCents("368")
	s.want(exitDone, "status")
}

// Its commands connect as a user's do. The sessions that stories share keep the plans that they made for tiny tables.
func TestP31_RepairFile_LeavesManyRowsThatChangeLateInALargeRun(t *testing.T) {
	t.Parallel()
	s := couponShopOn(newSite(t, ledger.Keep, ""))
	s.warm = nil
	s.exec(`insert into orders (id, cents) select generate_series(9, 6000), 0`)
	s.write(`rows = "select id from orders where refund_id is null and id > 8"
[[step]]
name = "book"
statement = "update orders set cents = cents + 1, refund_id = 'booked' where id = @id"`)
	s.repairs(exitDone, "")
	s.exec(`update orders set refund_id = 'by hand' where id between 5001 and 5300`)
	s.run(s.args("--yes", "--canary", "0")...)
	s.repairs(exitDone, "", "--yes")
	s.wantText(`select concat_ws(' ', sum(cents), max(cents)) from orders where id > 8`, "5692 1")
	s.want(exitDone, "status")
}

func TestP31_RepairFile_LeavesARowThatWasMendedDuringItsStatement(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create function pause() returns int language plpgsql as $$ begin
		while not exists (select from orders where refund_id = 'by hand') loop perform pg_sleep(0.05); end loop;
		return 0; end $$`)
	s.write(`rows = "select id from orders where refund_id is null and id = 1"
[[step]]
name = "book"
statement = "update orders set cents = cents + 1 + (select pause()) where id = @id"`)
	running := s.background(s.args("--yes")...)
	s.until(`exists (select from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep')`)
	s.exec(`update orders set cents = cents + 1, refund_id = 'by hand' where id = 1`)
	running.wait(time.Minute)
	s.wantCents("361")
}

func TestP31_RepairFile_ARetryMeetsSupportsRefund(t *testing.T) {
	s := newReadingShop(t, "rows =", allStrictKey+"rows =", "order by id", "and id = 5")
	s.suffers("5", "down, and support pays")
	key := keyOfStep(5, "refund")
	s.repairs(exitPartial, "uncertain="+key+" held-groups=k3", "--yes")
	s.wantRefunded("5:50")
	wantPhrases(t, s.want(exitDone, "review", "show", key).out, "row has changed", `"cents": 50`, "refunded already",
		`{"form":{"amount":50,"charge":"5"}}`)

	// The reviewer has the last word, and the request keeps its key.
	s.review("decide", key, "resend", "--force")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("5:100")
	if keys := s.keysOf("5"); len(keys) != 1 {
		t.Errorf("the refund was sent under the keys %v", keys)
	}
}

func TestP31_RepairFile_ARetryOnlyWarnsAnOlderFile(t *testing.T) {
	s := newReadingShop(t, "rows =", strictKey+"rows =", "order by id", "and id = 5")
	s.suffers("5", "down, and support pays")
	s.prints("doubt:changed-reading", exitDone, s.args("--yes")...)
	s.wantRefunded("5:100")
}

func TestP31_RepairFile_ALostAnswerIsRetriedUnread(t *testing.T) {
	s := newReadingShop(t, "rows =", allStrictKey+"rows =", "order by id", "and id = 5")
	s.suffers("5", "lost")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("5:50")
}

func TestP31_RepairFile_ARunnersRetryMeetsAMendedRow(t *testing.T) {
	s := newPaymentShop(t, "rows =", allStrictKey+"rows =", "order by id", "and id = 5")
	s.suffers("5", "down")
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--yes")
	runner := s.withFile().background("run")
	s.until(`exists (select from efeito_aplicado where livre and pode_ter_saido)`)
	s.want(exitDone, "stop")
	s.exec(`update orders set refund_id = 'by hand' where id = 5`)
	s.suffers("5", "")
	s.want(exitDone, "lift", "--note", "over")
	s.until(`exists (select from efeito_aplicado where motivo = 'leitura-mudou')`)
	runner.signal(syscall.SIGTERM)
	runner.wait(time.Minute)
	s.wantRefunded("")
}

func TestP31_RepairFile_RowsWithOneReadTakeTurns(t *testing.T) {
	for _, test := range []struct{ head, needs, refunded string }{
		{allStrictKey, "hidden-rows=2 held-groups=k1", "1:10"},
		{"", "", "1:30"}, // Release 0.7.0 read both before it sent either.
	} {
		t.Run(test.head, func(t *testing.T) {
			s := newReadingShop(t, "rows =", test.head+"rows =", "id::text as", "'1' as", " order by id", " and id < 3",
				".content.owed - .body.amount_refunded", "if .body.amount_refunded == 0 then .content.owed else 0 end")
			s.repairs(map[bool]int{true: exitDone, false: exitPartial}[test.needs == ""], test.needs, "--yes")
			s.wantRefunded(test.refunded)
		})
	}
}
