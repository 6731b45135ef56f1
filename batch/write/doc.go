// Package write writes the new states into the tables of their handlers. It guards each row by its version, and gives
// way to the application that shares the table. An apply also keeps the previous values. For a simulation the package
// computes the diff instead.
//
// The first stage of an apply stores the results of its events by shard (state.go). In the second stage a job takes a
// shard (shard.go), and passes over its keys in short batches (turn.go). Each batch is one transaction, which writes
// its rows, counts their events and moves the shard on (batch.go). It leaves out a key whose row is locked, which is
// tried again later, and a key whose row depends on other rows, which moves to a last shard (stepwise.go). The live
// consumer writes chunk by chunk (live.go).
//
// An apply never overtakes what it has not seen. It leaves a row that may hold more than the archive (ahead.go), and
// moves none past an event that a team's consumer has yet to process (unreached.go). Nor does it bring back a row that
// this consumer has deleted (deleted.go). An approved apply does repair a wrong row whose version only events without a
// state have raised (raised.go).
package write
