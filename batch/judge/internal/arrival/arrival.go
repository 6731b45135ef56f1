// Package arrival tells which hours of the archive have gained events, so that a runner need not count the days that it
// watches at each pass.
//
// A look reads only the positions that had no event at the look before: those beyond the last event, and the newest
// gaps. It notes the hours in which the events that it finds there occurred. For example, a look on Friday finds an
// event of Monday, 10:20. Whoever counted Monday before that look has to count it again, and no other day.
//
// An event may also fill an older gap, which no look reads. So the record begins anew once a day, and after an import
// or a decision about a source. Every day may then have gained events.
package arrival

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/record/logrange"
)

const (
	watchedGaps = 1000
	// The gaps of a new record are those among so many of the last events.
	lastEvents = 10_000
	// After more new events than this, it is cheaper to begin anew than to read them all.
	mostEvents = 100_000
)

// Arrivals says when the archive has gained events. With the zero value, any span may have gained some.
type Arrivals struct {
	Since time.Time           // what arrived before this is not recorded
	Hours map[int64]time.Time // by the Unix time at which an hour begins: when a look last found an event of it
}

// MayHaveGrown reports whether a span of time may have gained events since they were counted. counted must not be
// later than the snapshot of that count.
func (a Arrivals) MayHaveGrown(from, to, counted time.Time) bool {
	if a.Since.IsZero() || !counted.After(a.Since) {
		return true
	}
	for hour := from.Truncate(time.Hour); hour.Before(to); hour = hour.Add(time.Hour) {
		if !counted.After(a.Hours[hour.Unix()]) {
			return true
		}
	}
	return false
}

const (
	// An import may use any free position, and the reset of a source frees those that it had used.
	lastBulkChange = ` concat((select max(id) from importacao), '/', (select max(id) from fonte_decisao)) `

	// newestUnseen keeps the highest ranges of unseen.positions, and the one below all events.
	newestUnseen = `(
		select range_agg(gap) from (
			select gap from unnest(unseen.positions) gap order by lower_inf(gap) desc, gap desc limit @gaps::int + 2) newest)`

	// lookSQL returns no row if the record has to begin anew. Two runners may overwrite each other's look. That loses
	// nothing, because an event whose hour is lost also has its position back among the unseen ones.
	lookSQL = `
		with known as materialized (
			select * from evento_chegada
			where marca =` + lastBulkChange + ` and desde between clock_timestamp() - interval '1 day' and clock_timestamp()
		), arrived as materialized (
			select event.* from known, unnest(known.por_ver) gap, lateral (
				select posicao, ocorrido_em from` + logrange.View + `
				where posicao >= coalesce(lower(gap), -9223372036854775807)
					and posicao < coalesce(upper(gap), 9223372036854775807)
				order by posicao offset 0) event
			limit @most::int
		), looked as materialized (
			select desde, marca, por_ver, horas || coalesce((
				select jsonb_object_agg(hour, clock_timestamp()) from (
					select distinct extract(epoch from date_trunc('hour', ocorrido_em, 'UTC'))::bigint as hour
					from arrived where isfinite(ocorrido_em)) hours), '{}') as horas
			from known where (select count(*) from arrived) < @most
		), noted as (
			update evento_chegada set desde = looked.desde, marca = looked.marca, horas = looked.horas,
				por_ver =` + newestUnseen + `
			from looked, lateral (
				select looked.por_ver - range_agg(int8range(posicao, posicao, '[]')) as positions from arrived) unseen
			where exists (select from arrived))
		select desde as since, horas as hours from looked`

	beginSQL = `
		insert into evento_chegada (desde, marca, horas, por_ver)
		select clock_timestamp(),` + lastBulkChange + `, '{}', coalesce(` + newestUnseen + `, '{(,)}')
		from (
			select int8multirange(int8range(null, (select min(posicao) from` + logrange.View + `)),
					int8range(min(posicao), null))
				- range_agg(int8range(posicao, posicao, '[]')) as positions
			from (
				select posicao from` + logrange.View + ` where posicao < 9223372036854775807
				order by posicao desc limit @last::int) last) unseen
		on conflict (unica) do update
		set (desde, marca, horas, por_ver) = (excluded.desde, excluded.marca, excluded.horas, excluded.por_ver)
		returning desde as since, horas as hours`
)

// Look notes the events that have arrived since the last look of any runner, and returns all that is on record.
func Look(ctx context.Context, pool *pgxpool.Pool) (Arrivals, error) {
	args := pgx.NamedArgs{"gaps": watchedGaps, "last": lastEvents, "most": mostEvents}
	arrivals, err := db.One[Arrivals](ctx, roundtrip.Unprepared(pool), lookSQL, args)
	if db.IsNoRows(err) {
		arrivals, err = db.One[Arrivals](ctx, pool, beginSQL, args)
	}
	if err != nil {
		return Arrivals{}, fmt.Errorf("look for late events: %w", err)
	}
	return arrivals, nil
}
