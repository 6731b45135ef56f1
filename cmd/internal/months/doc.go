// Package months holds one test. It draws a month in the life of a team, and plays it through the command line: days
// with their checks, a consumer that lags or errs, edits by hand, repair files, deploys and decisions. A model knows
// the right value of each row and each message, and shares no code with the program.
//
//	go test ./cmd/internal/months                                 # the first months, always the same
//	go test ./cmd/internal/months -v -timeout 5h -months 2000     # more
//	go test ./cmd/internal/months -months 20 -months.warm         # faster, on sessions that are kept
//	go test ./cmd/internal/months -v -months 1 -months.from 77    # one again, with its story
//	go test ./cmd/internal/months -months.binary /usr/bin/reprise # with another build of the program
//
// To add a step, give it a line in the table of steps_test.go. What the program must do after each step is in
// oracle_test.go, and what a person does about a finding is in remedies_test.go.
package months
