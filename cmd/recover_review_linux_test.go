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

	// The restore has undone the notes, so confirming them with the refunds would leave the orders without receipts.
	shop.answers("review decide --all confirm --note listed", exitRefused, "the restore has undone whatever it wrote")
	shop.answers("review decide --kind coupon.note confirm --dry-run", exitDone, "coupon/1:coupon.note")
	shop.want(exitDone, "review", "decide", "--kind", "coupon.note", "resend", "--note", "missing")
	for _, order := range []string{"2", "3"} {
		shop.lock.Lock()
		receipt := shop.refunds["ch_x"+order][0]
		shop.lock.Unlock()
		shop.want(exitDone, "review", "decide", "coupon/"+order+":coupon.refund", "confirm", "--receipt", receipt, "--note", "listed")
	}
	shop.want(exitPartial, shop.repairArguments()...) // The mails of the lost time are in doubt now.
	shop.want(exitDone, "review", "decide", "--all", "confirm", "--note", "listed")
	shop.wantEachRefundedOnce()
}

// Only a statement that a restore has put in doubt is held back. One that is uncertain for another reason is not.
func TestP1_Recover_BulkConfirmationSkipsStatements(t *testing.T) {
	m := newTeam(t, "[effects.job]\nmode = \"aplicar\"\nprovider = \"queue\"\n[providers.queue]\nstatement = 'insert into jobs values (@fee)'")
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["notificar-vendedor", "job"]`)
	m.exec(`create table jobs (fee int)`)
	m.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
		select event || ':' || kind, event, kind, 'incerto', 'recuperacao', reason, 'epoch'
		from (values ('ev-1', 'job', 'restaurado'), ('ev-2', 'job', 'sem-registro'), ('ev-3', $1, 'restaurado')) given(event, kind, reason)`,
		notify)
	m.answers("review decide --all confirm --note listed", exitPartial, "the restore has undone whatever it wrote")
	if held := m.int(`select count(*) from efeito_aplicado where (estado = 'incerto') = (chave = 'ev-1:job')`); held != 3 {
		t.Error("want only ev-1:job left in review")
	}
	m.answers("review decide --kind job confirm --note done", exitDone, "confirmed: 1")
}
