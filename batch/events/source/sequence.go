package source

import (
	"cmp"
	"math"
	"slices"
	"time"

	"reprise.dev/reprise/batch/events/decode"
)

// unknownPredecessors is stored in a reject's latestTime when it is unknown which rows came before the reject. That
// happens if a table's serial numbers do not reflect the sequence of its rows. Normally latestTime is the latest event
// time among the source's messages up to the reject.
const unknownPredecessors = -1

// placeEvents notes in each event what time the source had reached before that event. This is the latest time among the
// preceding events.
//
// The archive uses that time to decide whether an event without a version has come too late. Suppose that a new event
// is from 10:00, and its key already has an archived event from 10:05. If the source had reached 10:05, the archived
// event counts as a predecessor, and the new event gets the next version. If the source had only reached 10:02, the new
// event is rejected as late.
func (s *readSession) placeEvents(batch *messageBatch) {
	batch.latestTimes = slices.Repeat([]int64{s.latestTime}, len(batch.Messages))
	now := time.Now().UnixMicro()
	for i := range batch.Rows {
		row := &batch.Rows[i]
		s.placeEvent(batch, row, now)
		// The minimum is 1, because 0 is reserved for a source that has had no event yet.
		s.latestTime = max(s.latestTime, row.At.Micros, 1)
		s.previousTime = row.At.Micros
		batch.latestTimes[row.Line.Number] = s.latestTime
	}
	for i := 1; i < len(batch.latestTimes); i++ {
		batch.latestTimes[i] = max(batch.latestTimes[i], batch.latestTimes[i-1])
	}
	if len(batch.Rows) > 0 && s.settings["format"] == "" {
		s.settings["format"] = batch.Format
	}
	if batch.Unordered {
		batch.sortByTime()
	} else if batch.isRetry() {
		batch.sortRetriedByTime()
	}
}

func (s *readSession) placeEvent(batch *messageBatch, row *decode.Row, now int64) {
	msg := batch.messageOf(row)
	latestTime := s.latestTime
	if batch.isRetry() {
		latestTime = batch.retried[row.Line.Number].latestTime
	}
	previousTime := s.previousTime
	if batch.isRetry() || (msg.Again && s.mode == modeFollow) {
		previousTime = latestTime
	}
	resolveRepeatedHour(row, previousTime, now)

	// A late row appears at a serial number that the cursor has already passed. The reader may have marked the row as
	// Backfill, which makes it history. If the event occurred at or after the source's first pull, the row is new, so
	// clear the mark. An older row keeps the mark, because somebody has presumably restored it.
	if msg.Late && row.At.Micros >= s.FirstPulledAt.UnixMicro() {
		msg.Backfill = false
	}
	if row.Place == nil {
		return
	}
	// Clear the position, so that the archive appends the event at its end. A position derived from the message's
	// offset could lie before the live consumer's checkpoint. The consumer has already read that part of the archive.
	row.Position = 0
	row.Own = false
	if !batch.Unordered {
		row.Passed = latestTime
	}
	mayBeOvertaken := batch.isRetry() && !batch.retried[row.Line.Number].hasBlockedKeyOf(row)
	row.Unplaced = msg.Late || s.mode == modeReread || mayBeOvertaken
}

// placeAsNewest marks the batch's events as coming after all archived events, so that none of them is rejected as late.
func (b *messageBatch) placeAsNewest() {
	for i := range b.Rows {
		if row := &b.Rows[i]; row.Place != nil {
			row.Passed = math.MaxInt64
			row.Unplaced = false
		}
	}
}

// toleratedSkew is how much older than its predecessor a row may be, in microseconds. A row usually has the time at
// which its transaction began, so times are not strictly ascending.
const toleratedSkew = int64(time.Minute / time.Microsecond)

// resolveRepeatedHour decides which instant a row's local time stands for. When the clocks are set back, the same local
// time occurs twice. The first occurrence is the default. But it can make time run backwards, as when a row at 02:10
// follows a row at 02:55. The row then gets the second occurrence, unless that instant is still in the future.
func resolveRepeatedHour(row *decode.Row, previousTime, now int64) {
	first := row.At.Micros
	second := row.OtherAt
	precedesPrevious := first+toleratedSkew < previousTime && previousTime < 2*second-first
	secondIsStillToCome := now+toleratedSkew >= first && now+toleratedSkew < second
	if second != 0 && precedesPrevious && !secondIsStillToCome {
		row.At.Micros = second
		row.OtherAt = first
	}
}

// timeAcrossSources returns the time that decides whether a message comes before or after a reject of another source.
//
// The events' own times can run backwards within a source. If those times were compared, rejects of two sources could
// end up waiting for each other. The result is therefore the latest event time in the source up to and including the
// message.
func (b *messageBatch) timeAcrossSources(index int64, row *decode.Row) int64 {
	latestTime := b.latestTimes[index]
	if b.isRetry() {
		latestTime = b.retried[index].latestTime
	}
	if latestTime == unknownPredecessors {
		return unknownPredecessors
	}
	return max(latestTime, row.At.Micros)
}

func compareTimes(a, b decode.Row) int { return cmp.Compare(a.At.Micros, b.At.Micros) }

// sortByTime sorts a batch's events by time, if any of them lacks a version. A table's writers may reserve serial
// numbers in blocks. A later row can then have a lower number, so the numbers do not give the right sequence.
//
// The function always gives all messages the same Rank. A retry sorts rejects by that field, so the original ranks
// would bring back the sequence of the serial numbers.
func (b *messageBatch) sortByTime() {
	var highestRank int64
	for _, msg := range b.Messages {
		highestRank = max(highestRank, msg.Rank)
	}
	for i := range b.Messages {
		b.Messages[i].Rank = highestRank
		b.latestTimes[i] = unknownPredecessors
	}
	if !b.hasCountedVersions() {
		return
	}
	slices.SortStableFunc(b.Rows, func(one, other decode.Row) int {
		return cmp.Or(compareTimes(one, other), cmp.Compare(b.messageOf(&one).Number, b.messageOf(&other).Number))
	})
}

// sortRetriedByTime sorts retried rejects by event time. It applies only to source tables in which a later row can have
// a lower serial number. The rejects were sorted when they were stored, but some times may have been unreadable then.
// If the source's mapping has been fixed since, those times may be readable now.
func (b *messageBatch) sortRetriedByTime() {
	hasKnownPlace := func(row decode.Row) bool { return b.retried[row.Line.Number].latestTime != unknownPredecessors }
	rows := b.Rows
	for len(rows) > 0 {
		unplaced := slices.IndexFunc(rows, hasKnownPlace)
		if unplaced < 0 {
			unplaced = len(rows)
		}
		slices.SortStableFunc(rows[:unplaced], compareTimes)
		rows = rows[max(unplaced, 1):]
	}
}
