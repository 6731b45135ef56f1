package planner

import (
	"cmp"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/reads"
)

// ReadCount says what the reads have made of the rows.
type ReadCount struct {
	// Skipped counts rows by their reason. Those without one, and those beyond the first few reasons, stand under "".
	Skipped map[string]int64 `json:",omitempty"`
	// Unread are the rows for which a read has failed, and FirstFailure is that of the first.
	Unread       repair.Keys    `json:",omitzero"`
	FirstFailure *reads.Failure `json:",omitempty"`
	// A plan counts the requests that are still to come.
	RequestsToSend, RequestsToProve int64 `json:",omitempty"`
	// A proof counts the repaired rows that a read now skips, and those that have left the query, so that none is made.
	Confirmed, NotAsked int64 `json:",omitempty"`
}

func (c *ReadCount) noteSkipped(reason string) {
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
func (c *ReadCount) addPlanned(row *event, hasWork bool) {
	if row.Reading == nil || row.list != Rows || row.isClosed() {
		return
	}
	requests := int64(len(row.Reading.Requests))
	switch {
	case row.Reading.HasFailed():
		requests++
		note(&c.Unread, row.label())
		c.FirstFailure = cmp.Or(c.FirstFailure, row.Reading.Failure)
	case row.Reading.IsSkipped:
		c.noteSkipped(row.Reading.Reason)
	case hasWork && row.mayBeLeft():
		c.RequestsToSend += requests
	}
	c.RequestsToProve += requests
}

// keepWanted takes note of the rows that a read has skipped or failed for, and returns the others with their events.
func (s *Survey) keepWanted(found []foundRow, planned []*event) (wanted []foundRow, ofWanted []*event) {
	for i, row := range planned {
		switch today := found[i].Reading; {
		case today.IsWanted() || (today.HasFailed() && row == nil):
			wanted = append(wanted, found[i])
			ofWanted = append(ofWanted, row)
		case today.HasFailed():
			s.nameUnread(row, found[i])
		case row != nil && s.hasBegun(row):
			s.confirmed.add(row.Position)
		case row == nil || !row.isHidden():
			s.Reads.noteSkipped(today.Reason)
		}
	}
	return wanted, ofWanted
}

// nameUnread keeps a failed read from passing for a row that is gone.
func (s *Survey) nameUnread(row *event, found foundRow) {
	failure := found.Reading.Failure
	isAnswered := s.isAnswered(row, verdictOn(row, "unread", []byte(failure.Cause)))
	if s.isFixed(row) || (row.Values != nil && !isAnswered) {
		s.foundAsPlanned.add(row.Position)
	}
	s.beyondRedo.add(row.Position)
	if isAnswered {
		return
	}
	s.name(&s.Reads.Unread, account.Unread, row)
	s.Reads.FirstFailure = cmp.Or(s.Reads.FirstFailure, failure)
	if s.hasGotNothing(row) {
		s.holdGroupsOf(found)
	}
}

// countRepaired notes what the proof can claim of a repaired row.
func (s *Survey) countRepaired(row *event) {
	switch {
	case !s.repair.hasReads() || row.marks.IsRedone:
	case s.confirmed.has(row.Position):
		s.Reads.Confirmed++
	case !s.isFound(row):
		s.Reads.NotAsked++
	}
}
