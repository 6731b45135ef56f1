// Package incidents holds tests that each draw an incident, and play its repair through the command line. Between any
// two steps the team may edit rows or joined tables, change the query or the statement, leave keys out, refuse,
// discard, purge, kill the process, or run a pass or a second repair with another configuration. A model knows what
// each customer is owed, and shares no code with the program.
//
//	go test ./cmd/internal/incidents                                                  # the first ones
//	go test ./cmd/internal/incidents -v -timeout 2h -incidents 1000 -incidents.warm   # more, on kept sessions
//	go test ./cmd/internal/incidents -v -incidents 1 -incidents.from 77               # one again, with its story
//	go test ./cmd/internal/incidents -incidents.binary /usr/bin/reprise               # with another build
//
// To add a step, give it a line in the table of steps_test.go. What must hold after each command is in model_test.go,
// and what a person does about each need of a repair is in advice_test.go. The test of repair files, with groups and
// undo, has the same three parts in file_test.go, filemodel_test.go and fileadvice_test.go.
//
// TestP25_Incidents draws a repair of events, and TestP25_FileIncidents one from a file. Each fails if anybody gets
// something twice, if a repair calls itself complete too early, or if its advice does not lead to the model's values.
//
// TestP27_Exports draws which messages were really sent, and writes them as a provider would export them. It fails if a
// repair that is given this file repeats or loses a message.
//
// TestP26_DrawnRightFiles draws correct files of many shapes, which must leave the tables as plain SQL would.
// TestP26_DrawnSlips draws files with one mistake each, which must harm no more rows than the canary's, and must not
// exit with 0.
//
// TestP29_AuthorIncidents gives the file a fallible author, who gets its request, its "when" or a column wrong, and who
// narrows, respells, copies and renames it. Its query may read what the steps write in other rows, and rows may go
// wrong again or be erased. The model goes by the bank's books. The steps are in authorsteps_test.go, the texts of the
// file in authorfile_test.go, what the model knows in authormodel_test.go, what must hold in authorrules_test.go, and
// the answers in authoradvice_test.go.
//
// TestP31_SupportIncidents has a right file. Support pays an order at any moment, also before a
// retry or during a stop, a trigger takes a write back, and a follow-up file has other ids or another spelling. The
// story and the rules are in support_test.go, and the files and the provider in supportfile_test.go.
//
// TestP34_SittingIncidents has a person at a terminal, who settles refused and uncertain payments by words or by the
// bank's list, and who may press Enter or Ctrl-C at any question. The person is in sitting_test.go, and the file and
// the bank are in sittingbank_test.go.
//
// # Exemptions
//
// The models do not play these cases, or let them pass. The first two can cost money.
//
//   - No drawn message is delayed into the span of the same customer's next notice, where it would pass for that one.
//   - No drawn message is both later than "within" allows and missing from the export. Nothing could show it.
//   - Nobody edits an order whose values a killed process may have fixed already.
//   - The program may call an order hidden that support has refunded after an undo, if its mail was not undone
//     (answerHiddenRows).
//   - The author leaves no row out of an approval. A later redo of such a row is not sent, and the repair keeps
//     exiting with 3.
//   - The status may name the settings of a process that was killed a moment ago.
//   - A mistake that the author's present file still has counts as the author's wish.
//   - Time passes by edits of the database, which let reservations, heartbeats and quarantines run out.
package incidents
