package source

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// archiveBatch stores the events and the rejects of a batch in one transaction. It calls beforeCommit, if not nil, in
// that transaction.
//
// Events are archived for the live consumer if feedsLive is set and their messages arrived after the source's first
// pull began. All other events are archived as history.
func (s *readSession) archiveBatch(ctx context.Context, batch messageBatch, feedsLive bool,
	beforeCommit func(pgx.Tx, Report) error,
) error {
	var report Report
	err := db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		outcomes, err := s.appendUnblocked(ctx, tx, batch, feedsLive)
		if err != nil {
			return err
		}
		report = s.reportWithBatch(batch, outcomes, feedsLive)
		if err := archive.Ignore(ctx, tx, batch.vacantPositions()); err != nil {
			return err
		}
		if err := s.recordPositions(ctx, tx, outcomes); err != nil {
			return err
		}
		recordFaults := s.insertRejects
		if s.mode == modeRetry {
			recordFaults = s.updateRetriedRejects
		}
		if err := recordFaults(ctx, tx, batch, batch.collectFaults(outcomes), &report); err != nil {
			return err
		}
		if beforeCommit == nil {
			return nil
		}
		return beforeCommit(tx, report)
	})
	if err == nil {
		s.report = report
	}
	return err
}

var errOvertaken = errors.New("an event has taken the version of a rejected one")

// appendUnblocked appends a batch's events to the archive, except those that must wait behind a reject of their key.
//
// Some faults are found only during the append. Suppose that events A and B have the same key and no versions, and the
// archive rejects A. B then gets the version that A should have had. In that case the append is rolled back, and
// repeated with B marked as blocked.
func (s *readSession) appendUnblocked(ctx context.Context, tx pgx.Tx, batch messageBatch, feedsLive bool) (
	[]archive.Outcome, error,
) {
	if !batch.hasCountedVersions() {
		return s.appendEvents(ctx, tx, batch, feedsLive)
	}
	stored, err := s.readBlockers(ctx, tx, batch)
	if err != nil {
		return nil, err
	}
	s.markBlocked(batch, stored, batch.collectFaults(nil))
	for {
		var outcomes []archive.Outcome
		err := pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) (err error) {
			outcomes, err = s.appendEvents(ctx, savepoint, batch, feedsLive)
			if err != nil {
				return err
			}
			if markedMore := s.markBlocked(batch, stored, batch.collectFaults(outcomes)); markedMore {
				return errOvertaken
			}
			return nil
		})
		if !errors.Is(err, errOvertaken) {
			return outcomes, err
		}
	}
}

// appendEvents appends a batch in groups of consecutive events that are either all history or all for the live
// consumer.
func (s *readSession) appendEvents(ctx context.Context, tx pgx.Tx, batch messageBatch, feedsLive bool) (
	[]archive.Outcome, error,
) {
	isLive := func(row decode.Row) bool { return feedsLive && !batch.messageOf(&row).Backfill }
	var outcomes []archive.Outcome
	for len(outcomes) < len(batch.Rows) {
		group := batch.Rows[len(outcomes):]
		groupIsLive := isLive(group[0])
		if end := slices.IndexFunc(group, func(row decode.Row) bool { return isLive(row) != groupIsLive }); end > 0 {
			group = group[:end]
		}
		appended, err := s.appender.Append(ctx, tx, group, groupIsLive)
		if err != nil {
			return nil, err
		}
		outcomes = append(outcomes, appended...)
	}
	for i, outcome := range outcomes {
		positionIsTaken := outcome.Fault != nil && outcome.Fault.Code == value.CodePositionTaken
		if positionIsTaken && batch.usesNumberAsPosition(&batch.Rows[i]) {
			return nil, bilingual.Errorf("the archive holds another log at its positions (%w); set renumber = true",
				"o arquivo de eventos tem outro log nas posições dela (%w); use renumber = true",
				outcome.Fault.Reason).Because(record.ErrUsage)
		}
	}
	return outcomes, nil
}

// usesNumberAsPosition reports whether an event's position in the archive is its number in the source's table.
func (b *messageBatch) usesNumberAsPosition(row *decode.Row) bool {
	return row.Position != 0 && row.Position == b.messageOf(row).Number
}

// mostRolledBack is the longest series of missing serial numbers that is attributed to rollbacks. A rolled-back
// transaction uses up numbers in a source table, but leaves no rows.
//
// The positions of a series up to this length are recorded as vacant, so that nobody waits for events there. A longer
// series stays a gap in the archive.
const mostRolledBack = 1024

// vacantPositions returns the positions at which the source is known to have no event, so that nobody waits for one
// there.
func (b *messageBatch) vacantPositions() []int64 {
	positions := slices.DeleteFunc(slices.Clone(b.Ignored), func(position int64) bool { return position == 0 })
	numbersArePositions := (len(b.Rows) > 0 && b.usesNumberAsPosition(&b.Rows[0])) ||
		(len(positions) > 0 && positions[0] == b.Messages[0].Number)
	if !numbersArePositions {
		return positions
	}
	for _, msg := range b.Messages {
		if msg.Unused > mostRolledBack {
			continue
		}
		for position := msg.Number - msg.Unused; position < msg.Number; position++ {
			positions = append(positions, position)
		}
	}
	return positions
}

const recordPositionsSQL = `
	with added as (select * from unnest(@firsts::bigint[], @lasts::bigint[]) fresh(de, ate)), joined as (
		-- If a new range begins right after a stored range, the stored range is extended and no row is inserted.
		update fonte_trecho stored set ate = fresh.ate from added fresh
		where stored.fonte = @source and stored.ate = fresh.de - 1
			-- Only the lowest new range can extend a stored range. The candidate is the last stored range before it.
			and stored.de = (select max(de) from fonte_trecho where fonte = @source and de < (@firsts::bigint[])[1])
			and fresh.de = (@firsts::bigint[])[1]
		returning fresh.de)
	insert into fonte_trecho select @source, de, ate from added where de not in (table joined)
	on conflict (fonte, de) do update set ate = excluded.ate`

// recordPositions stores which ranges of the archive came from this source, so that [Source.Reset] can remove them.
func (s *readSession) recordPositions(ctx context.Context, tx pgx.Tx, outcomes []archive.Outcome) error {
	var positions, firsts, lasts []int64
	for _, outcome := range outcomes {
		if outcome.New {
			positions = append(positions, outcome.Position)
		}
	}
	slices.Sort(positions)
	for i, position := range positions {
		if i > 0 && positions[i-1] == position-1 {
			lasts[len(lasts)-1] = position
		} else {
			firsts = append(firsts, position)
			lasts = append(lasts, position)
		}
	}
	if len(firsts) == 0 {
		return nil
	}
	_, err := tx.Exec(ctx, recordPositionsSQL, pgx.StrictNamedArgs{"source": s.Name, "firsts": firsts, "lasts": lasts})
	return err
}
