// Package logrange says which positions of the archive belong to a team's log.
//
// The planned rows of repair files are events too. They stand far below the log, so that they take no position that a
// source may need, and no live consumer meets them. A reader that goes by time, by type or by the ends of the archive
// must leave them out, because they say nothing about the log. It reads [View] for that, and a test refuses any other
// such use of the table that is not listed.
package logrange

// First is the lowest position of the log. The table reparo hands out the positions below it.
const First = -1_000_000_000_000_000

// View stands in the place of the archive's table, and has only the events of the log. Its name is "event".
//
// It is no view of the database, because a team may replace the table by a partitioned one. Such a view would go on
// reading the old table in silence.
const View = ` (select * from evento_arquivado where posicao >= -1000000000000000) event `
