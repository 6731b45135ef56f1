// Package hold finds the effects that the ledger lacks, and that must not leave unasked all the same. The gate of an
// apply, the sheet of its approval and the finding of a check all ask it, so the three agree.
//
//   - An effect is unrecorded if it may have left without the ledger (unrecorded.go). That can happen only outside the
//     time that the ledger covers for its kind (coverage.go).
//   - An effect is overtaken if a later one of its kind and key may have left (overtaken.go).
//
// # An example
//
// A consumer has recorded its mails since the 7th, and sent them without the ledger before. A replay of the 1st to the
// 10th finds all mails of the first six days missing, and one of the 8th. The former are unrecorded. The latter leaves,
// unless its order has had another mail since.
package hold
