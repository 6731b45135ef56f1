// Package support is the folder of the packages that serve every other subject. It has no code of its own.
//
//   - nesting: recognises JSON with too many levels.
//   - roundtrip: saves round trips: statements that are not prepared, and the reads of a snapshot as one batch. Start
//     at unprepared.go.
//   - shellword: quotes a name in a printed command.
//   - when: the one reader of times and durations; schedule.Reader is its face for what people type. Start at
//     time.go.
package support
