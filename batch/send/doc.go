// Package send sends effects through the ledger: those of a replay or a live consumer, chunk by chunk, within each
// provider's limits; and, in a sweep, those that were left behind. It does not deal with partitions or checkpoints.
//
// A chunk goes one way (work.go): read.go, plan.go, dispatch.go (in a simulation predict.go), settled.go. What must
// not leave any more is withdrawn on that way (withdraw.go). The sweep and a reviewer's resend take it too (left.go).
//
// An effect that cannot leave yet goes into the queue of its partition (queue.go), and comes back the same way
// (wake.go, resume.go). order.go finds what it has to follow.
package send
