package source

import (
	"cmp"
	"fmt"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/message"
)

// Report counts what became of the messages that were read.
type Report struct {
	Source string
	// Read counts the messages that were read.
	Read int64
	// Imported counts the events that were archived.
	Imported int64
	// Known counts the events that the archive had already.
	Known int64
	// Ignored counts the messages that are no events, or belong to another category or tenant.
	Ignored int64
	// Rejected counts the messages that were stored as rejects.
	Rejected int64
	// Held counts the messages that were rejected only because they must wait for an earlier reject with the same key.
	Held int64 `json:",omitempty"`
	// RejectedBefore counts the reread messages that an earlier read had already rejected. It includes dismissed
	// rejects.
	RejectedBefore int64 `json:",omitempty"`

	// Muted counts the new events that the live consumer will skip although the source has feed_live set, because they
	// were archived as history. FirstMuted and LastMuted are their lowest and highest positions.
	Muted, FirstMuted, LastMuted int64

	// Behind estimates the number of messages that remain to be read.
	Behind  int64
	Waiting message.Message `json:",omitzero"`
	Warning message.Message `json:",omitzero"`
	// Missed says why rows may have escaped the source. The status keeps that until a person accepts it.
	Missed message.Message `json:",omitzero"`
}

// Replay returns the command that queues a simulation of the events that [Report.Muted] counts.
func (r Report) Replay() string {
	return fmt.Sprintf("reprise replay queue --positions %d:%d", r.FirstMuted, r.LastMuted)
}

func (r *Report) countReject(code string) {
	r.Rejected++
	if code == value.CodeHeld {
		r.Held++
	}
}

// reportWithBatch returns a copy of the session's report with the counts of a batch added. The caller stores the copy
// in the session only after the batch has committed.
func (s *readSession) reportWithBatch(batch messageBatch, outcomes []archive.Outcome, feedsLive bool) Report {
	report := s.report
	if !batch.isEarlyPart {
		report.Read += int64(len(batch.Messages))
		report.Known += batch.Known
		report.Ignored += int64(len(batch.Ignored))
	}
	for i, outcome := range outcomes {
		msg := batch.messageOf(&batch.Rows[i])
		missesLiveConsumer := false
		if outcome.New {
			report.Imported++
			missesLiveConsumer = s.Backfilled && (!feedsLive || msg.Backfill)
		} else if outcome.Fault == nil {
			report.Known++
			missesLiveConsumer = feedsLive && outcome.History && !msg.Backfill && !msg.Again
		}
		if missesLiveConsumer && s.config.FeedLive {
			report.Muted++
			report.FirstMuted = min(cmp.Or(report.FirstMuted, outcome.Position), outcome.Position)
			report.LastMuted = max(report.LastMuted, outcome.Position)
		}
	}
	return report
}
