// Package debt keeps account of the effects that an approval has promised. An approval limits what an apply may send,
// and it also says what the apply owes. A handler that reads tables can stop returning an effect at any time, and the
// effect would then vanish without a trace.
//
// A debt is a row in efeito_devido. Whether it is still open follows from the ledger, and only the database function
// efeito_dividas decides that. So no sender has to know about debts in order to pay one.
//
// # When a debt is recorded
//
//	The apply ends            Every approved effect that it has not met: see [AtEnd].
//	The apply stops early     The unsent effects of the events that it has begun: see [AtStop].
//	An effect is withdrawn    The effect itself, if it waited and its handler no longer returns it: see [Withdrawing].
//
// # What closes a debt
//
//   - Any run sends the effect, or a person confirms, resends or discards it.
//   - Its event is erased, the effect before it in its chain is discarded, or its apply is reverted.
//   - A newer version supersedes it, if its kind is sent only for a state that was written.
//   - The application marks its row as deleted before the apply has begun its event.
//   - It is a step of a repair's row that has left the query before anything has happened for it.
//   - It is a correction, and since the simulation a person has overridden the row and kept what was told.
//   - The database is restored from a backup. The effect may have been resent since, so it goes into review.
//   - A newer plan no longer has it. That holds only if it was [Barred], because a person has then seen the failure.
//
// # An example
//
// A plan shows six refunds. While the apply runs, a table that the query joins is being reloaded, so the handler
// returns only two. The apply sends those, records four debts as [Vanished], and ends partial. Once the table is whole,
// a new plan has the four refunds. Their rows in the ledger close the debts.
package debt

import "reprise.dev/reprise/batch/message"

// The causes of a debt.
const (
	// Vanished says that the handler no longer returns the effect.
	Vanished message.Word = "sumiu"
	// Barred says that the effect's event is listed among the failures of its apply.
	Barred message.Word = "impedido"
	// Interrupted says that another effect of the same event has left, or that the effect was in another run's hands.
	Interrupted message.Word = "interrompido"
	// Outdated says that the effect did not arrive, and that its content in the ledger is not today's.
	Outdated = message.OwedOutdated
	// LeftOut says that the approval of a repair has left the effect out. No apply owes it. It is recorded so that
	// later repairs leave it out too, and so that a person can decide about it.
	LeftOut = message.LeftOutOfRepair
)
