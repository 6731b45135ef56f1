// Package rotation gives every row of a handler's table its turn to be compared. The check of a day compares only the
// keys of that day, so a row without a new event would otherwise never be looked at again.
//
// A turn follows each check. It takes the next keys of the archive, in their order, until the night's budget is spent.
// A lap is the series of turns from the first key to the last. Start reading at turn.go.
//
// The rotation has no findings of its own. It queues a check of the rows that have gone wrong, and package check judges
// that like any other. Such a check suppresses all effects, because its events may be older than the ledger. Rows
// that differ at their first turn join that check together, when the lap ends.
//
// # An example
//
// A balance of 450 is right on Monday. On Tuesday somebody sets it to 100,350, and its customer has no event. That
// night's turn finds the row, and sees that it was right before and that no finding has it. The check
// "nightly-rows-2026-10-14" then opens with one wrong row.
package rotation
