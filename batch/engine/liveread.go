package engine

import (
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// readNewEvents reads the live consumer's next events, up to the first gap that may still be filled. The consumer
// should not pass an event that a slower transaction is about to commit, or that its source has not appended yet.
func (f *Follower) readNewEvents(ctx context.Context, run *sliceRun, after int64, limit int) (
	chunk []projection.Event, bytes int, err error,
) {
	const gapPollPause = 200 * time.Millisecond
	e := f.engine
	var writers []string
	last := int64(record.MaxPosition)
	for round := 0; ; round++ {
		chunk, bytes, err = f.readPastHistory(ctx, run, after, last, limit)
		if err != nil || len(chunk) == 0 {
			return nil, 0, err
		}
		// Later rounds of this loop must stop at the end of this chunk. The loop waits only for the transactions that
		// were open in its first round. A gap beyond this chunk may belong to a newer transaction.
		last = chunk[len(chunk)-1].Position
		beforeGap, err := e.countBeforeOpenGap(ctx, chunk, after)
		if err != nil {
			return nil, 0, err
		}
		if beforeGap == len(chunk) {
			break
		}
		writers, err = e.openWriters(ctx, writers)
		if err != nil {
			return nil, 0, err
		}
		if len(writers) == 0 {
			// The consumer has waited for the transactions that were open when it first saw the gap. They have all
			// ended, so a second read shows their events. The consumer may then move past any positions that are still
			// missing.
			chunk, bytes, err = f.readPastHistory(ctx, run, after, last, limit)
			if err != nil {
				return nil, 0, err
			}
			break
		}
		if beforeGap > 0 {
			chunk = chunk[:beforeGap]
			break
		}
		if time.Duration(round)*gapPollPause > e.opts.GapWait {
			e.log.Warn("passing a gap that an open transaction may still fill; its events are processed when they come",
				"after", after)
			break
		}
		select {
		case <-e.stopping:
			return nil, 0, nil
		case <-time.After(gapPollPause):
		}
	}
	return chunk[:countPassable(chunk, after)], bytes, nil
}

// readPastHistory reads the live consumer's next chunk, up to the position given in last.
//
// An import may archive history far ahead of the source. That leaves a gap which the source has yet to fill. The
// checkpoint may therefore pass a gap only if a new event lies after the gap. An event is new if it is not history.
//
// If a gap begins right after the checkpoint, readPastHistory skips the chunks that contain only history. It returns
// the first chunk with a new event.
func (f *Follower) readPastHistory(ctx context.Context, run *sliceRun, after, last int64, limit int) (
	[]projection.Event, int, error,
) {
	isNew := func(event projection.Event) bool { return !event.History }
	from := after
	skippedKnownHistory := false
	for !run.Halted() {
		chunk, bytes, _, err := run.Events.ReadChunk(ctx, f.engine.pool, record.Scope{}, from, last, limit)
		if err != nil || len(chunk) == 0 {
			return nil, 0, err
		}
		f.ignoreHistory(chunk)
		followsCheckpoint := from == after && chunk[0].Position == after+1
		if followsCheckpoint || slices.ContainsFunc(chunk, isNew) {
			if !skippedKnownHistory {
				return chunk, bytes, nil
			}
			// The loop skipped a range of positions, because an earlier call found only history there. A new event may
			// have been committed in that range since then. Start over, and read the range this time.
			skippedKnownHistory = false
			f.onlyHistoryUpTo = 0
			from = after
			continue
		}
		from = chunk[len(chunk)-1].Position
		limit = f.engine.opts.Chunk
		if f.onlyHistoryUpTo > from {
			skippedKnownHistory = true
			from = f.onlyHistoryUpTo
		}
		f.onlyHistoryUpTo = from
	}
	return nil, 0, nil
}

// ignoreHistory drops the results of events that were imported as history, because only replays process those.
func (f *Follower) ignoreHistory(chunk []projection.Event) {
	for i := range chunk {
		event := &chunk[i]
		if !event.History {
			continue
		}
		event.Fate = projection.Passed
		event.Effects = nil
		event.Reason = message.Message{}
		event.Differs = false
		if !f.hasLoggedHistory {
			f.hasLoggedHistory = true
			f.engine.log.Info("passing over events that were imported as history; a replay processes them", "from",
				event.Position)
		}
	}
}

// countPassable returns how many of a chunk's events the checkpoint may pass.
//
// An import can get ahead of the source. For example, it may add positions 200 to 300 as history while the source is
// still at position 150. The source may yet fill the gap between them. So the count stops at a gap if only history
// follows it.
func countPassable(chunk []projection.Event, after int64) int {
	upToLastNew := len(chunk)
	for upToLastNew > 0 && chunk[upToLastNew-1].History {
		upToLastNew--
	}
	if upToLastNew > 0 {
		after = chunk[upToLastNew-1].Position
	}
	return upToLastNew + countConsecutive(chunk[upToLastNew:], after)
}
