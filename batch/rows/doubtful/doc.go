// Package doubtful finds the keys of a fold whose rows must not be rebuilt from the archive, because the handler sees
// only a part of their history. A difference is then no proof that the row is wrong. The package stores nothing.
//
// Start reading at examiner.go.
//
// # The two doubts
//
//   - The key has an event of a type that the handler does not list, and a sample shows that this type matters: most
//     rows with it differ, and most rows without it agree (types.go).
//   - The archive lacks the beginning of the key's history: nine in ten other keys begin at one lower version. If
//     fewer do, the rows decide, as they do about a type (beginning.go).
//
// Weaker evidence against a type is a question. A key with a snapshot is never in doubt. Neither is the part of a
// history that lies before an override, because the fold goes on from the values that a person has decided.
//
// # An example
//
// A release adds the event BonusGranted, which the consumer books and the handler does not list. Three of eight
// accounts have one. All three differ from their events, and the other five agree. So no apply writes the three, until
// the handler takes that type or ignores it, or until an approver accepts "history".
package doubtful
