package cmd

import (
	"testing"
	"time"

	"reprise.dev/reprise/schema/pgtest"
)

// The backup has refunds that wait for review. A provider's list has them resent, and the restore loses that. The same
// list must not have them resent once more.
func TestP1_Recover_LostResendOfAnUncertainEffect(t *testing.T) {
	const orders = 6
	shop := newOutageShop(t, orders, 1, 2, 0)
	server := pgtest.Server(t)
	shop.moveTo(server.URL(pgtest.Database))
	shop.createOrders(orders)
	list := shop.suffersOutage()
	backup := time.Now().UTC().Format(time.RFC3339)
	restore := dumpedElsewhere(shop.site, server)

	shop.answers("review match "+list+" --apply --note export", exitDone, "confirmed: 1; to be sent again: 2")
	shop.wantEachRefundedOnce()
	restore()

	shop.want(exitPartial, "recover", "--backup", backup, "--note", "restored")
	shop.run("review", "match", list, "--apply", "--note", "export")
	shop.run(shop.repairArguments()...)
	shop.lock.Lock()
	for charge, receipts := range shop.refunds {
		if len(receipts) != 1 {
			t.Errorf("%s has the refunds %q", charge, receipts)
		}
	}
	shop.lock.Unlock()
	inDoubt := shop.want(exitDone, "review", "list", "--reason", "database restored").out
	wantPhrases(t, inDoubt, "coupon/2:coupon.refund", "coupon/3:coupon.refund")

	// The list has confirmed the first refund. The two others and the three notes count after a second restore too.
	shop.answers(shop.restored(), exitPartial, "in doubt now: 5 effects")
}
