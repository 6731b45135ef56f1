// Package account reads what has become of the rows of a repair file. It needs only Reprise's tables, and not the file.
//
// Each run of the file ends by storing the account. Every row that a plan has had, or that the query finds, has exactly
// one [Standing] in it. [Account.IsComplete] is the only rule for whether a repair has ended.
//
// # An example
//
// A canary refunds three orders with ten times their amount. The request is mended, and the other nine get the right
// amount. The account then has nine rows as [Done], and three as [EarlierFile]. It is not complete until those three
// are undone, or a person has called them right.
package account

import "time"

// Standing says where a row is. The values are stored.
type Standing string

// The standings of rows that need nothing more.
const (
	Done        Standing = "done"
	Skipped     Standing = "skipped"      // No step is meant for it.
	LeftAlone   Standing = "left-alone"   // The query lost it before its first step, and not by the repair's doing.
	GivenUp     Standing = "given-up"     // A person has discarded one of its steps.
	Undone      Standing = "undone"       // All its steps are taken back.
	Redone      Standing = "redone"       // A later line has the same row.
	CalledRight Standing = "called-right" // It was named, and a person has said that it needs nothing.
)

// The standings of rows that wait for a run, or for a decision about an effect.
const (
	Unplanned Standing = "unplanned" // The query finds it, and no plan has it as it is now.
	Unsent    Standing = "unsent"    // None of its steps has left.
	HalfDone  Standing = "half-done" // It has begun, and one of its steps or its group is still to come.
	Refused   Standing = "refused"
	Uncertain Standing = "uncertain"
	LeftOut   Standing = "left-out" // An approval has excluded it.
)

// The standings of named rows. Only a person's answer ends them.
const (
	EarlierFile  Standing = "earlier-file"  // It ran under a file that gave it something else than today's would.
	OtherValues  Standing = "other-values"  // It is repaired, and the query finds it with other values.
	Returned     Standing = "returned"      // It is repaired, had left the query, and is back.
	Hidden       Standing = "hidden"        // The repair's own writes may have taken it out of the query.
	Erased       Standing = "erased"        // Its values were erased while it was still owed a step.
	PartlyUndone Standing = "partly-undone" // Its undo has begun, and some of its steps stand.
	Late         Standing = "late"          // Its group was told without it.
	Unread       Standing = "unread"        // A read has failed for it. A later reading that works ends this too.
	OwnWrite     Standing = "own-write"     // The repair's own writes may have changed a value that its steps use.
	LostWrite    Standing = "lost-write"    // The query finds it, and a restore may have taken its statement back.
	StillFound   Standing = "still-found"   // The query finds it, although its steps have taken other rows out.
)

// IsSettled reports whether a row needs nothing more. A standing that this version does not know is not settled.
func (s Standing) IsSettled() bool {
	switch s {
	case Done, Skipped, LeftAlone, GivenUp, Undone, Redone, CalledRight:
		return true
	}
	return false
}

// IsNamed reports whether a row waits for a person's answer, which no run and no decision in the review can give.
func (s Standing) IsNamed() bool {
	switch s {
	case EarlierFile, OtherValues, Returned, Hidden, Erased, PartlyUndone, Late, Unread,
		OwnWrite, LostWrite, StillFound:
		return true
	}
	return false
}

// Account is a repair as its last run has left it.
type Account struct {
	// Rows counts the rows by their standing. It is empty if no run has stored an account.
	Rows map[Standing]int64
	// Needs has the kinds of what that run left to a person. Some belong to no row, such as an undo that was refused.
	Needs []string `json:",omitempty"`
	// IsTakenBack says that the last run was an undo, and that nobody means to go on with the repair's other rows.
	IsTakenBack bool `json:",omitempty"`
	// At is when it was stored, and IsOutdated says that an apply has come since.
	At         time.Time `json:",omitzero"`
	IsOutdated bool      `json:",omitempty"`
}

// IsComplete reports whether a repair, or its undo, has nothing left to do. An account without rows proves nothing.
func (a Account) IsComplete() bool {
	if a.IsOutdated || len(a.Needs) > 0 {
		return false
	}
	if a.IsTakenBack {
		// What an earlier file has sent, and no undo could take back, is still wrong.
		return a.Rows[EarlierFile] == 0
	}
	var settledRows int64
	for standing, rows := range a.Rows {
		if rows > 0 && !standing.IsSettled() {
			return false
		}
		settledRows += rows
	}
	return settledRows > 0
}
