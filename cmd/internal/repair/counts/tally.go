// Package counts compares one list of a repair file with the ledger. For a plan it sums up what an apply would send,
// examines that for slips, and chooses the canary. For a proof it counts what has happened. Start reading at [Count].
package counts

import (
	"cmp"
	"encoding/json"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/sent"
)

// StepCount says how far one step has come.
type StepCount struct {
	Step     *file.Step `json:"-"`
	Kind     string
	Outcomes map[rowstore.Outcome]int64
	// ToDo sums up what an apply would send, and Done what the repair has done and not undone.
	ToDo, Done []*Sum
	// DoneEarlier counts the done steps that ran under an earlier file, with another result than today's would give.
	// Done lacks them, and Earlier has the sums of their planned values.
	DoneEarlier int64  `json:",omitempty"`
	Earlier     []*Sum `json:",omitempty"`
	// Accepted counts the done steps, beside those of DoneEarlier, whose outcome the provider decides later.
	Accepted int64 `json:",omitempty"`
	// DoneErased counts the done steps that no sum has, because their values are erased.
	DoneErased int64 `json:",omitempty"`
	// Hosts is a plan's count of the requests for each looked-up host.
	Hosts      []HostCount `json:",omitempty"`
	rowsByHost map[provider.Address]int64
	confirmed  int64
	// RequestsToDo, RequestsDone and RequestsEarlier sum up the numbers in the requests themselves. They have only the
	// sums that differ from those of the columns.
	RequestsToDo, RequestsDone, RequestsEarlier facts.Sums `json:",omitempty"`
	// Example is the first effect to send.
	Example *Example `json:"-"`

	requests requestSums
	// skippingMembers counts the rows that a group's step would list, although they skip a request.
	skippingMembers slips.Finding
}

// Work counts the effects that an apply would send.
func (c *StepCount) Work() int64 { return c.Outcomes[rowstore.Unsent] + c.Outcomes[rowstore.InFlight] }

// HasRequestsToSend reports whether an apply would send anything for the step that leaves the database.
func (c *StepCount) HasRequestsToSend() bool { return c.Work() > 0 && !c.Step.IsStatement() }

// Example is an effect to send.
type Example struct {
	EventID, Label string
	Content        json.RawMessage
}

// Tally is a list compared with the ledger.
type Tally struct {
	Steps []*StepCount
	// Work counts the rows or groups for which an apply would send something.
	Work               int64
	Refused, Uncertain Undecided
	// Leftovers has the same effects in groups, and those that wait for a retry.
	Leftovers []*Leftover
	// Tenants is empty for a plan. The one with the most open steps comes first.
	Tenants []*TenantCount
	// Unsent names the rows with work, Left those that were no longer as planned, and LeftOut those that an approval
	// has left out. The following fields name rows too.
	Unsent, Left, LeftOut repair.Keys
	// HalfDone are those of the unsent ones that have begun.
	HalfDone repair.Keys
	// OfRedo are those of the unsent ones that a redo has added, and that have not begun.
	OfRedo repair.Keys `json:"-"`
	// Retold are those of the unsent groups that were told before, and undone.
	Retold repair.Keys
	// GivenUp are those with a discarded step.
	GivenUp repair.Keys
	// Overtaken are the rows of the uncertain steps whose resend would not leave.
	Overtaken repair.Keys
	// Outdated are rows that began without a column which one of their unsent steps needs.
	Outdated repair.Keys
	// Replaced are rows that would get a step, of their own or of their group, beside one that the file no longer gives
	// them. KeysOfReplaced has the keys of the rows or groups whose step that is.
	Replaced, KeysOfReplaced repair.Keys
	// WithoutGroup has, by a step's kind, the rows that its "when" chooses, and that no group takes.
	WithoutGroup map[string]*repair.Keys
	// Examples has the values of the first rows with work.
	Examples []json.RawMessage `json:"-"`
	// Overdue are the rows with work that stand in their sequence before a row which has had its steps already.
	Overdue repair.Keys
	// Overtaking are rows with work that an approved sequence has kept behind a row that is uncertain or refused.
	Overtaking repair.Keys
	// KeysWithWork is set only if the selection leaves out other work, which a replay of the whole list would do.
	KeysWithWork []string
	Frozen       FrozenValues
	Reads        ReadCount
	// Unlisted explains, for each step, the first status without a meaning that has made an effect uncertain.
	Unlisted map[*file.Step]error `json:"-"`
	// Findings are the faults and doubts of a plan.
	Findings []slips.Finding
	// Repeats has what a plan would do again that another repair has done.
	Repeats []sent.Repeat

	candidates []candidate
}

const examples = 5

// IsOpen reports whether any step waits for a run or a person.
func (t *Tally) IsOpen() bool {
	return t.Work+t.Refused.All.Count+t.Uncertain.All.Count+t.LeftOut.Count > 0
}

// ReadCount says what the reads have made of the rows.
type ReadCount struct {
	// Skipped counts rows by their reason. Those without one, and those beyond the first few reasons, stand under "".
	Skipped map[string]int64 `json:",omitempty"`
	// Unread are the rows for which a read has failed, and FirstFailure is that of the first.
	Unread       repair.Keys    `json:",omitzero"`
	FirstFailure *reads.Failure `json:",omitempty"`
	// RequestsToSend and RequestsToProve are a plan's count of the reads that are still to come: those before the rows'
	// first steps, and those of the proof.
	RequestsToSend, RequestsToProve int64 `json:",omitempty"`
	// Confirmed is a proof's count of the repaired rows that a read now skips. NotAsked counts those that have left the
	// query, so that no read is made for them.
	Confirmed, NotAsked int64 `json:",omitempty"`
}

func (c *ReadCount) NoteSkipped(reason string) {
	const mostReasons = 8
	if c.Skipped == nil {
		c.Skipped = map[string]int64{}
	}
	if c.Skipped[reason] == 0 && len(c.Skipped) >= mostReasons {
		reason = ""
	}
	c.Skipped[reason]++
}

// addPlanned counts a row by its stored reading.
func (c *ReadCount) addPlanned(row *rowstore.Event, hasWork bool) {
	if row.Reading == nil || row.List != rowstore.Rows || row.IsClosed() {
		return
	}
	requests := int64(len(row.Reading.Requests))
	switch {
	case row.Reading.HasFailed():
		requests++
		c.Unread.Add(row.Label())
		c.FirstFailure = cmp.Or(c.FirstFailure, row.Reading.Failure)
	case row.Reading.IsSkipped:
		c.NoteSkipped(row.Reading.Reason)
	case hasWork && row.MayBeLeft():
		c.RequestsToSend += requests
	}
	c.RequestsToProve += requests
}
