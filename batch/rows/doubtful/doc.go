// Package doubtful finds the keys whose rows must not be overwritten from the archive, because the handler sees or
// understands only a part of their history. A difference is then no proof that the row is wrong. The package stores
// nothing. Findings, approvals and writers all ask it.
//
// Start reading at examiner.go.
//
// # The doubts
//
//   - A source has rejected a message of the key.
//   - The row is no fold, and holds an event after its last state whose type the handler neither lists nor ignores.
//   - The row is a fold, and its key has events of a group that is not shown to be harmless (groups.go). A group is a
//     type that the handler does not list, or the events of a type that lack a usual member (members.go).
//   - The row is missing, and its key has an unlisted type that seems to delete rows (deletions.go).
//   - The archive lacks the beginning of a fold's history: nine in ten other keys begin at one lower version. If fewer
//     do, the rows decide (beginning.go).
//
// An approver may overrule the last three. The doubts about a fold's values never concern a key with a snapshot, or the part of a history that lies
// before an override, because the fold goes on from the values that a person has decided.
//
// # An example
//
// A release adds the event BonusGranted, which the consumer books and the handler does not list. Three of eight
// accounts have one, and all three differ from their events. So no apply writes the three, until the handler takes that
// type or ignores it, or until an approver accepts "history". The other five are repaired if they differ.
package doubtful
