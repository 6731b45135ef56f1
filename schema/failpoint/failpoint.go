// Package failpoint marks the steps at which tests kill the process. In a normal build [Hit] is empty. Built with the
// tag "failpoint", the variable REPRISE_FAILPOINT=NAME or NAME:N ends the process with SIGKILL at the N-th hit of a
// step, like a crash: nothing is flushed, closed or rolled back.
package failpoint

// The steps, in the order of an effect's progress.
const (
	BeforeReserve    = "before-reserve"     // nothing is written
	AfterReserve     = "after-reserve"      // the reservation is committed, the call has not begun
	RequestWritten   = "request-written"    // the request is sent, there is no answer yet
	AfterCall        = "after-call"         // the answer is known, but not recorded
	AfterRecord      = "after-record"       // the answer is recorded, the checkpoint has not moved
	BeforeCheckpoint = "before-checkpoint"  // inside the transaction that moves the checkpoint
	AfterCheckpoint  = "after-checkpoint"   // the checkpoint has moved, the slice continues
	BeforeWaited     = "before-waited"      // effects that waited are sent, and still listed as waiting
	BeforeWithdrawal = "before-withdrawal"  // approved effects are recorded as owed, and not withdrawn yet
	AfterWithdrawal  = "after-withdrawal"   // effects are withdrawn, and still listed as waiting
	BeforeState      = "before-state"       // inside the transaction that writes a shard of the state
	AfterState       = "after-state"        // a shard of the state is written, its effects have not begun
	AfterBatch       = "after-batch"        // a batch of an apply or a revert is written, the next has not begun
	AfterPlan        = "after-plan"         // partitions exist, none is worked
	BeforeConclude   = "before-conclude"    // only the summary is missing
	MidSweep         = "mid-sweep"          // a part of the swept effects is settled
	AfterDecision    = "after-decision"     // a decision is committed, its re-send has not begun
	MidImport        = "mid-import"         // some batches of a file are in the archive
	BeforeCursor     = "before-cursor"      // inside the transaction that moves the cursor of a source
	AfterComparedDay = "after-compared-day" // a day is compared with new code, the finding is not concluded
	MidTurn          = "mid-turn"           // the rotation has compared some rows, their check is not queued
	MidSeed          = "mid-seed"           // some pages of a seed are in the ledger
)
