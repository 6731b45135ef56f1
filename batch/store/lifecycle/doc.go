// Package lifecycle queues replays, moves them from state to state, and removes old simulations. Package engine does
// the work in between.
//
// Start reading at queue.go. commands.go has the changes that people ask for, and next.go those that follow from the
// work.
//
// # The states of a replay
//
//	Pause   queued, running                           → paused
//	Resume  paused, partial, failed                   → running, or queued if it is not planned yet
//	Cancel  queued, running, paused, partial, failed  → cancelled
//	End     running                                   → done, or partial if something is missing
//	Fail    queued, running                           → failed
//
// # Rules
//
//   - A state changes under the lock of the replay's row.
//   - A queued or running replay has an unfinished job, because both change in one transaction (stages.go, lost.go).
//   - A resumed replay gets a new *generation*, which makes all its earlier jobs void.
//   - A replay that ends early still counts the effects that it has sent beyond its checkpoints (ahead.go).
//
// # An example
//
// An apply ends as partial, because the handler could not read one event. [Keeper.Resume] reopens that event's
// partition, raises the generation, and inserts new jobs. If the event can be read now, [Keeper.End] marks the apply
// as done.
package lifecycle
