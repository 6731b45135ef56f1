// Package purge removes personal data beyond an age, or of some orders: payloads of events, contents and answers of
// effects. It keeps everything that prevents repeated effects.
package purge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// atOnce is the number of rows for one statement.
const atOnce = 2000

// Database functions that remove data, a page at a time.
const (
	effectsSQL     = `select ultimo, linhas::text from expurga_efeitos($1, $2, $3, $4, $5)`
	eventsSQL      = `select ultimo, linhas::text from expurga_eventos($1, $2, $3, $4, $5)`
	divergencesSQL = `select ultimo, linhas::text from expurga_divergencias($1, $2, $3, $4, $5)`
	failuresSQL    = `select ultimo, linhas::text from expurga_falhas($1, $2, $3, $4, $5)`
	replaysSQL     = `select ultimo, linhas::text from expurga_efeitos_de_replays($1, $2, $3, $4, $5)`
	recordSQL      = `select expurgo_registra($1, $2, $3)`
)

// Purge selects the data to remove.
type Purge struct {
	Before time.Time // for the last change of effects and the time of events
	// EveryEvent also removes payloads of events without a known effect. Replays can then no longer send their effects.
	EveryEvent bool
	Keep       []string // types of events whose payloads stay: see [Folded]
	Origin     string   // host and user, for the record
}

// Rows are numbers of rows by table.
type Rows map[string]int64

// Sum returns the total number of rows.
func (r Rows) Sum() (n int64) {
	for _, rows := range r {
		n += rows
	}
	return n
}

// Folded returns the types of events that folds use: a fold needs all events of a key as long as new ones may come.
func Folded(handlers record.Handlers) []string {
	types := []string{}
	for _, h := range handlers {
		if t := h.State(); t != nil && t.Fold {
			types = append(types, h.Types()...)
		}
	}
	slices.Sort(types)
	return slices.Compact(types)
}

// Count returns how many rows hold data that [Purge.Apply] would remove. watch receives the number so far.
func (p Purge) Count(ctx context.Context, pool *pgxpool.Pool, watch func(Rows)) (Rows, error) {
	return p.each(ctx, pool, nil, watch)
}

// Apply records the purge with its counts in the chain of decisions, and then removes the data. An interrupted purge
// may be repeated: it skips removed data.
func (p Purge) Apply(ctx context.Context, pool *pgxpool.Pool, counted Rows, watch func(Rows)) (Rows, error) {
	note, err := json.Marshal(counted)
	if err != nil {
		return nil, fmt.Errorf("record the purge: %w", err)
	}
	var record int64
	if err := pool.QueryRow(ctx, recordSQL, p.Before, string(note), p.Origin).Scan(&record); err != nil {
		return nil, refused(fmt.Errorf("record the purge: %w", err))
	}
	return p.each(ctx, pool, &record, watch)
}

func (p Purge) each(ctx context.Context, pool *pgxpool.Pool, record *int64, watch func(Rows)) (Rows, error) {
	steps, kept := []string{effectsSQL, divergencesSQL, replaysSQL, failuresSQL}, append([]string{}, p.Keep...)
	if p.EveryEvent {
		steps = append(steps, eventsSQL)
	}
	all := Rows{}
	for _, sql := range steps {
		keep := kept
		if p.EveryEvent && sql != eventsSQL {
			keep = nil // the last step removes every payload, so that none counts twice
		}
		for after := []string(nil); ; {
			var rows *string
			err := pool.QueryRow(ctx, sql, p.Before, record, keep, after, atOnce).Scan(&after, &rows)
			if err != nil {
				return all, refused(fmt.Errorf("purge: %w", err))
			}
			if after == nil {
				break
			}
			page := Rows{}
			if err := json.Unmarshal([]byte(*rows), &page); err != nil {
				return all, fmt.Errorf("purge: %w", err)
			}
			for table, n := range page {
				all[table] += n
			}
			watch(all)
		}
	}
	return all, nil
}

// refused explains the database's refusal: who may purge.
func refused(err error) error {
	var said *pgconn.PgError
	if errors.As(err, &said) && said.Code == pgerrcode.InsufficientPrivilege {
		return fmt.Errorf("%w: %s", err, message.OwnerPurges())
	}
	return err
}
