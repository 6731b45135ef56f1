// Package sqlhandler is the handler that a team writes as one select. The query reads the relation reprise_events,
// which has all archived events of the handler's types, and each of its rows is an effect.
//
// The engine asks for the results of some events at a time, and those must not depend on where a batch ends. Most
// queries take each event alone, and for them reprise_events is narrowed to the batch. A query that looks at other
// events too, as with lag() or a join of events, gets the whole archive each time, and its rows are filtered
// afterwards. The database's planner tells the two apart: see [Query.takesEventsAlone].
package sqlhandler
