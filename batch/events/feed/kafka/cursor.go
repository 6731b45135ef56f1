package kafka

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/schema/bilingual"
)

// cursor is stored as JSON.
type cursor struct {
	ID         []byte       `json:"id,omitempty"`      // of the topic; brokers before Kafka 2.8 have none
	Resets     int          `json:"resets,omitempty"`  // of earlier releases, whose prefix goes before all offsets
	Repeats    int          `json:"repeats,omitempty"` // how often offsets began to repeat after that
	Partitions []*partition `json:"partitions"`        // by number; none before the first read
}

type partition struct {
	Next     int64     `json:"next"`
	First    int64     `json:"first,omitempty"`    // of the offsets that were read since the last reset
	Backfill int64     `json:"backfill,omitempty"` // the end at the first read
	Last     mark      `json:"last,omitzero"`
	Held     time.Time `json:"held,omitzero"` // since when an open transaction begins at Next

	number, leader, epoch int32
	start, stable, high   int64 // the oldest offset, the first that may be uncommitted, the next to be written
	end                   int64 // of this round
	checked               bool  // Last is in the log of this leader
	records               []*kgo.Record
	after                 int64 // the offset that follows them
}

// mark recognises a record in a log that may have been cut, and written again.
type mark struct {
	Offset int64  `json:"offset"`
	Sum    uint32 `json:"sum"`
}

func markOf(r *kgo.Record) mark {
	sum := crc32.Update(uint32(r.Timestamp.UnixMilli()), crc32.IEEETable, r.Key)
	return mark{r.Offset, crc32.Update(sum, crc32.IEEETable, r.Value)}
}

func (p *partition) advance(next int64) { p.Next, p.Held = next, time.Time{} }

func (c cursor) stored() json.RawMessage {
	text, _ := json.Marshal(c) // numbers, bytes and present times
	return text
}

func (c cursor) generation() string {
	if c.Resets == 0 {
		return ""
	}
	return prefixAfter(c.Resets)
}

func prefixAfter(repeats int) string { return fmt.Sprintf("g%d-", repeats+1) }

// SparePrefixes returns a prefix for each time that the offsets of a cursor began to repeat, the oldest first. They are
// for ids that collide.
func SparePrefixes(stored json.RawMessage) (prefixes []string) {
	var c cursor
	_ = json.Unmarshal(stored, &c) // The reader reports a cursor that is illegible.
	for i := range c.Repeats {
		prefixes = append(prefixes, prefixAfter(c.Resets+i+1))
	}
	return prefixes
}

func (r *reader) recreated() error {
	resume := cursor{Resets: r.Resets, Repeats: r.Repeats + 1}
	return &feed.LossError{Resume: resume.stored(), Reason: bilingual.Errorf(
		"topic %s was created anew, or is on another cluster: unread records of the old one are lost",
		"o tópico %s foi recriado, ou está em outro cluster: os registros não lidos do antigo se perderam", r.topic)}
}

// findLoss compares the cursor with the log. One [feed.LossError] covers all partitions.
func (r *reader) findLoss(ctx context.Context) error {
	if err := each(r.Partitions, func(p *partition) error { return r.check(ctx, p) }); err != nil {
		return err
	}
	var reasons []error
	cut := false
	for _, p := range r.Partitions {
		switch {
		case p.Next < p.start:
			reasons = append(reasons, bilingual.Errorf(
				"partition %d: offsets %d to %d were deleted before they were read",
				"partição %d: os offsets %d a %d foram apagados antes de serem lidos", p.number, p.Next, p.start-1))
			p.advance(p.start)
		case p.Next > p.high || !p.checked:
			// Reading it again could archive a record under a second id.
			reasons = append(reasons, bilingual.Errorf(
				"partition %d lost records that were read: any new ones before offset %d are left out",
				"a partição %d perdeu registros já lidos: os novos antes do offset %d ficam de fora",
				p.number, min(p.Next, p.high)))
			p.advance(min(p.Next, p.high))
			p.Last, p.Backfill, cut = mark{}, min(p.Backfill, p.high), true
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	if cut {
		r.Repeats++
		for _, p := range r.Partitions {
			p.First = p.Next
		}
	}
	return &feed.LossError{Reason: bilingual.List(reasons), Resume: r.stored()}
}

// check looks for the last record that was read. Retention and compaction may remove it, but never replace it.
func (r *reader) check(ctx context.Context, p *partition) error {
	if p.checked || p.Last == (mark{}) || p.Last.Offset < p.start || p.Last.Offset >= p.high {
		p.checked = true
		return nil
	}
	records, _, err := r.fetch(ctx, p, p.Last.Offset, 1, uncommitted)
	p.checked = err == nil && (len(records) == 0 || records[0].Offset != p.Last.Offset || markOf(records[0]) == p.Last)
	return err
}
