// Package planner turns the rows of a repair file into events, and says from the ledger how far each has come. It
// sends nothing: ordinary replays over those events do. Package runfile asks the questions and prints.
//
// Start reading at event.go, then at store.go and handler.go. The proof begins at survey.go, and ends at account.go.
//
// The files that begin with "asking" are for a file with reads, and package reads makes their requests.
//
// # The lists
//
// A repair has four lists of events, each with positions and replays of its own:
//
//	Rows          One event for each row that the query has found, with its values.
//	Groups        One for each value of a "per" column, once all of its rows have ended.
//	UndoOfGroups  One for each group that is to be undone, with what was done for it.
//	UndoOfRows    The same for rows.
//
// An event keeps its id for good, so the ledger lets each of its steps happen once. Until one of them has begun, a
// newer plan may give the event other values, or empty it. From then on the database refuses that.
//
// # An example
//
// Monday's plan has the orders 1 and 2 of one customer. Support then refunds order 1 by hand. The apply asks the query
// again, leaves order 1, and refunds order 2. Both rows have ended now, so the customer's group is planned, with order 2
// alone. Tuesday's plan empties the event of order 1, and has nothing to do.
package planner
