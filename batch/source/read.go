package source

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"reprise.dev/reprise/batch/importer"
	"reprise.dev/reprise/batch/internal/feed"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	pollEvery = time.Second
	silence   = 30 * time.Second // for which a reader may give no answer
)

var errSilent = bilingual.Errorf("no answer within %s: is it reachable? Is a table locked, or its cursor without an index?",
	"nenhuma resposta em %s: ela está acessível? Uma tabela está travada, ou o cursor dela está sem índice?", silence)

// batch is messages with their events.
type batch struct {
	feed.Batch
	importer.Decoded
	began, ended time.Time // the reader's round, and this read
	early        bool      // it is a part of a batch, which is archived before the rest
	passed       []int64   // for each message, the latest time up to it
	kept         []Reject  // in a retry: its messages
}

type opener func(context.Context, json.RawMessage) (feed.Reader, error)

// read passes batches to take, and reads the next one meanwhile. With once it ends when the reader has caught up or has
// to wait. All that was read before an error of the reader is taken.
func (n *session) read(ctx context.Context, open opener, once bool, take func(batch) error) (err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	batches, cursor := make(chan batch), n.Cursor
	var unread error
	go func() {
		defer close(batches)
		unread = n.produce(ctx, open, cursor, once, batches)
	}()
	for b := range batches {
		if err == nil {
			err = take(b)
		}
		if err != nil {
			stop()
		}
	}
	return cmp.Or(err, unread)
}

func (n *session) produce(ctx context.Context, open opener, cursor []byte, once bool, to chan<- batch) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watchdog := time.AfterFunc(silence, func() { cancel(errSilent) })
	defer watchdog.Stop()
	reader, err := open(ctx, cursor)
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	defer reader.Close()
	for began := time.Now(); ctx.Err() == nil; {
		watchdog.Reset(silence)
		read, err := reader.Read(ctx)
		if watchdog.Stop(); err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
		b, err := n.decode(ctx, read)
		if err != nil {
			return err
		}
		b.began, b.ended = began, time.Now()
		to <- b
		if b.CaughtUp || b.Waiting != nil {
			if once {
				return nil
			}
			sleep.For(ctx, pollEvery)
		}
		if b.CaughtUp {
			began = time.Now()
		}
	}
	return context.Cause(ctx)
}

func (n *session) decode(ctx context.Context, read feed.Batch) (batch, error) {
	documents := make([][]byte, len(read.Messages))
	for i, m := range read.Messages {
		documents[i] = m.Document
	}
	decoded, err := n.stream.Decode(ctx, documents, read.Generation)
	return batch{Batch: read, Decoded: decoded}, err
}
