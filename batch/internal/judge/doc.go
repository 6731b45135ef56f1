// Package judge is the folder of the packages that decide whether the record is right. It has no code of its own.
//
//   - check: the verdicts of scheduled simulations.
//   - rotation: compares the rows of other keys beside a check's day.
//   - silence: notices a live consumer without a checkpoint that has stopped.
//   - deploy: notices new code, compares it day by day, and derives its finding.
//   - past: compares a handler with ledger and state, and with the digests of earlier versions.
//   - trust: the table that says whether code is in doubt; no database.
//   - lag: the one rule for lag, which checks, verify and the comparison of a deploy share.
//   - arrival: which hours of the archive have gained events since a day was counted.
//
// Package accepted, which stores what people have decided, lies outside this folder because released types name it.
package judge
