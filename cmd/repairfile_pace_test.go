package cmd

import (
	"os"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

// newShopWithBookings has a file that adds to each of so many orders, so that a second booking would show.
func newShopWithBookings(t *testing.T, orders int, condition, more string) *outageShop {
	t.Helper()
	s := newOutageShop(t, orders, 0, 0, 0)
	s.must(os.WriteFile(s.path, []byte(`rows = "select id from orders where refund_id is null`+condition+`"
[[step]]
name = "book"
statement = "update orders set cents = cents + 7, refund_id = 'booked' where id = @id"
timeout = "5s"
`+more), 0o600))
	return s
}

func (s *outageShop) wantEachBookedOnce() {
	s.t.Helper()
	s.wantText(`select count(*)::text from orders where cents <> 107 + id`, "0")
}

func TestP24_RepairFile_KeepsASetConcurrency(t *testing.T) {
	s := newShopWithBookings(t, 2000, "", "concurrency = 16")
	s.want(exitDone, s.repairArguments()...)
	s.wantEachBookedOnce()
	s.wantText(`select count(*)::text from reparo_transacao where cardinality(chaves) > 16`, "0")
}

// The thirtieth transaction comes when the groups have grown.
func TestP1_P8_RepairFile_KilledInLargeTransactions(t *testing.T) {
	t.Parallel()
	for _, step := range []string{failpoint.AfterReserve, failpoint.AfterCall, failpoint.AfterRecord} {
		t.Run(step, func(t *testing.T) {
			skipUnlessDrawn(t, step == failpoint.AfterCall)
			s := newShopWithBookings(t, 8000, "", "")
			s.env = []string{"REPRISE_FAILPOINT=" + step + ":30"}
			s.want(-1, s.repairArguments()...)
			s.env = nil
			s.wantText(`select ((select count(refund_id) from orders) - count(*))::text from efeito_aplicado`, "0")
			if open := s.int(openEffectsSQL); open != 0 {
				t.Errorf("%d effects are open after the kill", open)
			}
			s.want(exitDone, s.repairArguments()...)
			s.wantEachBookedOnce()
		})
	}
}

func TestP1_RepairFile_RefusesOneRowOfLargeTransactions(t *testing.T) {
	s := newShopWithBookings(t, 5000, "", "")
	s.exec(`alter table orders add constraint frozen check (id % 1000 > 0 or refund_id is null)`)
	s.prints("4,995 done, 5 refused", exitPartial, s.repairArguments()...)
	s.exec(`alter table orders drop constraint frozen`)
	s.want(exitDone, "review", "resend", "--all", "--note", "thawed")
	s.want(exitDone, s.repairArguments()...)
	s.wantEachBookedOnce()
}

// One slow row keeps the effects behind it waiting for longer than the added places allow.
func TestP24_RepairFile_BlamesNoRowThatOnlyWaited(t *testing.T) {
	s := newShopWithBookings(t, 3000, "", "")
	s.exec(`create function dawdle() returns trigger language plpgsql as $$ begin perform pg_sleep(2.5); return new; end $$;
		create trigger dawdle before update on orders for each row when (new.id = 400) execute function dawdle();
		create table waited (reason text);
		create function note_wait() returns trigger language plpgsql as $$
		begin insert into waited values (new.motivo); return new; end $$;
		create trigger note_wait after insert on efeito_espera for each row execute function note_wait()`)
	s.want(exitDone, s.repairArguments()...)
	s.wantEachBookedOnce()
	s.wantText(`select count(*)::text from waited where reason = 'nao-enviado'`, "0")
}

func TestRepairFile_RunsASlowQueryForManyRowsAtOnce(t *testing.T) {
	// After a chunk of that time, the next one would not grow.
	s := newShopWithBookings(t, 3000, " and (select pg_sleep(0.5)::text) = ''", "")
	s.prints("even for a few ids", exitDone, s.repairArguments()...)
	s.wantEachBookedOnce()
	s.wantText(`select count(*)::text from reprocessamento_particao where execucao_id = 'apply-coupon.rows-1'`, "1")
	s.wantText(`select (max(cardinality(posicoes)) > 256)::text from reprocessamento_efeito
		where execucao_id = 'apply-coupon.rows-1'`, "true")
}

func TestRepairFile_OfFewRowsHasOnePartition(t *testing.T) {
	s := newShopWithBookings(t, 40, "", "")
	s.want(exitDone, s.repairArguments()...)
	s.wantText(`select max(particao)::text from reprocessamento_particao`, "0")
}
