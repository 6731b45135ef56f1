package engine

import (
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// readNewEvents reads the live consumer's next events, up to the first gap that may still be filled. The consumer
// should not pass an event that a slower transaction is about to commit, or that its source has not appended yet.
func (f *Follower) readNewEvents(ctx context.Context, run *sliceRun, after int64, limit int) (
	chunk []projection.Event, bytes int, err error,
) {
	const gapPollPause = 200 * time.Millisecond
	e := f.engine
	var writers []string
	last := int64(replay.MaxPosition)
	for round := 0; ; round++ {
		chunk, bytes, err = f.readPastHistory(ctx, run, after, last, limit)
		if err != nil || len(chunk) == 0 {
			return nil, 0, err
		}
		// Later rounds must not read further. They wait only for the writers that the first round has found, and a gap
		// beyond this chunk may belong to a newer transaction.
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
			// All transactions that were open when the gap was first seen have ended. A second read shows their events,
			// and the positions that are still missing can be passed.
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
// An import may archive history far ahead of the source, which leaves a gap that the source has yet to fill. So the
// checkpoint may pass a gap only if a new event, one that is not history, lies after the gap. If there is a gap right
// after the checkpoint, the function therefore skips the chunks that contain only history, and returns the first chunk
// with a new event.
func (f *Follower) readPastHistory(ctx context.Context, run *sliceRun, after, last int64, limit int) (
	[]projection.Event, int, error,
) {
	isNew := func(event projection.Event) bool { return !event.History }
	from := after
	skippedKnownHistory := false
	for !run.Halted() {
		chunk, bytes, _, err := run.Events.ReadChunk(ctx, f.engine.pool, replay.Scope{}, from, last, limit)
		if err != nil || len(chunk) == 0 {
			return nil, 0, err
		}
		f.ignoreHistory(chunk)
		followsCheckpoint := from == after && chunk[0].Position == after+1
		if followsCheckpoint || slices.ContainsFunc(chunk, isNew) {
			if !skippedKnownHistory {
				return chunk, bytes, nil
			}
			// This search has skipped a range in which an earlier search found only history. A new event may have been
			// committed in that range since, so the search starts over and reads the range too.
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

// countPassable returns how many of a chunk's events the checkpoint may pass. It stops at a gap if all events after the
// gap are history, because the source may not have reached the gap yet. For example, an import may have added positions
// 200 to 300 while the source is still delivering position 150.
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
