package source

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/feed"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// Reject is a message that could not be archived.
type Reject struct {
	Offset   string
	Code     string // as in an import
	Reason   message.Message
	Document string

	number, rank int64
	generation   string
	key          string // "": illegible
	holds        bool   // see [session.holds]
	passed       int64  // see [decode.Place.Passed]
}

const (
	rejectsSQL = `
		select numero, ordem, geracao, coalesce(pedido_id, ''), retem, passado, lugar, codigo,
			motivo[1], motivo[2], documento
		from fonte_mensagem
		where fonte = $1 and documento is not null and (ordem, numero) > ($2::bigint, $3::bigint)
		order by ordem, numero limit $4`

	// The reason may quote the message. What only waits for another message is no fault, and goes only by an
	// offset that no fault has.
	dismissSQL = `
		update fonte_mensagem m set documento = null, motivo = null
		where fonte = $1 and documento is not null and (lugar = any($2::text[])) is not false
			and (codigo <> 'held' or $2 is not null and not exists (
				select from fonte_mensagem o
				where o.fonte = $1 and o.lugar = m.lugar and o.documento is not null and o.codigo <> 'held'))`
)

// first lies before all rejects.
var first = Reject{rank: math.MinInt64}

// Rejects returns the oldest messages that wait for a person.
func (s *Source) Rejects(ctx context.Context, limit int) ([]Reject, error) {
	return s.rejects(ctx, first, limit)
}

func (s *Source) rejects(ctx context.Context, after Reject, limit int) ([]Reject, error) {
	return db.Collect(ctx, s.pool, func(row pgx.CollectableRow) (r Reject, err error) {
		var english, portuguese string
		var document []byte
		err = row.Scan(&r.number, &r.rank, &r.generation, &r.key, &r.holds, &r.passed, &r.Offset, &r.Code, &english,
			&portuguese, &document)
		r.Reason, r.Document = message.Of(bilingual.New(english, portuguese)), string(document)
		return r, err
	}, rejectsSQL, s.Name, after.rank, after.number, limit)
}

const retriedAtOnce = 200

// Retry decodes the rejected messages again, and archives as history what it can. With asNewest, an event whose version
// is counted follows the archived ones of its order even if it is older.
func (s *Source) Retry(ctx context.Context, asNewest bool, watch func(Report)) (Report, error) {
	n, err := s.visit(ctx)
	if err != nil {
		return Report{Source: s.Name}, err
	}
	n.reading = retrying
	for after := first; ; {
		page, err := s.rejects(ctx, after, retriedAtOnce)
		if err != nil || len(page) == 0 {
			return n.report, err
		}
		read := feed.Batch{Generation: page[0].generation}
		for _, r := range page {
			if r.generation != read.Generation {
				break
			}
			read.Messages = append(read.Messages,
				feed.Message{Document: []byte(r.Document), Offset: r.Offset, Rank: r.rank})
			after = r
		}
		b, err := n.decode(ctx, read)
		if err != nil {
			return n.report, err
		}
		b.kept = page
		n.place(&b)
		for i := 0; asNewest && i < len(b.Rows); i++ {
			if r := &b.Rows[i]; r.Place != nil {
				r.Passed, r.Unplaced = math.MaxInt64, false
			}
		}
		if err := n.store(ctx, b, false, nil); err != nil {
			return n.report, err
		}
		if watch != nil {
			watch(n.report)
		}
	}
}

const heldSQL = `
	select exists (select from fonte_mensagem where fonte = $1 and documento is not null and codigo = 'held')`

// Holds reports whether some messages only wait for an earlier one of their key.
func (s *Source) Holds(ctx context.Context) (holds bool, err error) {
	err = s.pool.QueryRow(ctx, heldSQL, s.Name).Scan(&holds)
	return holds, err
}

// Dismiss gives up the rejected messages at these offsets, or all of them for nil, and erases their contents. Those
// that they held back stay, for [Source.Retry].
func (s *Source) Dismiss(ctx context.Context, offsets []string, note string) (dismissed int64, err error) {
	err = s.decide(ctx, "dispensar", note, func(tx pgx.Tx) (string, error) {
		tag, err := tx.Exec(ctx, dismissSQL, s.Name, offsets)
		if dismissed = tag.RowsAffected(); err == nil && dismissed == 0 {
			err = bilingual.New("there is no such rejected message", "não há essa mensagem rejeitada").Because(replay.ErrState)
		}
		return fmt.Sprint(dismissed, offsets), err
	})
	return dismissed, err
}
