// Package teamrows reads from a handler's table what the team's own consumer has done there. That consumer leaves no
// record but the rows. Writers and comparisons both ask this package, so that they agree about a row.
//
// # Rules
//
//   - A row is *followed* if the consumer goes on from it by its version. Only then does the version say which events
//     the row holds. Beside a consumer that writes no versions a row may hold later ones, which a fold must not leave
//     out (followed.go).
//   - A missing row is right if a later event deletes it (deleted.go).
//   - Lag excuses a row for the events that wait for the consumer, and for nothing else (behind.go).
//   - A row is compared with the last state that its events give, whichever events have raised its version since. Such
//     a row is *raised* (compare.go).
//   - A row that was written for an event which the handler now skips should be gone, if no other gives it a state
//     (skipped.go).
//
// # An example
//
// An order is paid on Monday and cancelled on Tuesday, when the consumer deletes its row. A replay of Monday finds no
// row, and would create one. [Rows.Deleted] asks the handler about Tuesday's event and learns that it deletes the row.
// So the replay counts Monday's event as superseded.
package teamrows
