// Package approval turns a finished simulation into an apply, and first shows the approver what that apply would do.
//
// Start reading at approve.go, which has the reasons for a refusal in the sequence in which they apply.
//
// # Rules
//
//   - The apply has the scope and the rules of its simulation. The approver may set limits, and leave keys or kinds out
//     (exclusion.go).
//   - With four-eyes on, the role that asked for a simulation cannot approve it.
//   - The approver must accept each setting that has changed since the simulation.
//   - What may be right as it is, or may have left already, is held back until the approver accepts it (questions.go).
//   - An approval outlasts a deploy only if the new code gives the same results (carry.go).
//
// # An example
//
// A simulation shows 100 wrong rows, and somebody then edits one of them by hand. [Approver.PreviewOf] names that row,
// and gives the totals of the other 99. [Approver.ApproveAs] queues the apply, which will leave the edited row alone.
package approval
