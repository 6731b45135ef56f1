// Package projection computes the results of archived events. It reads events, passes them to a handler, and returns
// each event's new state and wanted effects as an [Event]. It changes nothing.
//
// Start reading at reader.go, which passes events to a handler in batches. fold.go does the same for a fold, where a
// [Thread] carries the state of one key from each event to the next.
//
// # Rules
//
//   - An event that the handler cannot process becomes poison, and stops no other key (ask.go). In a fold, the later
//     events of its key fail with it, because their state is unknown.
//   - The fold of a key fails if the archive lacks some of its events, unless the others lead to the very values of its
//     row (history.go).
//   - The decisions of people take precedence over the handler's results (expected.go, expectedeffects.go). What leaves
//     this package is the expected result, which every writer, sender and comparison takes for right.
//   - A result does not keep its event's payload, so memory does not depend on the size of events.
//
// # An example
//
// A fold sums up the payments of an account, which are 10, 20 and 30. A person has overridden the row with 25 at
// version 2. A replay whose scope has only the third payment still folds all three. The state is 10, then 25 in place
// of 30, and then 55. Only the effects of the third event are returned.
package projection
