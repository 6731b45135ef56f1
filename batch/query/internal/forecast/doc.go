// Package forecast says what an apply of a simulation would make of each listed effect if it started now. It follows
// the guards of package send, with the ledger and the rows as they are, and not as the simulation found them.
//
// # An example
//
// A simulation lists six missing mails. A repair file has written to four of their addresses since, and the charge
// that the fifth mail follows has become uncertain. The forecast is that one mail leaves, that four go to review, and
// that one waits behind its charge.
package forecast
