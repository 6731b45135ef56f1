// Package check judges the simulations of schedules. A verdict always comes from comparing a simulation's results with
// ledger and state as they are now. So one and the same comparison finds a fault, notices that lag has lasted too long,
// and proves a repair. The faults are those of [record.Fault], and package lag says what is lag.
//
// Start reading at judge.go. The comparison itself is in package past. Before a check is planned, sift.go has it
// compare the whole day, so that the simulation needs only the keys that differ or lag. Afterwards compare.go passes it
// the stored results of that simulation.
//
// # The states of a verdict
//
//   - Pending: the check's simulation has not ended.
//   - Clean: no comparison has found more than the schedule tolerates.
//   - Open: the last comparison has found more faults than the schedule tolerates. This is a finding.
//   - Repaired: it was open, and the last comparison is within the tolerance again, whoever mended the faults.
//   - Acknowledged: a person has closed the finding with a note. It opens again if lag or a revert adds faults.
//   - Replaced: a later check of the same day, or the finding of a deploy, has taken its place. This state is final.
//
// [nextVerdict] has the transitions that follow from a comparison, and replace.go has the conditions for replacing.
// Time alone never closes a finding, and neither does a purge. A deploy closes a check's finding only if the deploy's
// own finding includes all of that check's faults.
//
// A check is judged again, with the same simulation, at the times that revisit.go names. Its day is checked again, with
// a new simulation, for the reasons in recheck.go.
//
// # An example
//
// Monday's check finds three missing mails, and its verdict opens. An operator approves the check's simulation. The
// apply sends two mails, and the provider puts off the third. When the apply ends, the check is judged again, and stays
// open with one missing mail. A later pass sends that mail, the next comparison finds nothing, and the verdict becomes
// repaired.
//
// # Rows that move on
//
// If an open verdict counts a fold's row as missing or behind, and that row moves on, the consumer may have skipped an
// event. The day is then checked again as soon as the archive has the row's last event and no deploy is undecided. A
// verdict follows up to 10,000 rows in this way.
//
// A check finds a fee of 99 that should be 500, and a note without a state then raises the row's version. The row
// counts until its fee is 500. If the handler fails on the note, the row counts for as long as the fee is 99, and no
// approval repairs it.
//
// If somebody sets a balance from 20 to 99 while its next event waits, the 99 is a finding. So is a row that somebody
// deletes in that time, or that lacks an event which the consumer has passed. Lag excuses only the events that wait, so
// the row is compared with what it should be without them. Unless the row is missing, that needs a consumer which
// writes versions. A row of version 0 whose events all wait is judged when the lag ends.
package check
