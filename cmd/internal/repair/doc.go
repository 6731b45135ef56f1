// Package repair has the rules of "reprise repair": its record, its states, and the guards that stand between a plan
// and its approval. Package cmd asks the questions and prints.
//
// Start reading at state.go, whose table is the state machine.
//
// # The record
//
// A repair is named after its handler and scope, so the same command finds it again on any host. The table reparo_plano
// has each plan that it has shown, with the role that saw it. The approval of a plan is an ordinary apply, whose row
// says who agreed and what was left out. [Read] puts both together.
//
// # An example
//
// On Monday a script shows a plan of six refunds. Support has paid one by hand, so a person approves the plan without
// that key. On Tuesday "repair --yes" finds the record, leaves the key out again, and names its refund until somebody
// confirms or discards it.
package repair
