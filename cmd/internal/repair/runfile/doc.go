// Package runfile carries out "reprise repair FILE.toml": it plans, asks, sends a canary and the rest, and stores the
// account. Package runevents does the same for archived events.
//
// Start reading at action.go, whose tables choose each action and each stop. A run takes each list of the repair
// through a [listPass]. The pass gathers facts, asks the table for the next action, and does that until the list has
// ended or has to stop. The rules for what --yes agrees to are in shown.go. At the end, package needs judges the proof.
//
// # An example
//
// A first run with --yes stores the plan of 40 rows, shows it, sends a canary of three, and then the rest. Its second
// pass does the same for their groups. The proof then finds every row as done, so the account is complete.
package runfile
