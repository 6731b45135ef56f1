// Package write writes the new states into the tables of their handlers, for applies and for the live consumer. For a
// simulation it computes the diff instead. The statements come from package state, and effects belong to package send.
//
// Start reading at batch.go, which has the transaction that writes rows.
//
// # The stages of an apply
//
// The first stage stores the results of the events by shard (state.go). In the second stage a job takes a shard
// (shard.go), and passes over its keys in short batches (turn.go). Each batch is one transaction, which writes its
// rows, keeps their previous values, counts their events and moves the shard on (batch.go). The live consumer has no
// stages, and writes chunk by chunk (live.go).
//
// # Rules
//
//   - Each row is guarded by its version, so an older state never replaces a newer one.
//   - A write gives way to the application that shares the table. A key whose row is locked is *busy*: the batch leaves
//     it out, and it is tried again later.
//   - A batch is written with one statement if possible, and otherwise *stepwise*, with several. A key whose row
//     depends on other rows then moves to a last shard (stepwise.go).
//   - An apply leaves a row that may hold more than the archive (ahead.go).
//   - It leaves a row that a repair file has written, or may have. If a repair writes the table during a batch, that
//     batch is tried again (repaired.go).
//   - It leaves a row that would be rebuilt from a history in doubt (doubtful.go).
//   - It moves no row of a fold past an event that a team's consumer has yet to process (unreached.go).
//   - It does not bring back a row that this consumer has deleted (deleted.go).
//   - It does repair a wrong row whose version only events without a state have raised (raised.go).
//   - The apply of a check writes no row that the check has found right.
//
// For example, a fold's row stays if it is at version 3, the scope has version 5, and the mail of version 4 is unsent.
// The same holds for an event that came after the simulation and owes a kind that the approval leaves out. An apply
// also leaves a row that was approved for a repair and has moved on beyond the archive, because the consumer has built
// on the wrong value.
//
// # An example
//
// A batch has the orders A, B and C. The row of A has a wrong fee, that of B has a newer version, and the application
// has locked that of C. The batch writes A, counts the event of B as superseded, and stores C among the shard's busy
// keys. If the process dies now, the next job goes on after this batch, and still knows of C. The shard is done once a
// later batch has settled C.
//
// # Step by step
//
// Where one statement for all keys does not do, [StepWriter] deletes rows, finds the keys that the database refuses,
// and follows the order of events where rows depend on each other.
//
// A refused key keeps its row, unless another key depends on one of its earlier states. For example, A gives up a user
// name, B takes it, and the database refuses the next event of A. A cannot keep its old name, so it ends at its last
// state that the database took.
//
// Keys that meet a constraint between rows are written last and together, up to 250,000 events. Under a deferrable
// constraint, the sequence of the events decides who gets a contested value only up to 20,000 events.
package write
