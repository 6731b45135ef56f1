// Package replays is the folder of the packages that keep replays and their jobs. It has no code of its own.
//
//   - jobqueue: where River's tables are, and which of their jobs are Reprise's.
//   - kept: counts the faults of a check that a person has declared right.
//   - passes: the record of passes under cron; when the next is due.
//   - replayid: ids that no replay has yet.
//   - rerun: tells whether new code gives the results of a stored simulation.
//   - retention: clears the rows of removed simulations; a new table of replays goes into its list.
//   - scopesql: the condition of a replay's scope, for statements with named parameters.
//   - undonedays: the days that a schedule should have applied, and that nothing has applied since.
package replays
