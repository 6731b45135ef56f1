// Package seeding is the folder of the packages that read a provider's export. It has no code of its own.
//
//   - listfile: opens a list for a seed and for a match, and follows its pages. Start at open.go.
//   - cell: compares the cells of a provider's log with the members of a content. Start at compare.go.
//   - amounts: compares the amounts in the matched lines with those of their effects. Start at columns.go.
//   - heading: compares the names of columns.
//   - outcome: tells from its values whether a column of a seed may show how deliveries ended. Start at tally.go.
//   - receipt: finds the column that joins the lines of a message. Start at finder.go.
//   - coverage: the times for which an export shows that nothing left.
package seeding
