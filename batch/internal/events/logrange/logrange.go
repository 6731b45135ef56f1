// Package logrange says which positions of the archive belong to a team's log.
//
// The planned rows of repair files are events too. They stand far below the log, so that they take no position that a
// source may need, and no live consumer meets them. A reader that goes by time, or by the ends of the archive, must
// leave them out, because they say nothing about the log.
package logrange

// First is the lowest position of the log. The table reparo hands out the positions below it.
const First = -1_000_000_000_000_000

// HasSQL is the SQL condition that a row of the archive belongs to the log.
const HasSQL = ` posicao >= -1000000000000000 `
