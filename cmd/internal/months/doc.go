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
// The test fails for a false all-clear, a false alarm, or a wrong row or message, and if following the program's advice
// does not lead to the model's values. With -months.warm a proxy keeps sessions and query plans from one command to the
// next, which saves about a third of the time; CI and -short use it too. A failure prints the month's story, and a
// command that repeats it without the proxy.
//
// To add a step, give it a line in the table of steps_test.go. What the program must do after each step is in
// oracle_test.go, and what a person does about a finding is in remedies_test.go.
//
// # Exemptions
//
// The model lets these cases pass. None of them excuses a wrong row or message that the program writes or sends.
//
//   - A difference need not be reported while the consumer may still reach its event, or after a person has
//     acknowledged its finding, until it is compared again.
//   - A finding may ask a person to vouch for right code, if an erasure has removed the evidence (lacksEvidence).
//   - A finding may ask whether a type of event was renamed, if it ceases on the day on which a new one begins
//     (suspectsRenamedType).
//   - An acceptance may be refused for the verdicts of a bug whose finding was only acknowledged
//     (acknowledgeVerdictOfBug).
//   - An apply may still need a person although all is right, if it has left out an event that no later apply has
//     covered (stillOwesEvents). A repair of a fold with an erased key may end partial.
//   - A check may wait a day for the event of a row whose version an edit has raised, but verify has to fail at once.
package months
