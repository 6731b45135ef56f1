// Package effects is the folder of the packages that help to send effects. It has no code of its own.
//
//   - kinds: which kinds of effect belong to a handler.
//   - binding: which configuration may finish an effect, and under which statement it ran.
//   - debt: what an approval owes: records the approved effects that an apply has not sent.
//   - doubt: the effects that a restore or a seed puts in doubt.
//   - forestalled: the effects that a repair file may have sent under its own keys.
//   - hold: the missing effects that may have left without the ledger, or that later ones have overtaken.
//   - forecast: what an apply would make of each effect of its simulation, if it started now.
//   - addresses: whom an effect goes to, by the values in its content.
//   - deferral: what sender and client share about effects that a provider puts off.
//   - statement: a provider that is a statement; ledger/transact.go has its transaction.
//   - examine: the signs of a slip in the requests of a repair's plan.
//   - contracts: what well-known providers say of themselves, for the key "like".
//   - sentkey: the key that a provider gets for a step with "like".
//   - recipient: a team's query for the row that a request needs.
//   - mailer: SMTP, for effects and reports. Start at server.go.
package effects
