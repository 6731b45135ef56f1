// Package revert restores the rows that an apply has written, from the previous values in the apply's diff. It cannot
// take back effects that were sent.
//
// revert.go begins and ends a revert, and rows.go has the batches in between.
//
// # Rules
//
//   - The apply ends, and its unsent effects are withdrawn, before any row is restored.
//   - A row is restored only if it still is as the apply left it.
//   - Batches are short, keep to the apply's throttle, and give way to the application's locks.
//   - Each batch first makes sure that nobody has resumed the apply or begun another revert.
//
// # An example
//
// An apply has changed three rows, and the consumer has since written a later event to the second. A revert restores
// the first row, and is interrupted. The next revert passes over the first two, because neither is as the apply left
// it, and restores the third. It reports two rows restored and one left.
package revert
