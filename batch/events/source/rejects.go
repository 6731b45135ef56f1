package source

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Reject is a message that could not be archived.
type Reject struct {
	Offset   string
	Code     string // The codes are the same as for the rejected lines of an import.
	Reason   message.Message
	Document string

	// Rejects are sorted by rank, and then by number. The rank is the message's place in its source table, or 0 for a
	// topic. The number is assigned when the reject is stored.
	rank, number int64
	generation   string
	key          string // The key is empty if it could not be read.
	blocksKey    bool
	// latestTime is the latest event time seen in the source up to and including this message. It is
	// unknownPredecessors if the source is a table whose serial numbers do not reflect the sequence of its rows.
	latestTime int64
}

var beforeAllRejects = Reject{rank: math.MinInt64}

const readRejectsSQL = `
	select numero, ordem, geracao, coalesce(pedido_id, ''), retem, passado, lugar, codigo,
		motivo[1], motivo[2], documento
	from fonte_mensagem
	-- A reject without a document has been dismissed or erased.
	where fonte = @source and documento is not null and (ordem, numero) > (@after_rank::bigint, @after_number::bigint)
	order by ordem, numero limit @most`

// Rejects returns the oldest messages that wait for a person.
func (s *Source) Rejects(ctx context.Context, limit int) ([]Reject, error) {
	return s.readRejects(ctx, beforeAllRejects, limit)
}

func (s *Source) readRejects(ctx context.Context, after Reject, limit int) ([]Reject, error) {
	return db.Collect(ctx, s.pool, scanReject, readRejectsSQL,
		pgx.StrictNamedArgs{"source": s.Name, "after_rank": after.rank, "after_number": after.number, "most": limit})
}

func scanReject(row pgx.CollectableRow) (Reject, error) {
	var r Reject
	var english, portuguese string
	var document []byte
	err := row.Scan(&r.number, &r.rank, &r.generation, &r.key, &r.blocksKey, &r.latestTime, &r.Offset, &r.Code,
		&english, &portuguese, &document)
	r.Reason = message.Of(bilingual.New(english, portuguese))
	r.Document = string(document)
	return r, err
}

const retryPageSize = 200

// Retry decodes the stored rejects again, and archives those that are now valid as history.
//
// An event without a version may be rejected again because its order already has a newer event in the archive. With
// asNewest, it is archived anyway, as the order's next version.
func (s *Source) Retry(ctx context.Context, asNewest bool, watch func(Report)) (Report, error) {
	session, err := s.newSessionWithoutLease(ctx)
	if err != nil {
		return Report{Source: s.Name}, err
	}
	session.mode = modeRetry
	after := beforeAllRejects
	for {
		page, err := s.readRejects(ctx, after, retryPageSize)
		if err != nil || len(page) == 0 {
			return session.report, err
		}
		messages := feed.Batch{Generation: page[0].generation}
		for _, reject := range page {
			if reject.generation != messages.Generation {
				break
			}
			messages.Messages = append(messages.Messages,
				feed.Message{Document: []byte(reject.Document), Offset: reject.Offset, Rank: reject.rank})
			after = reject
		}
		batch, err := session.decodeBatch(ctx, messages)
		if err != nil {
			return session.report, err
		}
		batch.retried = page
		session.placeEvents(&batch)
		if asNewest {
			batch.placeAsNewest()
		}
		if err := session.archiveBatch(ctx, batch, false, nil); err != nil {
			return session.report, err
		}
		if watch != nil {
			watch(session.report)
		}
	}
}

const (
	deleteRejectSQL = `delete from fonte_mensagem where fonte = $1 and resumo = $2`

	updateRejectSQL = `
		update fonte_mensagem set codigo = @code, motivo = @reason,
			-- A retry never turns a non-blocking reject into a blocking one, because later events of its key may be
			-- archived already.
			retem = retem and @blocks,
			pedido_id = coalesce(pedido_id, nullif(@key, '')), evento_id = coalesce(nullif(@id, ''), evento_id)
		where fonte = @source and resumo = @digest and documento is not null`
)

// updateRetriedRejects removes the retried rejects that are archived now, and gives the others their new reasons.
func (s *readSession) updateRetriedRejects(ctx context.Context, tx pgx.Tx, batch messageBatch, faults batchFaults,
	report *Report,
) error {
	var statements pgx.Batch
	for index := range int64(len(batch.Messages)) {
		fault, isFaulty := faults[index]
		if !isFaulty {
			statements.Queue(deleteRejectSQL, s.Name, batch.messageDigest(index))
			continue
		}
		report.countReject(fault.Code)
		stored := batch.retried[index]
		keyIsNewlyKnown := stored.key == "" && fault.key != ""
		blocks := s.faultBlocksKey(fault) && (!keyIsNewlyKnown || stored.hasBlockedKeyOf(&fault.row))
		statements.Queue(updateRejectSQL, pgx.StrictNamedArgs{
			"source": s.Name, "digest": batch.messageDigest(index), "code": fault.Code,
			"reason": inBothLanguages(s.reasonWithRemedy(fault)), "blocks": blocks, "key": fault.key, "id": fault.id,
		})
	}
	return tx.SendBatch(ctx, &statements).Close()
}

const anyBlockedSQL = `
	select exists (select from fonte_mensagem where fonte = $1 and documento is not null and codigo = 'held')`

// Holds reports whether any message of the source was rejected only because it must wait behind an earlier reject of
// its key.
func (s *Source) Holds(ctx context.Context) (holds bool, err error) {
	err = s.pool.QueryRow(ctx, anyBlockedSQL, s.Name).Scan(&holds)
	return holds, err
}

// dismissSQL erases the reason together with the document, because the reason may quote the message.
const dismissSQL = `
	update fonte_mensagem reject set documento = null, motivo = null
	where fonte = @source and documento is not null and (lugar = any(@offsets::text[])) is not false
		-- A valid message that waits behind a faulty one is stored as a reject too, with the code 'held'. A held
		-- message is dismissed only if the person names its offset. Messages can share an offset if the cursor column
		-- is a timestamp. If a held message and a faulty one share the named offset, only the faulty one is dismissed.
		and (codigo <> 'held' or (@offsets is not null and not exists (
			select from fonte_mensagem other
			where other.fonte = @source and other.lugar = reject.lugar and other.documento is not null
				and other.codigo <> 'held')))`

// Dismiss gives up the rejects at the given offsets, and erases their contents. If offsets is nil, it dismisses all
// rejects except those that only wait behind another one. The waiting messages stay stored, so that [Source.Retry] can
// archive them.
func (s *Source) Dismiss(ctx context.Context, offsets []string, note string) (dismissed int64, err error) {
	err = s.recordDecision(ctx, "dispensar", note, func(tx pgx.Tx) (string, error) {
		tag, err := tx.Exec(ctx, dismissSQL, pgx.StrictNamedArgs{"source": s.Name, "offsets": offsets})
		dismissed = tag.RowsAffected()
		if err == nil && dismissed == 0 {
			err = bilingual.New("there is no such rejected message", "não há essa mensagem rejeitada").Because(record.ErrState)
		}
		return fmt.Sprint(dismissed, offsets), err
	})
	return dismissed, err
}
