// Package breaks holds tests that look for breaks: right repair files that end otherwise under today's program than
// under a release. They build each release since 0.6.0 from the git history, and know both programs only by their
// command lines.
//
//	go test ./cmd/internal/breaks                                       # each shape once, and the manuals' examples
//	go test ./cmd/internal/breaks -timeout 2h -breaks 300               # more seeds, each with every upgrade
//	go test ./cmd/internal/breaks -v -breaks 1 -breaks.from 77          # one again, with all that the programs print
//	go test ./cmd/internal/breaks -breaks.binary /usr/bin/reprise       # with another build as today's
//
// A job is a file, its tables and the commands that a team types. A play runs one job on a fresh database, by one
// program, or by a release up to some command and by today's program after "migrate". Its outcome is the team's tables,
// the provider's books, the exit codes and the export's columns. Each play in which today's program takes part must
// have the outcome that the release has alone.
//
// To add a kind of file, give it a line in the table of shapes_test.go. A difference that is meant needs a line in
// exceptions_test.go, and one in the manual's "Exceptions for old releases". A new release joins by its section in the
// changelog.
//
// # Exemptions
//
// The table in exceptions_test.go has all differences that pass. Repairs of events are not compared, and neither is a
// release whose commit the git history lacks.
package breaks
