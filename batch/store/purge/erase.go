package purge

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
)

const (
	targetsSQL = `select evento, pedido, dobrado, com_dados, coalesce(motivo, ''), coalesce(por, '')
		from expurga_alvos($1, $2, $3, $4, $5)`
	tracesSQL = `select expurga_vestigios($1, $2, $3, $4, $5)`

	unreadSQL = `
		select fonte, lugar from fonte_mensagem where documento is not null and pedido_id is null order by fonte, ordem, numero`
	unknownSQL = `
		select array(select distinct name from unnest($1::text[]) name
				where not exists (select from fonte_mensagem where pedido_id = name) order by 1)
			|| array(select distinct name from unnest($2::text[]) name
				where not exists (select from fonte_mensagem where evento_id = name) order by 1)`
)

// Erasure removes the data of some orders and events, whatever their age. Later imports and pulls archive such events
// without their data; of an order, those that occurred before the erasure.
type Erasure struct {
	Keys, Events []string
	Folded       []string // types of events: see [Folded]
	Origin       string   // host and user, for the record
	// Began is when the erasure was asked for, if the sources were pulled since. Zero means now.
	Began time.Time
}

// Need is the kind of what still needs an event.
type Need string

// The needs.
const (
	ByEffect Need = "efeito"
	ByReplay Need = "replay"
	ByLive   Need = "ao-vivo"
)

// Left is an event whose data stays for now.
type Left struct {
	Event string `json:"event"`
	Need  Need   `json:"need"`
	By    string `json:"by"` // the key of the effect, the replay, or the live consumer
}

// Message is a rejected message.
type Message struct {
	Source string `json:"source"`
	Offset string `json:"offset"`
}

// Erased is what an erasure removes, and what it leaves.
type Erased struct {
	Rows    Rows      `json:"rows"`
	Left    []Left    `json:"left"`
	Unread  []Message `json:"unread"`  // their keys are illegible, so they may be anybody's
	Unknown []string  `json:"unknown"` // keys and events that nothing has: they are not erased
	Folded  []string  `json:"folded"`  // keys that can no longer be folded from their first event
	Keys    []string  `json:"keys"`    // of all its events

	// Unarchived counts the effects whose events are not archived yet, so that they may be those of the keys.
	Unarchived int64 `json:"unarchived"`
	// UnarchivedSince counts such effects from after an earlier erasure of the keys. They are theirs only if a key has
	// had events since.
	UnarchivedSince int64 `json:"unarchived_since"`
}

// Whole reports whether nothing is left for a later erasure.
func (e Erased) Whole() bool {
	return len(e.Left)+len(e.Unread)+len(e.Unknown) == 0 && e.Unarchived == 0
}

// Count returns what [Erasure.Apply] would do.
func (e Erasure) Count(ctx context.Context, pool *pgxpool.Pool) (Erased, error) {
	return e.run(ctx, pool, time.Unix(0, 0), nil)
}

// Apply records the erasure with its counts in the chain of decisions, and then removes the data. It may be repeated.
func (e Erasure) Apply(ctx context.Context, pool *pgxpool.Pool, counted Rows) (Erased, error) {
	note, err := json.Marshal(map[string]any{"keys": e.Keys, "events": e.Events, "rows": counted})
	if err != nil {
		return Erased{}, fmt.Errorf("record the erasure: %w", err)
	}
	var now time.Time
	var record int64
	err = pool.QueryRow(ctx, `select now(), expurgo_registra(now(), $1, $2)`, string(note), e.Origin).Scan(&now, &record)
	if err != nil {
		return Erased{}, refused(fmt.Errorf("record the erasure: %w", err))
	}
	return e.run(ctx, pool, now, &record)
}

type target struct {
	Event, Key   string
	Folded, Full bool
	Need         Need
	By           string
}

// run has several transactions, because the one for the targets keeps replays from starting and so must be short.
func (e Erasure) run(ctx context.Context, pool *pgxpool.Pool, at time.Time, record *int64) (Erased, error) {
	keys, events := append([]string{}, e.Keys...), append([]string{}, e.Events...)
	var quotes Rows
	err := db.LongTx(ctx, pool, func(tx pgx.Tx) (err error) {
		quotes, err = eraseQuotes(ctx, tx, keys, events, record != nil)
		return err
	})
	if err != nil {
		return Erased{}, refused(fmt.Errorf("erase: %w", err))
	}
	var targets []target
	err = db.LongTx(ctx, pool, func(tx pgx.Tx) (err error) {
		targets, err = db.Collect(ctx, tx, pgx.RowToStructByPos[target], targetsSQL, at, record,
			append([]string{}, e.Folded...), keys, events)
		return err
	})
	if err != nil {
		return Erased{}, refused(fmt.Errorf("erase: %w", err))
	}
	r, free, unarchived := e.sum(targets)
	err = db.LongTx(ctx, pool, func(tx pgx.Tx) (err error) {
		var traces Rows
		if err := tx.QueryRow(ctx, tracesSQL, at, record, free, keys, events).Scan(&traces); err != nil {
			return err
		}
		maps.Copy(r.Rows, traces)
		for table, rows := range quotes {
			r.Rows[table] += rows
		}
		if len(free) > 0 {
			if r.Rows["river_job"], err = eraseJobErrors(ctx, tx, record != nil); err != nil {
				return err
			}
		}
		if r.Unarchived, r.UnarchivedSince, err = e.countUnarchived(ctx, tx); err != nil {
			return err
		}
		// A rejected message is known too.
		if err := tx.QueryRow(ctx, unknownSQL, unarchived.Keys, unarchived.Events).Scan(&r.Unknown); err != nil {
			return err
		}
		r.Unread, err = db.Collect(ctx, tx, pgx.RowToStructByPos[Message], unreadSQL)
		return err
	})
	if err != nil {
		return r, refused(fmt.Errorf("erase: %w", err))
	}
	return r, nil
}

// sum returns what the targets tell, the ids of the events that nothing needs, and the names that no target has.
func (e Erasure) sum(targets []target) (r Erased, free []string, unarchived Erasure) {
	r, free = Erased{Rows: Rows{"evento_arquivado": 0}, Left: []Left{}}, []string{}
	keys, events, folded := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, t := range targets {
		keys[t.Key], events[t.Event] = true, true
		if t.Folded {
			folded[t.Key] = true
		}
		if t.Need != "" {
			r.Left = append(r.Left, Left{t.Event, t.Need, t.By})
			continue
		}
		free = append(free, t.Event)
		if t.Full {
			r.Rows["evento_arquivado"]++
		}
	}
	r.Keys = append([]string{}, slices.Sorted(maps.Keys(keys))...)
	r.Folded = append([]string{}, slices.Sorted(maps.Keys(folded))...)
	return r, free, Erasure{Keys: notIn(keys, e.Keys), Events: notIn(events, e.Events)}
}

func notIn(found map[string]bool, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return found[name] })
}
