// Package recovery lets effects be sent again after a restore or a fail-over. The ledger may then have forgotten
// effects that were sent, so nothing leaves until a person has said what was lost.
//
// Start reading at recover.go. doubts.go works out which events are concerned.
//
// # Rules
//
//   - Each effect that may have left in the lost time is put in doubt before sending is allowed again.
//   - That includes the effects of earlier events, if a live consumer had not read them or an apply covers them.
//   - A host that lacks a handler doubts all effects of that handler's events (standin.go).
//   - An interrupted recovery can be repeated.
//
// # An example
//
// At noon a team restores its backup of 10:00, when the live consumer had read the events up to 09:55.
// [Recoverer.Recover] takes the events since 09:55, and makes those of their effects uncertain that the ledger lacks. A
// look-up or a person then settles each, so that none is sent a second time unasked.
package recovery
