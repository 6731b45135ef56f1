package cmd

import (
	"fmt"
	"net/http"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

// crashesInFirstCall leaves one reservation whose time-out has passed, and whose lease lasts another hour.
func (s *couponShop) crashesInFirstCall() {
	s.t.Helper()
	usual := s.env
	s.env = append(s.env, "REPRISE_FAILPOINT="+failpoint.AfterCall)
	s.want(-1, s.args("--yes", "--canary", "1")...)
	s.env = usual
	s.age()
	s.exec(`update efeito_aplicado set reservada_ate = now() + interval '1 hour' where estado = 'reservado'`)
}

func TestP34_RepairFile_CrashAtAKnownProviderNeedsNoWait(t *testing.T) {
	s := newPaymentShop(t, "rate = 0", "rate = 0\ntimeout = '2s'")
	s.crashesInFirstCall()
	s.suffers("1", "in use")
	s.repairs(exitDone, "", "--yes", "--canary", "1")
	s.wantRefunded(allRefunds)
	s.wantKeys("1", 1)
}

func TestP34_RepairFile_CrashElsewhereKeepsItsLease(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", "on_failure = 'retry'\ndeduplicates = true\ndedup_window = '24h'")
	s.crashesInFirstCall()
	s.atTerminal(0, s.args()...).answers("Go on with it", "n").ends(exitRefused)
	s.wantText(`select bool_and(reservada_ate > now())::text from efeito_aplicado`, "true")
}

func TestP34_RepairFile_UnlistedStatusSitsOutNoPause(t *testing.T) {
	s := newCouponShop(t, " order by id", "", "refused_statuses = [422]", "concurrency = 1\nbreaker_after = 3\nbreaker_wait = '1h'")
	for row := 1; row <= 8; row++ {
		s.answer(fmt.Sprint(row, ":", 10*row), http.StatusServiceUnavailable)
	}
	s.prints("not_sent_statuses = [503]", exitPartial, s.args("--yes", "--canary", "0")...)
	s.wantGot("/refund", "1:10 2:20 3:30")
}
