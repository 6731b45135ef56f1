// Package store executes people's commands: it queues, previews, approves, pauses, cancels and reverts replays, records
// decisions, and runs the tasks of schedules. Queries for readers are in package query.
//
// A [Store] has the methods of one package for each job:
//
//	lifecycle  It queues replays, and moves them from state to state.
//	approval   It turns a finished simulation into an apply.
//	finding    It records what a person accepts, acknowledges or overrides.
//	slots      It runs the tasks of schedules, and queues their checks.
//	revert     It restores the rows that an apply has written.
//	recovery   It finds the effects that a restored database may have forgotten.
//	sending    It records reviews, emergency stops and decisions about live consumers.
//
// # Rules
//
//   - A store needs no provider and no secret, so command line and dashboard use it directly. Whatever must be sent
//     becomes a job for a runner.
//   - A command and the job that carries it out are stored in one transaction.
//   - A refusal wraps an error of package record, such as [record.ErrState], by which callers tell its reason.
//
// # An example
//
// A person queues a simulation of yesterday with Store.Queue, and a runner computes it. Store.ApprovalPreview shows
// what an apply would write and send, and Store.ApproveAs queues that apply. If it proves wrong, Store.Pause stops
// it, and Store.Revert restores its rows.
package store
