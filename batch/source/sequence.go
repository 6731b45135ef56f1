package source

import (
	"cmp"
	"math"
	"slices"
	"time"

	"reprise.dev/reprise/batch/importer/decode"
)

// Each message is stored with the greatest time of the events before it. unknownPredecessors is stored instead if the
// source does not tell which events those are.
const unknownPredecessors = -1

// placeEvents notes in each event the greatest time of the events that precede it in the source. The archive uses that
// to tell an event that is merely a little older than its predecessor from one that comes too late to take its key's
// next version.
func (s *readSession) placeEvents(batch *messageBatch) {
	batch.latestTimes = slices.Repeat([]int64{s.latestTime}, len(batch.Messages))
	now := time.Now().UnixMicro()
	for i := range batch.Rows {
		row := &batch.Rows[i]
		s.placeEvent(batch, row, now)
		// A latest time of 0 would mean that the source has had no event.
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

	// A row that turns up in a gap is new if it is younger than the source's first pull. Otherwise somebody has put an
	// old row back, which stays history.
	if msg.Late && row.At.Micros >= s.FirstPulledAt.UnixMicro() {
		msg.Backfill = false
	}
	if row.Place == nil {
		return
	}
	// The event gets the archive's next position. Its offset in the source could lie before the live consumer's
	// checkpoint.
	row.Position = 0
	row.Own = false
	if !batch.Unordered {
		row.Passed = latestTime
	}
	mayBeOvertaken := batch.isRetry() && !batch.retried[row.Line.Number].hasBlockedKeyOf(row)
	row.Unplaced = msg.Late || s.mode == modeReread || mayBeOvertaken
}

// placeAsNewest declares that every archived event precedes the events of this batch.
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

// resolveRepeatedHour decides about a local time that occurs twice because the clocks were set back. It normally takes
// the first occurrence. But a row at 02:10 that follows a row at 02:55 is from the second, unless the present time
// shows that the second has not come yet.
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

// timeAcrossSources returns the time that sorts a message among those of other sources. It never decreases within one
// source, so that two rejects can never wait for each other.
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

// sortByTime sorts a batch by the times of its rows. That is needed if writers take their serial numbers in blocks, so
// that the numbers do not tell the sequence. The messages also get equal ranks, so that a retry does not sort their
// rejects by number.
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

// sortRetriedByTime sorts retried rejects by time, if they come from a table whose serial numbers do not tell the
// sequence. They were sorted when they were stored, but a corrected mapping may read times that were unreadable then.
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
