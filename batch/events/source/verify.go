package source

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/message"
)

// Verification compares the messages that a source still has, up to its cursor, with the archive.
type Verification struct {
	Source string
	Read   int64
	// Missing counts the messages that are neither archived nor among the rejects.
	Missing int64
	// Different counts the messages that are archived with another content.
	Different int64
	// Rejected counts the messages that are rejects, or were dismissed or erased.
	Rejected int64
	// Examples lists the first messages that were found missing or different, up to mostExamples.
	Examples []Reject
	// Behind estimates the number of messages that remain to be read.
	Behind int64 `json:"-"`
}

// Well reports whether the verification found no missing and no different messages.
func (v Verification) Well() bool { return v.Missing+v.Different == 0 }

const mostExamples = 20

// Verify reads the source again, and compares it with the archive. It needs no lease and writes nothing. The function
// watch may be nil.
func (s *Source) Verify(ctx context.Context, watch func(Verification)) (Verification, error) {
	result := Verification{Source: s.Name}
	err := s.rereadBatches(ctx, func(session *readSession, batch messageBatch) error {
		result.Read += int64(len(batch.Messages))
		result.Behind = batch.Behind
		if watch != nil {
			watch(result)
		}
		return db.Snapshot(ctx, s.pool, func(tx pgx.Tx) error { return session.verifyBatch(ctx, tx, batch, &result) })
	})
	return result, err
}

// Repair reads the source again up to its cursor, and archives the missing events as history. The function watch may be
// nil.
func (s *Source) Repair(ctx context.Context, watch func(Report)) (Report, error) {
	report := Report{Source: s.Name}
	err := s.rereadBatches(ctx, func(session *readSession, batch messageBatch) error {
		session.report.Behind = batch.Behind
		session.placeEvents(&batch)
		err := session.archiveBatch(ctx, batch, false, nil)
		report = session.report
		if watch != nil {
			watch(report)
		}
		return err
	})
	return report, err
}

func (s *Source) rereadBatches(ctx context.Context, handle func(*readSession, messageBatch) error) error {
	session, err := s.newSessionWithoutLease(ctx)
	if err != nil {
		return err
	}
	if session.Cursor == nil {
		return errNeverPulled
	}
	session.beginReread()
	return session.forEachBatch(ctx, s.config.messageLog(s.pool).Reread, true, func(batch messageBatch) error {
		if batch.Waiting != nil {
			// The reader is blocked before the cursor, for example by an open transaction. This is returned as an
			// error, so that the caller does not mistake a partial read for a complete one.
			return batch.Waiting
		}
		return handle(session, batch)
	})
}

// knownRejectsSQL returns the indexes of the given messages that are stored as rejects.
const knownRejectsSQL = `
	select asked.ordinal, true
	from unnest(@indexes::bigint[], @digests::bytea[], @ranks::bigint[], @ids::text[]) asked(ordinal, digest, rank, id)
	where (select true from fonte_mensagem reject where reject.fonte = @source and reject.resumo = asked.digest)
		-- A row's hash may have changed since the row was rejected. For example, an outbox may have marked the row as
		-- published. So a reject is also matched by its event id and rank. The rank is the row's place in the sequence
		-- of the source table.
		or (asked.rank <> 0 and (select true from fonte_mensagem reject
			where reject.fonte = @source and reject.ordem = asked.rank
				and reject.evento_id is not distinct from nullif(asked.id, '') limit 1))`

// findDeviations returns the messages of a batch that the archive lacks or has otherwise. isExcused says which of those
// are stored as rejects, or were dismissed or erased.
func (s *readSession) findDeviations(ctx context.Context, tx pgx.Tx, batch messageBatch) (
	faults batchFaults, isExcused map[int64]bool, err error,
) {
	outcomes, err := s.appender.Compare(ctx, tx, batch.Rows)
	if err != nil {
		return nil, nil, err
	}
	for i, outcome := range outcomes {
		if outcome.New {
			outcomes[i].Fault = value.Faultf(value.CodeMissing, "event %s is not archived",
				"o evento %s não está arquivado", string(outcome.ID))
		}
	}
	faults = batch.collectFaults(outcomes)
	indexes := slices.Sorted(maps.Keys(faults))
	var digests [][]byte
	var ranks []int64
	var ids []string
	for _, index := range indexes {
		digests = append(digests, batch.messageDigest(index))
		ranks = append(ranks, batch.Messages[index].Rank)
		ids = append(ids, faults[index].id)
	}
	isErased, err := findErased(ctx, tx, faults)
	if err != nil {
		return nil, nil, err
	}
	isReject, err := db.Pairs[int64, bool](ctx, tx, knownRejectsSQL,
		pgx.StrictNamedArgs{"source": s.Name, "indexes": indexes, "digests": digests, "ranks": ranks, "ids": ids})
	isExcused = make(map[int64]bool, len(indexes))
	for _, index := range indexes {
		isExcused[index] = isReject[index] || isErased[index]
	}
	return faults, isExcused, err
}

func (s *readSession) verifyBatch(ctx context.Context, tx pgx.Tx, batch messageBatch, result *Verification) error {
	faults, isExcused, err := s.findDeviations(ctx, tx, batch)
	if err != nil {
		return err
	}
	for _, index := range slices.Sorted(maps.Keys(faults)) {
		fault := faults[index]
		switch {
		case isExcused[index]:
			result.Rejected++
			continue
		case fault.Code == value.CodeOtherContent:
			result.Different++
		default:
			result.Missing++
		}
		if len(result.Examples) < mostExamples {
			msg := batch.Messages[index]
			result.Examples = append(result.Examples, Reject{
				Offset: msg.Offset, Code: fault.Code, Reason: message.Of(fault.Reason), Document: string(msg.Document),
			})
		}
	}
	return nil
}
