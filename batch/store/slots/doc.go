// Package slots keeps the record of the schedules' slots, and has the tasks that a slot can run. Package schedule
// computes when a slot is due, and package runner waits for it.
//
// # Rules
//
//   - The host that inserts a slot's row runs the slot, so no two hosts do (slot.go).
//   - A task runs in the transaction that claims its slot. It only stores the work, as a job or a queued replay
//     (task.go, checks.go).
//   - A slot that nobody ran is recorded as missed (missed.go).
//   - The day of a missed or failed apply stays undone until it is applied, or a person closes it (undone.go).
//   - A scheduled replay that has not begun takes the code of a deploy (redeploy.go).
//
// # An example
//
// All runners were down for three nights, and a person asks for the nightly check. [Scheduler.RunNow] records the first
// two slots as missed, claims the third, and queues the check of its day, all in one transaction.
package slots
