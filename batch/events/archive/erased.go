package archive

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/decode"
)

const (
	anyErasedSQL = `select exists (select from expurgo_alvo)`

	// $3: microseconds; 0 if the time is illegible.
	erasedSQL = `
		select u.i - 1, expurgo_marca()::text, expurgo_metadados(u.fonte)::text
		from unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::text[]) with ordinality u(id, pedido, em, fonte, i)
		where expurgo_abrange(u.id, u.pedido, 'epoch'::timestamptz + u.em * interval '1 microsecond')`
)

// Blank is what is archived of an event that a purge has erased.
type Blank struct{ Payload, Metadata []byte }

// Erased returns the rows whose data must not be stored, by their indexes.
func Erased(ctx context.Context, q db.Querier, rows []decode.Row) (map[int]Blank, error) {
	var some bool
	if err := q.QueryRow(ctx, anyErasedSQL).Scan(&some); err != nil || !some {
		return nil, err
	}
	var ids, keys [][]byte
	var times []int64
	var sources []string
	for i := range rows {
		r := &rows[i]
		ids, keys = append(ids, r.ID), append(keys, r.Order)
		times, sources = append(times, r.At.Micros), append(sources, namesOf(r).Source)
	}
	found, err := q.Query(ctx, erasedSQL, ids, keys, times, sources)
	if err != nil {
		return nil, fmt.Errorf("look for erased events: %w", err)
	}
	all := map[int]Blank{}
	var i int
	var payload, metadata string
	_, err = pgx.ForEachRow(found, []any{&i, &payload, &metadata}, func() error {
		all[i] = Blank{[]byte(payload), []byte(metadata)}
		return nil
	})
	return all, err
}
