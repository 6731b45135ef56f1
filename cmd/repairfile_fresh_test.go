package cmd

import (
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
)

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
	s.repairs(exitPartial, "left-rows=5", "--yes", "--canary", "0", "--accept", "doubt:many-rows")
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
	s := newReadingShop(t, "order by id", "and id = 5")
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

func TestP31_RepairFile_ALostAnswerIsRetriedUnread(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 5")
	s.suffers("5", "lost")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("5:50")
}

func TestP31_RepairFile_ARunnersRetryMeetsAMendedRow(t *testing.T) {
	s := newPaymentShop(t, "order by id", "and id = 5")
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
	s := newReadingShop(t, "id::text as", "'1' as", " order by id", " and id < 3",
		".content.owed - .body.amount_refunded", "if .body.amount_refunded == 0 then .content.owed else 0 end")
	s.repairs(exitPartial, "hidden-rows=2 held-groups=k1", "--yes")
	s.wantRefunded("1:10")
}

// The call hangs until its time-out, so the row's last reading is too old for the retry.
func TestP31_RepairFile_ARetryReadsAfterALongCall(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 5")
	s.exec(`create function age_attempt() returns trigger language plpgsql as
			$$ begin new.primeira_tentativa_em := new.primeira_tentativa_em - interval '10 seconds'; return new; end $$;
		create trigger ages before insert on efeito_aplicado for each row execute function age_attempt()`)
	s.suffers("5", "lost")
	s.repairs(exitPartial, "uncertain="+keyOfStep(5, "refund")+" held-groups=k3", "--yes")
	s.wantRefunded("5:50")
}

func TestP2_RepairFile_AResendAfterTheWindowIsHeldByItsReading(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 5")
	s.suffers("5", "down, and support pays")
	key := keyOfStep(5, "refund")
	s.want(exitPartial, s.args("--yes")...)
	s.review("decide", key, "resend", "--force")
	s.exec(`update efeito_aplicado set deduplica_ate = now() - interval '1 hour'`)
	s.want(exitPartial, s.args("--yes")...)
	s.wantRefunded("5:50")
	s.wantText(`select estado from efeito_aplicado where chave = '`+key+`'`, "incerto")
}

func TestP31_RepairFile_ChangedRowsAreAskedAboutOneByOne(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id in (5, 6)")
	s.suffers("5", "down, and support pays")
	s.suffers("6", "down, and support pays")
	if ending := s.want(exitPartial, s.args("--yes")...).out; strings.Contains(ending, "review decide resend") {
		t.Errorf("one command resends all changed rows:\n%s", ending)
	}
	s.endQuarantines()
	s.run("review", "decide", "resend", "--kind", "coupon.refund", "--reason", "leitura-mudou", "--note", "all alike")
	s.wantText(`select count(*)::text from efeito_aplicado where estado = 'incerto'`, "2")
	shown := s.sits().answers("(row 5)", "give up", noteQuestion, "support's", "(row 6)", "").ends(exitPartial)
	wantPhrases(t, shown, `"cents": 50`, `"cents": 60`, "refunded already")
	s.wantText(`select string_agg(chave, ' ') from efeito_aplicado where estado = 'incerto'`, keyOfStep(6, "refund"))
	s.wantRefunded("5:50 6:60")
}

func TestP29_RepairFile_ARefusedRowThatIsGoneIsLeftAlone(t *testing.T) {
	s := newCouponShop(t, "order by id", "and id < 4")
	for _, body := range []string{"1:10", "2:20", "3:30"} {
		s.answer(body, http.StatusUnprocessableEntity)
	}
	s.want(exitPartial, s.args("--yes")...)
	s.answer("2:20", http.StatusOK)
	s.review("resend", keyOfStep(1, "refund"), keyOfStep(2, "refund"))
	s.exec(`update orders set refund_id = 'by hand' where id in (1, 3)`)
	s.repairs(exitDone, "", "--yes")
	s.wantSent("2:20", "k1:20")
	s.want(exitDone, "status")
}
