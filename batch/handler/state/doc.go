// Package state generates the statements that write, compare and revert a handler's states. It makes them from the
// description of the handler's table ([replay.Table]) and from the column types in the database. Other packages run
// them.
//
// Start reading at table.go, which says what each statement takes and returns.
//
// # Rules
//
//   - A table that does not fit its description is refused before anything runs (fit.go).
//   - Values are converted in Go, so that an invalid one fails its own event, and not a statement for many (value.go).
//   - No write replaces a row that has a newer version. An apply keeps the former values in the same statement, so that
//     it can be reverted (write.go, stepwise.go).
//   - An approved apply leaves a row that somebody has edited since its simulation (approved.go).
//   - A revert restores only the rows that still are as the apply left them (revert.go).
//   - A row that the application has marked as deleted is no state, and stays as it is (mark.go).
//   - For all that only reads, the rows of a child table are one more value of their parent (child.go).
//   - A key travels as one value, even if it has several columns (rowkey.go).
//
// # An example
//
// A handler keeps a fee for each order, in a column of the type numeric(12,2). [Read] finds that type and returns a
// [Table]. [Table.Encode] accepts the fee 4.50, and refuses 4.505 unless the column is set to round. An apply then runs
// [Table.WriteSome] for order 7 at version 3. If the row has version 3 and the fee 4.00, it gets 4.50, and the apply's
// diff keeps 4.00. If the row has version 4 by then, it stays as it is.
package state
