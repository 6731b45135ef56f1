package source

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/importer"
	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/internal/merge"
)

// Together returns sources whose events are merged by time where they share keys, as the partitions of a topic are.
// Call Pull, or Follow, on all of them at once, and once only.
func Together(sources []*Source) []*Source {
	if len(sources) < 2 {
		return sources
	}
	linked := make([]*Source, len(sources))
	for i, member := range merge.NewGroup(len(sources)) {
		s := *sources[i]
		s.turn, linked[i] = member, &s
	}
	return linked
}

// entry is a row of a batch, or else a rejected message with a legible key.
type entry struct {
	row    decode.Row
	faulty bool
}

// inTurn passes the parts of a batch to store, each when other sources hold nothing earlier of its keys. The cursor
// comes with the last part.
func (n *session) inTurn(ctx context.Context, b batch, store func(batch) error) error {
	if n.turn == nil {
		return store(b)
	}
	n.hold(b, blockers{}, b.faults(nil))
	left, held := b.entries()
	offer := merge.Offer{Began: b.began, Ended: b.ended, CaughtUp: b.CaughtUp, Waits: b.Waiting != nil}
	for _, e := range left {
		event := merge.Event{Key: string(e.row.Order), At: e.row.At.Micros, Counted: e.row.Version == 0}
		if event.At == 0 {
			event.At = b.passed[e.row.Line.Number]
		}
		offer.Events = append(offer.Events, event)
	}
	return n.turn.Take(ctx, offer, func(ready []bool, last bool) error {
		if last {
			b.fill(append(left, held...))
			return store(b)
		}
		var now, later []entry
		for i, e := range left {
			if ready[i] {
				now = append(now, e)
			} else {
				later = append(later, e)
			}
		}
		left = later
		return store(b.split(now, n.Cursor))
	})
}

// entries returns what takes turns, in its order, and the rows that must follow a reject of the batch.
func (b batch) entries() (turns, held []entry) {
	faulty := b.Faulty
	for _, r := range b.Rows {
		for ; len(faulty) > 0 && !b.Unordered && faulty[0].Line.Number < r.Line.Number; faulty = faulty[1:] {
			turns = append(turns, entry{faulty[0], true})
		}
		if r.Place != nil && r.Held != nil {
			held = append(held, entry{row: r})
		} else {
			turns = append(turns, entry{row: r})
		}
	}
	for _, r := range faulty {
		turns = append(turns, entry{r, true})
	}
	return turns, held
}

func (b *batch) fill(entries []entry) {
	b.Rows, b.Faulty = nil, nil
	for _, e := range entries {
		if e.faulty {
			b.Faulty = append(b.Faulty, e.row)
		} else {
			b.Rows = append(b.Rows, e.row)
		}
	}
}

// split takes some entries out of a batch, with their rejects. The part leaves the cursor where it is.
func (b *batch) split(entries []entry, cursor []byte) batch {
	part := batch{early: true, passed: b.passed}
	part.Messages, part.Generation, part.Unordered = b.Messages, b.Generation, b.Unordered
	part.Cursor, part.Behind = cursor, b.Behind
	part.fill(entries)
	lines := map[int64]bool{}
	for _, r := range part.Faulty {
		lines[r.Line.Number] = true
	}
	b.Rejects = slices.DeleteFunc(b.Rejects, func(r importer.Reject) bool {
		if lines[r.Line] {
			part.Rejects = append(part.Rejects, r)
		}
		return lines[r.Line]
	})
	return part
}
