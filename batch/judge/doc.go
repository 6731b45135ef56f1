// Package judge is the folder of the packages that decide whether the record is right. It has no code of its own.
//
//   - check: the verdicts of scheduled simulations.
//   - rotation: compares the rows of other keys beside a check's day.
//   - silence: notices a live consumer without a checkpoint that has stopped.
//   - deploy: notices new code, compares it day by day, and derives its finding.
//   - past: the one comparison of a handler with ledger and state, and with the digests of earlier versions.
//   - objection: what speaks against applying a simulation, for its finding and its approval alike.
//   - rerun: whether the present code gives the results of a stored simulation.
//   - arrival: which hours of the archive have gained events since a day was counted.
//
// Two rules that other rooms need too are in package record: trust says whether code is in doubt, and lag whether an
// absent result is only the consumer's lag.
//
// # A new kind of difference
//
//  1. Declare it as a record.Fault. Sums and tolerances follow from that declaration.
//  2. Add a count of the same name to record.Findings and to change.Tally, and a case for it to Tally.Of.
//  3. Put the text that verify and deploys print for it into Tally.Counts, and its metric into status/checkmetrics.go.
//  4. Detect it in package past, whose outcome.go has the table of cases for a row.
//
// # Terms
//
//   - To judge a check is to compare its simulation with ledger and state as they are now, and to store the verdict.
//   - A fault is one difference that a comparison counts, such as a wrong row or a missing effect.
//   - A digest is a hash of the results that one version of the code gives for a day, in all and for each member.
//   - A row is ahead of the archive if its version matches no archived event, usually because the event reached the
//     live consumer first.
//   - A raised row has the version of an event that gives no state. It is compared with the last state before that.
//
// A row that lacks an event is one fault in every comparison, under two names in JSON: a check counts it as "Wrong",
// while "verify" and the finding of a deploy count it as "Absent".
package judge
