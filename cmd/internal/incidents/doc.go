// Package incidents holds two tests. Each draws an incident, and plays its repair through the command line. Between any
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
package incidents
