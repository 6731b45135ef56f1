// Package judge is the folder of the packages that decide whether the record is right. It has no code of its own.
//
//   - check: the verdicts of scheduled simulations.
//   - rotation: compares the rows of other keys beside a check's day.
//   - silence: notices a live consumer without a checkpoint that has stopped.
//   - deploy: notices new code, compares it day by day, and derives its finding.
//   - past: compares a handler with ledger and state, and with the digests of earlier versions.
//   - objection: what speaks against applying a simulation, for its finding and its approval alike.
//   - trust: the table that says whether code is in doubt; no database.
//   - lag: the one rule for lag, which checks, verify and the comparison of a deploy share.
//   - arrival: which hours of the archive have gained events since a day was counted.
//
// Package accepted, which stores what people have decided, lies outside this folder because released types name it.
//
// # Terms
//
//   - To judge a check is to compare its simulation with ledger and state as they are now, and to store the verdict.
//   - A fault is one difference that a comparison counts, such as a wrong row or a missing effect.
//   - A digest is a hash of the results that one version of the code gives for a day, in all and for each member.
//   - A row is ahead of the archive if its version matches no archived event, usually because the event reached the
//     live consumer first.
//   - A raised row was found wrong, and has kept a wrong value while events without a state have raised its version.
//
// A row that lacks an event is one fault in every comparison, under two names in JSON: a check counts it as "Wrong",
// while "verify" and the finding of a deploy count it as "Absent".
package judge
