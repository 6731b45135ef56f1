package reads

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// AskAgain takes rows as the query has them now, and returns those that the reads want, with their columns.
func (a *Asker) AskAgain(ctx context.Context, pool *pgxpool.Pool, found map[string]json.RawMessage,
	longest time.Duration,
) (map[string]json.RawMessage, error) {
	var ids []string
	var rows []json.RawMessage
	for id, values := range found {
		if values != nil {
			ids = append(ids, id)
			rows = append(rows, values)
		}
	}
	inTime, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	results, err := a.Ask(inTime, rows, func(Result) {})
	if err == nil {
		err = SpellAsStored(ctx, pool, results)
	}
	wanted := map[string]json.RawMessage{}
	for i, result := range results {
		if result.IsWanted() {
			wanted[ids[i]] = result.Values
		}
	}
	return wanted, err
}

const asStoredSQL = `select text::jsonb::text from unnest($1::text[]) with ordinality given(text, place) order by place`

// SpellAsStored rewrites the values of some results as the database would store them. Readings are compared as texts,
// and the database turns 1e3 into 1000.
func SpellAsStored(ctx context.Context, pool *pgxpool.Pool, results []Result) error {
	var texts []string
	for _, result := range results {
		texts = append(texts, string(result.Values))
	}
	stored, err := db.Collect(ctx, pool, pgx.RowTo[string], asStoredSQL, texts)
	for i, text := range stored {
		results[i].Values = json.RawMessage(text)
	}
	return err
}

// AskAtOnce runs the reads for the row, or the rows of the group, whose step is about to begin. For a single row it
// first waits until all reads may leave, so that the first answer does not grow old while the last read waits. It then
// calls hasTurn.
func (a *Asker) AskAtOnce(ctx context.Context, pool *pgxpool.Pool, rows []json.RawMessage, longest time.Duration,
	hasTurn func(),
) (results []Result, err error) {
	clients, err := a.clients()
	if err != nil {
		return nil, err
	}
	inTime, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	if len(rows) == 1 {
		results = []Result{a.askInTurn(inTime, clients, rows[0], hasTurn)}
	} else {
		results, err = a.Ask(inTime, rows, func(Result) {})
	}
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(results, func(result Result) bool { return len(result.Columns) > 0 }) {
		err = SpellAsStored(ctx, pool, results)
	}
	return results, cmp.Or(ctx.Err(), err)
}

func (a *Asker) askInTurn(ctx context.Context, clients []*client, values json.RawMessage, hasTurn func()) Result {
	usual := a.UsualTime()
	result, took := a.askWithPlaces(ctx, clients, values, hasTurn)
	// An answer may describe the moment at which it was asked for. If it took much longer than usual, it may be older
	// than the plan has announced, so the row is asked for once more.
	if result.IsWanted() && took > usual+file.FreshReading {
		result, _ = a.askWithPlaces(ctx, clients, values, hasTurn)
	}
	return result
}

// askWithPlaces takes a place and a turn at every read's provider, and then runs the reads for one row. It also returns
// how long the answers have taken after that wait.
func (a *Asker) askWithPlaces(ctx context.Context, clients []*client, values json.RawMessage, hasTurn func()) (
	Result, time.Duration,
) {
	var placed []*client
	for _, c := range clients {
		c.places <- struct{}{}
		defer func() { <-c.places }()
		ctx = c.provider.AwaitTurnToRead(ctx)
		withPlace := *c
		withPlace.places = make(chan struct{}, 1)
		placed = append(placed, &withPlace)
	}
	hasTurn()
	began := time.Now()
	result := a.askEach(ctx, placed, values)
	return result, time.Since(began)
}
