// Package number derives positions and versions for events whose source has none.
//
// The numbers follow from an order that the events themselves define, so a later import of the same files gives the
// same numbers. The database sorts the events in temporary tables, so memory does not grow with a file.
//
//	stage   record the place of every event: its log, its number there, its time
//	sort    merge logs by time; within a log its own numbers decide
//	check   archived events keep their numbers; if several orders are possible, a person decides
//	give    read the files again, and give each event its numbers
package number
