// Package state generates the statements that write, compare, follow and revert a handler's states, from the
// description of its table ([replay.Table]) and the column types in the database. It refuses mismatches before anything
// runs.
//
// statements.go has the statements, fit.go compares description and table, and value.go converts a handler's
// values to their columns, so that an invalid value fails its own event and not a statement for many. To all that only
// reads, the rows of a child table are one more value of their parent: see child.go. rowkey.go finds the row of
// a key, which may have several columns, and mark.go leaves out the rows that the application has marked as deleted.
package state
