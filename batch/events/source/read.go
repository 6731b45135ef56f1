package source

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	pollEvery   = time.Second
	readTimeout = 30 * time.Second
)

var errReadTimeout = bilingual.Errorf(
	"no answer within %s: is it reachable? Is a table locked, or its cursor without an index?",
	"nenhuma resposta em %s: ela está acessível? Uma tabela está travada, ou o cursor dela está sem índice?", readTimeout)

// messageBatch is a batch of messages together with the events that were decoded from them. Each event is a
// [decode.Row], whose line number is the index of its message.
type messageBatch struct {
	feed.Batch
	importer.Decoded
	// roundBegan is when the current round of reading began. A round begins when the reader is opened, and each time
	// the reader resumes after catching up. readEnded is when reading and decoding finished for this batch.
	roundBegan, readEnded time.Time
	// isEarlyPart marks a part that was split off a batch, and is archived before the rest.
	isEarlyPart bool
	// latestTimes has one entry for each message: the latest event time seen in the source up to and including that
	// message.
	latestTimes []int64
	// retried is set only if the batch is a retry of rejects. It has the stored reject for each message.
	retried []Reject
}

func (b *messageBatch) messageOf(row *decode.Row) *feed.Message { return &b.Messages[row.Line.Number] }

func (b *messageBatch) isRetry() bool { return b.retried != nil }

// hasCountedVersions reports whether any event lacks a version, and so gets the next one of its key.
func (b *messageBatch) hasCountedVersions() bool {
	return slices.ContainsFunc(b.Rows, func(row decode.Row) bool { return row.Version == 0 })
}

type readerOpener func(ctx context.Context, cursor json.RawMessage) (feed.Reader, error)

// forEachBatch passes batches of messages to a function, and reads the next batch meanwhile. With stopAtEnd it ends
// when the reader has caught up or has to wait. If the reader fails, the batches before its error are still passed on.
func (s *readSession) forEachBatch(ctx context.Context, open readerOpener, stopAtEnd bool,
	handle func(messageBatch) error,
) error {
	ctx, stopReading := context.WithCancel(ctx)
	defer stopReading()
	batches := make(chan messageBatch)
	cursor := s.Cursor
	var readErr, handleErr error
	go func() {
		defer close(batches)
		readErr = s.readBatches(ctx, open, cursor, stopAtEnd, batches)
	}()
	for batch := range batches {
		if handleErr == nil {
			handleErr = handle(batch)
		}
		if handleErr != nil {
			stopReading()
		}
	}
	return cmp.Or(handleErr, readErr)
}

func (s *readSession) readBatches(ctx context.Context, open readerOpener, cursor []byte, stopAtEnd bool,
	batches chan<- messageBatch,
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watchdog := time.AfterFunc(readTimeout, func() { cancel(errReadTimeout) })
	defer watchdog.Stop()
	reader, err := open(ctx, cursor)
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	defer reader.Close()
	roundBegan := time.Now()
	for ctx.Err() == nil {
		watchdog.Reset(readTimeout)
		messages, err := reader.Read(ctx)
		watchdog.Stop()
		if err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
		batch, err := s.decodeBatch(ctx, messages)
		if err != nil {
			return err
		}
		batch.roundBegan = roundBegan
		batch.readEnded = time.Now()
		batches <- batch
		if batch.CaughtUp || batch.Waiting != nil {
			if stopAtEnd {
				return nil
			}
			sleep.For(ctx, pollEvery)
		}
		if batch.CaughtUp {
			roundBegan = time.Now()
		}
	}
	return context.Cause(ctx)
}

func (s *readSession) decodeBatch(ctx context.Context, messages feed.Batch) (messageBatch, error) {
	documents := make([][]byte, len(messages.Messages))
	for i, msg := range messages.Messages {
		documents[i] = msg.Document
	}
	decoded, err := s.stream.Decode(ctx, documents, messages.Generation)
	return messageBatch{Batch: messages, Decoded: decoded}, err
}
