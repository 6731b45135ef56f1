package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/internal/archive"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// Report counts what became of the messages that were read.
type Report struct {
	Source   string
	Read     int64 // messages
	Imported int64 // events
	Known    int64 // events that the archive had
	Ignored  int64 // entries that are no events, or of another category or tenant
	Rejected int64 // messages that are kept for a person
	Held     int64 `json:",omitempty"` // of those, the ones that only wait for an earlier one of their key
	// RejectedBefore were read again and cannot be archived, and are among the rejects or were dismissed.
	RejectedBefore int64 `json:",omitempty"`

	// Muted are new events of a source with feed_live that are archived as history, between these positions.
	Muted, FirstMuted, LastMuted int64

	Behind  int64           // estimate of the messages that are left
	Waiting message.Message `json:",omitzero"`
	Warning message.Message `json:",omitzero"`
}

// Replay returns the command that queues a simulation of the muted events.
func (r Report) Replay() string {
	return fmt.Sprintf("reprise replay queue --positions %d:%d", r.FirstMuted, r.LastMuted)
}

// mostUnused is the longest run of numbers that is taken for rolled back transactions. A longer one stays a gap.
const mostUnused = 1024

// store archives a batch that has its places, and calls also, unless nil, in the same transaction. With live, events
// after the backfill are news.
func (n *session) store(ctx context.Context, b batch, live bool, also func(pgx.Tx, Report) error) error {
	var r Report
	err := db.InTx(ctx, n.pool, func(tx pgx.Tx) error {
		out, err := n.appendHolding(ctx, tx, b, live)
		if err != nil {
			return err
		}
		r = n.count(b, out, live)
		if err := archive.Ignore(ctx, tx, b.vacant()); err != nil {
			return err
		}
		if err := n.notePositions(ctx, tx, out); err != nil {
			return err
		}
		if err := n.keep(ctx, tx, b, out, &r); err != nil || also == nil {
			return err
		}
		return also(tx, r)
	})
	if err == nil {
		n.report = r
	}
	return err
}

// append appends each run of news or of history.
func (n *session) append(ctx context.Context, tx pgx.Tx, b batch, live bool) (all []archive.Outcome, err error) {
	news := func(r decode.Row) bool { return live && !b.Messages[r.Line.Number].Backfill }
	for rows := b.Rows; len(rows) > 0; rows = b.Rows[len(all):] {
		if end := slices.IndexFunc(rows, func(r decode.Row) bool { return news(r) != news(rows[0]) }); end > 0 {
			rows = rows[:end]
		}
		out, err := n.appender.Append(ctx, tx, rows, news(rows[0]))
		if err != nil {
			return nil, err
		}
		all = append(all, out...)
	}
	for i, o := range all {
		if o.Fault != nil && o.Fault.Code == value.CodePositionTaken && b.counts(&b.Rows[i]) {
			return nil, bilingual.Errorf("the archive holds another log at its positions (%w); set renumber = true",
				"o arquivo de eventos tem outro log nas posições dela (%w); use renumber = true",
				o.Fault.Reason).Because(replay.ErrUsage)
		}
	}
	return all, nil
}

func (n *session) count(b batch, out []archive.Outcome, live bool) Report {
	r := n.report
	if !b.early {
		r.Read, r.Known, r.Ignored = r.Read+int64(len(b.Messages)), r.Known+b.Known, r.Ignored+int64(len(b.Ignored))
	}
	for i, o := range out {
		m := &b.Messages[b.Rows[i].Line.Number]
		muted := false
		if o.New {
			r.Imported++
			muted = n.Backfilled && (!live || m.Backfill)
		} else if o.Fault == nil {
			r.Known++
			muted = live && o.History && !m.Backfill && !m.Again
		}
		if muted && n.config.FeedLive {
			r.Muted++
			r.FirstMuted, r.LastMuted = min(cmp.Or(r.FirstMuted, o.Position), o.Position), max(r.LastMuted, o.Position)
		}
	}
	return r
}

// counts reports whether the position of a row is its number in the table.
func (b batch) counts(r *decode.Row) bool {
	return r.Position != 0 && r.Position == b.Messages[r.Line.Number].Number
}

// vacant returns the positions at which the source has no event.
func (b batch) vacant() []int64 {
	positions := slices.DeleteFunc(slices.Clone(b.Ignored), func(at int64) bool { return at == 0 })
	own := len(b.Rows) > 0 && b.counts(&b.Rows[0]) || len(positions) > 0 && positions[0] == b.Messages[0].Number
	for _, m := range b.Messages {
		for at := m.Number - m.Unused; own && m.Unused <= mostUnused && at < m.Number; at++ {
			positions = append(positions, at)
		}
	}
	return positions
}
