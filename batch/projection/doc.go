// Package projection computes the results of archived events: it reads events, passes them to a handler, and returns
// each event's new state and wanted effects. It changes nothing.
//
// event.go has the result for an event, reader.go batches events for a handler, fold.go applies all events of a key in
// order. expected.go and expectedeffects.go lay the decisions of people over the handler's results: what leaves this
// package is the expected result, which every writer, sender and comparison takes for right.
package projection
