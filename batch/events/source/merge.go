package source

import (
	"context"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/internal/merge"
)

// Together returns copies of the given sources that coordinate their writes to the archive. If several sources have
// events of the same key, the copies archive those events oldest first.
//
// The caller must run all the copies concurrently, with one call of Pull or Follow on each.
func Together(sources []*Source) []*Source {
	if len(sources) < 2 {
		return sources
	}
	linked := make([]*Source, len(sources))
	for i, member := range merge.NewGroup(len(sources)) {
		linked[i] = new(*sources[i])
		linked[i].merger = member
	}
	return linked
}

// mergeItem is an event of a batch, or what could be read of a faulty message.
type mergeItem struct {
	row      decode.Row
	isFaulty bool
}

// interleaveWithOthers archives a batch in parts, so that its events are merged by time with those of other sources. An
// event is archived as soon as no other source can still deliver an earlier event of the same key. Only the last part
// moves the cursor.
func (s *readSession) interleaveWithOthers(ctx context.Context, batch messageBatch,
	archivePart func(messageBatch) error,
) error {
	if s.merger == nil {
		return archivePart(batch)
	}
	s.markBlocked(batch, blockerIndex{}, batch.collectFaults(nil))
	pending, blocked := batch.mergeItems()
	offer := merge.Offer{
		Began: batch.roundBegan, Ended: batch.readEnded, CaughtUp: batch.CaughtUp, Waits: batch.Waiting != nil,
	}
	for _, item := range pending {
		event := merge.Event{Key: string(item.row.Order), At: item.row.At.Micros, Counted: item.row.Version == 0}
		if event.At == 0 {
			event.At = batch.latestTimes[item.row.Line.Number]
		}
		offer.Events = append(offer.Events, event)
	}
	return s.merger.Take(ctx, offer, func(isReady []bool, isLastPart bool) error {
		if isLastPart {
			batch.setItems(append(pending, blocked...))
			return archivePart(batch)
		}
		var now, later []mergeItem
		for i, item := range pending {
			if isReady[i] {
				now = append(now, item)
			} else {
				later = append(later, item)
			}
		}
		pending = later
		return archivePart(batch.splitOff(now, s.Cursor))
	})
}

// mergeItems lists the batch's events and faulty messages in sequence, for merging with other sources. An event that
// must wait behind a faulty message of this batch is returned in blocked instead. It will become a reject, so it need
// not be merged.
func (b *messageBatch) mergeItems() (toMerge, blocked []mergeItem) {
	faulty := b.Faulty
	for _, row := range b.Rows {
		for len(faulty) > 0 && !b.Unordered && faulty[0].Line.Number < row.Line.Number {
			toMerge = append(toMerge, mergeItem{row: faulty[0], isFaulty: true})
			faulty = faulty[1:]
		}
		if row.Place != nil && row.Held != nil {
			blocked = append(blocked, mergeItem{row: row})
		} else {
			toMerge = append(toMerge, mergeItem{row: row})
		}
	}
	for _, row := range faulty {
		toMerge = append(toMerge, mergeItem{row: row, isFaulty: true})
	}
	return toMerge, blocked
}

func (b *messageBatch) setItems(items []mergeItem) {
	b.Rows = nil
	b.Faulty = nil
	for _, item := range items {
		if item.isFaulty {
			b.Faulty = append(b.Faulty, item.row)
		} else {
			b.Rows = append(b.Rows, item.row)
		}
	}
}

// splitOff moves the given items into a new batch, which is archived before the remaining items. The new batch keeps
// the old cursor. If the process dies between the two batches, the next pull therefore reads the remaining items again.
func (b *messageBatch) splitOff(items []mergeItem, oldCursor []byte) messageBatch {
	part := messageBatch{isEarlyPart: true, latestTimes: b.latestTimes, Batch: feed.Batch{
		Messages: b.Messages, Generation: b.Generation, Unordered: b.Unordered, Cursor: oldCursor, Behind: b.Behind,
	}}
	part.setItems(items)
	isInPart := map[int64]bool{}
	for _, row := range part.Faulty {
		isInPart[row.Line.Number] = true
	}
	var remaining []importer.Reject
	for _, reject := range b.Rejects {
		if isInPart[reject.Line] {
			part.Rejects = append(part.Rejects, reject)
		} else {
			remaining = append(remaining, reject)
		}
	}
	b.Rejects = remaining
	return part
}
