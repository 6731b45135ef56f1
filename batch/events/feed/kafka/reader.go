package kafka

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	buffered   = 2 << 20  // bytes of all partitions, before decompression
	leastFetch = 64 << 10 // bytes of one
	batchTime  = 2 * time.Second
	retries    = 4           // enough for a change of leader
	heldFor    = time.Minute // producers' default limit for a transaction; shorter waits are normal
)

// reader reads in rounds, each up to the ends that the partitions had when it began.
type reader struct {
	cursor
	client       *kgo.Client
	decompressor kgo.Decompressor
	topic        string
	id           [16]byte
	again        bool // one round, up to a stored cursor
	inRound      bool
}

func (r *reader) Close() { r.client.Close() }

func (r *reader) Read(ctx context.Context) (feed.Batch, error) {
	b := feed.Batch{Generation: r.generation()}
	for try := 0; ; try++ {
		err := r.merge(ctx, &b)
		r.inRound = err == nil && !b.CaughtUp
		if err == nil || len(b.Messages) > 0 { // a lasting error comes again
			break
		}
		if try == retries || !passing(err) || !sleep.For(ctx, 100*time.Millisecond<<try) {
			return feed.Batch{}, r.explained(err)
		}
	}
	for _, p := range r.Partitions {
		if r.again {
			b.Behind += max(p.end-p.Next, 0)
			continue
		}
		if b.Behind += p.high - p.Next; !b.CaughtUp || p.Next == p.high {
			continue
		}
		if p.Held.IsZero() {
			p.Held = time.Now().UTC()
		} else if time.Since(p.Held) > heldFor {
			b.Waiting = bilingual.Errorf("a producer's open transaction holds partition %d at offset %d",
				"a transação aberta de um produtor retém a partição %d no offset %d", p.number, p.Next)
		}
	}
	b.Cursor, b.CaughtUp = r.stored(), b.CaughtUp && b.Waiting == nil
	return b, nil
}

func (r *reader) beginRound(ctx context.Context) error {
	known := len(r.Partitions)
	err := r.describe(ctx)
	if err == nil {
		err = r.measure(ctx)
	}
	if err != nil {
		r.Partitions = r.Partitions[:known]
		return err
	}
	for _, p := range r.Partitions {
		p.records = nil
		if r.again {
			p.Next, p.end = max(p.Next, p.start), min(p.end, p.stable)
		} else if p.end = p.stable; known == 0 {
			p.Next, p.Backfill = p.start, p.high
		}
	}
	if r.again {
		return nil
	}
	return r.findLoss(ctx)
}

// merge fills a batch with the oldest record of any partition, as an import of an export does: a key that moved to a
// new partition keeps its order.
func (r *reader) merge(ctx context.Context, b *feed.Batch) error {
	if !r.inRound {
		if err := r.beginRound(ctx); err != nil {
			return err
		}
	}
	for size, began := 0, time.Now(); size < feed.MaxBytes && len(b.Messages) < feed.MaxMessages; {
		var oldest *partition
		var empty []*partition
		for _, p := range r.Partitions {
			switch {
			case p.Next >= p.end:
			case len(p.records) == 0:
				empty = append(empty, p)
			case oldest == nil || p.records[0].Timestamp.Before(oldest.records[0].Timestamp):
				oldest = p
			}
		}
		switch {
		case len(empty) > 0 && time.Since(began) > batchTime:
			return nil
		case len(empty) > 0:
			if err := each(empty, func(p *partition) error { return r.refill(ctx, p) }); err != nil {
				return err
			}
		case oldest == nil:
			b.CaughtUp = true
			return nil
		default:
			m := oldest.take()
			b.Messages, size = append(b.Messages, m), size+len(m.Document)
		}
	}
	return nil
}

func (r *reader) refill(ctx context.Context, p *partition) error {
	records, next, err := r.fetch(ctx, p, p.Next, int32(max(leastFetch, buffered/len(r.Partitions))), committed)
	if err != nil {
		return err
	}
	p.records = slices.DeleteFunc(records, func(r *kgo.Record) bool { return r.Offset >= p.end })
	if p.after = min(next, p.end); len(p.records) == 0 {
		p.advance(p.after)
	}
	return nil
}

// take moves the cursor past a record, and past the markers and aborted records behind it.
func (p *partition) take() feed.Message {
	record := p.records[0]
	if p.records, p.Last = p.records[1:], markOf(record); len(p.records) > 0 {
		p.advance(p.records[0].Offset)
	} else {
		p.advance(p.after)
	}
	return feed.Message{
		Document: document(record), Offset: fmt.Sprintf("%d/%d", p.number, record.Offset),
		Backfill: record.Offset < p.Backfill,
	}
}

// document writes a record as "kcat -J" does, so that a source and an export give it the same id.
func document(r *kgo.Record) []byte {
	clock := [...]string{"unknown", "create", "logappend"}[r.Attrs.TimestampType()+1]
	b := fmt.Appendf(make([]byte, 0, 200+len(r.Key)+len(r.Value)*5/4),
		`{"topic":"%s","partition":%d,"offset":%d,"tstype":"%s","ts":%d`,
		r.Topic, r.Partition, r.Offset, clock, r.Timestamp.UnixMilli())
	if len(r.Headers) > 0 {
		b = append(b, `,"headers":[`...)
		for _, h := range r.Headers {
			b = append(quoted(b, []byte(h.Key)), ',')
			b = append(quoted(b, h.Value), ',')
		}
		b[len(b)-1] = ']'
	}
	b = quoted(append(b, `,"key":`...), r.Key)
	return append(quoted(append(b, `,"payload":`...), r.Value), '}')
}

// quoted keeps bytes that are not UTF-8, which encoding/json would replace: the decoder must reject them.
func quoted(b, text []byte) []byte {
	if text == nil {
		return append(b, "null"...)
	}
	b = append(b, '"')
	for _, c := range text {
		switch {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c < ' ':
			b = fmt.Appendf(b, `\u%04x`, c)
		default:
			b = append(b, c)
		}
	}
	return append(b, '"')
}
