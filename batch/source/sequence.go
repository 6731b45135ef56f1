package source

import (
	"cmp"
	"math"
	"slices"
	"time"

	"reprise.dev/reprise/batch/importer/decode"
)

// unknownPredecessors is a special value of a reject's latestTime. That field normally has the latest event time in the
// source up to the rejected message. If a table's serial numbers do not show which rows came first, that time is
// unknown, and this value is stored instead.
const unknownPredecessors = -1

// placeEvents records in each event the latest time among the events that precede it in the source.
//
// The archive needs that time when an event without a version is older than the newest archived event of its key.
// Suppose that the new event is from 10:00, and the archived one from 10:05. If the source had already reached 10:05
// before the new event, the archived event counts as a predecessor, and the new event gets the next version. If the
// source had only reached 10:02, the new event is rejected as late.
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

	// msg.Late means that the row has appeared at a serial number that the cursor had already passed. If the row's
	// event time is not before the source's first pull, the row counts as a new event. An older row that the reader has
	// marked as backfill is assumed to have been restored by somebody, and stays history.
	if msg.Late && row.At.Micros >= s.FirstPulledAt.UnixMicro() {
		msg.Backfill = false
	}
	if row.Place == nil {
		return
	}
	// A position that is derived from the message's offset could lie before the live consumer's checkpoint, in the part
	// of the archive that the consumer has already read. The position is therefore cleared, which makes the archive
	// give the event the next position at its end.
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

// resolveRepeatedHour chooses the instant for a local time that occurs twice because the clocks were set back. It
// normally keeps the first occurrence. If that would make time run backwards, as when a row at 02:10 follows a row at
// 02:55, it takes the second occurrence, unless that is still in the future.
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

// sortByTime sorts a batch's events by time. This is needed if the table's writers reserve serial numbers in blocks, so
// that a later row can have a lower number.
//
// It also gives all messages the same rank. A retry reads rejects by rank, and would otherwise put them back in the
// sequence of their serial numbers.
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

// sortRetriedByTime sorts retried rejects by time, if they come from a table in which a later row can have a lower
// serial number. The rejects were already sorted by time when they were stored. They are sorted again because a
// corrected mapping may now decode times that were unreadable then.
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
