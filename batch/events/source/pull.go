package source

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/failpoint"
)

const longestPauseAfterError = 30 * time.Second

// Pull archives the messages that the source has now. An open transaction in the source's database can block further
// reading. Pull then returns early instead of waiting. The optional callback watch receives the report after each
// batch.
//
// Pull returns [record.ErrHeld] if another process is pulling the source. Other errors are returned and also stored, so
// that the source's status can show them.
func (s *Source) Pull(ctx context.Context, watch func(Report)) (Report, error) {
	return s.pullWithLease(ctx, true, watch)
}

// Follow pulls until ctx ends. It stands by while another process pulls, and tries again after errors.
func (s *Source) Follow(ctx context.Context) {
	pause := pollEvery
	loggedError := ""
	logProgress := s.LogProgress()
	for {
		_, err := s.pullWithLease(ctx, false, func(report Report) {
			pause = pollEvery
			loggedError = ""
			logProgress(report)
		})
		if ctx.Err() != nil {
			return
		}
		pause = min(2*pause, longestPauseAfterError)
		if errors.Is(err, record.ErrHeld) {
			pause = 5 * pollEvery
		} else if loggedError != err.Error() {
			loggedError = err.Error()
			s.log.Error("pull", "error", err)
		}
		sleep.For(ctx, pause)
	}
}

// LogProgress returns a watch function for [Source.Pull] that logs every ten seconds while the source is behind.
func (s *Source) LogProgress() func(Report) {
	loggedAt := time.Now()
	return func(report Report) {
		if report.Behind == 0 {
			loggedAt = time.Now()
		} else if time.Since(loggedAt) > 10*time.Second {
			loggedAt = time.Now()
			s.log.Info("pulling", "imported", report.Imported, "left", report.Behind, "waiting", report.Waiting)
		}
	}
}

func (s *Source) pullWithLease(ctx context.Context, once bool, watch func(Report)) (Report, error) {
	defer s.merger.Leave()
	row, err := s.takeLease(ctx)
	if err != nil {
		return Report{Source: s.Name}, err
	}
	session, err := s.newSession(row)
	if err == nil && row.Loss == nil {
		err = session.pullBatches(ctx, once, watch)
	}
	return session.report, session.releaseLease(ctx, err)
}

func (s *readSession) pullBatches(ctx context.Context, once bool, watch func(Report)) error {
	if err := s.requirePinnedSettings(); err != nil {
		return err
	}
	s.latestTime = s.LatestEventTime
	s.previousTime = s.LatestEventTime

	// When sources are pulled together, each source keeps reading after it has caught up. The source may still receive
	// an event that must be archived before another source's event. In a one-time pull, the merger cancels readCtx as
	// soon as all sources have caught up.
	readCtx, stop := s.merger.Join(ctx, once, s.Backfilled)
	defer stop()
	stopAtEnd := once && s.merger == nil
	err := s.forEachBatch(readCtx, s.config.messageLog(s.pool).Follow, stopAtEnd, func(batch messageBatch) error {
		return s.pullBatch(ctx, batch, once, watch)
	})
	if ctx.Err() == nil && errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// pullBatch archives a batch of messages, and moves the cursor past it.
func (s *readSession) pullBatch(ctx context.Context, batch messageBatch, once bool, watch func(Report)) error {
	s.warnOfBatch(batch)
	waitReason := message.Of(batch.Waiting)
	nothingChanged := len(batch.Messages) == 0 && bytes.Equal(batch.Cursor, s.Cursor) &&
		waitReason.Equal(s.report.Waiting) && batch.Missed == nil
	// An idle source can usually skip the update of its row in the table fonte. That row holds the lease, and records
	// when the source last caught up. So Follow still updates the row if the lease is due for renewal, or if a replay
	// may be waiting for the source to catch up. Pull always updates the row, because it runs only once and gets no
	// later chance.
	skipsWrite := !once && nothingChanged && time.Since(s.cursorWrittenAt) < renewLeaseEvery && !s.mayBeAwaited(ctx)
	s.report.Behind = batch.Behind
	s.report.Waiting = waitReason
	if batch.Missed != nil {
		s.report.Missed = message.Of(batch.Missed)
		s.log.Error("rows may have been missed", "why", s.report.Missed)
	}
	s.placeEvents(&batch)

	mutedBefore := s.report.Muted
	err := s.interleaveWithOthers(ctx, batch, func(part messageBatch) error {
		if skipsWrite {
			return nil
		}
		importedBefore := s.report.Imported
		return s.archiveBatch(ctx, part, s.config.FeedLive, func(tx pgx.Tx, report Report) error {
			return s.advanceCursor(ctx, tx, part, report.Imported-importedBefore)
		})
	})
	if err != nil || skipsWrite {
		return err
	}
	failpoint.Hit(failpoint.MidImport)
	s.Cursor = batch.Cursor
	s.Backfilled = s.Backfilled || batch.CaughtUp
	s.cursorWrittenAt = time.Now()
	if !once && s.report.Muted > mutedBefore {
		s.log.Warn("new events are archived as history, and need a replay",
			"events", s.report.Muted, "command", s.report.Replay())
	}
	if watch != nil {
		watch(s.report)
	}
	return nil
}

const anyActiveReplaySQL = `select exists (select from reprocessamento where estado in ('enfileirado', 'executando'))`

// mayBeAwaited reports whether a replay may be waiting for the source to record that it has caught up.
//
// It returns false if the query fails, for example because the database role may not read replays. That delays a
// waiting replay by ten seconds at most, because an idle source updates its row that often anyway.
func (s *readSession) mayBeAwaited(ctx context.Context) bool {
	var hasActiveReplay bool
	err := s.pool.QueryRow(ctx, anyActiveReplaySQL).Scan(&hasActiveReplay)
	return err == nil && hasActiveReplay
}
