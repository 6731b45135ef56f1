package reads

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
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

// SpellAsStored lets the database write the values, because it stores 1e3 as 1000, and readings are compared as texts.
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
