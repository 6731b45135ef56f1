package source

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// A team may mend an event in its store after Reprise has archived it. A repair would then undo that correction, so the
// events of the keys that it writes are read from their tables again. A topic cannot be changed, and the rows of an
// ordinary table change all the time, so neither is read.

// longestSilence ends the wait for sources that do not answer, before the caller's transaction has idled for too long.
const longestSilence = 20 * time.Second

// Comparer returns the means to compare events with some sources, which it opens only when they are needed.
func Comparer(open func(context.Context) ([]*Source, error)) record.SourceComparer {
	return func(ctx context.Context, keys []string, limit time.Duration) (*record.ChangedEvents, []string) {
		ctx, cancel := context.WithTimeout(ctx, limit+longestSilence)
		defer cancel()
		sources, err := open(ctx)
		if err != nil {
			return nil, nil
		}
		search := changeSearch{keys: keys, changedKeys: map[string]bool{}}
		var unfinished []string
		for _, s := range sources {
			if s.config.Topic != "" || s.config.isOrdinaryTable() {
				continue
			}
			// A source that fails has a finding of its own, and says nothing about these events.
			if err := search.readSource(ctx, s, limit/time.Duration(len(sources))); errors.Is(err, errTimeIsUp) {
				unfinished = append(unfinished, s.Name)
			}
		}
		return search.result(), unfinished
	}
}

var (
	errTimeIsUp = errors.New("the source is too large to be compared in time")
	errAllMet   = errors.New("the source has shown all events that were sought")
)

// changeSearch looks for the events of some keys in one source after the other.
type changeSearch struct {
	keys []string
	// unmet has, by id, the keys of the archived events that the present source has not shown yet.
	unmet map[string]string

	changedKeys map[string]bool
	first       record.ChangedEvents
}

func (c *changeSearch) result() *record.ChangedEvents {
	if len(c.changedKeys) == 0 {
		return nil
	}
	c.first.AllKeys = slices.Sorted(maps.Keys(c.changedKeys))
	for _, key := range c.first.AllKeys {
		c.first.Add(key)
	}
	return &c.first
}

// soughtEventsSQL returns the events of some keys, each with the number of positions that follow it. It leaves out
// those that are known to be of another source.
const soughtEventsSQL = `
	select event.id, event.pedido_id as key,
		(select max(posicao) from` + logrange.View + `) - event.posicao as later
	from unnest(@keys::text[]) asked(key), lateral (
		select * from evento_arquivado where pedido_id = asked.key offset 0) event
	where not exists (select from fonte_trecho where fonte <> @source and event.posicao between de and ate)
	order by event.posicao desc limit 200000`

// readSource first reads only as many of the newest rows as the archive has had events since the oldest sought one.
// That usually meets them all, however large the table is.
func (c *changeSearch) readSource(ctx context.Context, s *Source, limit time.Duration) error {
	const spareRows = 1000
	type soughtEvent struct {
		ID, Key string
		Later   int64
	}
	deadline := time.Now().Add(limit)
	sought, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[soughtEvent], soughtEventsSQL,
		pgx.StrictNamedArgs{"keys": c.keys, "source": s.Name})
	if err != nil || len(sought) == 0 {
		return err
	}
	c.unmet = make(map[string]string, len(sought))
	for _, event := range sought {
		c.unmet[event.ID] = event.Key
	}
	newestRows := sought[len(sought)-1].Later + spareRows
	read, err := c.readRows(ctx, s, newestRows, deadline)
	if hasOlderRows := read >= newestRows; err == nil && hasOlderRows {
		_, err = c.readRows(ctx, s, 0, deadline)
	}
	return err
}

// readRows compares the newest rows of a source's table, or with 0 all of them.
func (c *changeSearch) readRows(ctx context.Context, s *Source, newest int64, deadline time.Time) (
	read int64, err error,
) {
	session, err := s.newSessionWithoutLease(ctx)
	if err != nil || session.Cursor == nil {
		return 0, err
	}
	session.beginReread()
	open := func(ctx context.Context, cursor json.RawMessage) (feed.Reader, error) {
		return s.config.tableLog(s.pool).RereadNewest(ctx, cursor, newest)
	}
	err = session.forEachBatch(ctx, open, true, func(batch messageBatch) error {
		read += int64(len(batch.Messages))
		switch err := c.compareRows(ctx, session, batch.Rows); {
		case err != nil:
			return err
		case len(c.unmet) == 0:
			return errAllMet
		case !batch.CaughtUp && time.Now().After(deadline):
			return errTimeIsUp
		}
		return nil
	})
	return read, err
}

// compareRows also takes the rows that have one of the keys now, because they may have had another.
func (c *changeSearch) compareRows(ctx context.Context, session *readSession, rows []decode.Row) error {
	isSought := make(map[string]bool, len(c.keys))
	for _, key := range c.keys {
		isSought[key] = true
	}
	rows = slices.DeleteFunc(slices.Clone(rows), func(row decode.Row) bool {
		return c.unmet[string(row.ID)] == "" && !isSought[string(row.Order)]
	})
	if len(rows) == 0 {
		return nil
	}
	return db.Snapshot(ctx, session.pool, func(tx pgx.Tx) error {
		outcomes, err := session.appender.Compare(ctx, tx, rows)
		for i, outcome := range outcomes {
			id := string(outcome.ID)
			if outcome.Moved {
				c.noteChange(session.Source.Name, id, cmp.Or(c.unmet[id], string(rows[i].Order)))
			}
			delete(c.unmet, id)
		}
		return err
	})
}

func (c *changeSearch) noteChange(source, event, key string) {
	if len(c.changedKeys) == 0 {
		c.first = record.ChangedEvents{Source: source, Event: event}
	}
	c.changedKeys[key] = true
}
